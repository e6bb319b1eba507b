/**
 * The demo stores Swedish texts. For a user of English, responses get the translations in `web/demo/en.json`,
 * and requests get the stored texts back. Outside the demo, nothing is loaded or replaced.
 */

import { language } from "../texts/language.js";

export const IS_DEMO = document.querySelector("meta[name=demo]") !== null;

const IS_TRANSLATED = IS_DEMO && language === "en";

/** @typedef {{english: Map<string, string>, stored: Map<string, string>}} Dictionary */

/** @type {Promise<Dictionary | null> | null} */
let dictionary = null;

async function fetchDictionary() {
  const response = await fetch(new URL("../demo/en.json", import.meta.url));
  /** @type {Map<string, string>} */
  const english = new Map(Object.entries(await response.json()));
  return { english, stored: new Map([...english].map(([source, text]) => [text, source])) };
}

/** Returns null if the file cannot be read. The next call then tries again. */
function getDictionary() {
  dictionary ??= fetchDictionary().catch(() => {
    dictionary = null;
    return null;
  });
  return dictionary;
}

/** @type {(value: any, replace: (text: string) => string) => any} */
function mapTexts(value, replace) {
  if (typeof value === "string") return replace(value);
  if (Array.isArray(value)) return value.map((child) => mapTexts(child, replace));
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([name, child]) => [name, mapTexts(child, replace)]));
}

/** @type {<T>(response: T) => Promise<T>} */
export async function translateDemoTexts(response) {
  const texts = IS_TRANSLATED && (await getDictionary())?.english;
  if (!texts) return response;
  return mapTexts(response, (text) => texts.get(text) ?? text);
}

/** @type {<T>(values: T) => Promise<T>} */
export async function restoreDemoTexts(values) {
  const texts = IS_TRANSLATED && (await getDictionary())?.stored;
  if (!texts) return values;
  return mapTexts(values, (text) => texts.get(text) ?? text);
}
