import { language, translator } from "../language.js";

/** @type {typeof import("./en.js").default} */
const catalogue = (await import(`./${language}.js`)).default;

export const t = translator(catalogue);
