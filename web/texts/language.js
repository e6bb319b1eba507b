/** The user's language, and texts from a catalogue. */

import { programme } from "./programme.js";

const { languages, language_names, locales } = programme;

/** The language that the user has chosen, null if they have not, and undefined if the browser blocks storage. */
function readChoice() {
  try {
    return localStorage.getItem("lang");
  } catch {
    return undefined;
  }
}

const choice = readChoice();

// A user who knows none of the languages most likely knows English.
const wishes = [choice, ...navigator.languages, "en"].map((tag) => tag?.split("-")[0]);

export const language =
  wishes.flatMap((wish) => languages.filter((languageCode) => languageCode === wish))[0] ?? languages[0];
export const locale = locales[language] ?? language;
document.documentElement.lang = language;

const next = languages[languages.indexOf(language) + 1] ?? languages[0];

/** The language that the switch leads to. There is none with one language, or if a choice cannot be stored. */
export const nextLanguage =
  next === language || choice === undefined ? null : { code: next, name: language_names[next] };

/** Reloads the page in the next language. */
export function switchLanguage() {
  localStorage.setItem("lang", next);
  location.reload();
}

/**
 * Returns one of the programme's texts in the user's language.
 * @param {Record<string, string> | null | undefined} texts
 */
export const translate = (texts) => texts?.[language] ?? "";

/**
 * Returns a level's name in a form, or the name of the role with the fewest responsibilities among those that have a responsibility.
 * @param {string} subject A level, or `role`.
 * @param {string} form
 */
function programmeName(subject, form) {
  const level = programme.levels[subject];
  if (subject !== "role") return level?.[form] ?? level?.one;
  const roles = Object.values(programme.roles).filter(({ responsibilities }) => responsibilities.includes(form));
  return roles.sort((first, second) => first.responsibilities.length - second.responsibilities.length)[0]?.name;
}

/**
 * Replaces `{branch.the}` with a form of the programme's name for that level, and `{role.fees}` with the role that has
 * the responsibility. `{Branch.the}` begins with a capital. `infra/programme/names.py` does the same for mail.
 * @param {string} text
 * @param {string} textLanguage
 */
export const fillNames = (text, textLanguage = language) =>
  text.replace(/\{(\w+)\.(\w+)\}/g, (_, subject, form) => {
    const name = programmeName(subject.toLowerCase(), form)?.[textLanguage] ?? "";
    return subject === subject.toLowerCase() ? name : name.charAt(0).toUpperCase() + name.slice(1);
  });

/**
 * Returns the function that gives a key's text. `{unit}` in a text becomes `values.unit`. See also `fillNames`.
 * A text with the forms `one` and `other` is chosen by `values.count`, which is shown with digit groups.
 * @template {Record<string, string | {one: string, other: string}>} Catalogue
 * @param {Catalogue} catalogue
 * @returns {(key: keyof Catalogue & string, values?: Record<string, string | number>) => string}
 */
export function translator(catalogue) {
  return (key, values = {}) => {
    const entry = catalogue[key] ?? key;
    const text = typeof entry === "string" ? entry : entry[values.count === 1 ? "one" : "other"];
    return fillNames(text).replace(/\{(\w+)\}/g, (_, name) => {
      const value = values[name] ?? "";
      // The first use of a locale takes a slow phone a quarter of a second.
      return name === "count" && Number(value) > 999 ? value.toLocaleString(locale) : String(value);
    });
  };
}
