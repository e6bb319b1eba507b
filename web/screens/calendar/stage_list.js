/** The calendar as a list of the activities at one stage: upcoming, unreported (over, but without attendance), held or cancelled. */

/** @import { Context, Unit } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
import { download, get } from "../../api/client.js";
import { cancelReasonOf, gradeOf, kindOf, venueOf } from "../../features/activities/details.js";
import { startTimeOf } from "../../features/activities/times.js";
import { formatDate, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, tag } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { runMutation } from "../../ui/mutation.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { reportAttendance } from "./attendance.js";
import { t } from "./texts/index.js";

const STAGES = /** @type {const} */ (["upcoming", "unreported", "held", "cancelled"]);

/** @typedef {(typeof STAGES)[number]} Stage */
/**
 * `own` leaves out the units below, and a null year means all.
 * @typedef {{stage: Stage, year: number | null, own: boolean}} Filter
 */
/** @typedef {Campaign["StageCounts"][]} CountsByYear */

/**
 * Starts to load the list that the URL names. Returns the functions that render it and the button that downloads it.
 * @param {Context} context
 */
export function createStageList({ unit, query }) {
  const filter = filterOf(query);
  const { stage, year, own } = filter;
  const organiser = { unit: unit.code, own };
  const days = year ? { from: `${year}-01-01`, to: `${year}-12-31` } : {};
  const list = createPagedResource((cursor) =>
    get("/campaign/activities", { query: { ...organiser, ...days, stage, limit: 50, cursor } }),
  );
  const counts = createResource(async () => (await get("/campaign/activities/counts", { query: organiser })).items);
  const table = new Table({
    label: t(`activities.stage.${stage}`),
    key: (activity) => activity.id,
    columns: columnsOf(stage, unit),
    empty: emptyState(t(`activities.empty.${stage}`)),
  });
  const downloadList = () =>
    download("/campaign/activities.xlsx", { query: { ...organiser, ...days, stage } }, t("activities.file"));
  const total = () => {
    const listedYears = counts.value?.filter((yearCounts) => !year || yearCounts.year === year);
    return countAtStage(listedYears, stage);
  };
  const renderContent = () => html`<div class="toolbar">
      ${renderStageMenu(filter, counts.value)}${renderYearMenu(filter, counts.value ?? [])}${renderOrganiserLink(unit, filter)}</div>
    ${renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore, total: total() }))}`;
  return {
    render: () => card({}, renderContent()),
    downloadButton: () =>
      Boolean(total()) && button(t("activities.download"), () => runMutation(downloadList), { icon: "download" }),
  };
}

/** @type {(query: URLSearchParams) => Filter} */
const filterOf = (query) => ({
  stage: STAGES.find((stage) => stage === query.get("list")) ?? "upcoming",
  year: /^20\d\d$/.test(query.get("year") ?? "") ? Number(query.get("year")) : null,
  own: query.has("own"),
});

/** @type {(years: CountsByYear | undefined, stage: Stage) => number | undefined} */
const countAtStage = (years, stage) => years?.reduce((total, year) => total + year[stage], 0);

/**
 * @param {Filter} filter
 * @param {CountsByYear | undefined} years
 */
function renderStageMenu(filter, years) {
  const entries = STAGES.map((stage) => ({
    label: t(`activities.stage.${stage}`),
    href: currentUrlWith({ list: stage, year: null }),
    isCurrent: stage === filter.stage,
    count: countAtStage(years, stage),
  }));
  return listMenu(t("shell.list"), entries);
}

/**
 * @param {Filter} filter
 * @param {CountsByYear} counts
 */
function renderYearMenu({ stage, year: chosen }, counts) {
  const years = counts.filter((yearCounts) => yearCounts[stage]).map((yearCounts) => yearCounts.year);
  // The URL can name a year without activities. The menu must still show that the list is filtered.
  if (chosen && !years.includes(chosen)) years.unshift(chosen);
  if (!chosen && (stage === "upcoming" || years.length < 2)) return nothing;
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ { target }) =>
    location.assign(currentUrlWith({ year: target.value }));
  return html`<select class="ds-input year" aria-label=${t("activities.years")} autocomplete="off" @change=${choose}>
    <option value="">${t("activities.all_years")}</option>
    ${years.map((year) => html`<option ?selected=${year === chosen}>${year}</option>`)}</select>`;
}

/**
 * Switches between the unit's own activities, and those of the units below as well.
 * @param {Unit} unit
 * @param {Filter} filter
 */
function renderOrganiserLink(unit, { stage, own }) {
  if (!["party", "district", "branch"].includes(unit.kind)) return nothing;
  const url = currentUrlWith({ list: stage, own: own ? null : 1 });
  return html`<a href=${url}>${t(own ? "activities.show_below" : "activities.show_own")}</a>`;
}

/**
 * @param {Stage} stage
 * @param {Unit} unit
 * @returns {Column<Activity>[]}
 */
function columnsOf(stage, unit) {
  const where = (/** @type {Activity} */ activity) =>
    [activity.unit !== unit.code && activity.unit_name, venueOf(activity)].filter(Boolean).join(", ");
  const startOf = (/** @type {Activity} */ activity) => Date.parse(activity.starts_at);
  return [
    { label: t("activities.activity"), cell: renderTitleCell, sortBy: (activity) => activity.title },
    { label: t("activities.when"), cell: renderTimeCell, sortBy: startOf, onPhone: "unlabelled" },
    { label: t("activities.place"), cell: where, sortBy: where, onPhone: "unlabelled" },
    ...STAGE_COLUMNS[stage],
  ];
}

/** @param {Activity} activity */
export const renderTitleLink = (activity) =>
  html`<a href=${buildUrl(`/activities/${activity.id}`)}>${activity.title}</a>`;

/** @param {Activity} activity */
export const renderWhoCameButton = (activity) =>
  button(t("activities.who_came"), () => reportAttendance(activity), { ariaContext: activity.title });

/** @param {Activity} activity */
const renderTitleCell = (activity) => html`${renderTitleLink(activity)}
  ${activity.open ? nothing : tag(t(activity.board_only ? "activities.board" : "activities.closed"))}`;

/** @param {Activity} activity */
function renderTimeCell(activity) {
  const day = formatDate(activity.starts_at, { weekday: "short", day: "numeric", month: "short", year: "numeric" });
  return html`<span class="nowrap">${day}</span> <span class="soft">${startTimeOf(activity)}</span>`;
}

/** @type {(label: string, count: (activity: Activity) => number) => Column<Activity>} */
const numberColumn = (label, count) => ({
  label,
  cell: (activity) => formatNumber(count(activity)),
  sortBy: count,
  isNumber: true,
});

const SIGNUP_COLUMNS = [
  numberColumn(t("activities.signed_up"), (activity) => activity.signed_up_members),
  numberColumn(t("activities.guests"), (activity) => activity.signed_up_prospects),
];

/** @type {Record<Stage, Column<Activity>[]>} */
const STAGE_COLUMNS = {
  upcoming: [{ label: t("activities.kind"), cell: kindOf, sortBy: kindOf, onPhone: "hidden" }, ...SIGNUP_COLUMNS],
  unreported: [...SIGNUP_COLUMNS, { cell: renderWhoCameButton }],
  held: [
    numberColumn(t("activities.came"), (activity) => activity.members + activity.guests),
    numberColumn(t("activities.of_whom_guests"), (activity) => activity.guests),
    { label: t("activities.grade"), cell: gradeOf, sortBy: (activity) => activity.grade, isNumber: true },
  ],
  cancelled: [{ label: t("activities.reason"), cell: (activity) => tag(cancelReasonOf(activity)) }],
};
