import { catalogue as common } from "../common/index.js";
import { language, translator } from "../language.js";

/** @type {typeof import("./en.js").default} */
const own = (await import(`./${language}.js`)).default;

export const t = translator({ ...common, ...own });
