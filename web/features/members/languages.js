/** The choice of the language in which a member gets mail. */

import { languageName } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
/** @import { Fields } from "../../ui/fields.js" */
import { nothing } from "../../ui/html.js";

export const HAS_LANGUAGES = programme.languages.length > 1;

/**
 * Returns the programme's language with this code, or else its first.
 * @param {unknown} code
 */
export const knownLanguage = (code) =>
  programme.languages.find((language) => language === code) ?? programme.languages[0];

/**
 * A programme with one language has no such field.
 * @type {(fields: Fields, label: string, options: Parameters<Fields["select"]>[3]) => unknown}
 */
export function languageField(fields, label, options) {
  const choices = programme.languages.map((value) => ({ value, label: languageName(value) }));
  return HAS_LANGUAGES ? fields.select("language", label, choices, options) : nothing;
}
