/** The tabs of `/doors`. */

import { getUnit } from "../../api/session.js";
/** @import { Content, Context } from "../../types.js" */
import { addressOf } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html } from "../../parts/html.js";
import { page, tabs } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";

await loadStyles(new URL("doors.css", import.meta.url));

const SECTIONS = /** @type {const} */ ([
  { name: "areas", path: "/doors", scope: "campaign:write" },
  { name: "results", path: "/doors/results", scope: "campaign:write" },
  { name: "topics", path: "/doors/topics", scope: "campaign:write" },
  { name: "campaigns", path: "/doors/campaigns", scope: "campaign:write" },
  { name: "workplaces", path: "/doors/workplaces", scope: "campaign:write" },
  { name: "union", path: "/doors/union", scope: "membership:union" },
]);

/**
 * The page of one tab.
 * @param {Context} context
 * @param {(typeof SECTIONS)[number]["name"]} current
 * @param {Content} actions
 * @param {Content} content
 */
export function sectionPage({ session, unit }, current, actions, content) {
  const entries = SECTIONS.filter(({ scope }) => session.scopes.includes(scope)).map(({ name, path }) => ({
    label: t(`doors.section.${name}`),
    address: addressOf(path),
    isCurrent: name === current,
  }));
  return page(
    { title: t("doors.title"), subtitle: unit.name, actions },
    html`${tabs(t("doors.title"), entries)}${content}`,
  );
}

/** The way back to a tab. @param {"results" | "campaigns" | "workplaces"} name */
export const backTo = (name) => ({ label: t(`doors.section.${name}`), address: addressOf(`/doors/${name}`) });

/**
 * Whether a unit is the given one or below it. What units above have made can be used, but not changed.
 * @param {string} code
 * @param {string} top
 */
export const isWithin = async (code, top) => code === top || (await getUnit(code)).ancestors.includes(top);
