/** A unit's calendar: a month, or the activities that are coming, wait for a report, were held or were cancelled. */

/** @import { Context, Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Activity } from "../../subjects/activities/activity_form.js" */
import { download, get } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, countLink, dateBadge, empty, page, rows, tag } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { listMenu } from "../../parts/menus.js";
import { act } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import { planActivity } from "../../subjects/activities/activity_form.js";
import { cancelReasonOf, gradeOf, kindOf, placeOf } from "../../subjects/activities/details.js";
import { startTimeOf } from "../../subjects/activities/times.js";
import { formatDate, formatNumber, today } from "../../texts/formats.js";
import { reportAttendance } from "./attendance.js";
import { openSubscription } from "./calendar.js";
import { countUnreported } from "./count.js";
import { hostingCards } from "./hosting.js";
import { monthView, wideScreen } from "./month.js";
import { t } from "./texts/index.js";

const STAGES = /** @type {const} */ (["upcoming", "unreported", "held", "cancelled"]);
const MAX_REMINDERS = 2;

/** @typedef {(typeof STAGES)[number]} Stage */
/** @typedef {{stage: Stage, year: number | null, own: boolean}} Filter */
/** @typedef {Campaign["StageCounts"][]} Years */

/** @type {Screen} */
export default function calendar(context) {
  const { session, unit, query } = context;
  const isMonth = !query.has("list") && (query.has("month") || wideScreen.matches);
  // These cards show when the calendar opens, but not once the officer has gone to a certain list or month.
  const hasChosenView = query.has("list") || query.has("month");
  const reminders = hasChosenView ? () => nothing : reminderCard(unit);
  const hosting = hasChosenView ? () => nothing : hostingCards(unit);
  const { view, saveButton } = isMonth ? { view: monthView(context), saveButton: null } : stageList(context);
  const plan = button(t("activities.plan"), () => planActivity(unit), { variant: "primary", icon: "plus" });
  // The calendar to subscribe to includes the annual plan, so it is only for those who plan the unit's activities.
  const subscribe =
    session.scopes.includes("campaign:write") &&
    button(t("activities.calendar"), () => openSubscription(unit), { icon: "calendar-days" });
  return () => {
    // A phone's heading has no room for the switch.
    const inHeading = wideScreen.matches ? viewSwitch(isMonth) : nothing;
    const below = wideScreen.matches ? nothing : viewSwitch(isMonth);
    const heading = { title: t("place.calendar"), actions: html`${inHeading}${plan}` };
    return page({ ...heading, more: [subscribe, saveButton?.()] }, html`${hosting()}${reminders()}${below}${view()}`);
  };
}

/** @param {boolean} isMonth */
const viewSwitch = (isMonth) => html`<div class="segments">
  <a href=${addressOf("/activities", { month: today().slice(0, 7) })} aria-current=${isMonth ? "true" : nothing}>${t("month.title")}</a>
  <a href=${addressOf("/activities", { list: "upcoming" })} aria-current=${isMonth ? nothing : "true"}>${t("frame.list")}</a>
</div>`;

/**
 * Starts to load the list that the address names. Returns the functions that draw it and the button that saves it.
 * @param {Context} context
 */
function stageList({ unit, query }) {
  const filter = filterOf(query);
  const { stage, year, own } = filter;
  const organiser = { unit: unit.code, own };
  const days = year ? { from: `${year}-01-01`, to: `${year}-12-31` } : {};
  const list = loadPages((cursor) =>
    get("/campaign/activities", { query: { ...organiser, ...days, stage, limit: 50, cursor } }),
  );
  const counts = load(async () => (await get("/campaign/activities/counts", { query: organiser })).items);
  const table = new Table({
    label: t(`activities.stage.${stage}`),
    key: (activity) => activity.id,
    columns: columnsOf(stage, unit),
    empty: empty(t(`activities.empty.${stage}`)),
  });
  const save = () =>
    download("/campaign/activities.xlsx", { query: { ...organiser, ...days, stage } }, t("activities.file"));
  const total = () =>
    sum(
      counts.value?.filter((yearCounts) => !year || yearCounts.year === year),
      stage,
    );
  const content = () => html`<div class="toolbar">
      ${stageMenu(filter, counts.value)}${yearMenu(filter, counts.value ?? [])}${organiserLink(unit, filter)}</div>
    ${part(list, ({ items, more }) => table.view(items, { more, total: total() }))}`;
  return {
    view: () => card({}, content()),
    saveButton: () => Boolean(total()) && button(t("activities.download"), () => act(save), { icon: "download" }),
  };
}

/**
 * Starts to load the unit's own activities that wait for a report, which the menu counts.
 * @param {Unit} unit
 */
function reminderCard(unit) {
  const query = { unit: unit.code, own: true, stage: /** @type {const} */ ("unreported"), limit: MAX_REMINDERS };
  const waiting = load(() => Promise.all([countUnreported(unit), get("/campaign/activities", { query })]));
  return () => {
    if (!waiting.value?.[0]) return nothing;
    const [count, { items }] = waiting.value;
    const address = addressOf("/activities", { list: "unreported", own: 1 });
    const title = html`<span data-total=${count}>${t("activities.to_report", { count })}</span>`;
    const entries = items.map((activity) => ({
      lead: dateBadge(activity.starts_at),
      title: titleLink(activity),
      end: reportButton(activity),
    }));
    const actions = count > items.length && countLink(count, address, t("activities.show_all"));
    return card({ title, actions }, rows(entries));
  };
}

/** @type {(query: URLSearchParams) => Filter} */
const filterOf = (query) => ({
  stage: STAGES.find((stage) => stage === query.get("list")) ?? "upcoming",
  year: /^20\d\d$/.test(query.get("year") ?? "") ? Number(query.get("year")) : null,
  own: query.has("own"),
});

/** @type {(years: Years | undefined, stage: Stage) => number | undefined} */
const sum = (years, stage) => years?.reduce((total, year) => total + year[stage], 0);

/**
 * @param {Filter} filter
 * @param {Years | undefined} years
 */
function stageMenu(filter, years) {
  const entries = STAGES.map((stage) => ({
    label: t(`activities.stage.${stage}`),
    address: addressWith({ list: stage, year: null }),
    isCurrent: stage === filter.stage,
    count: sum(years, stage),
  }));
  return listMenu(t("frame.list"), entries);
}

/**
 * @param {Filter} filter
 * @param {Years} counts
 */
function yearMenu({ stage, year: chosen }, counts) {
  const years = counts.filter((yearCounts) => yearCounts[stage]).map((yearCounts) => yearCounts.year);
  if (!chosen && (stage === "upcoming" || years.length < 2)) return nothing;
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ { target }) =>
    location.assign(addressWith({ year: target.value }));
  return html`<select class="ds-input year" aria-label=${t("activities.years")} autocomplete="off" @change=${choose}>
    <option value="">${t("activities.all_years")}</option>
    ${years.map((year) => html`<option ?selected=${year === chosen}>${year}</option>`)}</select>`;
}

/**
 * @param {Unit} unit
 * @param {Filter} filter
 */
function organiserLink(unit, { stage, own }) {
  if (!["party", "district", "branch"].includes(unit.kind)) return nothing;
  const address = addressWith({ list: stage, own: own ? null : 1 });
  return html`<a href=${address}>${t(own ? "activities.show_below" : "activities.show_own")}</a>`;
}

/**
 * @param {Stage} stage
 * @param {Unit} unit
 * @returns {Column<Activity>[]}
 */
function columnsOf(stage, unit) {
  const where = (/** @type {Activity} */ activity) =>
    [activity.unit !== unit.code && activity.unit_name, placeOf(activity)].filter(Boolean).join(", ");
  const startOf = (/** @type {Activity} */ activity) => Date.parse(activity.starts_at);
  return [
    { label: t("activities.activity"), cell: titleCell, sortBy: (activity) => activity.title },
    { label: t("activities.when"), cell: timeCell, sortBy: startOf, onPhone: "unlabelled" },
    { label: t("activities.place"), cell: where, sortBy: where, onPhone: "unlabelled" },
    ...STAGE_COLUMNS[stage],
  ];
}

/** @param {Activity} activity */
const titleLink = (activity) => html`<a href=${addressOf(`/activities/${activity.id}`)}>${activity.title}</a>`;

/** @param {Activity} activity */
const reportButton = (activity) =>
  button(t("activities.who_came"), () => reportAttendance(activity), { about: activity.title });

/** @param {Activity} activity */
const titleCell = (activity) => html`${titleLink(activity)}
  ${activity.open ? nothing : tag(t(activity.board_only ? "activities.board" : "activities.closed"))}`;

/** @param {Activity} activity */
function timeCell(activity) {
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

const signedUp = numberColumn(
  t("activities.signed_up"),
  (activity) => activity.signed_up_members + activity.signed_up_prospects,
);

/** @type {Record<Stage, Column<Activity>[]>} */
const STAGE_COLUMNS = {
  upcoming: [{ label: t("activities.kind"), cell: kindOf, sortBy: kindOf, onPhone: "hidden" }, signedUp],
  unreported: [signedUp, { cell: reportButton }],
  held: [
    numberColumn(t("activities.came"), (activity) => activity.members + activity.guests),
    { label: t("activities.grade"), cell: gradeOf, sortBy: (activity) => activity.grade, isNumber: true },
  ],
  cancelled: [{ label: t("activities.reason"), cell: (activity) => tag(cancelReasonOf(activity)) }],
};
