/** The follow-up report as a document, the same on the screen and on paper. */

/** @import { Content } from "../../../types.js" */
/** @import { Goal, Report } from "./tables.js" */
import { loadStyles } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { bar, tag } from "../../../parts/layout.js";
import { mark, organisation } from "../../../parts/organisation.js";
import { formatValue, MAIN_GOALS, nameOf } from "../../../subjects/goals/goal_card.js";
import { t } from "../../../texts/app/index.js";
import { capitalise, compareTexts, formatDate, formatDay, formatInstant } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { figureTable, goalTable, keyFigureTable, notReported, partOf, result, split, status, table } from "./tables.js";

await loadStyles(new URL("report.css", import.meta.url));

// Paper is white, also for a reader whose screen is dark.
const { dataset } = document.documentElement;
const { colorScheme } = dataset;
addEventListener("beforeprint", () => Object.assign(dataset, { colorScheme: "light" }));
addEventListener("afterprint", () => Object.assign(dataset, { colorScheme }));

/** The goals and figures of each chapter. */
const CHAPTERS = {
  members: `members_recruited members_total members_left members_welcomed young_recruited union_active_recruited
    union_officials_recruited prospects prospects_asked prospects_joined mentorships days_to_first_task`,
  activities: `conversations local_activities conference_attendance participants guests decision_meetings volunteers
    workplaces_reached policy_inputs_received policy_inputs_answered`,
  education: "member_education_offered digital_introduction_offered leader_education_offered courses_completed",
  organisation: "welcome_officers programme_officers union_leaders commitments_fulfilled",
};

/**
 * @param {string} title
 * @param {Content} content
 */
const section = (title, content) => html`<section><h3>${title}</h3>${content}</section>`;

/** @param {Report} report */
const isOver = ({ as_of }) => as_of.endsWith("-12-31");

/** @param {Goal} goal */
const headline = (goal) => html`<div data-goal=${goal.key}>
  <b>${nameOf(goal.key)}</b>
  <p><span class="large">${result(goal)}</span>
    ${goal.target ? t("goals.of_target", { target: formatValue(goal, goal.target) }) : nothing}</p>
  ${goal.target && goal.value ? bar(goal.value / goal.target) : nothing}${status(goal)}</div>`;

/** @param {Report} report */
function coverage({ coverage: { branches, anything, conversations, local_activities, courses_completed } }) {
  if (branches < 2) return nothing;
  const kinds = { conversations, activities: local_activities, courses: courses_completed };
  return html`<li><b>${t("report.coverage", { part: anything, whole: branches })}</b>
    ${anything ? t("report.coverage_kinds", kinds) : nothing}</li>`;
}

/** What a reader must know before trusting the numbers. @param {Report} report */
function notes(report) {
  const imported = report.goals.find(({ key }) => key === "members_recruited")?.split.import;
  const texts = [
    t("report.about_missing"),
    !isOver(report) && t("report.unfinished", { day: formatDay(report.as_of) }),
    report.lagging && t("report.lagging"),
    imported && t("report.imported", { count: imported }),
    ...report.goals.map((goal) => goal.parts_exceed_target && t("report.parts_exceed", { goal: nameOf(goal.key) })),
    ...report.moves.map(({ name, moved_on, old_parent, new_parent }) =>
      t("report.moved", { name, day: formatDay(moved_on), from: old_parent, to: new_parent }),
    ),
  ];
  const items = texts.filter(Boolean).map((text) => html`<li>${text}</li>`);
  return section(t("report.notes"), html`<ul>${coverage(report)}${items}</ul>`);
}

/** @param {Report} report */
function trends({ years, months }) {
  const year = (/** @type {string} */ day) =>
    day.endsWith("-12-31") ? day.slice(0, 4) : t("report.year_so_far", { year: day.slice(0, 4) });
  const byYear = keyFigureTable(
    t("goals.year"),
    years.map((row) => [year(row.last_day), row]),
    { hasBars: true },
  );
  const byMonth = keyFigureTable(
    t("report.month"),
    months.map((row) => [capitalise(formatDate(row.last_day, { month: "long" })), row]),
    { hasBars: true },
  );
  const about = html`<p class="soft">${t("report.about_trends")}</p>`;
  return section(t("goals.over_time"), html`${about}${years.length > 1 ? byYear : nothing}${byMonth}`);
}

/**
 * @param {Report} report
 * @param {keyof typeof CHAPTERS} name
 */
function chapter(report, name) {
  const keys = CHAPTERS[name].split(/\s+/);
  const goals = report.goals.filter(({ key }) => keys.includes(key));
  return section(t(`report.chapter.${name}`), html`${goalTable(goals)}${goals.map(split)}${figureTable(report, keys)}`);
}

/** @param {Report} report */
function panel(report) {
  const goals = report.goals.filter(({ kind }) => kind === "panel");
  const wave = goals[0]?.wave;
  const about = wave ? t("report.about_panel", { day: formatDay(wave.closed_on) }) : t("report.no_wave");
  const content = html`<p class="soft">${goals.length ? about : t("report.no_panel")}</p>${goalTable(wave ? goals : [])}`;
  return section(t("goals.group.panel"), content);
}

/** @param {Metrics["CommitmentLevel"] | undefined} level */
function fulfilment(level) {
  if (!level) return "";
  if (!level.fulfilled) return notReported();
  return level.units === 1 ? html`<b>${t("report.fulfilled")}</b>` : partOf(level.fulfilled, level.units);
}

/** @param {Report} report */
function commitments({ commitments }) {
  if (!commitments.length) return nothing;
  const used = new Set(commitments.flatMap(({ levels }) => levels.map(({ level }) => level)));
  const levels = /** @type {const} */ (["party", "district", "branch"]).filter((level) => used.has(level));
  const rows = commitments.map((each) => [
    capitalise(translate(each.undertaking)),
    ...levels.map((name) => fulfilment(each.levels.find(({ level }) => level === name))),
  ]);
  const labels = [t("report.commitment"), ...levels.map((level) => t(`report.level.${level}`))];
  const about = html`<p class="soft">${t("report.about_commitments")}</p>`;
  return section(t("report.commitments"), html`${about}${table(labels, rows, "commitments")}`);
}

/** @param {Report} report */
function unitsBelow({ units }) {
  if (!units.length) return nothing;
  const sorted = units.toSorted((a, b) => compareTexts(a.name, b.name));
  const list = keyFigureTable(
    t("goals.unit"),
    sorted.map((row) => [row.name, row]),
  );
  return section(t("report.units"), html`<p class="soft">${t("report.about_units")}</p>${list}`);
}

/** @param {Report} report */
const body = (report) => html`
  <div class="headlines">${report.goals.filter(({ key }) => MAIN_GOALS.includes(key)).map(headline)}</div>
  ${notes(report)}${trends(report)}${chapter(report, "members")}${chapter(report, "activities")}
  ${chapter(report, "education")}${panel(report)}${chapter(report, "organisation")}${commitments(report)}
  ${unitsBelow(report)}`;

/**
 * Without `frozen`, the document says that it is a draft.
 * @param {Report} report
 * @param {Metrics["SnapshotResponse"]} [frozen]
 */
export function reportDocument(report, frozen) {
  const [unit, year] = [report.name, report.year];
  const state = frozen ? t("report.frozen_at", { time: formatInstant(frozen.taken_at) }) : t("report.draft_about");
  const source =
    frozen &&
    html`<footer>${t("report.source")} ${location.origin}/report/${frozen.id}<br>
    ${t("report.checksum")} ${frozen.checksum}</footer>`;
  return html`<article class="card report">
    <header>
      <p class="brand">${mark()}${organisation.name ?? "Samtal"}</p>
      <h2>${t("report.heading", { year })}</h2>
      <p class="unit">${report.has_data ? t("goals.as_of", { unit, day: formatDay(report.as_of) }) : unit}</p>
      ${report.has_data ? html`<p class="soft">${frozen ? nothing : tag(t("report.draft"), "warning")} ${state}</p>` : nothing}
    </header>
    ${report.has_data ? body(report) : html`<p>${t("report.no_data", { unit, year })}</p>`}
    ${source}
  </article>`;
}
