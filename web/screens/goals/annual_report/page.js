/** The annual report, for reading and for print. */

/** @import { Content, Context, Screen } from "../../../types.js" */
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
import { renderPeriodMenu, yearsOf } from "./period.js";

/**
 * Opens the print dialog. A chair who prints their own unit's report for last year has done that yearly step.
 * @param {Metrics["AnnualReport"]} report
 * @param {Context} context
 */
async function printReport({ unit, year }, { session }) {
  print();
  const isOwnReportOfLastYear = year === thisYear() - 1 && unit === session.unit.code;
  if (!isOwnReportOfLastYear || !session.scopes.includes("membership:appoint")) return;
  await runMutation(async () => {
    // Marking the step as skipped is what takes it off the checklist.
    await put("/mail/week/steps", { body: { unit, step: "print_report", is_skipped: true } });
  });
}

/**
 * Reads in which years a unit and those below it have unreported activities and course sessions.
 * @param {string} unit
 */
async function fetchUnreported(unit) {
  const [years, sessions] = await Promise.all([
    get("/campaign/activities/counts", { query: { unit } }),
    getAll("/training/sessions", { query: { unit, stage: "unreported" } }),
  ]);
  // A completion counts on the session's last day.
  const lastDays = sessions.map(({ starts_on, ends_at }) => (ends_at ? dayOf(ends_at) : (starts_on ?? "")));
  return { activityYears: years.items, sessionYears: lastDays.map((day) => Number(day.slice(0, 4))) };
}

/** @type {(report: Metrics["AnnualReport"], unreported: Awaited<ReturnType<typeof fetchUnreported>>) => Content} */
function renderUnreportedNote({ unit, first_year, year }, { activityYears, sessionYears }) {
  const isCovered = (/** @type {number} */ calendarYear) => calendarYear >= first_year && calendarYear <= year;
  const activities = activityYears.reduce(
    (sum, yearCounts) => sum + (isCovered(yearCounts.year) ? yearCounts.unreported : 0),
    0,
  );
  const sessions = sessionYears.filter(isCovered).length;
  if (!activities && !sessions) return nothing;
  const activityList = buildUrl("/activities", { unit, list: "unreported", year: first_year === year ? year : null });
  const sessionList = buildUrl("/courses/sessions", { unit });
  return html`<p class="ds-alert" data-color="warning">
    ${activities ? html`<a href=${activityList}>${t("annual_report.unreported_activities", { count: activities })}</a>` : nothing}
    ${sessions ? html`<a href=${sessionList}>${t("annual_report.unreported_sessions", { count: sessions })}</a>` : nothing}
    ${t("annual_report.unreported")}</p>`;
}

/** @type {Screen} */
export default function reportScreen(context) {
  const { unit, query } = context;
  const askedYear = Number.parseInt(query.get("year") || String(thisYear()), 10);
  if (!(askedYear >= 2000 && askedYear <= 2100)) return () => messagePage(t("goals.no_year"));
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, renderNotMeasured());
  const back = { label: t("goals.all"), href: buildUrl("/goals", { year: query.get("year") }) };
  const yearMenu = loadYearMenu();
  const from = Number(query.get("from"));
  const spansYears = Number.isInteger(from) && from >= 2000 && from < askedYear;
  const since = spansYears ? from : askedYear;
  const hasChosenPeriod = Boolean(query.get("year")) || spansYears;
  // Without a period, the service chooses the year. In January, it prefers the year that has ended.
  const period = hasChosenPeriod ? { year: askedYear, first_year: since } : {};
  const loaded = createResource(() => get("/metrics/annual-report", { query: { unit: unit.code, ...period } }));
  const unreported = createResource(() => fetchUnreported(unit.code));
  /** @param {Metrics["AnnualReport"]} report */
  const renderContent = (report) => {
    const note = renderResource(unreported, (value) => renderUnreportedNote(report, value));
    return renderReportDocument(report, note);
  };
  return () => {
    const report = loaded.value;
    const { year, first_year } = report ?? { year: askedYear, first_year: since };
    // The browser suggests the tab's title as the name of the PDF.
    const tabTitle = report
      ? `${t("annual_report.heading", { year: yearsOf(report) })}, ${report.name}`
      : t("annual_report.title");
    const actions = report?.has_data
      ? button(t("annual_report.print"), () => printReport(report, context), { variant: "primary" })
      : nothing;
    const years = yearMenu(year, (chosen) => location.assign(currentUrlWith({ year: chosen })));
    return page(
      { title: t("annual_report.title"), tabTitle, back, actions },
      html`<div class="buttons">${years}${renderPeriodMenu(yearMenu.first(), first_year, year)}</div>
        ${renderResource(loaded, renderContent)}`,
    );
  };
}
