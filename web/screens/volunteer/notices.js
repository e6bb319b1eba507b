/** The notices on the volunteer's page, about unsent entries, rejected entries and the phone's access. */

import { storageStatus } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { status } from "./sender.js";
import { serverNow } from "./today.js";

/** @import { Entry, RefusedReport, Remark } from "../../canvass/types.js" */

const LONG_WAIT_MS = 24 * 3600_000;

/** @param {Entry[]} unsent */
function queueState(unsent) {
  if (!unsent.length) return "all_sent";
  return status.isOnline && navigator.onLine ? "sending" : "waiting";
}

/** @param {Entry[]} unsent */
export function renderQueueState(unsent) {
  const state = queueState(unsent);
  return html`<span class="tag ${state}" role="status">${t(`queue.${state}`, { count: unsent.length })}</span>`;
}

/** @param {string} message */
const renderWarning = (message) => html`<p class="notice" role="alert">${message}</p>`;

export const renderWithdrawn = () =>
  html`<main><h1>${t("page.title")}</h1>${renderWarning(t("page.withdrawn"))}</main>`;

/**
 * Replaces the page when it cannot work at all.
 * @param {string} message
 */
export const renderFatalError = (message) => html`<main><h1>${t("page.title")}</h1>
  ${renderWarning(message)}
  <button class="primary" @click=${() => location.reload()}>${t("page.again")}</button>
</main>`;

/**
 * @param {Entry[]} unsent
 * @param {boolean} isEnded Whether the link's time is up.
 */
export function renderNotices(unsent, isEnded) {
  const messages = [];
  const isSignedOut = status.access === "closed";
  if (isSignedOut) messages.push(t(isEnded ? "notice.closed_and_ended" : "notice.closed"));
  else if (isEnded) messages.push(t("notice.ended"));

  // "lost" means that the browser has dropped the connection to its database.
  if (unsent.length && (storageStatus === "full" || storageStatus === "lost"))
    messages.push(t(`notice.${storageStatus}`));

  // The phone forgets what it has reported at earlier doors, so it may not know how a correction changes the count.
  const isCountUncertain = unsent.some((entry) => entry.conversations === null);
  if (isCountUncertain) messages.push(t("notice.correcting"));

  const hasWaitedLong = unsent.some(({ body }) => serverNow() - Date.parse(body.made_at) > LONG_WAIT_MS);
  if (hasWaitedLong && !isSignedOut) messages.push(t("notice.waits_long"));

  // The page needs a service worker to open offline, and browsers offer those only over HTTPS.
  if (!navigator.serviceWorker) messages.push(t("notice.needs_tls"));
  return messages.map(renderWarning);
}

/**
 * Renders the *remarks*, which tell of rejections that the volunteer can only acknowledge. Each has a cause and an
 * effect, such as "The area had been taken back." and "3 doors were not recorded."
 * @param {Remark[]} remarks
 * @param {(id: string) => void} onDismiss
 */
export const renderRemarkNotices = (remarks, onDismiss) =>
  remarks.map(
    ({ id, cause, effect, count }) => html`<div class="notice remark row">
      <p role="alert">${t(`cause.${cause}`)} ${t(`effect.${effect}`, { count })}</p>
      <button @click=${() => onDismiss(id)}>${t("refused.ok")}</button>
    </div>`,
  );

/**
 * Returns whether the conversations might be accepted if the volunteer reported them again.
 * @param {RefusedReport} report
 */
function isCorrectable({ cause, count }) {
  // The report's time or unit was not covered by the phone's link. A new report would be made under the current link.
  if (cause === "outside_link") return true;
  // Fewer conversations might fit within the phone's daily limit.
  return cause === "daily_limit" && count > 1;
}

/**
 * Lists the rejected reports of conversations. A report's `arena` is where they took place, such as "workplace".
 * @param {RefusedReport[]} reports
 * @param {((report: RefusedReport) => void) | null} onCorrect Null if no new report can be made now.
 * @param {(id: string) => void} onRemove
 */
export function renderRefusedReports(reports, onCorrect, onRemove) {
  if (!reports.length) return nothing;
  const items = reports.map((report) => {
    const { id, count, arena, day, cause } = report;
    const correctButton = html`<button @click=${() => onCorrect?.(report)}>${t("refused.correct")}</button>`;
    return html`<li class="row">
      <p><strong>${count} × ${t(`arena.${arena}`)}, ${day}.</strong> ${t(`cause.${cause}`)}</p>
      ${onCorrect && isCorrectable(report) ? correctButton : nothing}
      <button @click=${() => onRemove(id)}>${t("refused.remove")}</button>
    </li>`;
  });
  return html`<section class="notice refused">
    <h2>${t("refused.title", { count: reports.length })}</h2>
    <ul>${items}</ul>
  </section>`;
}
