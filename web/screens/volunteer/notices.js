/** What a volunteer must know about reports that wait or were refused, and about their access. */

import { storage } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { status } from "./sender.js";
import { now } from "./today.js";

/** @import { Entry, Refused, Remark } from "../../canvass/types.js" */

const LONG_WAIT_MS = 24 * 3600_000;

/** @param {Entry[]} unsent */
export function renderQueueState({ length: count }) {
  const state = !count ? "all_sent" : status.isOnline && navigator.onLine ? "sending" : "waiting";
  return html`<span class="tag ${state}" role="status">${t(`queue.${state}`, { count })}</span>`;
}

/** @param {string} message */
const renderWarning = (message) => html`<p class="notice" role="alert">${message}</p>`;

export const renderWithdrawn = () =>
  html`<main><h1>${t("page.title")}</h1>${renderWarning(t("page.withdrawn"))}</main>`;

/**
 * Replaces the page when it cannot work at all.
 * @param {string} message
 */
export const renderObstacle = (message) => html`<main><h1>${t("page.title")}</h1>
  ${renderWarning(message)}
  <button class="primary" @click=${() => location.reload()}>${t("page.again")}</button>
</main>`;

/**
 * @param {Entry[]} unsent
 * @param {boolean} isEnded
 */
export function renderNotices(unsent, isEnded) {
  const messages = [];
  if (status.access === "closed") messages.push(t(isEnded ? "notice.closed_and_ended" : "notice.closed"));
  else if (isEnded) messages.push(t("notice.ended"));
  if (unsent.length && (storage === "full" || storage === "lost")) messages.push(t(`notice.${storage}`));
  if (unsent.some((entry) => entry.conversations === null)) messages.push(t("notice.correcting"));
  const hasWaitedLong = unsent.some(({ body }) => now() - Date.parse(body.made_at) > LONG_WAIT_MS);
  if (hasWaitedLong && status.access !== "closed") messages.push(t("notice.waits_long"));
  if (!navigator.serviceWorker) messages.push(t("notice.needs_tls"));
  return messages.map(renderWarning);
}

/**
 * Refusals that concern a door or an undo: why, and what follows from it.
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
 * Whether the form could save the conversations after all: under today's link, or fewer of them.
 * @param {Refused} report
 */
const isCorrectable = ({ cause, count }) => cause === "outside_link" || (cause === "daily_limit" && count > 1);

/**
 * Conversations that the server refused: why, and what the volunteer can do.
 * @param {Refused[]} reports
 * @param {((report: Refused) => void) | null} onCorrect null if the phone can report no more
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
