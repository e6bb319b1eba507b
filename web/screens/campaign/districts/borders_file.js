/** Reads a file of election districts, and picks out a branch's. */

import { Invalid } from "../../../parts/errors.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { readFeatures } from "../import/text_files.js";

/** @typedef {{code: string, name: string}} Branch */

const MAX_MEGABYTES = 300;

/** The route is absent without it. */
export const elections = /** @type {NonNullable<typeof programme.elections>} */ (programme.elections);

/** @param {string} name */
const plain = (name) => name.toLowerCase().replace(/[\s_]/g, "");

/**
 * Whether a column or property has one of the programme's names.
 * @param {string[]} names
 */
export const isNamed = (names) => (/** @type {string} */ name) => names.some((each) => plain(each) === plain(name));

/**
 * @param {any} feature
 * @param {string[]} names
 */
function property(feature, names) {
  const key = Object.keys(feature?.properties ?? {}).find(isNamed(names));
  return key ? String(feature.properties[key] ?? "").trim() : "";
}

/**
 * Returns the districts whose codes begin with the branch's. Raises Invalid if there are none.
 * @template {{code: string}} District
 * @param {District[]} districts
 * @param {Branch} branch
 */
export function pickOwn(districts, branch) {
  // As a number, a code loses its leading zero. Codes have an even length.
  const hasLostZero = (/** @type {string} */ code) => branch.code.startsWith("0") && /^[1-9](\d\d)+$/.test(code);
  const own = districts
    .map((district) => (hasLostZero(district.code) ? { ...district, code: `0${district.code}` } : district))
    .filter(({ code }) => code.startsWith(branch.code));
  if (own.length) return own;
  throw new Invalid({ file: t("districts.none_here", { name: branch.name }) });
}

/**
 * @param {File} file
 * @param {Branch} branch
 * @returns {Promise<Campaign["DistrictFeature"][]>}
 */
export async function readBorders(file, branch) {
  if (file.size > MAX_MEGABYTES * 1e6) throw new Invalid({ file: t("districts.too_large", { limit: MAX_MEGABYTES }) });
  const districts = [];
  for (const feature of await readFeatures(file)) {
    const [code, name] = [property(feature, elections.code), property(feature, elections.name)];
    const { type, coordinates } = feature?.geometry ?? {};
    if (code && name && coordinates) districts.push({ code, name, geometry: { type, coordinates } });
  }
  if (!districts.length) throw new Invalid({ file: t("districts.no_districts", { source: elections.source }) });
  return pickOwn(districts, branch);
}
