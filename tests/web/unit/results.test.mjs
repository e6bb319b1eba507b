import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import "./browser.mjs";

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
  readResults(await openResults(new File([content], "file"), remembered), HYLTE);
const readRows = (...rows) => read([...LONG, ...rows].join("\n"));
const refusal = (pattern) => (error) => pattern.test(error.fields.file);

test("the election authority's files of 2022 and 2026 need no mapping", async () => {
  for (const name of ["results-2022.xlsx", "results-2026.xlsx"])
    assert.deepEqual(await read(fixture(name)), { results: [PROVBY], unplaced: 0, duplicates: 0 });
  const [{ code, name }] = readBorders(
    await openBorders(new File([fixture("borders-2026.geojson")], "file"), []),
    HYLTE,
  );
  assert.deepEqual([code, name], [PROVBY.code, PROVBY.name]);
});

test("repeated rows and votes outside districts are counted", async () => {
  const others = ["13150101;Provby;Moderaterna;500;1 000", "131500;Uppsamlingsdistrikt;Valdeltagande;25;"];
  assert.deepEqual(await readRows(OURS, OURS, ...others), { results: [PROVBY], unplaced: 25, duplicates: 1 });
});

test("refusals say what was expected and what was found", async () => {
  await assert.rejects(readRows(), refusal(/rader för S .*kategorier: Valdeltagande, Summa giltiga röster\./));
  await assert.rejects(readRows(OURS, OURS.replace("300", "301")), refusal(/säger olika om Provby/));
  await assert.rejects(readRows(OURS.replace("300", "37,5")), refusal(/heltal.*”37,5”/));
  await assert.rejects(
    read("Valdistriktskod;Ort\n1;A"),
    refusal(/kolumn för: Namn .*kolumner: Valdistriktskod, Ort\./),
  );
  await assert.rejects(read("%PDF\0"), refusal(/slutar på .xlsx eller .csv/));
});

test("remembered columns are read, and a percentage is not taken for a count", async () => {
  const content =
    "Valet\t\nNr\tValdistriktsnamn\tRöstberättigade\tValdeltagande\tAvgivna\tSumma giltiga röster\tS\n13150101\tProvby\t1000\t81,0\t810\t800\t300";
  const code = { header: "Nr", field: "code" };
  await assert.rejects(read(content, [code]), refusal(/kolumn för: Avgivna röster/));
  assert.deepEqual((await read(content, [code, { header: "Avgivna", field: "voted" }])).results, [PROVBY]);
});
