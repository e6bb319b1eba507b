/** The report's tables. Unlike the application's, they never page, and keep their columns on paper. */

import { html, nothing } from "../../../parts/html.js";
import { bar } from "../../../parts/layout.js";
/** @import { Content } from "../../../types.js" */
import { formatValue, meaningOf, nameOf, statusTag } from "../../../subjects/goals/goal_card.js";
import { t } from "../../../texts/app/index.js";
import { formatNumber, formatShare } from "../../../texts/formats.js";

/** @typedef {Metrics["Report"]} Report */
/** @typedef {Metrics["ReportGoal"]} Goal */

const KEY_FIGURES = /** @type {const} */ (["members_total", "members_recruited", "conversations", "local_activities"]);

/** @param {string} text */
export const soft = (text) => html`<span class="soft">${text}</span>`;

export const notReported = () => soft(t("report.not_reported"));

/** @param {number | null} value */
export const count = (value) => (value === null ? notReported() : formatNumber(value));

/**
 * @param {number} part
 * @param {number} whole
 */
export const partOf = (part, whole) => t("goals.part_of", { part: formatNumber(part), whole: formatNumber(whole) });

/**
 * The first cell of a row names it.
 * @param {string[]} labels
 * @param {Content[][]} rows
 */
export function table(labels, rows, look = "") {
  if (!rows.length) return nothing;
  const cells = (/** @type {Content[]} */ [name, ...values]) =>
    html`<tr><th scope="row">${name}</th>${values.map(
      (value, index) => html`<td data-label=${value === "" ? nothing : labels[index + 1]}><div>${value}</div></td>`,
    )}</tr>`;
  return html`<table class=${look}>
    <thead><tr>${labels.map((label) => html`<th scope="col">${label}</th>`)}</tr></thead>
    <tbody>${rows.map(cells)}</tbody></table>`;
}

/** A name with its definition. @param {string} key */
export const defined = (key, meaning = meaningOf(key)) => html`<b>${nameOf(key)}</b><small>${meaning}</small>`;

/** @param {Goal} goal */
export function result(goal) {
  if (goal.status === "not_reported") return notReported();
  if (goal.value === null) return soft(t(goal.wave ? "goals.too_few_answers" : "report.nobody_due"));
  return html`<b>${formatValue(goal, goal.value)}</b>`;
}

/** What a share is a share of. @param {Goal} goal */
function base({ key, value, wave, split: { due, on_time = 0, took_part } }) {
  if (wave?.answers) {
    const interval = `${formatShare(wave.low ?? 0)}–${formatShare(wave.high ?? 1)}`;
    return html`<small>${t("report.answers", { count: wave.answers })}</small><small>${interval}</small>`;
  }
  if (!due) return nothing;
  const share = took_part && key.endsWith("_offered") ? formatShare(took_part / due) : null;
  return html`<small>${value === null ? t("report.due", { count: due }) : partOf(on_time, due)}</small>
    ${share ? html`<small>${t("goals.took_part", { share })}</small>` : nothing}`;
}

/** A goal without a result is neither met nor missed. @param {Goal} goal */
export const status = ({ status, value, target }) =>
  status === "not_reported" || value === null ? "" : statusTag({ status, value, target });

/** @param {Goal} goal */
function target(goal) {
  const value = formatValue(goal, goal.target);
  const own = goal.local_target && `${t("goals.local_target")} ${formatValue(goal, goal.local_target)}`;
  return html`${goal.kind === "ceiling" && goal.target ? t("goals.at_most", { target: value }) : value}
    ${own ? html`<small>${own}</small>` : nothing}`;
}

/** @param {Goal[]} goals */
export const goalTable = (goals) =>
  table(
    [t("report.measure"), t("goals.value"), t("goals.target"), t("report.baseline"), t("goals.status")],
    goals.map((goal) => [
      defined(goal.key),
      html`${result(goal)}${base(goal)}`,
      target(goal),
      formatValue(goal, goal.baseline),
      status(goal),
    ]),
    "goals",
  );

/**
 * Figures without a target. A unit has only those that it is large enough to show.
 * @param {Report} report
 * @param {string[]} keys
 */
export const figureTable = ({ figures }, keys) =>
  table(
    [t("goals.other_figures"), t("goals.value")],
    keys.flatMap((key) => {
      const value = figures[key];
      if (value === undefined) return [];
      // A small group is suppressed, which is not the same as not reported.
      return [[defined(key), value === null && key.endsWith("_recruited") ? soft(t("report.too_few")) : count(value)]];
    }),
    "figures",
  );

/**
 * The four key figures by year, month or unit.
 * @param {string} label
 * @param {[Content, Pick<Metrics["ReportUnit"], typeof KEY_FIGURES[number]>][]} rows
 */
export function keyFigureTable(label, rows, { hasBars = false } = {}) {
  const columns = KEY_FIGURES.map((key) => ({ key, highest: Math.max(1, ...rows.map(([, row]) => row[key] ?? 0)) }));
  const cell = (/** @type {number | null} */ value, /** @type {number} */ highest) =>
    hasBars && value !== null
      ? html`<span class="with-bar">${count(value)}${bar(value / highest)}</span>`
      : count(value);
  return table(
    [label, ...KEY_FIGURES.map(nameOf)],
    rows.map(([name, row]) => [name, ...columns.map(({ key, highest }) => cell(row[key], highest))]),
    hasBars ? "key-figures over-time" : "key-figures",
  );
}

/** What a goal's value is made up of, as one sentence. @param {Goal} goal */
export function split({ key, kind, split }) {
  const parts = Object.entries(split).filter(([name]) => name !== "in_person");
  if (!parts.length || !["flow", "ceiling"].includes(kind)) return nothing;
  const texts = parts
    .sort(([, a], [, b]) => b - a)
    .map(([name, value]) => `${nameOf(name).toLowerCase()}\u00a0${formatNumber(value)}`);
  return html`<p class="split-up"><b>${nameOf(key)}:</b> ${texts.join(" · ")}</p>`;
}
