import { formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { bar } from "../../ui/layout.js";
import { t } from "./texts/index.js";

/**
 * The progress of one area, or of all areas of a unit.
 * @param {{door_count: number | null, doors_left: number | null, doors: number, conversations: number, share: number | null}} counts
 */
export const renderFigures = ({ door_count, doors_left, doors, conversations, share }) => html`
  <dl class="door-figures">
    <div><dt>${t("doors.knocked")}</dt><dd><b>${formatNumber(doors)}</b></dd></div>
    <div><dt>${t("doors.doors_left")}</dt>
      <dd>${door_count ? html`<b>${formatNumber(doors_left ?? 0)}</b> <span class="soft nowrap">${t("doors.of", { count: door_count })}</span>` : t("doors.unknown")}</dd></div>
    <div><dt>${t("doors.at_doors")}</dt><dd><b>${formatNumber(conversations)}</b></dd></div>
  </dl>
  ${share === null ? nothing : bar(share)}
  ${doors && doors_left ? html`<p class="soft">${t("doors.knocked_and_left")}</p>` : nothing}`;

/**
 * Large numbers with their labels.
 * @param {[string, number][]} pairs
 */
export const renderNumbers = (pairs) => html`<dl class="door-figures wrapping">
  ${pairs.map(([label, value]) => html`<div><dt>${label}</dt><dd><b>${formatNumber(value)}</b></dd></div>`)}</dl>`;
