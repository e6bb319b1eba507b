/** Texts that others read later, such as purposes in the access log. They are in the programme's first language. */

import { language } from "../language.js";
import { programme } from "../programme.js";

/** @type {typeof import("./en.js").default} */
const catalogue = (await import(`./${programme.languages[0]}.js`)).default;

/** @param {keyof typeof catalogue} key */
export const storedText = (key) => catalogue[key];

/** The purposes that the services and the operator's commands state. Some are always stored in English. */
const SAMTALS_PURPOSES = [
  "purpose.leading",
  "purpose.merge",
  "purpose.merge_void",
  "purpose.own_change",
  "purpose.own_export",
  "purpose.finding_leader",
  "purpose.appointing",
  "purpose.new_prospect",
  "purpose.breach",
  "purpose.duplicate_check",
  "purpose.correction",
  "purpose.setup",
  "purpose.import_rows",
];

/**
 * Returns the function that gives a stored text in a language. It leaves other texts as they are.
 * @param {string} wanted
 */
export async function loadTranslation(wanted = language) {
  /** @type {(code: string) => Promise<Record<string, string>>} */
  const load = async (code) => (await import(`./${code}.js`)).default;
  const [own, english] = await Promise.all([load(wanted), load("en")]);
  const texts = new Map(Object.entries(catalogue).map(([key, text]) => [text, own[key]]));
  for (const key of SAMTALS_PURPOSES) texts.set(english[key] ?? "", own[key]);
  return (/** @type {string} */ text) => texts.get(text) ?? text;
}
