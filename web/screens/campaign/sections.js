/** What the screens below `/doors` share. */

import { getUnit } from "../../api/session.js";
import { page } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
/** @import { Content } from "../../types.js" */
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("doors.css", import.meta.url));

/**
 * The page of one tab.
 * @param {{actions: Content, menuItems?: Content[], guide?: string}} buttons
 * @param {Content} content
 */
export const renderSectionPage = (buttons, content) => page({ title: t("place.campaign"), ...buttons }, content);

/**
 * The way back to a tab.
 * @param {"doors" | "results" | "workplaces"} name
 */
export const backTo = (name) =>
  name === "doors"
    ? { label: t("tab.doors"), href: buildUrl("/doors") }
    : { label: t(`doors.section.${name}`), href: buildUrl(`/doors/${name}`) };

/**
 * Whether a unit is the given one or below it. What units above have made can be used, but not changed.
 * @param {string} code
 * @param {string} top
 */
export const isWithin = async (code, top) => code === top || (await getUnit(code)).ancestors.includes(top);
