/** What officers and members both see of consultations. */

import { PARTY } from "../../api/session.js";
import { t } from "../../texts/common/index.js";
import { formatLongDay, formatNumber, formatPercent, formatTime } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { bar } from "../../ui/layout.js";
import { organisation } from "../../ui/organisation.js";
import { loadStyles } from "../../ui/render.js";

await Promise.all(["consultations.css", "statements.css"].map((name) => loadStyles(new URL(name, import.meta.url))));

/** @param {string} instant */
export const formatMoment = (instant) => `${formatLongDay(instant)} ${formatTime(instant)}`;

/** @type {(code: string, name: string) => string} */
export const nameOfUnit = (code, name) => (code === PARTY && organisation.name) || name;

const MAX_DOTS = 120;

/**
 * Renders a number that stands in the text beside it: as a dot for each person among few, and as a bar among many.
 * @param {number} count
 * @param {number} total
 * @param {{showsRest?: boolean}} options Whether the others of the total get pale dots.
 */
export function renderPeople(count, total, { showsRest = false } = {}) {
  if (Math.max(count, total) > MAX_DOTS) return bar(count / total);
  const length = showsRest ? Math.max(count, total) : count;
  return html`<span class="dots">${Array.from({ length }, (_, index) => html`<i ?data-rest=${index >= count}></i>`)}</span>`;
}

/**
 * Each option with its number and share. A count is null if it is suppressed.
 * @param {string[]} options
 * @param {(number | null)[]} counts
 * @param {number | null} answers
 */
export function renderResultBars(options, counts, answers) {
  const entries = options.map((option, index) => {
    const count = counts[index] ?? null;
    const share = (count ?? 0) / (answers || 1);
    return html`<li><span>${option}</span>
      <b class="nowrap">${count === null ? "–" : `${formatNumber(count)} (${formatPercent(share)})`}</b>
      ${count === null ? nothing : renderPeople(count, answers ?? 0)}</li>`;
  });
  const why = (answers ?? 0) < 5 ? "answer.few" : "consultations.suppressed";
  return html`<ul class="results">${entries}</ul>
    ${counts.includes(null) ? html`<p class="soft">${t(why)}</p>` : nothing}`;
}
