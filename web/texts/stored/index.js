/** Texts that others read later, such as purposes in the access log. They are in the programme's first language. */

import { programme } from "../programme.js";

/** @type {typeof import("./en.js").default} */
const catalogue = (await import(`./${programme.languages[0]}.js`)).default;

/** @param {keyof typeof catalogue} key */
export const storedText = (key) => catalogue[key];
