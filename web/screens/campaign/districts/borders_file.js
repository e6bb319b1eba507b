/** Reads a file of election districts, and picks out a branch's. */

import { programme } from "../../../texts/programme.js";
/** @import { Layout, Remembered, Table } from "../import/tables.js" */
import { ValidationError } from "../../../ui/errors.js";
import { cellReader, featureTable, listSome } from "../import/tables.js";
import { readFeatures } from "../import/text_files.js";
import { t } from "../texts/index.js";

/** @typedef {{code: string, name: string}} Branch */

const MAX_MEGABYTES = 300;

/** The installation's settings for election files. Without them, the districts' screen has no route. */
export const electionSettings = /** @type {NonNullable<typeof programme.elections>} */ (programme.elections);

/** @type {Layout} */
export const BORDERS_LAYOUT = {
  code: { label: t("columns.code"), names: electionSettings.code },
  name: { label: t("columns.name"), names: electionSettings.name },
};

/**
 * Returns the districts whose codes begin with the branch's. Throws ValidationError if there are none.
 * @template {{code: string}} District
 * @param {District[]} districts
 * @param {Branch} branch
 */
export function pickDistrictsOfBranch(districts, branch) {
  // As a number, a code loses its leading zero. Codes have an even length.
  const hasLostZero = (/** @type {string} */ code) => branch.code.startsWith("0") && /^[1-9](\d\d)+$/.test(code);
  const own = districts
    .map((district) => (hasLostZero(district.code) ? { ...district, code: `0${district.code}` } : district))
    .filter(({ code }) => code.startsWith(branch.code));
  if (own.length) return own;
  const found = listSome(districts.slice(0, 3).map(({ code }) => code));
  throw new ValidationError({ file: t("districts.none_here", { name: branch.name, code: branch.code, found }) });
}

/**
 * @param {File} file
 * @param {Remembered} remembered
 */
export async function openBorders(file, remembered) {
  if (file.size > MAX_MEGABYTES * 1e6)
    throw new ValidationError({ file: t("districts.too_large", { limit: MAX_MEGABYTES }) });
  return featureTable(await readFeatures(file), BORDERS_LAYOUT, remembered);
}

/**
 * @param {Table} table
 * @param {Branch} branch
 * @returns {Campaign["DistrictFeature"][]}
 */
export function readBorders(table, branch) {
  const cell = cellReader(table, BORDERS_LAYOUT, ["code", "name"]);
  const districts = [];
  for (const [index, row] of table.rows.entries()) {
    const code = cell(row, "code");
    const name = cell(row, "name");
    const { type, coordinates } = table.features?.[index]?.geometry ?? {};
    if (code && name && coordinates) districts.push({ code, name, geometry: { type, coordinates } });
  }
  if (!districts.length)
    throw new ValidationError({ file: t("districts.no_districts", { source: electionSettings.source }) });
  return pickDistrictsOfBranch(districts, branch);
}
