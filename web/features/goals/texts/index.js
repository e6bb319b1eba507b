import { catalogue as shared } from "../../../texts/app/index.js";
import { language, translator } from "../../../texts/language.js";

/** @type {typeof import("./en.js").default} */
const own = (await import(`./${language}.js`)).default;
const catalogue = { ...shared, ...own };

export const t = translator(catalogue);

/**
 * For a key that is built from a value which the API does not limit.
 * @param {string} key
 * @returns {key is keyof typeof catalogue}
 */
export const isTextKey = (key) => key in catalogue;
