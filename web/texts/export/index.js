/**
 * An export is in the language of the person it is about, which may not be the page's.
 * `tests/contract/test_personal_columns.py` finds missing titles and labels.
 */

import { capitalise } from "../formats.js";
import { fillNames, language as pageLanguage } from "../language.js";
import { programme } from "../programme.js";

/** @import { Language } from "../programme.js" */

/** @type {Record<string, Record<string, string | undefined>>} */
const CATALOGUES = {};

/**
 * Loads a language's texts, which the functions below need. The page's language is loaded already.
 * @param {Language} language
 */
export async function loadLanguage(language) {
  const texts = Object.entries((await import(`./${language}.js`)).default);
  CATALOGUES[language] = Object.fromEntries(texts.map(([key, text]) => [key, fillNames(text, language)]));
}

await loadLanguage(pageLanguage);

/** @type {(section: string, language: Language) => string} */
export const titleFor = (section, language) => CATALOGUES[language]?.[`title.${section}`] ?? section;

/** @type {(field: string, language: Language) => string} */
export const labelFor = (field, language) => CATALOGUES[language]?.[`label.${field}`] ?? field.replaceAll("_", " ");

/** @type {(role: string, language: Language) => string | undefined} */
function roleOf(role, language) {
  const name = programme.roles[role]?.name[language];
  return name && capitalise(name);
}

/** @type {(value: string, language: Language) => string | undefined} */
export const wordFor = (value, language) => CATALOGUES[language]?.[`word.${value}`] ?? roleOf(value, language);

/**
 * Describes an operation, or its effect on a membership. `tests/contract/test_guards.py` finds missing texts.
 * @type {(name: string, language: Language) => string}
 */
export const changeFor = (name, language) => CATALOGUES[language]?.[`change.${name}`] ?? name;
