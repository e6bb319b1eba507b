/** Reads GeoJSON, which is always UTF-8. A whole country's file is large, so the browser picks out what the unit needs. */

import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";

/**
 * Also recognises JSON after the mark of UTF-16, so that its refusal names the cause.
 * @param {File} file
 */
export const isJson = async (file) => /^[\s\ufffd]*\{/.test(await file.slice(0, 100).text());

/**
 * Throws ValidationError unless the file is GeoJSON.
 * @param {File} file
 * @returns {Promise<any[]>}
 */
export async function readFeatures(file) {
  const bytes = await file.arrayBuffer();
  let content;
  try {
    content = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (error) {
    const isOtherEncoding = error instanceof TypeError && (await isJson(file));
    if (isOtherEncoding) throw new ValidationError({ file: t("districts.not_utf8") });
  }
  if (!Array.isArray(content?.features)) throw new ValidationError({ file: t("districts.not_geojson") });
  return content.features;
}
