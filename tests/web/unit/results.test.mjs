import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import "./browser.mjs";
import { rowsOf } from "./tables.mjs";

// lit-html needs these while it loads.
Object.assign(document, { createTreeWalker: () => ({}), createComment: () => ({}) });
const { openBorders, readBorders } = await import("../../../web/screens/campaign/districts/borders_file.js");
const { openResults, readResults } = await import("../../../web/screens/campaign/districts/results_file.js");

const HYLTE = { code: "1315", name: "Hylte" };
const PROVBY = { code: "13150101", name: "Provby", votes: { eligible: 1000, voted: 810, valid: 800, party: 300 } };
const LONG = [
  "Valdistriktskod;Valdistriktsnamn;Parti;Röster;Röstberättigade",
  "13150101;Provby;Valdeltagande;810;1 000",
  "13150101;Provby;Summa giltiga röster;800;1 000",
];
const OURS = "13150101;Provby;S;300;1 000";

const fixture = (name) => readFileSync(new URL(`../real_districts/${name}`, import.meta.url));
const read = async (content, remembered = []) =>
  readResults(await openResults(rowsOf(content), HYLTE, remembered), HYLTE);
const readRows = (...rows) => read([...LONG, ...rows].join("\n"));
const refusal = (pattern) => (error) => pattern.test(error.fields.file);

test("the election authority's borders of 2026 need no mapping", async () => {
  const [{ code, name }] = readBorders(
    await openBorders(new File([fixture("borders-2026.geojson")], "file"), []),
    HYLTE,
  );
  assert.equal(code, PROVBY.code);
  assert.equal(name, PROVBY.name);
});

test("repeated rows and votes outside districts are counted, and the latter are named", async () => {
  const others = ["13150101;Provby;Moderaterna;500;1 000", "131500;Uppsamlingsdistrikt;Valdeltagande;25;"];
  assert.deepEqual(await readRows(OURS, OURS, ...others, others[1]), {
    results: [PROVBY],
    unplaced: { count: 25, names: "Uppsamlingsdistrikt" },
    duplicates: 1,
  });
});

test("refusals say what was expected and what was found", async () => {
  await assert.rejects(readRows(), refusal(/rader för S .*kategorier: Valdeltagande, Summa giltiga röster\./));
  await assert.rejects(readRows(OURS, OURS.replace("300", "301")), refusal(/säger olika om Provby/));
  await assert.rejects(readRows(OURS.replace("300", "37,5")), refusal(/heltal.*”37,5”/));
  await assert.rejects(
    read("Valdistriktskod;Ort\n1;A"),
    refusal(/kolumn för: Namn .*kolumner: Valdistriktskod, Ort\./),
  );
});

test("remembered columns are read, and a percentage is not taken for a count", async () => {
  const content =
    "Nr;Valdistriktsnamn;Röstberättigade;Valdeltagande;Avgivna;Summa giltiga röster;S\n13150101;Provby;1000;81,0;810;800;300";
  const code = { header: "Nr", field: "code" };
  await assert.rejects(read(content, [code]), refusal(/kolumn för: Avgivna röster/));
  assert.deepEqual((await read(content, [code, { header: "Avgivna", field: "voted" }])).results, [PROVBY]);
});

test("a district that has not been counted is refused, but one without the party's votes is read", async () => {
  await assert.rejects(readRows(OURS, "13150102;Ås;S;30;100"), refusal(/saknar ”Avgivna röster” för Ås/));
  const totals = ["13150102;Ås;Valdeltagande;81.0;100.0", "13150102;Ås;Summa giltiga röster;80.0;100.0"];
  const { results } = await readRows(OURS, ...totals);
  assert.deepEqual(results[1].votes, { eligible: 100, voted: 81, valid: 80, party: 0 });
});

test("the municipality's total is not read as a district", async () => {
  const district = (code, name, times) =>
    [`Valdeltagande;${810 * times}`, `Summa giltiga röster;${800 * times}`, `S;${300 * times}`].map(
      (figure) => `${code};${name};${figure};${1000 * times}`,
    );
  const { results } = await readRows(OURS, ...district("13150102", "Ås", 2), ...district("1315", "Hylte", 3));
  assert.deepEqual(
    results.map(({ name }) => name),
    ["Provby", "Ås"],
  );
});

test("only the branch's rows are asked for, also where their codes have lost a zero", async () => {
  const asked = [];
  const fetchRows = (prefixes) => {
    asked.push(prefixes);
    return rowsOf(LONG.join("\n"))();
  };
  await openResults(fetchRows, HYLTE, []);
  await openResults(fetchRows, { code: "0114" }, []);
  assert.deepEqual(asked, [["1315"], ["0114", "114"]]);
});

test("a file of other municipalities is named as such", async () => {
  const content = `${LONG[0]}\n01140101;Runby;Moderaterna;5;100`;
  await assert.rejects(read(content), refusal(/inga valdistrikt i Hylte/));
});
