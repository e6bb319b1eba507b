import { catalogue as shared } from "../../../texts/app/index.js";
import { language, translator } from "../../../texts/language.js";

/** @type {typeof import("./en.js").default} */
const own = (await import(`./${language}.js`)).default;

export const t = translator({ ...shared, ...own });
