/** The annual report as a document, the same on the screen and on paper. */

import { capitalise, compareTexts, formatDate, formatDay } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { html, nothing } from "../../../ui/html.js";
import { bar } from "../../../ui/layout.js";
import { logoImage, organisation } from "../../../ui/organisation.js";
/** @import { Content } from "../../../types.js" */
/** @import { Goal, AnnualReport } from "./tables.js" */
import { loadStyles } from "../../../ui/render.js";
import { t } from "../texts/index.js";
import { renderGoalOutcome, renderGoalTable, renderPartsSentence, renderResult } from "./goal_table.js";
import { renderWholePeriod, yearsOf } from "./period.js";
import {
  hasResult,
  isBrief,
  keyFigures,
  partOf,
  renderFigureTable,
  renderKeyFigureTable,
  renderNotReported,
  renderSection,
  renderTable,
} from "./tables.js";

await loadStyles(new URL("report.css", import.meta.url));

// Paper is white, also for a user whose screen is dark.
const { dataset } = document.documentElement;
const { colorScheme } = dataset;
addEventListener("beforeprint", () => Object.assign(dataset, { colorScheme: "light" }));
addEventListener("afterprint", () => Object.assign(dataset, { colorScheme }));

/** The keys of each chapter's figures without a target, separated by spaces. A goal names its own `renderChapter`. */
const FIGURES = {
  members: `young_recruited age_unknown_recruited union_active_recruited union_officials_recruited
    union_unknown_recruited prospects prospects_asked prospects_joined mentorships days_to_first_task`,
  activities: `participants guests signatures decision_meetings volunteers workplaces_reached proposals_received
    proposals_answered`,
  education: "courses_completed",
  organisation: "",
};

/** @param {AnnualReport} report */
const isYearOver = ({ as_of }) => as_of.endsWith("-12-31");

/** @param {Goal} goal */
const renderHeadline = (goal) => html`<div data-goal=${goal.key}>
  <b>${translate(goal.name)}</b>
  <p class="large">${renderResult(goal)}</p>
  ${goal.target && goal.value ? bar(goal.value / goal.target) : nothing}${renderGoalOutcome(goal)}</div>`;

/**
 * Says how many of the branches have reported anything, and how many each kind of data.
 * @param {AnnualReport} report
 */
function renderCoverage({ coverage: { branches, anything, ...kinds } }) {
  if (branches < 2) return nothing;
  return html`<li><b>${t("annual_report.coverage", { part: anything, whole: branches })}</b>
    ${anything ? t("annual_report.coverage_kinds", kinds) : nothing}</li>`;
}

/**
 * What a user must know before trusting the numbers.
 * @param {AnnualReport} report
 */
function renderNotes(report) {
  const imported = report.goals.find(({ counts }) => counts === "recruited")?.split.import;
  const texts = [
    t("annual_report.about_missing"),
    isBrief(report) && t("annual_report.about_brief"),
    !isYearOver(report) && t("annual_report.unfinished", { day: formatDay(report.as_of) }),
    report.lagging && t("annual_report.lagging"),
    imported && t("annual_report.imported", { count: imported }),
    ...report.goals.map(
      (goal) => goal.parts_exceed_target && t("annual_report.parts_exceed", { goal: translate(goal.name) }),
    ),
    ...report.moves.map(({ name, moved_on, old_parent, new_parent }) =>
      t("annual_report.moved", { name, day: formatDay(moved_on), from: old_parent, to: new_parent }),
    ),
  ];
  const items = texts.filter(Boolean).map((text) => html`<li>${text}</li>`);
  return renderSection(t("annual_report.notes"), html`<ul>${renderCoverage(report)}${items}</ul>`);
}

/** @param {AnnualReport} report */
function renderTrends(report) {
  const { years, months, key_figures } = report;
  if (!key_figures.length) return nothing;
  const year = (/** @type {string} */ day) =>
    day.endsWith("-12-31") ? day.slice(0, 4) : t("annual_report.year_so_far", { year: day.slice(0, 4) });
  const byYear = renderKeyFigureTable(
    report,
    t("goals.year"),
    years.map((row) => [year(row.last_day), row]),
    { hasBars: true },
  );
  const byMonth = renderKeyFigureTable(
    report,
    t("annual_report.month"),
    months.map((row) => [capitalise(formatDate(row.last_day, { month: "long" })), row]),
    { hasBars: true },
  );
  const hasMembers = keyFigures(report).some(({ counts }) => counts === "members");
  const about = hasMembers ? html`<p class="soft">${t("annual_report.about_trends")}</p>` : nothing;
  return renderSection(t("goals.over_time"), html`${about}${years.length > 1 ? byYear : nothing}${byMonth}`);
}

/**
 * @param {AnnualReport} report
 * @param {keyof typeof FIGURES} name
 */
function renderChapter(report, name) {
  const goals = report.goals.filter((goal) => goal.chapter === name && (hasResult(goal) || !isBrief(report)));
  const isGoal = (/** @type {string} */ key) => goals.some((goal) => goal.key === key);
  // A brief report leaves out the figures that are zero or not reported.
  const hasRow = (/** @type {string} */ key) =>
    isBrief(report) ? Boolean(report.figures[key]) : key in report.figures;
  const keys = FIGURES[name].split(/\s+/).filter((key) => hasRow(key) && !isGoal(key));
  if (!goals.length && !keys.length) return nothing;
  return renderSection(
    t(`goals.chapter.${name}`),
    html`${renderGoalTable(goals)}${goals.map(renderPartsSentence)}${renderFigureTable(report, keys)}`,
  );
}

/** @param {AnnualReport} report */
function renderPanel(report) {
  if (!report.has_panel) return nothing;
  const goals = report.goals.filter(({ kind }) => kind === "panel");
  const wave = goals[0]?.wave;
  if (!wave && isBrief(report)) return nothing;
  const about = wave ? t("annual_report.about_panel", { day: formatDay(wave.closed_on) }) : t("annual_report.no_wave");
  const content = html`<p class="soft">${goals.length ? about : t("annual_report.no_panel")}</p>${renderGoalTable(wave ? goals : [])}`;
  return renderSection(t("goals.chapter.panel"), content);
}

/**
 * Says how many of a level's units have fulfilled a commitment. The cell is empty if the level lacks it.
 * @param {Metrics["CommitmentLevel"] | undefined} level
 */
function renderFulfilment(level) {
  if (!level) return "";
  if (!level.fulfilled) return renderNotReported();
  return level.units === 1 ? html`<b>${t("annual_report.fulfilled")}</b>` : partOf(level.fulfilled, level.units);
}

/** @param {AnnualReport} report */
function renderCommitmentsSection(report) {
  const commitments = report.commitments.filter(
    ({ levels }) => !isBrief(report) || levels.some(({ fulfilled }) => fulfilled),
  );
  if (!commitments.length) return nothing;
  const used = new Set(commitments.flatMap(({ levels }) => levels.map(({ level }) => level)));
  const levels = /** @type {const} */ (["party", "district", "branch"]).filter((level) => used.has(level));
  const rows = commitments.map((commitment) => [
    capitalise(translate(commitment.undertaking)),
    ...levels.map((name) => renderFulfilment(commitment.levels.find(({ level }) => level === name))),
  ]);
  const labels = [t("annual_report.commitment"), ...levels.map((level) => t(`annual_report.level.${level}`))];
  const about = html`<p class="soft">${t("annual_report.about_commitments")}</p>`;
  return renderSection(t("annual_report.commitments"), html`${about}${renderTable(labels, rows, "commitments")}`);
}

/** @param {AnnualReport} report */
function renderUnitsBelow(report) {
  if (!report.units.length || !report.key_figures.length) return nothing;
  const sorted = [...report.units].sort((a, b) => compareTexts(a.name, b.name));
  const list = renderKeyFigureTable(
    report,
    t("goals.unit"),
    sorted.map((row) => [row.name, row]),
  );
  if (list === nothing) return nothing;
  return renderSection(t("annual_report.units"), html`<p class="soft">${t("annual_report.about_units")}</p>${list}`);
}

/** @param {AnnualReport} report */
const renderBody = (report) => html`
  ${renderWholePeriod(report)}
  <div class="headlines">${report.goals.filter(({ main }) => main).map(renderHeadline)}</div>
  ${renderNotes(report)}${renderTrends(report)}${renderChapter(report, "members")}${renderChapter(report, "activities")}
  ${renderChapter(report, "education")}${renderPanel(report)}${renderChapter(report, "organisation")}${renderCommitmentsSection(report)}
  ${renderUnitsBelow(report)}`;

/**
 * `belowHeader` is what the screen adds above the numbers.
 * @type {(report: AnnualReport, belowHeader: Content) => Content}
 */
export function renderReportDocument(report, belowHeader) {
  const unit = report.name;
  const year = report.year;
  return html`<article class="card report">
    <header>
      <p class="brand">${logoImage()}${organisation.name ?? "Samtal"}</p>
      <h2>${t("annual_report.heading", { year: yearsOf(report) })}</h2>
      <p class="unit">${report.has_data ? t("goals.as_of", { unit, day: formatDay(report.as_of) }) : unit}</p>
      ${report.has_data ? html`<p class="soft">${t("annual_report.made_on", { day: formatDay(report.made_on) })}</p>` : nothing}
    </header>
    ${belowHeader}
    ${report.has_data ? renderBody(report) : html`<p>${t("annual_report.no_data", { unit, year })}</p>`}
  </article>`;
}
