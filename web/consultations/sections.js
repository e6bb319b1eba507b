/** The tabs that the screens about consultations and policy inputs share. */

/** @import { Content, Unit } from "../frame/types.js" */
import { addressOf } from "../frame/address.js";
import { html } from "../parts/html.js";
import { card, page, tabs, tag } from "../parts/layout.js";
import { t } from "../texts/text.js";

const COLOURS = /** @type {const} */ ({ planned: "neutral", open: "info", closed: "success", withdrawn: "warning" });

/** @param {Campaign["ConsultationResponse"]} consultation */
export const statusTag = ({ status }) => tag(t(`consultations.status.${status}`), COLOURS[status]);

/**
 * @param {Unit} unit
 * @param {"questions" | "waiting" | "inputs"} current
 * @param {Content} actions
 * @param {Content} content
 */
export function sectionPage(unit, current, actions, content) {
  const sections = /** @type {const} */ ([
    ["questions", addressOf("/consultations")],
    ["waiting", addressOf("/consultations/inputs", { list: "waiting" })],
    ["inputs", addressOf("/consultations/inputs")],
  ]);
  const entries = sections.map(([name, address]) => ({
    label: t(`consultations.tab.${name}`),
    address,
    isCurrent: name === current,
  }));
  const title = t("consultations.title");
  return page({ title, subtitle: unit.name, actions }, card({}, html`${tabs(title, entries)}${content}`));
}
