import { button, deadEnd } from "../../../parts/layout.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";

/** @typedef {"incomplete" | "former" | "not_asked" | "used" | "thanks"} Ending */

/** The page when there is nothing more to answer. @param {Ending} name */
export const ending = (name) =>
  deadEnd(t(`answer.end.${name}`), t(`answer.end.${name}_about`), button(t("meet.to_activities"), addresses.meet));
