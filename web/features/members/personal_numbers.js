/** Personal numbers in the browser. The service checks them. */

import { programme } from "../../texts/programme.js";

/**
 * Twelve digits are easier to read as a day and four digits.
 * @param {string} number
 */
export const formatPersonalNumber = (number) => number.replace(/^((?:19|20)\d{6})(\d{4})$/, "$1-$2");

/**
 * Returns a search text's digits if they could be a birth date and four more, however they are grouped, or else null.
 * Ten such digits can also be a telephone number.
 * @param {string} text
 */
export function asPersonalNumber(text) {
  const plain = text.replace(/[\s./\u2010-\u2015-]/g, "");
  return programme.country.personal_number && /^(19|20)?\d\d[01]\d{3}\+?\d{4}$/.test(plain) ? plain : null;
}

/**
 * Whether a search text is more likely a personal number than a telephone or member number.
 * @param {string} text
 */
export function looksLikePersonalNumber(text) {
  if (!programme.country.personal_number || /^(\+|00\d{9})/.test(text) || /\p{L}{7}|@/u.test(text)) return false;
  // A birth date and a separator.
  if (/^\d{6}(\d\d)?[-+ ]\w{4,5}$/.test(text)) return true;
  const plain = text.replace(/[\s().-]/g, "");
  if (/\D/.test(plain)) return /\d{6}/.test(plain) && /\D$/.test(plain);
  return plain.length > programme.phones.max_digits + 1;
}
