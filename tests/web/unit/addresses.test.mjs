import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import "./browser.mjs";
import { rowsOf } from "./tables.mjs";

// lit-html needs these while it loads.
Object.assign(document, { createTreeWalker: () => ({}), createComment: () => ({}) });
// The API client listens for the page being left.
globalThis.addEventListener = () => {};
const { listAddresses } = await import("../../../web/screens/campaign/import/address_rows.js");
const { openAddresses } = await import("../../../web/screens/campaign/import/address_file.js");
const { divide, planAreas } = await import("../../../web/screens/campaign/import/area_plan.js");
const { readAddresses } = await import("../../../web/screens/campaign/import/address_list.js");
const { importAddresses } = await import("../../../web/screens/campaign/import/area_import.js");
const { separateKnown } = await import("../../../web/screens/campaign/import/known_addresses.js");

const ring = (from, to) => [0, 1, 2, 3, 0].map((corner) => [corner % 3 ? to : from, corner > 1 ? to : from]);
const WITH_HOLE = [{ type: "Polygon", coordinates: [ring(0, 10), ring(4, 6)] }];

const address = (street, number, coordinates, tags = {}) => ({
  properties: { "addr:street": street, "addr:housenumber": number, ...tags },
  geometry: { coordinates },
});
const street = (name, length) => Array.from({ length }, (_, index) => `${name} ${index + 1}; ?`);
const refusal = (pattern) => (error) => pattern.test(error.fields.file);
const readList = async (content, borders = [], remembered = []) =>
  listAddresses(await openAddresses(new File([content], "file"), remembered, rowsOf(String(content))), borders);
const readMap = (features, borders) => readList(JSON.stringify({ features }), borders);

test("a column that numbers the rows is not read as house numbers", async () => {
  assert.equal((await readList("Nr;Adress\n1;Ågatan 4\n2;Ågatan 6")).list, "Ågatan 4\nÅgatan 6");
  assert.equal((await readList("Nr;Adress\n1;Ågatan\n2;Ågatan")).list, "Ågatan 1\nÅgatan 2");
});

test("lines that look like several doors are doubtful", () => {
  const isDoubtful = (line) => readAddresses(line)[0].isDoubtful;
  const several = ["Villavägen 4-10", "Villavägen 4, 6, 8", "Ågatan 4 A–C", "Villavägen"];
  const clear = ["Ågatan 4", "Ågatan 14 B", "Ågatan 4, Lund", "2 Quay Road", "Ågatan 8 lgh 1101", "Ågatan 4-6; 2; 2"];
  assert.deepEqual([...several, ...clear, "Ågatan 4-6; ?", "Ågatan 4,3,2"].filter(isDoubtful), several);
});

test("a question mark after a comma means that the doors are unknown", () => {
  for (const line of ["Ågatan 3,?,", "Ågatan 3,?", "Ågatan 3, ?"])
    assert.deepEqual(readAddresses(line)[0].entrance, { label: "Ågatan 3" });
});

test("only long streets are divided, and evenly", () => {
  const list = [...street("Ågatan", 2), ...street("Bygatan", 3), ...street("Långgatan", 8), ...street("Gränden", 5)];
  const areas = divide(readAddresses(list.join("\n")), { doors: 60, addresses: 6 });
  const initials = areas.map((area) => area.map(({ entrance }) => entrance.label[0]).join(""));
  assert.deepEqual(initials, ["ÅÅBBB", "LLLL", "LLLL", "GGGGG"]);
});

test("addresses within the border are listed by street and number", async () => {
  const features = [
    address("Ågatan", "10", [1, 1]),
    address("Fjärrgatan", "1;3", [9, 9]),
    address("Ågatan", "2 B", [1, 2], { name: "Siv Ek" }),
    address("Ågatan", "2B", [1, 2]),
    address("Närgatan", "1", [ring(2, 3)], { building: "house" }),
    address("Hålet", "1", [5, 5]),
    address("Utanför", "1", [11, 5]),
    address("Utan nummer", undefined, [1, 1]),
    address(undefined, "7", [1, 1]),
    address("ÅGATAN", "4–8", [1, 3], { building: "house" }),
    address("Närgatan", "2", [2, 2], { building: "house", "building:flats": "4" }),
    null,
  ];
  const lines = ["Ågatan 2B; ?", "ÅGATAN 4–8; ?", "Ågatan 10; ?", "Närgatan 1; 1; 1", "Närgatan 2; ?"];
  lines.push("Fjärrgatan 1; ?", "Fjärrgatan 3; ?");
  assert.deepEqual(await readMap(features, WITH_HOLE), {
    list: lines.join("\n"),
    streetless: 1,
    positionless: [],
    numberless: [],
    duplicates: 1,
    differing: [],
  });
});

test("an address without a position is kept, or named if it must lie within a border", async () => {
  const features = [
    address("Okända vägen", "1", undefined),
    { ...address("Ågatan", "2"), geometry: null },
    address("Ågatan", "4", undefined),
    address("Ågatan", "4", [1, 1]),
    address("Bygatan", "1", [2, 2]),
  ];
  const whole = await readMap(features, []);
  assert.equal(whole.list, "Ågatan 2; ?\nÅgatan 4; ?\nBygatan 1; ?\nOkända vägen 1; ?");
  assert.deepEqual(whole.positionless, []);

  const inside = await readMap(features, WITH_HOLE);
  assert.equal(inside.list, "Ågatan 4; ?\nBygatan 1; ?");
  assert.deepEqual(inside.positionless, ["Okända vägen 1", "Ågatan 2"]);
});

test("unusable files of addresses are refused with the reason", async () => {
  const country = Array.from({ length: 5001 }, (_, number) => address("Ågatan", number, [20, 20]));
  await assert.rejects(readMap(country, WITH_HOLE), refusal(/^Ingen av filens adresser/));
  await assert.rejects(readMap(country, []), refusal(/för många på en gång/));
  await assert.rejects(readMap([{ properties: { name: "Byn" } }], []), refusal(/addr:street.*kolumner: name\./));
  await assert.rejects(openAddresses({ size: 400e6, slice: () => new Blob(["{"]) }, []), refusal(/större än 100 MB/));
});

test("a line's number of flats is read", () => {
  const listed = readAddresses("Sagogatan 6, 12 lgh\nSagogatan 8 (70 lägenheter)");
  assert.deepEqual(
    listed.map(({ entrance, isDoubtful }) => [entrance, isDoubtful]),
    [
      [{ label: "Sagogatan 6", floors: 1, doors: 12 }, false],
      [{ label: "Sagogatan 8", floors: 2, doors_by_floor: [50, 20] }, false],
    ],
  );
});

test("an uncounted address does not share an area that is reported door by door", () => {
  const listed = readAddresses("Ågatan 1\nÅgatan 2; ?\nÅgatan 3");
  const lines = (isByDoor) =>
    planAreas(listed, { doors: 60, addresses: 40 }, isByDoor).map((area) => area.map(({ line }) => line));
  assert.deepEqual(lines(true), [[1, 3], [2]]);
  assert.deepEqual(lines(false), [[1, 2, 3]]);
});

test("two villages with the same street keep all their addresses", async () => {
  const content = readFileSync(new URL("../real_districts/osm-two-villages.geojson", import.meta.url));
  const lines = ["Västby", "Östby"].flatMap((town) => [1, 2, 3].map((number) => `Skolvägen ${number}, ${town}; 1; 1`));
  assert.equal((await readList(content)).list, lines.join("\n"));
});

test("postcodes, villages and distant points tell homes apart", async () => {
  const features = [
    address("Ågatan", "1", [1, 1], { "addr:postcode": "314 31" }),
    address("Ågatan", "1", [1, 1], { "addr:postcode": "31431" }),
    address("Ågatan", "1", [1, 1], { "addr:postcode": "31441" }),
    address("Ågatan", "2", [1, 1]),
    address("Ågatan", "2", [1, 1.1]),
    address(undefined, "3;4", [2, 2], { "addr:place": "Ryd" }),
  ];
  const { list, duplicates } = await readMap(features, []);
  const labels = ["Ågatan 1, 314 31", "Ågatan 1, 31441", "Ågatan 2", "Ågatan 2 (II)", "Ryd 3", "Ryd 4"];
  const foundLabels = readAddresses(list).map(({ entrance }) => entrance.label);
  assert.deepEqual(foundLabels, labels);
  assert.equal(duplicates, 1);
});

test("tables of addresses are read by their headers", async () => {
  const rows = [
    "Namn;Postort;Adressområde;Nummer;Littera;Lägenhetsnummer",
    "Siv;Ryd;Ågatan;4;B;1101",
    "Bo;Ryd;Ågatan;4;B;1101",
    "Al;Ås;Ågatan;4;B;",
  ];
  const list = "Ågatan 4B, Ryd lgh 1101\nÅgatan 4B, Ås";
  const leftOut = { streetless: 0, positionless: [], numberless: [], duplicates: 1, differing: ["Namn"] };
  assert.deepEqual(await readList(rows.join("\r\n")), { list, ...leftOut });
  assert.equal((await readList("LON;NUMBER;STREET;CITY\n1.5;7;Quay Road;Cork")).list, "Quay Road 7, Cork");
});

test("addresses whose house number is missing are named", async () => {
  const rows = ["Gata;Nummer;Våningar;Dörrar", "Ågatan;4;3;2", "Storgatan;#N/A;3;2", "Byvägen;;1;2"];
  const { numberless } = await readList(rows.join("\r\n"));
  assert.deepEqual(numberless, ["Storgatan #N/A", "Byvägen"]);
});

test("lists without a header keep their lines", async () => {
  for (const list of ["Ågatan 4, 6, 8\nÅgatan 10", "Ågatan 1; 2; 1 3\nÅgatan 2; ?\nÅgatan 3"]) {
    const table = await openAddresses(new File([list], "file"), [], rowsOf(list, { hasHeader: false }));
    assert.equal(listAddresses(table, []).list, list);
  }
});

test("a number of flats is the whole building's doors, and not each floor's", async () => {
  for (const [cells, line] of [
    [";12", "Ågatan 4; 1; 12"],
    ["3;12", "Ågatan 4; 3; 4"],
    ["3;7", "Ågatan 4; 3; 3 2 2"],
    ["3;1", "Ågatan 4; 3; 1 0 0"],
    [";101", "Ågatan 4; 3; 34 34 33"],
    ["3;?", "Ågatan 4; ?"],
  ]) {
    const { list } = await readList(`Adress;Våningar;Antal lägenheter\nÅgatan 4;${cells}`);
    assert.equal(list, line);
    assert.equal(readAddresses(list).length, 1);
  }
  const { list } = await readList("Adress;Antal lägenheter\nÅgatan 4;ca 12");
  assert.throws(
    () => readAddresses(list),
    (error) => /^Rad 1/.test(error.fields.list),
  );
});

test("GeoJSON that is not UTF-8 is refused, and not garbled", async () => {
  const json = JSON.stringify({ features: [address("Ågatan", "1", [1, 1])] });
  for (const content of [Buffer.from(json, "latin1"), Buffer.from(`\ufeff${json}`, "utf16le")])
    await assert.rejects(readList(content), refusal(/inte i UTF-8/));
});

test("unknown headers are named, and read once they are remembered", async () => {
  const content = "Väg;Plats\nÅgatan;4";
  await assert.rejects(readList(content), refusal(/kolumn för: Gata.*kolumner: Väg, Plats\./));
  const remembered = [
    { header: "Väg", field: "street" },
    { header: "Plats", field: "number" },
  ];
  assert.equal((await readList(content, [], remembered)).list, "Ågatan 4");
});

test("stairs, floors, municipalities and coordinates in a table tell homes apart", async () => {
  for (const [content, list] of [
    ["Gata;Nr;Uppgång\nÅgatan;4;1\nÅgatan;41;", "Ågatan 4 1\nÅgatan 41"],
    ["Gata;Nr;Trapphus\nÅgatan;4;A\nÅgatan;4;B", "Ågatan 4, A\nÅgatan 4, B"],
    ["Adress;Våning\nÅgatan 4;1 tr\nÅgatan 4;2 tr", "Ågatan 4, 1 tr\nÅgatan 4, 2 tr"],
    ["Adress;Kommun\nÅgatan 4;Hylte\nÅgatan 4;Laholm\nÅgatan 6;Hylte", "Ågatan 4, Hylte\nÅgatan 4, Laholm\nÅgatan 6"],
    ["Adress;Lat;Lon\nÅgatan 4;57,0;13\nÅgatan 4;57,0001;13\nÅgatan 4;57,1;13", "Ågatan 4\nÅgatan 4 (II)"],
    ["Adress;Lgh\nÅgatan 4;Lgh 1101\nÅgatan 4;1101", "Ågatan 4 lgh 1101"],
  ])
    assert.equal((await readList(content)).list, list);
});

test("an unread column is named if it tells duplicates apart", async () => {
  const rows = ["Adress;Lgh;Flygel;Hyra", "Ågatan 4;1101;Norra;5", "Ågatan 4;1101;Södra;5", "Ågatan 4;1102;Norra;6"];
  assert.deepEqual((await readList(rows.join("\n"))).differing, ["Flygel"]);
});

/** Imports a list named "Centrum" into a unit with some areas, and returns each area that is sent. */
async function importInto(context, unitAreas, list) {
  const sent = [];
  context.mock.method(globalThis, "fetch", async (url, { body }) => {
    if (String(url).endsWith("/areas/import")) sent.push(...JSON.parse(body).areas);
    // This one body serves as both the access token and the import's answer.
    return Response.json({ token: "t", area_ids: ["new"], filled_entrances: [], left_out: 0 });
  });
  const choices = { name: "Centrum", size: { doors: 2, addresses: 40 }, isByDoor: false, idFor: String };
  await importAddresses(readAddresses(list), { unit: "1280", district: null, unitAreas }, choices);
  return sent;
}

const areaAt = (name, label) => ({ id: name, name, entrances: [{ label }] });

for (const [names, expected] of [
  [["Centrum 2", "Centrum 3"], "Centrum 4"],
  [["centrum"], "Centrum 2"],
  [["Norr 1", "Norr 2"], "Centrum"],
])
  test(`the area after ${names} is ${expected}`, async (context) => {
    const unitAreas = names.map((name) => areaAt(name, "Ågatan 2"));
    const [area] = await importInto(context, unitAreas, "Ågatan 1");
    assert.equal(area.name, expected);
  });

test("known addresses take no room in the new areas", async (context) => {
  const sent = await importInto(context, [areaAt("Norr", "ågatan 2")], "Ågatan 1\nÅgatan 2\nÅgatan 3");
  const labels = sent.map(({ entrances }) => entrances.map(({ label }) => label));
  assert.deepEqual(labels, [["Ågatan 1", "Ågatan 3"], ["Ågatan 2"]]);
});

const KNOWN_CASES = JSON.parse(readFileSync(new URL("../../campaign/areas/known_addresses.json", import.meta.url)));

for (const [name, { stored, known, new: added }] of Object.entries(KNOWN_CASES))
  test(`the preview knows the same addresses as the server: ${name}`, () => {
    const listed = [...added, ...known].map((label) => ({ entrance: { label } }));
    const separated = separateKnown(listed, [{ entrances: stored.map((label) => ({ label })) }]);
    assert.deepEqual(separated.known, listed.slice(added.length));
  });

test("a street stays together although only some of its addresses have a town", () => {
  const list = "Bygatan 1\nÅgatan 1\nÅgatan 2, Lund\nÅgatan 3";
  const sizes = divide(readAddresses(list), { doors: 3, addresses: 3 }).map((area) => area.length);
  assert.deepEqual(sizes, [1, 3]);
});
