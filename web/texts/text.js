/** `t` gives a text of the application in the reader's language. */

import { language, translator } from "./language.js";

/** @typedef {keyof typeof import("./sv.js").default} TextKey */

/** @type {Record<TextKey, string | {one: string, other: string}>} */
const catalogue = (await (language === "sv" ? import("./sv.js") : import("./en.js"))).default;

export const t = translator(catalogue);

/**
 * For a key that is built from a word which the API does not limit.
 * @param {string} key
 * @returns {key is TextKey}
 */
export const isTextKey = (key) => key in catalogue;
