/** Sends a file to a service, in parts that each fit in one request. */

import { t } from "../../texts/app/index.js";
import { ValidationError } from "../../ui/errors.js";

const MEGABYTE = 1_000_000;
export const MAX_MEGABYTES = 30;
/** The kinds of file that the services read as tables. */
export const TABLE_FILES = ".csv,.txt,.tsv,.xlsx,.xls,.ods";

/**
 * Throws ValidationError if the file is empty or too large.
 * @param {File} file
 */
export function checkSize({ size }) {
  if (!size) throw new ValidationError({ file: t("import.empty_file") });
  if (size > MAX_MEGABYTES * MEGABYTE)
    throw new ValidationError({
      file: t("import.too_large", { size: Math.ceil(size / MEGABYTE), limit: MAX_MEGABYTES }),
    });
}

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
const readBase64 = (blob) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(",")[1] ?? "");
    reader.onerror = () => reject(new ValidationError({ file: t("import.unreadable") }));
    reader.readAsDataURL(blob);
  });

/**
 * Calls `send` with one part at a time.
 * @param {File} file
 * @param {number} partBytes
 * @param {(part: {offset: number, content: string}) => Promise<unknown>} send
 */
export async function sendInParts(file, partBytes, send) {
  for (let offset = 0; offset < file.size; offset += partBytes)
    await send({ offset, content: await readBase64(file.slice(offset, offset + partBytes)) });
}
