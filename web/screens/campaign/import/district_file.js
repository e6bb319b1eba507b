/** Reads a file of election districts. The whole country's is 100 MB, so the browser picks out a municipality. */

import { Invalid } from "../../../parts/errors.js";
import { t } from "../../../texts/app/index.js";
import { compareTexts } from "../../../texts/formats.js";

/** @typedef {{code: string, name: string, geometry: Campaign["DistrictGeometry"]}} District */

const MAX_MEGABYTES = 300;
// The names of the properties change between elections.
const CODE = /^(code|lkfv|vd|valdistrikts?_?kod)$/i;
const NAME = /^(name|vd_?namn|valdistrikts?_?namn)$/i;

/**
 * @param {any} feature
 * @param {RegExp} pattern
 */
const property = (feature, pattern) =>
  String(Object.entries(feature?.properties ?? {}).find(([key]) => pattern.test(key))?.[1] ?? "").trim();

/**
 * Returns the text of a file in UTF-8, or in the encoding that Excel uses in western Europe.
 * @param {File} file
 */
export async function readText(file) {
  const bytes = await file.arrayBuffer();
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * @param {File} file
 * @returns {Promise<any[]>}
 */
async function readFeatures(file) {
  if (file.size > MAX_MEGABYTES * 1e6) throw new Invalid({ file: t("districts.too_large", { limit: MAX_MEGABYTES }) });
  const content = await readText(file)
    .then(JSON.parse)
    .catch(() => null);
  if (!Array.isArray(content?.features)) throw new Invalid({ file: t("districts.not_geojson") });
  return content.features;
}

/**
 * Returns a branch's districts by name, and the number of districts in the file. Raises Invalid if it has none.
 * @param {File} file
 * @param {{code: string, name: string}} branch
 */
export async function readDistricts(file, branch) {
  /** @type {District[]} */
  const all = [];
  for (const feature of await readFeatures(file)) {
    const [code, name] = [property(feature, CODE), property(feature, NAME)];
    const { type, coordinates } = feature?.geometry ?? {};
    // A code begins with the municipality's. As a number, it loses its leading zero.
    if (code && name && coordinates)
      all.push({
        code: /^\d{7}$/.test(code) && branch.code.startsWith("0") ? `0${code}` : code,
        name,
        geometry: { type, coordinates },
      });
  }
  if (!all.length) throw new Invalid({ file: t("districts.no_districts") });
  const own = all.filter(({ code }) => code.startsWith(branch.code));
  if (!own.length) throw new Invalid({ file: t("districts.none_here", { name: branch.name }) });
  return { total: all.length, own: own.sort((a, b) => compareTexts(a.name, b.name)) };
}
