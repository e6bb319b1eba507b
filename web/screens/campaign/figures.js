import { html } from "../../parts/html.js";
import { bar } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { formatNumber } from "../../texts/formats.js";

/**
 * The progress of one area, or of all areas of a unit.
 * @param {{households: number, doors_left: number, doors: number, conversations: number}} counts
 */
export const figures = ({ households, doors_left, doors, conversations }) => html`
  <dl class="door-figures">
    <div><dt>${t("doors.knocked")}</dt><dd><b>${formatNumber(doors)}</b></dd></div>
    <div><dt>${t("doors.doors_left")}</dt>
      <dd><b>${formatNumber(doors_left)}</b> <span class="soft nowrap">${t("doors.of", { count: households })}</span></dd></div>
    <div><dt>${t("doors.at_doors")}</dt><dd><b>${formatNumber(conversations)}</b></dd></div>
  </dl>
  ${bar(1 - doors_left / households)}`;

/** Large numbers with their labels. @param {[string, number][]} pairs */
export const numbers = (pairs) => html`<dl class="door-figures wrapping">
  ${pairs.map(([label, value]) => html`<div><dt>${label}</dt><dd><b>${formatNumber(value)}</b></dd></div>`)}</dl>`;
