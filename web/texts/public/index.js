import { catalogue as common } from "../common/index.js";
import { language, translator } from "../language.js";

const own = (await (language === "sv" ? import("./sv.js") : import("./en.js"))).default;

export const t = translator({ ...common, ...own });
