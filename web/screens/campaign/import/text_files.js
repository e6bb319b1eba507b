/** Reads text and GeoJSON files. A whole country's are large, so the browser picks out what the unit needs. */

import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";

/**
 * Returns the text of a file in UTF-8, or in the encoding that Excel uses in western Europe.
 * @param {Blob} file
 */
export async function readText(file) {
  const bytes = await file.arrayBuffer();
  // Excel's "Unicode text" begins with this byte.
  if (new Uint8Array(bytes)[0] === 0xff) return new TextDecoder("utf-16le").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/**
 * Throws ValidationError unless the file is GeoJSON.
 * @param {File} file
 * @returns {Promise<any[]>}
 */
export async function readFeatures(file) {
  const content = await readText(file)
    .then(JSON.parse)
    .catch(() => null);
  if (!Array.isArray(content?.features)) throw new ValidationError({ file: t("districts.not_geojson") });
  return content.features;
}
