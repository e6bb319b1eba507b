/**
 * The report's tables. Unlike the application's, they never page, and keep their columns on paper.
 *
 * A goal's `split` depends on its kind. A sum has its parts, such as `{ door: 120, phone: 30 }`. A share of welcome
 * calls or course offers has how many members were `due` one, got it `on_time`, or are `waiting` with time still left.
 */

import { html, nothing } from "../../../parts/html.js";
import { bar } from "../../../parts/layout.js";
/** @import { Content } from "../../../types.js" */
import {
  carriedNote,
  definitionOf,
  figure,
  formatValue,
  isOffer,
  labelOf,
  lapseNote,
  statusTag,
  waitingLabel,
} from "../../../subjects/goals/goal_card.js";
import { formatNumber, formatShare } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["AnnualReport"]} AnnualReport */
/** @typedef {Metrics["AnnualReportGoal"]} Goal */

/**
 * @param {string} title
 * @param {Content} content
 */
export const section = (title, content) => html`<section><h3>${title}</h3>${content}</section>`;

/** @param {string} text */
export const soft = (text) => html`<span class="soft">${text}</span>`;

export const notReported = () => soft(t("annual_report.not_reported"));

/**
 * A single branch's report is brief, and leaves out empty rows. A report on several branches keeps them, to show what
 * has not been reported.
 * @param {AnnualReport} report
 */
export const isBrief = ({ coverage }) => coverage.branches < 2;

/** @param {Goal} goal */
export const hasResult = ({ value, status }) => value !== null && status !== "not_reported";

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

/** @type {(name: string, meaning: string) => Content} */
const nameWithMeaning = (name, meaning) => html`<b>${name}</b>${meaning ? html`<small>${meaning}</small>` : nothing}`;

/** Says why a goal has no result. @param {Goal} goal */
function missingResult(goal) {
  if (goal.status === "not_reported") return t("annual_report.not_reported");
  if (goal.status === "not_measured") return t("goals.state.not_measured");
  if (goal.split.waiting) return waitingLabel(goal);
  const isSurvey = Boolean(goal.wave);
  return t(isSurvey ? "goals.too_few_answers" : "annual_report.nobody_due");
}

/** A target that has no result beside it: `27` or `at most 27`. @param {Goal} goal */
function loneTarget(goal) {
  const target = formatValue(goal, goal.target);
  return goal.kind === "ceiling" ? t("goals.at_most", { target }) : target;
}

/** A goal's result and target. @param {Goal} goal */
export function result(goal) {
  const carried = carriedNote(goal.carried_from);
  if (hasResult(goal)) return html`${figure(goal)}${carried}`;
  const hasTarget = goal.target && !goal.yes_or_no;
  const target = hasTarget ? html`<small>${t("goals.target")}: ${loneTarget(goal)}</small>${carried}` : nothing;
  return html`${soft(missingResult(goal))}${target}`;
}

/** The numbers behind a share. A survey has its answers and margin of error. @param {Goal} goal */
function shareDetails(goal) {
  const { wave } = goal;
  if (!wave?.answers) return deadlineDetails(goal);
  const interval = `${formatShare(wave.low ?? 0)}–${formatShare(wave.high ?? 1)}`;
  return html`<small>${t("annual_report.answers", { count: wave.answers })}</small><small>${interval}</small>`;
}

/**
 * The numbers behind a share of welcome calls or course offers. With 12 `due`, 2 `waiting` and 7 `on_time`, it says
 * "7 of 10", because the two are neither on time nor late yet. Those who took part in a course are counted out of all 12.
 * @param {Goal} goal
 */
function deadlineDetails({ counts, value, split }) {
  const { due, on_time = 0, took_part, waiting = 0 } = split;
  if (!due || due === waiting) return nothing;
  const hasShare = value !== null;
  const inTime = hasShare ? partOf(on_time, due - waiting) : t("annual_report.due", { count: due });
  if (!took_part || !isOffer({ counts })) return html`<small>${inTime}</small>`;
  return html`<small>${inTime}</small>
    <small>${t("goals.took_part", { part: formatNumber(took_part), whole: formatNumber(due) })}</small>`;
}

/** A goal without a result is neither met nor missed. @param {Goal} goal */
export const status = ({ status, value, target, provisional }) =>
  status === "not_reported" || value === null ? "" : statusTag({ status, value, target, provisional });

/** @param {Goal} goal */
const ownTarget = (goal) =>
  goal.local_target
    ? html`<small>${t("goals.local_target")}: ${formatValue(goal, goal.local_target)}</small>${carriedNote(goal.local_carried_from)}`
    : nothing;

/** @param {Goal} goal */
function valueCell(goal) {
  const provisional = goal.provisional ? html`<small>${t("annual_report.provisional")}</small>` : nothing;
  return html`${result(goal)}${provisional}${shareDetails(goal)}${ownTarget(goal)}`;
}

/** @param {Goal[]} goals */
export const goalTable = (goals) =>
  table(
    [t("annual_report.measure"), t("goals.value"), t("annual_report.baseline"), t("goals.status")],
    goals.map((goal) => [
      html`${nameWithMeaning(translate(goal.name), translate(goal.meaning))}${lapseNote(goal)}`,
      valueCell(goal),
      formatValue(goal, goal.baseline),
      status(goal),
    ]),
    "goals",
  );

/**
 * Figures without a target. A figure is missing from the report if the unit is too small to show it, and then gets no row.
 * @param {AnnualReport} report
 * @param {string[]} keys
 */
export const figureTable = ({ figures, year }, keys) =>
  table(
    [t("goals.other_figures", { year: String(year) }), t("goals.value")],
    keys.flatMap((key) => {
      const value = figures[key];
      if (value === undefined) return [];
      // Null usually means not reported. For a group of recruits, such as `young_recruited`, it means too few to show.
      const isGroupOfRecruits = key.endsWith("_recruited");
      const isSuppressed = value === null && isGroupOfRecruits;
      const cell = isSuppressed ? soft(t("annual_report.too_few")) : count(value);
      return [[nameWithMeaning(labelOf(key), definitionOf(key)), cell]];
    }),
    "figures",
  );

/** The goals that the report follows over time and by unit. @param {AnnualReport} report */
export const keyFigures = ({ key_figures, goals }) =>
  key_figures.flatMap((key) => goals.filter((goal) => goal.key === key));

/**
 * The key figures by year, month or unit. A brief report leaves out the rows that have nothing but zeros and nulls,
 * and then the columns that have no number left. A column of zeros stays.
 * @param {AnnualReport} report
 * @param {string} label
 * @param {[Content, Pick<Metrics["AnnualReportUnit"], "values">][]} allRows
 */
export function keyFigureTable(report, label, allRows, { hasBars = false } = {}) {
  const isFull = !isBrief(report);
  const rows = isFull ? allRows : allRows.filter(([, { values }]) => Object.values(values).some(Boolean));
  const hasNumber = (/** @type {Goal} */ goal) => rows.some(([, { values }]) => typeof values[goal.key] === "number");
  const goals = isFull ? keyFigures(report) : keyFigures(report).filter(hasNumber);
  /** @type {(goal: Goal, value: number | null) => Content} */
  const cell = (goal, value) => {
    if (value === null) return isFull ? notReported() : soft("–");
    if (!hasBars) return formatValue(goal, value);
    const highest = Math.max(1, ...rows.map(([, { values }]) => values[goal.key] ?? 0));
    return html`<span class="with-bar">${formatValue(goal, value)}${bar(value / highest)}</span>`;
  };
  return table(
    [label, ...goals.map((goal) => translate(goal.name))],
    rows.map(([name, { values }]) => [name, ...goals.map((goal) => cell(goal, values[goal.key] ?? null))]),
    hasBars ? "key-figures over-time" : "key-figures",
  );
}

/** Lists a goal's parts, such as "Conversations: door 120 · phone 30". @param {Goal} goal */
export function partsSentence({ name, counts, kind, split, part_names }) {
  // "In person" is the sum of other arenas.
  const parts = Object.entries(split).filter(([key]) => key !== "in_person");
  // For example, "conversations.door" counts a single part of the conversations.
  const countsOnePart = counts.includes(".");
  if (!parts.length || countsOnePart || !["flow", "ceiling"].includes(kind)) return nothing;
  const texts = parts
    .sort(([, a], [, b]) => b - a)
    .map(([key, value]) => {
      const label = translate(part_names[key] ?? {}) || labelOf(key);
      return `${label.toLowerCase()}\u00a0${formatNumber(value)}`;
    });
  return html`<p class="split-up"><b>${translate(name)}:</b> ${texts.join(" · ")}</p>`;
}
