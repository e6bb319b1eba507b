/** Texts that others read later, such as purposes in the access log. They are in the programme's first language. */

import { language } from "../language.js";
import { programme } from "../programme.js";

/** @type {typeof import("./en.js").default} */
const catalogue = (await import(`./${programme.languages[0]}.js`)).default;

/** @param {keyof typeof catalogue} key */
export const storedText = (key) => catalogue[key];

/** Returns the function that gives a stored text in the user's language. It leaves other texts as they are. */
export async function loadTranslation() {
  /** @type {Record<string, string>} */
  const own = (await import(`./${language}.js`)).default;
  const texts = new Map(Object.entries(catalogue).map(([key, text]) => [text, own[key]]));
  return (/** @type {string} */ text) => texts.get(text) ?? text;
}
