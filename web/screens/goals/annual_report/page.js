/**
 * The screen `/annual-report`, where an officer reads and prints a unit's results for its annual meeting.
 *
 * A report covers a period: one year, such as `?year=2026`, or several, such as `?from=2024&year=2026`.
 *
 * An activity or a course session is unreported if it is over, but nobody has recorded its outcome. It is then missing
 * from the report's numbers, so the screen warns about it.
 */

/** @import { Context, Screen } from "../../../types.js" */
import { get, getAll, put } from "../../../api/client.js";
import { isMeasured, renderNotMeasured } from "../../../features/goals/goal_card.js";
import { loadYearMenu } from "../../../features/years.js";
import { dayOf, thisYear } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, messagePage, page } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { buildUrl, currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderReportDocument } from "./document.js";
import { formatYears, renderPeriodMenu } from "./period.js";

/** @typedef {Metrics["AnnualReport"]} AnnualReport */
/**
 * The first and the last year that a report covers.
 * @typedef {{first_year: number, year: number}} Period
 */

/** The years that the API accepts. */
const MIN_YEAR = 2000;
const MAX_YEAR = 2100;

/**
 * Opens the print dialog. At the start of each year, a unit's chair has a checklist, and one of its steps is to print
 * last year's report. If that is what the user does, this ticks off the step.
 * @param {AnnualReport} report
 * @param {Context} context
 */
async function printReport({ unit, year }, { session }) {
  print();
  const isOwnReportOfLastYear = year === thisYear() - 1 && unit === session.unit.code;
  const isChair = session.scopes.includes("membership:appoint"); // The permission to appoint officers.
  if (!isOwnReportOfLastYear || !isChair) return;
  await runMutation(async () => {
    // The mail service keeps the checklist, because it is part of the officers' weekly e-mail. A user can only mark a
    // step as skipped. The service cannot see printing by itself, so for this step, it shows skipped as done.
    await put("/mail/week/steps", { body: { unit, steps: ["print_report"], is_skipped: true } });
  });
}

/**
 * A course session belongs to the year of its last day, because that is when its participants complete the course.
 * @param {{starts_on: string | null, ends_at: string | null}} session
 */
function yearOfSession({ starts_on, ends_at }) {
  const lastDay = ends_at ? dayOf(ends_at) : (starts_on ?? "");
  return Number(lastDay.slice(0, 4));
}

/**
 * Returns what is unreported in a unit and below it: the activities as a count for each year, and each session's year.
 * @param {string} unit
 */
async function fetchUnreported(unit) {
  const [activityCounts, sessions] = await Promise.all([
    get("/campaign/activities/counts", { query: { unit } }),
    getAll("/training/sessions", { query: { unit, stage: "unreported" } }),
  ]);
  return { activityCountsByYear: activityCounts.items, sessionYears: sessions.map(yearOfSession) };
}

/**
 * @param {AnnualReport} report
 * @param {Awaited<ReturnType<typeof fetchUnreported>>} unreported
 */
function renderUnreportedWarning({ unit, first_year, year }, { activityCountsByYear, sessionYears }) {
  /** @param {number} someYear */
  const isInPeriod = (someYear) => someYear >= first_year && someYear <= year;
  const countsInPeriod = activityCountsByYear.filter((counts) => isInPeriod(counts.year));
  const activityCount = countsInPeriod.reduce((sum, counts) => sum + counts.unreported, 0);
  const sessionCount = sessionYears.filter(isInPeriod).length;
  if (!activityCount && !sessionCount) return nothing;

  const isSingleYear = first_year === year;
  const activitiesUrl = buildUrl("/activities", { unit, list: "unreported", year: isSingleYear ? year : null });
  const sessionsUrl = buildUrl("/courses/sessions", { unit });
  return html`<p class="ds-alert" data-color="warning">
    ${activityCount ? html`<a href=${activitiesUrl}>${t("annual_report.unreported_activities", { count: activityCount })}</a>` : nothing}
    ${sessionCount ? html`<a href=${sessionsUrl}>${t("annual_report.unreported_sessions", { count: sessionCount })}</a>` : nothing}
    ${t("annual_report.unreported")}</p>`;
}

/**
 * Returns the period in the URL, or null if its year is invalid. `year` defaults to this year, and a `from` that is not
 * an earlier year is ignored.
 * @param {URLSearchParams} query
 * @returns {Period | null}
 */
function parsePeriod(query) {
  const year = Number.parseInt(query.get("year") || String(thisYear()), 10);
  const isValidYear = year >= MIN_YEAR && year <= MAX_YEAR;
  if (!isValidYear) return null;
  const from = Number(query.get("from"));
  const isEarlierYear = Number.isInteger(from) && from >= MIN_YEAR && from < year;
  return { year, first_year: isEarlierYear ? from : year };
}

/**
 * The browser suggests the tab's title as the name of the PDF, so it names the period and the unit.
 * @param {AnnualReport | undefined} report
 */
function tabTitleOf(report) {
  if (!report) return t("annual_report.title");
  return `${t("annual_report.heading", { year: formatYears(report) })}, ${report.name}`;
}

/** @type {Screen} */
export default function reportScreen(context) {
  const { unit, query } = context;
  const urlPeriod = parsePeriod(query);
  if (!urlPeriod) return () => messagePage(t("goals.no_year"));
  // A side organisation, such as the youth league, is not measured: it has no goals, and so no report.
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, renderNotMeasured());

  const back = { label: t("goals.all"), href: buildUrl("/goals", { year: query.get("year") }) };
  const renderYearMenu = loadYearMenu();
  // If the user has chosen no period, the server picks the year. In January, it prefers the year that has ended.
  const hasUserChosen = Boolean(query.get("year")) || urlPeriod.first_year < urlPeriod.year;
  const reportQuery = hasUserChosen ? { unit: unit.code, ...urlPeriod } : { unit: unit.code };
  const reportResource = createResource(() => get("/metrics/annual-report", { query: reportQuery }));
  const unreportedResource = createResource(() => fetchUnreported(unit.code));

  /** @param {AnnualReport} report */
  function renderReport(report) {
    const warning = renderResource(unreportedResource, (unreported) => renderUnreportedWarning(report, unreported));
    return renderReportDocument(report, warning);
  }

  /** @param {Period} period */
  function renderMenus({ first_year, year }) {
    const lastYearMenu = renderYearMenu(year, (chosen) => location.assign(currentUrlWith({ year: chosen })));
    const earliestYearWithData = renderYearMenu.first();
    const firstYearMenu = renderPeriodMenu(earliestYearWithData, first_year, year);
    return html`<div class="buttons">${lastYearMenu}${firstYearMenu}</div>`;
  }

  return () => {
    const report = reportResource.value;
    const printButton = report?.has_data
      ? button(t("annual_report.print"), () => printReport(report, context), { variant: "primary" })
      : nothing;
    // The menus show the report's own period once it has loaded, since the server may have picked the year.
    const periodOnScreen = report ?? urlPeriod;
    return page(
      { title: t("annual_report.title"), tabTitle: tabTitleOf(report), back, actions: printButton },
      html`${renderMenus(periodOnScreen)}
        ${renderResource(reportResource, renderReport)}`,
    );
  };
}
