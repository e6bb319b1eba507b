/** Where a consultation's statement came from. */

import { t } from "../../texts/common/index.js";
import { formatDay } from "../../texts/formats.js";
/** @import { IconName } from "../../types.js" */
import { html } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { nameOfUnit } from "./views.js";

/** @typedef {Campaign["QuestionResponse"]["statements"][number]} Statement */

/** @type {Record<Statement["origin"], IconName>} */
const ICONS = { board: "network", member: "user", meeting: "messages-square", doors: "door-open" };

/** @param {Statement} statement */
export function originOf({ origin, origin_unit, origin_unit_name, origin_on }) {
  const unit = nameOfUnit(origin_unit ?? "", origin_unit_name ?? "");
  const text = t(`statement.origin.${origin}`, { unit });
  return { icon: ICONS[origin], text: origin_on ? `${text}, ${formatDay(origin_on)}` : text };
}

/** @param {Statement} statement */
export function renderOriginLine(statement) {
  const origin = originOf(statement);
  return html`<span class="soft">${icon(origin.icon)} ${origin.text}</span>`;
}
