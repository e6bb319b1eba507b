/** Reads an election's results by district from the published workbook. */

/** @import { Branch } from "./borders_file.js" */
import { Invalid } from "../../../parts/errors.js";
import { t } from "../../../texts/app/index.js";
import { elections, isNamed, pickOwn } from "./borders_file.js";

const MAX_PART_BYTES = 100e6;
const SHEET = /^xl\/worksheets\/[^/]+\.xml$/;
const STRINGS = "xl/sharedStrings.xml";
const { code, name, eligible, voted, valid, party, source } = elections;
const COLUMNS = [code, name, [eligible], [voted], [valid], [party]];

// The parser wants a trusted text. It makes a document that runs nothing, and only its texts are read.
const policy = Reflect.get(globalThis, "trustedTypes")?.createPolicy("samtal", { createHTML: String });
/** @type {(text: string) => string} */
const asXml = (text) => policy?.createHTML(text) ?? text;

/** @typedef {Record<string, string>} Row The cells by their column's letters. */

/**
 * @param {Uint8Array | undefined} part
 * @param {string} tag
 */
const elementsOf = (part, tag) => [
  ...new DOMParser().parseFromString(asXml(new TextDecoder().decode(part)), "text/xml").querySelectorAll(tag),
];

/**
 * Returns the rows of all sheets of an .xlsx file.
 * @param {File} file
 * @returns {Promise<Row[][]>}
 */
async function readSheets(file) {
  const { unzipSync } = await import("../../../lib/fflate/browser.js");
  const parts = unzipSync(new Uint8Array(await file.arrayBuffer()), {
    filter: (part) => part.originalSize < MAX_PART_BYTES && (part.name === STRINGS || SHEET.test(part.name)),
  });
  const strings = elementsOf(parts[STRINGS], "si").map((element) => element.textContent);
  /** @param {Element} cell */
  const readCell = (cell) => {
    const value = (cell.querySelector("v") ?? cell).textContent;
    const text = cell.getAttribute("t") === "s" ? strings[Number(value)] : value;
    return [cell.getAttribute("r")?.replace(/\d+/, ""), text?.trim() ?? ""];
  };
  return Object.keys(parts)
    .filter((path) => SHEET.test(path))
    .map((path) => elementsOf(parts[path], "row").map((row) => Object.fromEntries([...row.children].map(readCell))));
}

/** Returns the letters of COLUMNS, if the row names them all. @param {Row} row */
function findColumns(row) {
  const letters = COLUMNS.flatMap((names) => Object.keys(row).find((key) => isNamed(names)(row[key])) ?? []);
  return letters.length === COLUMNS.length ? letters : null;
}

/**
 * Returns every row below the header. Raises Invalid if the file is no workbook, or lacks a column.
 * @param {File} file
 * @returns {Promise<Campaign["DistrictResult"][]>}
 */
export async function readAllResults(file) {
  const sheets = await readSheets(file).catch(() => []);
  if (!sheets.length) throw new Invalid({ file: t("districts.not_workbook") });
  for (const rows of sheets) {
    const header = rows.slice(0, 20).findIndex(findColumns);
    const letters = header < 0 ? null : findColumns(rows[header]);
    if (!letters) continue;
    return rows.slice(header + 1).map((row) => {
      const [code, name, ...counts] = letters.map((letter) => row[letter] ?? "");
      const [eligible, voted, valid, party] = counts.map(Number);
      return { code, name, votes: { eligible, voted, valid, party } };
    });
  }
  const columns = COLUMNS.map(([first]) => first).join(", ");
  throw new Invalid({ file: t("districts.no_columns", { columns, source }) });
}

/**
 * Returns the results of a branch's districts, and the number of its votes that were counted in no district.
 * @param {File} file
 * @param {Branch} branch
 */
export async function readResults(file, branch) {
  const own = pickOwn(await readAllResults(file), branch);
  const unplaced = own.filter(({ votes }) => votes.eligible === 0);
  return {
    results: own.filter((row) => !unplaced.includes(row)),
    unplaced: unplaced.reduce((sum, { votes }) => sum + votes.voted, 0),
  };
}
