/** A unit's meetings: coming, waiting for a report, held and cancelled. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Meeting } from "../../subjects/meetings/meeting_form.js" */
import { download, get } from "../../api/client.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page, tabs, tag } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import { cancelReasonOf, gradeOf, kindOf, placeOf } from "../../subjects/meetings/details.js";
import { planMeeting } from "../../subjects/meetings/meeting_form.js";
import { startTimeOf } from "../../subjects/meetings/times.js";
import { t } from "../../texts/app/index.js";
import { formatDate, formatNumber } from "../../texts/formats.js";
import { reportAttendance } from "./attendance.js";
import { calendarCard } from "./calendar.js";

const STAGES = /** @type {const} */ (["upcoming", "unreported", "held", "cancelled"]);

/** @typedef {(typeof STAGES)[number]} Stage */
/** @typedef {{stage: Stage, year: number | null, withBelow: boolean}} Filter */
/** @typedef {Campaign["StageCounts"][]} Years */

/** @type {Screen} */
export default function meetings({ session, unit, query }) {
  const filter = filterOf(query);
  const { stage, year, withBelow } = filter;
  const organiser = { unit: unit.code, own: !withBelow };
  const days = year ? { from: `${year}-01-01`, to: `${year}-12-31` } : {};
  const list = loadPages((cursor) =>
    get("/campaign/activities", { query: { ...organiser, ...days, stage, limit: 50, cursor } }),
  );
  const counts = load(async () => (await get("/campaign/activities/counts", { query: organiser })).items);
  const table = new Table({
    label: t(`meetings.stage.${stage}`),
    key: (meeting) => meeting.id,
    columns: columnsOf(filter),
    empty: empty(t(`meetings.empty.${stage}`)),
  });
  // The unit's calendar has the yearly plan too.
  const calendar = session.scopes.includes("campaign:write") ? calendarCard(unit) : () => nothing;
  const save = () =>
    download("/campaign/activities.xlsx", { query: { ...organiser, ...days, stage } }, t("meetings.file"));
  const saveButton = button(t("meetings.download"), () => act(save), { variant: "tertiary", icon: "download" });
  const actions = html`${button(t("meetings.templates"), addressOf("/meetings/templates"))}
    ${button(t("meetings.plan"), () => planMeeting(unit), { variant: "primary", icon: "plus" })}`;
  const subtitle = withBelow ? t("meetings.with_below", { unit: unit.name }) : unit.name;
  return () => {
    const total = sum(
      counts.value?.filter((each) => !year || each.year === year),
      stage,
    );
    const content = html`${stageTabs(filter, counts.value)}${yearLinks(filter, counts.value ?? [])}
      ${part(list, ({ items, more }) => table.view(items, { more, total }))}
      <div class="heading">${belowLink(unit, withBelow)}${total ? saveButton : nothing}</div>`;
    return page(
      { title: t("meetings.title"), subtitle, actions },
      html`${card({}, content)}${stage === "upcoming" ? calendar() : nothing}`,
    );
  };
}

/** @type {(query: URLSearchParams) => Filter} */
const filterOf = (query) => ({
  stage: STAGES.find((stage) => stage === query.get("list")) ?? "upcoming",
  year: /^20\d\d$/.test(query.get("year") ?? "") ? Number(query.get("year")) : null,
  withBelow: query.has("below"),
});

/** @type {(years: Years | undefined, stage: Stage) => number | undefined} */
const sum = (years, stage) => years?.reduce((total, year) => total + year[stage], 0);

/**
 * @param {Filter} filter
 * @param {Years | undefined} years
 */
function stageTabs(filter, years) {
  const entries = STAGES.map((stage) => ({
    label: t(`meetings.stage.${stage}`),
    address: addressWith({ list: stage === "upcoming" ? null : stage, year: null }),
    isCurrent: stage === filter.stage,
    count: sum(years, stage),
  }));
  return tabs(t("meetings.lists"), entries);
}

/**
 * @param {Filter} filter
 * @param {Years} counts
 */
function yearLinks({ stage, year: chosen }, counts) {
  const years = counts.filter((each) => each[stage]).map((each) => each.year);
  if (!chosen && (stage === "upcoming" || years.length < 2)) return nothing;
  const link = (/** @type {number | null} */ year) =>
    html`<a class="ds-button" data-size="sm" data-color="neutral" data-variant=${year === chosen ? "primary" : "tertiary"}
      aria-current=${year === chosen} href=${addressWith({ year })}>${year ?? t("meetings.all_years")}</a>`;
  return html`<nav class="buttons" aria-label=${t("meetings.years")}>${[null, ...years].map(link)}</nav>`;
}

/**
 * @param {Unit} unit
 * @param {boolean} withBelow
 */
function belowLink(unit, withBelow) {
  if (!["party", "district", "branch"].includes(unit.kind)) return nothing;
  const address = addressWith({ below: withBelow ? null : 1 });
  return html`<p><a href=${address}>${t(withBelow ? "meetings.show_own" : "meetings.show_below")}</a></p>`;
}

/**
 * @param {Filter} filter
 * @returns {Column<Meeting>[]}
 */
function columnsOf({ stage, withBelow }) {
  /** @type {Column<Meeting>} */
  const organiser = {
    label: t("meetings.organiser"),
    cell: (each) => each.unit_name,
    sortBy: (each) => each.unit_name,
  };
  return [
    { label: t("meetings.meeting"), cell: titleCell, sortBy: (meeting) => meeting.title },
    { label: t("meetings.when"), cell: timeCell, sortBy: (meeting) => Date.parse(meeting.starts_at) },
    withBelow ? organiser : { label: t("meetings.place"), cell: placeOf },
    ...STAGE_COLUMNS[stage],
  ];
}

/** @param {Meeting} meeting */
const titleCell = (meeting) => html`<a href=${addressOf(`/meetings/${meeting.id}`)}>${meeting.title}</a>
  ${meeting.open ? nothing : tag(t(meeting.board_only ? "meetings.board" : "meetings.closed"))}`;

/** @param {Meeting} meeting */
function timeCell(meeting) {
  const day = formatDate(meeting.starts_at, { weekday: "short", day: "numeric", month: "short", year: "numeric" });
  return html`<span class="nowrap">${day}</span> <span class="soft">${startTimeOf(meeting)}</span>`;
}

/** @type {(label: string, count: (meeting: Meeting) => number) => Column<Meeting>} */
const numberColumn = (label, count) => ({
  label,
  cell: (meeting) => formatNumber(count(meeting)),
  sortBy: count,
  isNumber: true,
});

const signedUp = numberColumn(t("meetings.signed_up"), (each) => each.signed_up_members + each.signed_up_prospects);

/** @type {Record<Stage, Column<Meeting>[]>} */
const STAGE_COLUMNS = {
  upcoming: [{ label: t("meetings.kind"), cell: kindOf, sortBy: kindOf }, signedUp],
  unreported: [
    signedUp,
    { cell: (meeting) => button(t("meetings.who_came"), () => reportAttendance(meeting), { about: meeting.title }) },
  ],
  held: [
    numberColumn(t("meetings.came"), (meeting) => meeting.members + meeting.guests),
    { label: t("meetings.grade"), cell: gradeOf, sortBy: (meeting) => meeting.grade, isNumber: true },
  ],
  cancelled: [{ label: t("meetings.reason"), cell: (meeting) => tag(cancelReasonOf(meeting)) }],
};
