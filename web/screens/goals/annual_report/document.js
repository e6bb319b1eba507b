/**
 * The annual report as a document, the same on the screen and on paper. It sums up one unit's year, up to the day
 * `as_of`, for the unit's annual meeting.
 *
 * The report shows four kinds of content:
 *
 * - Goals, each with a result and possibly a target. A goal's `counts` is a text that names what it counts, and its
 *   `chapter` is the heading under which it is shown. A few goals are `main`, and become the headlines.
 * - Statistics (`figures` in the API), which are numbers that are not goals, such as the year's guests.
 * - Key figures, which are the main goals and the number of members. They are also shown by year, month and unit.
 * - Commitments, which are the duties that the party gives each unit at a level, such as each branch.
 *
 * A report that covers at most one branch is brief: it leaves out the empty rows. A report on several branches keeps
 * them, to show what nobody has reported.
 */

/** @import { Content } from "../../../types.js" */
/** @import { Goal, AnnualReport } from "./tables.js" */
import { valueAfterLapses } from "../../../features/goals/goal_card.js";
import { capitalise, compareTexts, formatDate, formatDay } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { html, nothing } from "../../../ui/html.js";
import { bar } from "../../../ui/layout.js";
import { logoImage, organisation } from "../../../ui/organisation.js";
import { loadStyles } from "../../../ui/render.js";
import { t } from "../texts/index.js";
import { renderCategoriesSentence, renderGoalStatus, renderGoalTable, renderResult } from "./goal_table.js";
import { formatYears, renderYearByYear } from "./period.js";
import {
  hasResult,
  isBrief,
  keyFigureGoals,
  partOf,
  renderKeyFigureTable,
  renderNotReported,
  renderSection,
  renderStatisticsTable,
  renderTable,
} from "./tables.js";

await loadStyles(new URL("report.css", import.meta.url));

// Paper is white, also for a user whose screen is dark. The page's HTML sets the scheme, and nothing else changes it.
const { dataset } = document.documentElement;
const screenColorScheme = dataset.colorScheme;
addEventListener("beforeprint", () => Object.assign(dataset, { colorScheme: "light" }));
addEventListener("afterprint", () => Object.assign(dataset, { colorScheme: screenColorScheme }));

/** The keys of the statistics that each chapter shows below its goals. */
const STATISTICS_BY_CHAPTER = {
  members: [
    "young_recruited",
    "age_unknown_recruited",
    "union_active_recruited",
    "union_officials_recruited",
    "union_unknown_recruited",
    "prospects",
    "prospects_asked",
    "prospects_joined",
    "mentorships",
    "days_to_first_task",
  ],
  activities: [
    "participants",
    "guests",
    "signatures",
    "decision_meetings",
    "volunteers",
    "workplaces_reached",
    "proposals_received",
    "proposals_answered",
  ],
  education: ["courses_completed"],
  organisation: [],
};

const LEVELS = /** @type {const} */ (["party", "district", "branch"]);

/** @param {string} day */
const isEndOfYear = (day) => day.endsWith("-12-31");

/** @param {Goal} goal */
function renderHeadline(goal) {
  const progressBar = goal.target && goal.value ? bar(valueAfterLapses(goal) / goal.target) : nothing;
  return html`<div data-goal=${goal.key}>
  <b>${translate(goal.name)}</b>
  <p class="large">${renderResult(goal)}</p>
  ${progressBar}${renderGoalStatus(goal)}</div>`;
}

/**
 * Says how many of the branches have reported anything, and how many have reported conversations, activities and courses.
 * @param {AnnualReport} report
 */
function renderCoverage(report) {
  if (isBrief(report)) return nothing;
  const { branches, anything, conversations, activities, courses } = report.coverage;
  const byKind = anything ? t("annual_report.coverage_kinds", { conversations, activities, courses }) : nothing;
  return html`<li><b>${t("annual_report.coverage", { part: anything, whole: branches })}</b>
    ${byKind}</li>`;
}

/**
 * Returns what a reader must know before trusting the numbers.
 * @param {AnnualReport} report
 */
function listCaveats(report) {
  const caveats = [t("annual_report.about_missing")];
  if (isBrief(report)) caveats.push(t("annual_report.about_brief"));
  if (!isEndOfYear(report.as_of)) caveats.push(t("annual_report.unfinished", { day: formatDay(report.as_of) }));
  // The server counts in the background, and is `lagging` if it may not have counted the latest events yet.
  if (report.lagging) caveats.push(t("annual_report.lagging"));

  // The recruiting goal's `split` counts the new members by source, one of which is an imported member register.
  const recruitingGoal = report.goals.find((goal) => goal.counts === "recruited");
  const importedCount = recruitingGoal?.split.import;
  if (importedCount) caveats.push(t("annual_report.imported", { count: importedCount }));

  // A unit can divide a target among the units below it. Their parts may add up to more than the target.
  for (const goal of report.goals) {
    if (goal.parts_exceed_target) caveats.push(t("annual_report.parts_exceed", { goal: translate(goal.name) }));
  }
  // A move is a unit that got another parent during the year, such as a branch that changed district.
  for (const { name, moved_on, old_parent, new_parent } of report.moves) {
    caveats.push(t("annual_report.moved", { name, day: formatDay(moved_on), from: old_parent, to: new_parent }));
  }
  return caveats;
}

/** @param {AnnualReport} report */
function renderNotes(report) {
  const items = listCaveats(report).map((caveat) => html`<li>${caveat}</li>`);
  return renderSection(t("annual_report.notes"), html`<ul>${renderCoverage(report)}${items}</ul>`);
}

/**
 * Returns "2025", or "2026 so far" for an unfinished year.
 * @param {string} lastDay
 */
function yearLabel(lastDay) {
  const year = lastDay.slice(0, 4);
  return isEndOfYear(lastDay) ? year : t("annual_report.year_so_far", { year });
}

/** @param {string} lastDay */
const monthLabel = (lastDay) => capitalise(formatDate(lastDay, { month: "long" }));

/** @param {AnnualReport} report */
function renderKeyFiguresOverTime(report) {
  const { years, months, key_figures } = report;
  if (!key_figures.length) return nothing;
  const byYear = renderKeyFigureTable(
    report,
    t("goals.year"),
    years.map((year) => [yearLabel(year.last_day), year]),
    { hasBars: true },
  );
  const byMonth = renderKeyFigureTable(
    report,
    t("annual_report.month"),
    months.map((month) => [monthLabel(month.last_day), month]),
    { hasBars: true },
  );
  const showsMembers = keyFigureGoals(report).some((goal) => goal.counts === "members");
  const howMembersAreCounted = showsMembers ? html`<p class="soft">${t("annual_report.about_trends")}</p>` : nothing;
  const content = html`${howMembersAreCounted}${years.length > 1 ? byYear : nothing}${byMonth}`;
  return renderSection(t("goals.over_time"), content);
}

/**
 * A brief report leaves out a statistic that is zero or not reported.
 * @param {AnnualReport} report
 * @param {string} key
 */
const showsStatistic = (report, key) => (isBrief(report) ? Boolean(report.figures[key]) : key in report.figures);

/**
 * @param {AnnualReport} report
 * @param {keyof typeof STATISTICS_BY_CHAPTER} chapter
 */
function renderChapter(report, chapter) {
  const allGoals = report.goals.filter((goal) => goal.chapter === chapter);
  const goals = isBrief(report) ? allGoals.filter(hasResult) : allGoals;
  // If the party has made a statistic into a goal, it is shown only as the goal.
  const goalKeys = new Set(goals.map((goal) => goal.key));
  const statistics = STATISTICS_BY_CHAPTER[chapter].filter((key) => showsStatistic(report, key) && !goalKeys.has(key));
  if (!goals.length && !statistics.length) return nothing;
  return renderSection(
    t(`goals.chapter.${chapter}`),
    html`${renderGoalTable(goals)}${goals.map(renderCategoriesSentence)}${renderStatisticsTable(report, statistics)}`,
  );
}

/**
 * Renders the chapter on the member panel, which is a recurring survey of members. Each run of it is a wave.
 * @param {AnnualReport} report
 */
function renderPanelChapter(report) {
  const partyHasPanelGoals = report.has_panel;
  if (!partyHasPanelGoals) return nothing;

  /**
   * @param {string} explanation
   * @param {Content} table
   */
  const renderWith = (explanation, table = nothing) =>
    renderSection(t("goals.chapter.panel"), html`<p class="soft">${explanation}</p>${table}`);

  const goals = report.goals.filter((goal) => goal.kind === "panel");
  const latestWave = goals[0]?.wave;
  if (latestWave) {
    const explanation = t("annual_report.about_panel", { day: formatDay(latestWave.closed_on) });
    return renderWith(explanation, renderGoalTable(goals));
  }
  if (isBrief(report)) return nothing;
  // A unit below district level gets no panel goals, because its few answers could identify a member.
  if (!goals.length) return renderWith(t("annual_report.no_panel"));
  return renderWith(t("annual_report.no_wave"));
}

/**
 * Says how many of a level's units have fulfilled a commitment, such as "3 of 8".
 * @param {Metrics["CommitmentLevel"] | undefined} tally Undefined if the commitment does not apply at the level.
 */
function renderFulfilment(tally) {
  if (!tally) return "";
  // As everywhere in the report, having no record does not prove that nothing was done.
  if (!tally.fulfilled) return renderNotReported();
  if (tally.units === 1) return html`<b>${t("annual_report.fulfilled")}</b>`;
  return partOf(tally.fulfilled, tally.units);
}

/** @param {Metrics["AnnualReportCommitment"]} commitment */
const isFulfilledAnywhere = ({ levels: tallies }) => tallies.some((tally) => tally.fulfilled);

/**
 * Renders a table with a row for each commitment, and a column for each level at which any of them applies.
 * @param {AnnualReport} report
 */
function renderCommitmentsSection(report) {
  const commitments = isBrief(report) ? report.commitments.filter(isFulfilledAnywhere) : report.commitments;
  if (!commitments.length) return nothing;
  const allTallies = commitments.flatMap((commitment) => commitment.levels);
  const levels = LEVELS.filter((level) => allTallies.some((tally) => tally.level === level));
  const rows = commitments.map(({ undertaking: description, levels: tallies }) => {
    const cells = levels.map((level) => renderFulfilment(tallies.find((tally) => tally.level === level)));
    return [capitalise(translate(description)), ...cells];
  });
  const headings = [t("annual_report.commitment"), ...levels.map((level) => t(`annual_report.level.${level}`))];
  const explanation = html`<p class="soft">${t("annual_report.about_commitments")}</p>`;
  const table = renderTable(headings, rows, "commitments");
  return renderSection(t("annual_report.commitments"), html`${explanation}${table}`);
}

/** @param {AnnualReport} report */
function renderKeyFiguresByUnit(report) {
  if (!report.units.length || !report.key_figures.length) return nothing;
  const unitsBelow = [...report.units].sort((a, b) => compareTexts(a.name, b.name));
  const table = renderKeyFigureTable(
    report,
    t("goals.unit"),
    unitsBelow.map((unit) => [unit.name, unit]),
  );
  if (table === nothing) return nothing;
  return renderSection(t("annual_report.units"), html`<p class="soft">${t("annual_report.about_units")}</p>${table}`);
}

/** @param {AnnualReport} report */
const renderBody = (report) => html`
  ${renderYearByYear(report)}
  <div class="headlines">${report.goals.filter((goal) => goal.main).map(renderHeadline)}</div>
  ${renderNotes(report)}
  ${renderKeyFiguresOverTime(report)}
  ${renderChapter(report, "members")}
  ${renderChapter(report, "activities")}
  ${renderChapter(report, "education")}
  ${renderPanelChapter(report)}
  ${renderChapter(report, "organisation")}
  ${renderCommitmentsSection(report)}
  ${renderKeyFiguresByUnit(report)}`;

/**
 * @param {AnnualReport} report
 * @param {Content} belowHeader What the screen adds above the numbers, such as a warning.
 * @returns {Content}
 */
export function renderReportDocument(report, belowHeader) {
  const { name: unit, year, has_data } = report;
  const subtitle = has_data ? t("goals.as_of", { unit, day: formatDay(report.as_of) }) : unit;
  const madeOn = html`<p class="soft">${t("annual_report.made_on", { day: formatDay(report.made_on) })}</p>`;
  const body = has_data ? renderBody(report) : html`<p>${t("annual_report.no_data", { unit, year })}</p>`;
  return html`<article class="card report">
    <header>
      <p class="brand">${logoImage()}${organisation.name ?? "Samtal"}</p>
      <h2>${t("annual_report.heading", { year: formatYears(report) })}</h2>
      <p class="unit">${subtitle}</p>
      ${has_data ? madeOn : nothing}
    </header>
    ${belowHeader}
    ${body}
  </article>`;
}
