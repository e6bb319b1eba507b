/**
 * What the screens about mailings share: a mailing's title, status and results, and the polling that keeps them current.
 *
 * A mailing is an e-mail that an officer sends to many people. It starts at once, or at `send_at` if it is scheduled.
 * The server then prepares it, by creating a delivery for each recipient, and `is_finished` once no delivery is waiting.
 * `mailing.deliveries` counts the deliveries in groups, such as `{ state: "suppressed", reason: "no_address", count: 3 }`.
 *
 *     state         meaning
 *     waiting       queued
 *     sent          accepted by the mail server
 *     suppressed    deliberately not sent, for example because the person has no e-mail address or has opted out
 *     bounced       came back
 *     failed        could not be sent
 *     unknown       may or may not have been sent, for example because sending was interrupted
 */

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

const POLL_MS = 2000;

/** @type {State[]} */
const MISSED_STATES = ["suppressed", "bounced", "failed", "unknown"];

/** @param {Mailing} mailing */
export const mailingTitle = ({ subject, kind }) => subject ?? t(`mail.kind.${kind}`);

/**
 * @param {Mailing} mailing
 * @param {State} state
 */
export function countInState(mailing, state) {
  const groups = mailing.deliveries.filter((group) => group.state === state);
  return groups.reduce((sum, group) => sum + group.count, 0);
}

/**
 * Counts the recipients whom the mailing has not reached, or may not have.
 * @param {Mailing} mailing
 */
export const countMissed = (mailing) => MISSED_STATES.reduce((sum, state) => sum + countInState(mailing, state), 0);

/**
 * Returns the text for the reason why a delivery is in its state. A reason without a text is returned as it is.
 * @param {string | null} reason
 * @param {Mailing} [mailing] Lets two kinds of mailing have a wording of their own.
 */
export function describeReason(reason, mailing) {
  // Both reasons mean that the person left the list after being selected. Their usual texts speak of members, which
  // does not fit prospects, who are people that may want to join.
  const hasLeftList = reason === "not_member" || reason === "left_unit";
  if (hasLeftList && mailing?.member_list === "prospects") return t("mailings.no_longer_prospect");
  // A fee reminder is outdated for somebody who no longer needs it, for example because they have paid.
  if (reason === "outdated" && mailing?.kind === "fee_reminder") return t("fee_reminder.outdated");
  const key = `mailings.reason.${reason}`;
  return isTextKey(key) ? t(key) : reason;
}

/**
 * Whether the mailing is waiting for its time. Cancelling a mailing marks it as prepared, so it then no longer is.
 * @param {Mailing} mailing
 */
export function isScheduled({ send_at, is_prepared }) {
  if (!send_at || is_prepared) return false;
  return Date.parse(send_at) > Date.now();
}

/**
 * Whether a scheduled mailing was stopped before its time.
 * @param {Mailing} mailing
 */
function wasCancelled({ send_at, stopped_at }) {
  if (!send_at || !stopped_at) return false;
  return Date.parse(stopped_at) < Date.parse(send_at);
}

/** @param {Mailing} mailing */
export const isSending = (mailing) => !mailing.is_finished && !isScheduled(mailing);

/**
 * When the mailing started, or will start.
 * @param {Mailing} mailing
 */
export const sendingTimeOf = ({ send_at, created_at }) => send_at ?? created_at;

/**
 * The names of the sending units, by code. They are cached, because polling fetches the same mailings again and again.
 * @type {Map<string, Promise<string>>}
 */
const unitNames = new Map();

/**
 * If the name cannot be fetched, the unit's code stands in for it.
 * @param {string} code
 */
const fetchUnitName = (code) =>
  getUnit(code).then(
    (unit) => unit.name,
    () => code,
  );

/**
 * @param {Mail["MessageResponse"]} response
 * @returns {Promise<Mailing>}
 */
export async function withUnitName(response) {
  const name = unitNames.get(response.unit) ?? fetchUnitName(response.unit);
  unitNames.set(response.unit, name);
  return { ...response, unit_name: await name };
}

/** @param {Mailing} mailing */
export function renderMailingStatus(mailing) {
  // The server pauses a mailing whose author has lost the right to send it. The unit's chair can then let it go on.
  if (mailing.paused_at) return tag(t("mailings.awaits_chair"), "warning");
  if (isScheduled(mailing)) return tag(t("mailings.scheduled"));
  if (wasCancelled(mailing)) return tag(t("mailings.cancelled"));
  if (mailing.stopped_at) return tag(t("mailings.stopped"), "warning");
  if (isSending(mailing)) return tag(t("mailings.sending"), "info");
  const missedCount = countMissed(mailing);
  if (missedCount) return tag(t("mailings.incomplete", { count: missedCount }), "warning");
  if (countInState(mailing, "sent")) return tag(t("mailings.done"), "success");
  return tag(t("mailings.no_recipients"), "warning");
}

/**
 * Refetches a resource at intervals, whenever `shouldPoll` returns true and the tab is visible. The timer keeps running
 * until the next page loads, because a finished mailing can start again.
 * @param {{refetch: () => Promise<void>}} resource
 * @param {() => unknown} shouldPoll
 */
export function pollWhile(resource, shouldPoll) {
  setTimeout(async () => {
    if (shouldPoll() && !document.hidden) await resource.refetch();
    pollWhile(resource, shouldPoll);
  }, POLL_MS);
}

/**
 * Renders a list of numbers, each with its label and an optional explanation.
 * @param {{count: number, label: Content, explanation?: Content}[]} entries
 */
export const renderTally = (entries) => html`
  <ul class="tally">
    ${entries.map(
      ({ count, label, explanation }) => html`<li><b>${formatNumber(count)}</b>
        <div><b>${label}</b>${explanation ? html`<div class="soft">${explanation}</div>` : nothing}</div></li>`,
    )}
  </ul>`;
