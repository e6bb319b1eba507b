/**
 * An export is in the language of the person it is about, which may not be the page's.
 * `tests/contract/test_personal_columns.py` finds missing titles and labels.
 */

import en from "./en.js";
import sv from "./sv.js";

/** @typedef {"sv" | "en"} Language */

/** @type {Record<Language, Record<string, string | undefined>>} */
const CATALOGUES = { sv, en };

/** @type {(section: string, language: Language) => string} */
export const titleFor = (section, language) => CATALOGUES[language][`title.${section}`] ?? section;

/** @type {(field: string, language: Language) => string} */
export const labelFor = (field, language) => CATALOGUES[language][`label.${field}`] ?? field.replaceAll("_", " ");

/** @type {(value: string, language: Language) => string | undefined} */
export const wordFor = (value, language) => CATALOGUES[language][`word.${value}`];
