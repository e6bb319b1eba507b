import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { button, messagePage } from "../../../ui/layout.js";

/** @typedef {"incomplete" | "former" | "not_asked" | "used" | "thanks"} Ending */

/**
 * The page when there is nothing more to answer.
 * @param {Ending} name
 */
export const renderEnding = (name) =>
  messagePage(
    t(`answer.end.${name}`),
    t(`answer.end.${name}_about`),
    button(t("meet.to_activities"), publicPaths.meet),
  );
