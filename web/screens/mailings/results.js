/** What the screens about mailings share: a mailing's name and state, and numbers with their explanations. */

import { getUnit } from "../../api/session.js";
import { formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
/** @import { Content } from "../../types.js" */
import { loadStyles } from "../../ui/render.js";
import { isTextKey, t } from "./texts/index.js";

await loadStyles(new URL("mailings.css", import.meta.url));

/** @typedef {Mail["MessageResponse"] & {unit_name: string}} Mailing */
/** @typedef {Mail["DeliveryCount"]["state"]} State */

const REFRESH_MS = 2000;

/** @param {Mailing} mailing */
export const mailingTitle = ({ subject, kind }) => subject ?? t(`mail.kind.${kind}`);

/** @type {(mailing: Mailing, state: State) => number} */
export const countOf = (mailing, state) =>
  mailing.deliveries.reduce((sum, deliveryGroup) => sum + (deliveryGroup.state === state ? deliveryGroup.count : 0), 0);

/**
 * The members who have not got the message, or may not have.
 * @param {Mailing} mailing
 */
export const countMissed = (mailing) =>
  mailing.deliveries.reduce(
    (sum, deliveryGroup) => sum + (["sent", "waiting"].includes(deliveryGroup.state) ? 0 : deliveryGroup.count),
    0,
  );

/** @type {(reason: string | null, mailing?: Mailing) => string | null} */
export function describeReason(reason, mailing) {
  if (mailing?.member_list === "prospects" && (reason === "not_member" || reason === "left_unit"))
    return t("mailings.no_longer_prospect");
  if (mailing?.kind === "fee_reminder" && reason === "outdated") return t("fee_reminder.outdated");
  const key = `mailings.reason.${reason}`;
  return isTextKey(key) ? t(key) : reason;
}

/** @param {Mailing} mailing */
export const isScheduled = ({ send_at, is_prepared }) => !is_prepared && Date.parse(send_at ?? "") > Date.now();

/** @param {Mailing} mailing */
export const isSending = (mailing) => !mailing.is_finished && !isScheduled(mailing);

/**
 * When the mailing started, or will start.
 * @param {Mailing} mailing
 */
export const startOf = ({ send_at, created_at }) => send_at ?? created_at;

/**
 * A cache by unit code. The code stands in for a name that cannot be read.
 * @type {Map<string, Promise<string>>}
 */
const unitNames = new Map();

/** @param {Mail["MessageResponse"]} message */
export async function withUnitName(message) {
  const code = message.unit;
  const name =
    unitNames.get(code) ??
    getUnit(code).then(
      (unit) => unit.name,
      () => code,
    );
  unitNames.set(code, name);
  return { ...message, unit_name: await name };
}

/** @param {Mailing} mailing */
export function renderMailingStatus(mailing) {
  if (mailing.paused_at) return tag(t("mailings.awaits_chair"), "warning");
  if (isScheduled(mailing)) return tag(t("mailings.scheduled"));
  // A missing time parses as NaN, which makes the comparison false.
  const wasStoppedBeforeStart = Date.parse(mailing.stopped_at ?? "") < Date.parse(mailing.send_at ?? "");
  if (wasStoppedBeforeStart) return tag(t("mailings.cancelled"));
  if (mailing.stopped_at) return tag(t("mailings.stopped"), "warning");
  if (isSending(mailing)) return tag(t("mailings.sending"), "info");
  const count = countMissed(mailing);
  if (count) return tag(t("mailings.incomplete", { count }), "warning");
  return countOf(mailing, "sent") ? tag(t("mailings.done"), "success") : tag(t("mailings.no_recipients"), "warning");
}

/**
 * Loads a resource again and again, while mail waits and the tab is visible.
 * @param {{refetch: () => Promise<void>}} resource
 * @param {() => unknown} isWaiting
 */
export function refreshWhile(resource, isWaiting) {
  setTimeout(async () => {
    if (isWaiting() && !document.hidden) await resource.refetch();
    refreshWhile(resource, isWaiting);
  }, REFRESH_MS);
}

/** @param {{count: number, label: Content, about?: Content}[]} entries */
export const renderTally = (entries) => html`
  <ul class="tally">
    ${entries.map(
      ({ count, label, about }) => html`<li><b>${formatNumber(count)}</b>
        <div><b>${label}</b>${about ? html`<div class="soft">${about}</div>` : nothing}</div></li>`,
    )}
  </ul>`;
