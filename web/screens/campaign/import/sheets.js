/**
 * Reads the cells of a workbook or a CSV file.
 *
 * A workbook (.xlsx) is a zip archive of XML files. In a sheet, `<c r="B2" t="s"><v>7</v></c>` is the cell B2, and
 * `t="s"` says that its text is number 7 of the workbook's shared strings.
 */

import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";
import { readText } from "./text_files.js";

/**
 * Rows of trimmed cells.
 * @typedef {string[][]} Sheet
 */

const MAX_PART_BYTES = 450e6;
/** Reading pauses after this many rows, so that the page does not freeze. */
const ROWS_AT_A_TIME = 5000;
const SHEET_PATH = /^xl\/worksheets\/[^/]+\.xml$/;
const STRINGS_PATH = "xl/sharedStrings.xml";
/** @type {Record<string, string>} */
const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

// A country's results have millions of cells, which is too many for DOMParser.
/**
 * Matches an XML element, and captures its attributes and its content.
 * @param {string} tag
 */
const element = (tag) => new RegExp(`<(?:\\w+:)?${tag}(\\s[^>]*?)?(?:/>|>(.*?)</(?:\\w+:)?${tag}>)`, "gs");
const SHARED_STRING = element("si");
const ROW = element("row");
const CELL = element("c");
/** Matches `<t>` for a text, or `<v>` for a value. */
const VALUE = element("[tv]");
/** Nearly every cell is a number, or the number of a shared string. */
const NUMBER = /^<v>(\d+)<\/v>$/;

/**
 * Decodes `&amp;`, `&#229;` and `&#xE5;`. The added zero makes `xE5` a hexadecimal number.
 * @param {string} text
 */
const decodeEntities = (text) =>
  text.replace(/&(#?)(\w+);/g, (entity, numberSign, name) =>
    numberSign ? String.fromCodePoint(Number(`0${name}`)) : (ENTITIES[name] ?? entity),
  );

/**
 * Returns the text of a cell or a shared string.
 * @param {string} xml
 */
function textOf(xml) {
  const digits = NUMBER.exec(xml)?.[1];
  if (digits !== undefined) return digits;
  const pieces = Array.from(xml.matchAll(VALUE), ([, , text]) => text ?? "");
  return decodeEntities(pieces.join("")).trim();
}

/**
 * Returns 1 for the column A, and 27 for AA. In base 36, the letter A is 10.
 * @param {string} letters
 */
const columnNumber = (letters) => [...letters].reduce((sum, letter) => sum * 26 + Number.parseInt(letter, 36) - 9, 0);

/**
 * @param {string} xml
 * @param {string[]} strings The workbook's shared strings.
 */
function readRow(xml, strings) {
  /** @type {string[]} */
  const cells = [];
  for (const [, attributes = "", content = ""] of xml.matchAll(CELL)) {
    const letters = /\sr="([A-Z]{1,3})\d/.exec(attributes)?.[1] ?? "";
    // A cell without a reference follows the cell before it.
    const index = letters ? columnNumber(letters) - 1 : cells.length;
    const text = textOf(content);
    const isSharedString = text !== "" && attributes.includes('t="s"');
    cells[index] = isSharedString ? strings[Number(text)] : text;
  }
  return Array.from(cells, (cell) => cell ?? "");
}

/**
 * @param {File} file
 * @returns {Promise<Sheet[]>}
 */
async function readWorkbook(file) {
  const { unzipSync } = await import("../../../lib/fflate/browser.js");
  const parts = unzipSync(new Uint8Array(await file.arrayBuffer()), {
    filter: (part) => part.originalSize < MAX_PART_BYTES && (part.name === STRINGS_PATH || SHEET_PATH.test(part.name)),
  });
  /** @type {(path: string, pattern: RegExp, read: (xml: string) => any) => Promise<any[]>} */
  const readAll = async (path, pattern, read) => {
    const all = [];
    for (const [, , xml = ""] of new TextDecoder().decode(parts[path]).matchAll(pattern)) {
      all.push(read(xml));
      if (all.length % ROWS_AT_A_TIME === 0) await new Promise((resume) => setTimeout(resume));
    }
    return all;
  };
  const strings = await readAll(STRINGS_PATH, SHARED_STRING, textOf);
  const paths = Object.keys(parts).filter((path) => SHEET_PATH.test(path));
  return Promise.all(paths.map((path) => readAll(path, ROW, (xml) => readRow(xml, strings))));
}

/**
 * Returns the character that separates the cells. A tab or a semicolon usually does, but a comma is also common in text:
 *
 *     first line          later lines            separator
 *     Street,No,Comment   High Road,4,ring; go   comma, because the first line is a header and commas are in the majority
 *     Addresses, Lund     High Road;4            semicolon, because the only comma is in a title
 *     High Road 4,3,2     High Road 6,2,2        comma, because no space follows it
 *     High Road 4, 6, 8   High Road 10           semicolon, which does not occur, so each line stays one cell
 * @param {string} text
 */
function guessSeparator(text) {
  const sample = text.slice(0, 2000).replace(/"[^"]*"/g, ""); // A quoted cell can contain any character.
  const [firstLine] = sample.trim().split("\n");
  const mayBeCommaHeader = /^\D*,/.test(firstLine); // It has a comma before any digit.
  const tabOrSemicolon = ["\t", ";"].find((candidate) => sample.includes(candidate));
  if (!tabOrSemicolon) {
    const hasCommaWithoutSpace = /,(?! )/.test(firstLine);
    return mayBeCommaHeader || hasCommaWithoutSpace ? "," : ";";
  }
  const hasCommaHeader = mayBeCommaHeader && !/[\t;]/.test(firstLine);
  const hasMostlyCommas = sample.split(",").length > sample.split(/[\t;]/).length;
  return hasCommaHeader && hasMostlyCommas ? "," : tabOrSemicolon;
}

/**
 * Splits text into rows and cells. A cell in quotation marks can contain the separator.
 * @param {string} text
 */
function readCsv(text) {
  const separator = guessSeparator(text);
  // Captures a quoted or a plain cell, and what ends it: the separator, a line break or the end of the text.
  const cell = new RegExp(`(?:"((?:[^"]|"")*)"|([^${separator}\\r\\n]*))(${separator}|\\r\\n?|\\n|$)`, "g");
  /** @type {Sheet} */
  const rows = [[]];
  for (const [, quoted, plain, end] of text.matchAll(cell)) {
    rows[rows.length - 1].push((quoted?.replaceAll('""', '"') ?? plain).trim());
    if (end !== separator) rows.push([]);
  }
  return rows;
}

/**
 * Returns the sheets of an .xlsx file, or a CSV file as one sheet. Throws ValidationError for any other file.
 * @param {File} file
 * @returns {Promise<Sheet[]>}
 */
export async function readSheets(file) {
  const isZip = (await file.slice(0, 4).text()) === "PK\x03\x04";
  const text = isZip ? "" : await readText(file);
  const sheets = isZip ? await readWorkbook(file).catch(() => []) : [readCsv(text)];
  const filled = sheets.filter((rows) => rows.some((row) => row.some(Boolean)));
  const isBinary = text.includes("\0");
  if (!filled.length || isBinary) throw new ValidationError({ file: t("columns.not_a_table") });
  return filled;
}
