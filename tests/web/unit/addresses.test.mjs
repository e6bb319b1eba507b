import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";

// lit-html needs these while it loads.
Object.assign(document, { createTreeWalker: () => ({}), createComment: () => ({}) });
const { listAddresses, readAddressFile } = await import("../../../web/screens/campaign/import/address_file.js");
const { divide, readAddresses } = await import("../../../web/screens/campaign/import/address_list.js");

const ring = (from, to) => [0, 1, 2, 3, 0].map((corner) => [corner % 3 ? to : from, corner > 1 ? to : from]);
const WITH_HOLE = [{ type: "Polygon", coordinates: [ring(0, 10), ring(4, 6)] }];

const address = (street, number, coordinates, tags = {}) => ({
  properties: { "addr:street": street, "addr:housenumber": number, ...tags },
  geometry: { coordinates },
});
const street = (name, length) => Array.from({ length }, (_, index) => `${name} ${index + 1}; ?`);
const refusal = (pattern) => (error) => pattern.test(error.fields.file);

test("lines that look like several doors are doubtful", () => {
  const isDoubtful = (line) => readAddresses(line)[0].isDoubtful;
  const several = ["Storgatan 6, 12 lgh", "Villavägen 4-10", "Villavägen 4, 6, 8", "Ågatan 4 A–C", "Villavägen"];
  const clear = ["Ågatan 4", "Ågatan 14 B", "Ågatan 4, Lund", "2 Quay Road", "Ågatan 8 lgh 1101", "Ågatan 4-6; 2; 2"];
  assert.deepEqual([...several, ...clear, "Ågatan 4-6; ?", "Ågatan 4,3,2"].filter(isDoubtful), several);
});

test("only long streets are divided, and evenly", () => {
  const list = [...street("Ågatan", 2), ...street("Bygatan", 3), ...street("Långgatan", 8), ...street("Gränden", 5)];
  const areas = divide(readAddresses(list.join("\n")), { doors: 60, addresses: 6 });
  const initials = areas.map((area) => area.map(({ entrance }) => entrance.label[0]).join(""));
  assert.deepEqual(initials, ["ÅÅBBB", "LLLL", "LLLL", "GGGGG"]);
});

test("addresses within the border are listed by street and number", () => {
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
  assert.deepEqual(listAddresses(features, WITH_HOLE), { list: lines.join("\n"), streetless: 1 });
});

test("unusable files of addresses are refused with the reason", async () => {
  const country = Array.from({ length: 5001 }, (_, number) => address("Ågatan", number, [20, 20]));
  assert.throws(() => listAddresses(country, WITH_HOLE), refusal(/^Ingen av filens adresser/));
  assert.throws(() => listAddresses(country, []), refusal(/för många på en gång/));
  assert.throws(() => listAddresses([{ properties: { name: "Byn" } }], []), refusal(/addr:street/));
  await assert.rejects(readAddressFile({ size: 400e6 }, WITH_HOLE), refusal(/större än 100 MB/));
});
