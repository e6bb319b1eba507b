/**
 * Reads an election's results from a table. A district needs four figures: `eligible`, `voted`, `valid` and our `party`.
 *
 * Each figure has either a column of its own, or rows of its own. In the second case, the column `category` says which
 * figure or party a row is about, and the column `votes` has the number, so a district has several rows.
 */

/** @import { Layout, Remembered, Table } from "../import/tables.js" */
/** @import { Branch } from "./borders_file.js" */
import { ValidationError } from "../../../ui/errors.js";
import { fetchSheets } from "../import/sheets.js";
import { cellReader, findTable, isNamed, listSome } from "../import/tables.js";
import { t } from "../texts/index.js";
import { BORDERS, elections, pickOwn } from "./borders_file.js";

/** @typedef {{code: string, name: string, figures: Record<string, number>}} Row */

const FIGURES = /** @type {const} */ (["eligible", "voted", "valid", "party"]);
/** A whole number, perhaps with separators between its thousands. Some programs write 810 as `810.0`. */
const COUNT = /^(\d+(\.0)?|\d{1,3}([\s,.]\d{3})+)$/;

/**
 * The programme's `elections` has, for each figure, the headers or categories that mean it.
 * @type {Layout}
 */
export const RESULTS = {
  ...BORDERS,
  eligible: { label: t("districts.eligible"), names: elections.eligible, fits: COUNT },
  voted: { label: t("columns.voted"), names: elections.voted, fits: COUNT },
  valid: { label: t("columns.valid"), names: elections.valid, fits: COUNT },
  party: { label: t("columns.party", { party: elections.party[0] }), names: elections.party, fits: COUNT },
  category: { label: t("districts.category"), names: elections.category, fits: /\p{L}/u },
  votes: { label: t("columns.votes"), names: elections.votes, fits: COUNT },
};

/**
 * @param {File} file
 * @param {Remembered} remembered
 */
export const openResults = async (file, remembered) => findTable(await fetchSheets(file), RESULTS, remembered);

/**
 * Returns the branch's rows, with the figures that each has. Throws ValidationError if the file lacks one of the figures.
 * @param {Table} table
 * @param {Branch} branch
 * @returns {Row[]}
 */
function readRows(table, branch) {
  const has = (/** @type {string} */ field) => table.columns.some((column) => column.field === field);
  const hasCategories = has("category") && has("votes");
  const figuresInRows = hasCategories ? FIGURES.filter((figure) => !has(figure)) : [];
  const figuresInColumns = FIGURES.filter((figure) => !figuresInRows.includes(figure));
  const cell = cellReader(table, RESULTS, ["code", "name", ...figuresInColumns]);
  const categories = [...new Set(table.rows.map((row) => cell(row, "category")))];
  const missing = figuresInRows.find((figure) => !categories.some(isNamed(elections[figure])));
  if (missing) {
    const expected = elections[missing].join(" / ");
    throw new ValidationError({ file: t("districts.no_category", { expected, found: listSome(categories) }) });
  }
  const districts = table.rows.map((row) => ({ code: cell(row, "code"), name: cell(row, "name"), row }));
  return pickOwn(districts, branch).map(({ code, name, row }) => {
    /** @type {Row["figures"]} */
    const figures = {};
    for (const figure of FIGURES) {
      const isRowOfFigure = figuresInRows.includes(figure) && isNamed(elections[figure])(cell(row, "category"));
      const text = cell(row, isRowOfFigure ? "votes" : figure);
      if (!text || text === "-") continue;
      if (!COUNT.test(text))
        throw new ValidationError({
          file: t("districts.no_count", { name, field: RESULTS[figure].label, found: text }),
        });
      figures[figure] = Number(text.replace(/\.0$|\D/g, ""));
    }
    return { code, name, figures };
  });
}

/**
 * Separates the rows that repeat an earlier row in every respect.
 * @param {Row[]} rows
 */
function splitRepeated(rows) {
  /** @type {Map<string, Row>} */
  const distinct = new Map();
  const repeated = [];
  for (const row of rows) {
    const key = JSON.stringify([row.code, row.name, row.figures]);
    if (distinct.has(key)) repeated.push(row);
    else distinct.set(key, row);
  }
  return { distinct: [...distinct.values()], repeated };
}

/**
 * Returns one row for each district, with all its figures. Throws ValidationError if two rows disagree.
 * @param {Row[]} rows
 */
function mergeByDistrict(rows) {
  /** @type {Map<string, Row>} */
  const districts = new Map();
  for (const { code, name, figures } of rows) {
    const earlier = districts.get(code) ?? { code, name, figures };
    const differs = Object.keys(figures).some(
      (figure) => figure in earlier.figures && earlier.figures[figure] !== figures[figure],
    );
    if (differs || name !== earlier.name) throw new ValidationError({ file: t("districts.twice", { name, code }) });
    districts.set(code, { code, name, figures: { ...earlier.figures, ...figures } });
  }
  return [...districts.values()];
}

/**
 * A party without votes has no row, but a district without totals has not been counted, and throws ValidationError.
 * @param {Row} district
 */
function resultOf({ code, name, figures }) {
  const { eligible, voted, valid, party = 0 } = figures;
  const missing = ["voted", "valid"].find((figure) => !(figure in figures));
  if (missing) throw new ValidationError({ file: t("districts.uncounted", { name, field: RESULTS[missing].label }) });
  return { code, name, votes: { eligible, voted, valid, party } };
}

/**
 * Returns the `results` of a branch's districts, and the number of rows that were `duplicates`. A code without eligible
 * voters is not a district, so its votes are only summed, as `unplaced`.
 * @param {Table} table
 * @param {Branch} branch
 */
export function readResults(table, branch) {
  const { distinct, repeated } = splitRepeated(readRows(table, branch));
  const districtCodes = new Set(distinct.filter(({ figures }) => figures.eligible).map(({ code }) => code));
  const districtRows = distinct.filter(({ code }) => districtCodes.has(code));
  const unplacedRows = distinct.filter(({ code }) => !districtCodes.has(code));
  const results = mergeByDistrict(districtRows).map(resultOf);
  return {
    results: results.filter((result) => !isTotal(result, results)),
    unplaced: unplacedRows.reduce((sum, { figures }) => sum + (figures.voted ?? 0), 0),
    // Other parties' votes are not read, so their rows all look alike, and must not count as duplicates.
    duplicates: repeated.filter(({ figures }) => "party" in figures).length,
  };
}

/**
 * Returns whether a row is the sum of all the others, such as a municipality's total below its districts.
 * `rows` includes the row itself, so they then add up to twice the row.
 * @param {{votes: Record<string, number>}} row
 * @param {{votes: Record<string, number>}[]} rows
 */
const isTotal = (row, rows) =>
  rows.length > 2 &&
  FIGURES.every((figure) => rows.reduce((sum, { votes }) => sum + votes[figure], 0) === 2 * row.votes[figure]);
