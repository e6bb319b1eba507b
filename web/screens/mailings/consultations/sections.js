/** The tabs that the screens about consultations, the panel and policy inputs share. */

import { PARTY } from "../../../api/session.js";
/** @import { Content, Unit } from "../../../types.js" */
import { addressOf } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { card, page, tabs, tag } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";

const COLOURS = /** @type {const} */ ({ planned: "neutral", open: "info", closed: "success", withdrawn: "warning" });

/** @param {{status: keyof typeof COLOURS}} consultation Or a wave. */
export const statusTag = ({ status }) => tag(t(`consultations.status.${status}`), COLOURS[status]);

/** Whether the questions of the units below have a tab of their own. @param {Unit} unit */
export const hasLocalTab = ({ kind }) => kind === "party" || kind === "district";

/**
 * @param {Unit} unit
 * @param {"questions" | "local" | "panel" | "waiting" | "inputs"} current
 * @param {Content} actions
 * @param {Content} content
 */
export function sectionPage(unit, current, actions, content) {
  const sections = /** @type {const} */ ([
    ["questions", addressOf("/consultations")],
    ["local", hasLocalTab(unit) && addressOf("/consultations", { list: "local" })],
    ["panel", (unit.code === PARTY || current === "panel") && addressOf("/consultations/panel")],
    ["waiting", addressOf("/consultations/inputs", { list: "waiting" })],
    ["inputs", addressOf("/consultations/inputs")],
  ]);
  const entries = sections.flatMap(([name, address]) =>
    address ? { label: t(`consultations.tab.${name}`), address, isCurrent: name === current } : [],
  );
  const title = t("consultations.title");
  return page({ title, subtitle: unit.name, actions }, card({}, html`${tabs(title, entries)}${content}`));
}
