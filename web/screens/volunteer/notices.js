/** What a volunteer must know about reports that wait or were refused, and about their access. */

import { isStorageFull } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { status } from "./sender.js";

/**
 * @import { Conversation, Entry, Queued } from "../../canvass/types.js"
 * @typedef {Queued<Conversation>} Refused
 */

const LONG_WAIT_MS = 24 * 3600_000;
const EXPLAINED = /** @type {const} */ (["held_on", "unit", "count"]);

/** @param {Entry[]} unsent */
export function queueState({ length: count }) {
  const state = !count ? "all_sent" : status.isOnline && navigator.onLine ? "sending" : "waiting";
  return html`<span class="tag ${state}" role="status">${t(`queue.${state}`, { count })}</span>`;
}

/** @param {string} message */
const warning = (message) => html`<p class="notice" role="alert">${message}</p>`;

export const withdrawn = () => html`<main><h1>${t("page.title")}</h1>${warning(t("page.withdrawn"))}</main>`;

/** The phone knows no session, and cannot ask for one. */
export const unreachable = () => html`<main><h1>${t("page.title")}</h1>
  ${warning(t("page.unreachable"))}
  <button class="primary" @click=${() => location.reload()}>${t("page.again")}</button>
</main>`;

/**
 * @param {Entry[]} unsent
 * @param {boolean} isEnded
 */
export function notices(unsent, isEnded) {
  const messages = [];
  if (status.access === "closed") messages.push(t("notice.closed"));
  else if (isEnded) messages.push(t("notice.ended"));
  if (isStorageFull()) messages.push(t("notice.full"));
  if (unsent.some((entry) => Date.now() - entry.made_at > LONG_WAIT_MS)) messages.push(t("notice.waits_long"));
  if (!navigator.serviceWorker) messages.push(t("notice.needs_tls"));
  return messages.map(warning);
}

/**
 * Reports that the server refused: why, and what the volunteer can do.
 * @param {Refused[]} reports
 * @param {(report: Refused) => void} onCorrect
 * @param {(report: Refused) => void} onRemove
 */
export function refusedReports(reports, onCorrect, onRemove) {
  if (!reports.length) return nothing;
  const items = reports.map((report) => {
    const { count, arena, held_on } = report.body;
    return html`<li class="row">
      <p><strong>${count} × ${t(`arena.${arena}`)}, ${held_on}.</strong>
        ${t(`refused.${EXPLAINED.find((field) => field === report.problem) ?? "other"}`)}</p>
      <button @click=${() => onCorrect(report)}>${t("refused.correct")}</button>
      <button @click=${() => onRemove(report)}>${t("refused.remove")}</button>
    </li>`;
  });
  return html`<section class="notice refused">
    <h2>${t("refused.title", { count: reports.length })}</h2>
    <ul>${items}</ul>
  </section>`;
}
