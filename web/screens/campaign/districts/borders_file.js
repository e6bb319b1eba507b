/** Reads a file of election districts, and picks out a branch's. */

import { programme } from "../../../texts/programme.js";
/** @import { Layout, Remembered, Table } from "../import/columns.js" */
import { ValidationError } from "../../../ui/errors.js";
import { cellReader, featureTable, listSome } from "../import/columns.js";
import { readFeatures } from "../import/geojson.js";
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
 * Returns the branch's districts. A district in several parts, such as islands, can have a feature for each.
 * @param {Table} table
 * @param {Branch} branch
 * @returns {Campaign["DistrictFeature"][]}
 */
export function readBorders(table, branch) {
  const cell = cellReader(table, BORDERS_LAYOUT, ["code", "name"]);
  const features = table.rows.map((row, index) => ({
    code: cell(row, "code"),
    name: cell(row, "name"),
    parts: partsOf(table.features?.[index]?.geometry),
  }));
  if (!features.some(({ code, name, parts }) => code && name && parts.length))
    throw new ValidationError({ file: t("districts.no_districts", { source: electionSettings.source }) });
  const own = pickDistrictsOfBranch(features, branch);
  const codes = new Set(own.map(({ code }) => code));
  return [...codes].map((code) => joinFeatures(own.filter((feature) => feature.code === code)));
}

/**
 * Returns the polygons of a GeoJSON geometry. A district without any is still imported, and is shown to lack a border.
 * @param {any} geometry
 * @returns {unknown[]}
 */
function partsOf(geometry) {
  if (!Array.isArray(geometry?.coordinates)) return [];
  if (geometry.type === "Polygon") return [geometry.coordinates];
  return geometry.type === "MultiPolygon" ? geometry.coordinates : [];
}

/**
 * Makes one district of the features that share a code. Throws ValidationError unless they give it exactly one name.
 * @param {{code: string, name: string, parts: unknown[]}[]} features
 * @returns {Campaign["DistrictFeature"]}
 */
function joinFeatures(features) {
  const [{ code }] = features;
  const names = [...new Set(features.map(({ name }) => name))].filter(Boolean);
  if (!names.length) throw new ValidationError({ file: t("districts.no_name", { code }) });
  if (names.length > 1)
    throw new ValidationError({ file: t("districts.several_names", { code, names: listSome(names) }) });
  // A repeated feature would give two areas on the same ground.
  const distinctParts = new Map(features.flatMap(({ parts }) => parts).map((part) => [JSON.stringify(part), part]));
  return { code, name: names[0], geometry: { type: "MultiPolygon", coordinates: [...distinctParts.values()] } };
}
