import { catalogue as common } from "../common/index.js";
import { language, translator } from "../language.js";

/** @type {typeof import("./en.js").default} */
const own = (await import(`./${language}.js`)).default;
const catalogue = { ...common, ...own };

export const t = translator(catalogue);

/**
 * For a key that is built from a value which the API does not limit.
 * @param {string} key
 * @returns {key is keyof typeof catalogue}
 */
export const isTextKey = (key) => key in catalogue;
