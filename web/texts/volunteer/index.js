import { language, translator } from "../language.js";
import en from "./en.js";
import sv from "./sv.js";

export const t = translator(language === "sv" ? sv : en);
