/**
 * Reads an election's results from a spreadsheet, for one branch (the party in one municipality).
 *
 * An election district is the election authority's smallest area for counting votes. Each needs four figures: how many
 * were `eligible` to vote, how many `voted`, how many votes were `valid`, and the votes for our `party`.
 *
 * A figure has either a column of its own, or rows of its own. In this file, `eligible` has a column, and the other
 * three have rows, which are told apart by their `category`:
 *
 *     code        name       eligible   category       votes
 *     12800101    Centrum    1200       Turnout        900
 *     12800101    Centrum    1200       Valid votes    890
 *     12800101    Centrum    1200       Our Party      270
 *     12800101    Centrum    1200       Other Party    620     (these votes are not read)
 *
 * `electionSettings` is the installation's configuration, which lists the headers and categories that mean each figure.
 */

/** @import { FetchRows, Layout, Remembered, Table } from "../import/columns.js" */
/** @import { Branch } from "./borders_file.js" */
import { ValidationError } from "../../../ui/errors.js";
import { cellReader, isNamed, listSome, tableOfRows } from "../import/columns.js";
import { t } from "../texts/index.js";
import { BORDERS_LAYOUT, electionSettings, pickDistrictsOfBranch } from "./borders_file.js";

/**
 * A district with those of its figures that one row of the file gives or, after merging, that all its rows give.
 *
 * @typedef {{code: string, name: string, figures: Record<string, number>}} DistrictFigures
 */
/** @typedef {(typeof FIGURES)[number]} Figure */
/** @typedef {ReturnType<typeof toResult>} Result */

const FIGURES = /** @type {const} */ (["eligible", "voted", "valid", "party"]);
/** A whole number, perhaps with separators between its thousands. Some programs write 810 as `810.0`. */
const COUNT = /^(\d+(\.0)?|\d{1,3}([\s,.]\d{3})+)$/;
const HAS_LETTER = /\p{L}/u;

/**
 * The fields that a column can hold. A column is proposed for a field if its header is one of the `names`, and its
 * values match `fits`.
 *
 * @type {Layout}
 */
export const RESULTS_LAYOUT = {
  // A district's code and name have the same headers as in the file of the districts' borders.
  code: BORDERS_LAYOUT.code,
  name: BORDERS_LAYOUT.name,
  eligible: { label: t("districts.eligible"), names: electionSettings.eligible, fits: COUNT },
  voted: { label: t("columns.voted"), names: electionSettings.voted, fits: COUNT },
  valid: { label: t("columns.valid"), names: electionSettings.valid, fits: COUNT },
  party: {
    label: t("columns.party", { party: electionSettings.party[0] }),
    names: electionSettings.party,
    fits: COUNT,
  },
  category: { label: t("districts.category"), names: electionSettings.category, fits: HAS_LETTER },
  votes: { label: t("columns.votes"), names: electionSettings.votes, fits: COUNT },
};

/**
 * Fetches the branch's rows of the file, and proposes a field for each of its columns.
 *
 * @param {FetchRows} fetchRows
 * @param {Branch} branch
 * @param {Remembered} earlierChoices The fields that the branch's officers chose for the columns of earlier files.
 */
export async function openResults(fetchRows, { code }, earlierChoices) {
  // As a number, a district's code loses its leading zero.
  const prefixes = /^0[1-9]/.test(code) ? [code, code.slice(1)] : [code];
  return tableOfRows(await fetchRows(prefixes), RESULTS_LAYOUT, earlierChoices);
}

/**
 * Returns the `results` of the branch's districts, and two things to tell the officer: the `unplaced` votes, and the
 * number of `duplicates` among the rows. Throws ValidationError if a figure is missing, is no number, or has two values.
 *
 * Late postal votes are counted under a code of their own, which has no eligible voters. Such a code is no district, so
 * its votes are only summed, as `unplaced`. A district whose cell is empty by mistake looks the same, so they are named.
 *
 * @param {Table} table
 * @param {Branch} branch
 */
export function readResults(table, branch) {
  const { distinct, repeated } = splitRepeated(readRows(table, branch));
  const rowsWithVoters = distinct.filter(({ figures }) => figures.eligible);
  const districtCodes = new Set(rowsWithVoters.map(({ code }) => code));
  const districtRows = distinct.filter(({ code }) => districtCodes.has(code));
  const unplacedRows = distinct.filter(({ code }) => !districtCodes.has(code));
  const results = mergeByDistrict(districtRows).map(toResult);
  return {
    results: results.filter((result) => !isTotal(result, results)),
    unplaced: {
      count: unplacedRows.reduce((sum, { figures }) => sum + (figures.voted ?? 0), 0),
      names: listSome(unplacedRows.map(({ code, name }) => name || code)),
    },
    // Other parties' votes are not read, so their rows all look alike. Only rows with our own votes can tell a duplicate.
    duplicates: repeated.filter(({ figures }) => "party" in figures).length,
  };
}

/**
 * Returns the figures that have rows of their own, instead of a column.
 *
 * @param {Table} table
 */
function findFiguresInRows({ columns }) {
  const fields = new Set(columns.map(({ field }) => field));
  const hasCategories = fields.has("category") && fields.has("votes");
  return hasCategories ? FIGURES.filter((figure) => !fields.has(figure)) : [];
}

/**
 * @param {string} category
 * @param {Figure} figure
 */
function isCategoryOf(category, figure) {
  const meansFigure = isNamed(electionSettings[figure]);
  return meansFigure(category);
}

/**
 * Throws ValidationError unless one of the file's categories means the figure.
 *
 * @param {string[]} categories
 * @param {Figure} figure
 */
function checkHasCategory(categories, figure) {
  if (categories.some((category) => isCategoryOf(category, figure))) return;
  const expected = electionSettings[figure].join(" / ");
  throw new ValidationError({ file: t("districts.no_category", { expected, found: listSome(categories) }) });
}

/**
 * Returns 1200 for "1 200", "1,200" or "1200.0". The figure and the district's name are for the error message.
 *
 * @param {string} text
 * @param {Figure} figure
 * @param {string} name
 */
function parseCount(text, figure, name) {
  if (!COUNT.test(text)) {
    const field = RESULTS_LAYOUT[figure].label;
    throw new ValidationError({ file: t("districts.no_count", { name, field, found: text }) });
  }
  return Number(text.replace(/\.0$|\D/g, ""));
}

/**
 * Returns an item for each of the branch's rows in the file.
 *
 * @param {Table} table
 * @param {Branch} branch
 * @returns {DistrictFigures[]}
 */
function readRows(table, branch) {
  const figuresInRows = findFiguresInRows(table);
  const figuresInColumns = FIGURES.filter((figure) => !figuresInRows.includes(figure));
  const requiredFields = ["code", "name", ...figuresInColumns];
  // `readCell` also reads the fields that are not required, and gives "" for a field that has no column.
  const readCell = cellReader(table, RESULTS_LAYOUT, requiredFields);
  const allRows = table.rows.map((cells) => ({ code: readCell(cells, "code"), name: readCell(cells, "name"), cells }));
  // The file can cover the whole country. The codes of a branch's districts begin with the branch's own code.
  const rowsOfBranch = pickDistrictsOfBranch(allRows, branch);
  const categories = [...new Set(table.rows.map((cells) => readCell(cells, "category")))];
  for (const figure of figuresInRows) checkHasCategory(categories, figure);

  return rowsOfBranch.map(({ code, name, cells }) => {
    /** @type {DistrictFigures["figures"]} */
    const figures = {};
    for (const figure of FIGURES) {
      const isRowOfFigure = figuresInRows.includes(figure) && isCategoryOf(readCell(cells, "category"), figure);
      const text = readCell(cells, isRowOfFigure ? "votes" : figure);
      const isBlank = text === "" || text === "-";
      if (!isBlank) figures[figure] = parseCount(text, figure, name);
    }
    return { code, name, figures };
  });
}

/**
 * Separates the rows that repeat an earlier row's code, name and figures.
 *
 * @param {DistrictFigures[]} rows
 */
function splitRepeated(rows) {
  /** @type {Map<string, DistrictFigures>} */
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
 * Returns one item for each district, with all its figures. Throws ValidationError if two rows disagree.
 *
 * @param {DistrictFigures[]} rows
 */
function mergeByDistrict(rows) {
  /** @type {Map<string, DistrictFigures>} */
  const districts = new Map();
  for (const { code, name, figures } of rows) {
    const earlier = districts.get(code) ?? { code, name, figures };
    const figuresInBoth = Object.keys(figures).filter((figure) => figure in earlier.figures);
    const figuresDiffer = figuresInBoth.some((figure) => earlier.figures[figure] !== figures[figure]);
    if (figuresDiffer || name !== earlier.name) {
      throw new ValidationError({ file: t("districts.twice", { name, code }) });
    }
    districts.set(code, { code, name, figures: { ...earlier.figures, ...figures } });
  }
  return [...districts.values()];
}

/**
 * Returns a district's result as the API takes it. Throws ValidationError if its votes have not been counted.
 *
 * @param {DistrictFigures} district
 */
function toResult({ code, name, figures }) {
  const missing = ["voted", "valid"].find((figure) => !(figure in figures));
  if (missing) {
    throw new ValidationError({ file: t("districts.uncounted", { name, field: RESULTS_LAYOUT[missing].label }) });
  }
  // A file has no row for a party that got no votes.
  const { eligible, voted, valid, party = 0 } = figures;
  return { code, name, votes: { eligible, voted, valid, party } };
}

/**
 * Returns whether a result is only the sum of all the others, such as a municipality's total below its districts.
 *
 * @param {Result} candidate
 * @param {Result[]} results All results, including the candidate.
 */
function isTotal(candidate, results) {
  const others = results.filter((result) => result !== candidate);
  if (others.length < 2) return false;
  return FIGURES.every((figure) => {
    const sumOfOthers = others.reduce((sum, { votes }) => sum + votes[figure], 0);
    return sumOfOthers === candidate.votes[figure];
  });
}
