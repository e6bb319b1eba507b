/** What a volunteer must know about reports that wait or were refused, and about their access. */

import { html, nothing } from "../lib/lit-html/lit-html.js";
import { isStorageFull } from "./queue.js";
import { status } from "./sender.js";
import { text } from "./texts.js";

const LONG_WAIT_MS = 24 * 3600_000;
const EXPLAINED = ["held_on", "unit", "count"];

export function queueState(unsent) {
  const count = unsent.length;
  if (!count) return text("all_sent");
  return text(status.isOnline && navigator.onLine ? "sending" : "waiting", { count });
}

/** The phone knows no session, and cannot ask for one. */
export const unreachable = () => html`<main><h1>${text("title")}</h1>
  <p role="alert">${text("unreachable")}</p>
  <button class="primary" @click=${() => location.reload()}>${text("again")}</button>
</main>`;

export function notices(unsent, isEnded) {
  const names = [];
  if (status.access === "closed") names.push("closed");
  else if (isEnded) names.push("evening_over");
  if (isStorageFull()) names.push("full");
  if (unsent.some((entry) => Date.now() - entry.made_at > LONG_WAIT_MS)) names.push("waits_long");
  if (!navigator.serviceWorker) names.push("needs_tls");
  return names.map((name) => html`<p class="notice bad" role="alert">${text(name)}</p>`);
}

/** Reports that the server refused: why, and what the volunteer can do. */
export function refusedReports(reports, { onCorrect, onRemove }) {
  if (!reports.length) return nothing;
  return html`<section class="notice bad">
    <h2>${text(reports.length === 1 ? "to_review_one" : "to_review", { count: reports.length })}</h2>
    <ul>${reports.map((report) => refusedReport(report, onCorrect, onRemove))}</ul>
  </section>`;
}

const refusedReport = (report, onCorrect, onRemove) => html`<li class="row">
  <span>${report.body.count} · ${text(report.body.arena)} · ${report.body.held_on}:
    ${text(EXPLAINED.includes(report.problem) ? `wrong_${report.problem}` : "wrong_report")}</span>
  <button @click=${() => onCorrect(report)}>${text("correct")}</button>
  <button @click=${() => onRemove(report.id)}>${text("remove")}</button>
</li>`;
