/**
 * `/doors/day`: one day at the doors, with its totals, its phones and its topics.
 *
 * Volunteers have no accounts, so the table has a row for each phone and canvass. The API calls such a row a reporter,
 * and identifies it by `logged_by` and `canvass_started_at`. Reports from no phone share one row, whose `logged_by` is null.
 *
 * A row has all that the phone has reported there that day, at doors and elsewhere, whenever it arrived. Its void removes
 * just that: `as_of` keeps what has arrived since the page read the results.
 */

/** @import { Screen } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { renderTopicBars } from "../../../features/topics.js";
import {
  addDays,
  capitalise,
  dayOf,
  formatDay,
  formatInstant,
  formatLongDay,
  formatNumber,
  formatTime,
  today,
} from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, page } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl, currentUrlWith } from "../../../ui/url.js";
import { renderNumbers } from "../figures.js";
import { phoneName } from "../phone_name.js";
import { backTo } from "../sections.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["DoorResultsResponse"]} Results */
/** @typedef {Campaign["ReporterResult"] & { canvass: string | null }} Reporter */

/** The server deletes each door's outcome this long after its area's round has ended, so an older day may lack doors. */
const DOOR_RETENTION_DAYS = 30;

/** @type {Screen} */
export default function doorResults({ unit, query }) {
  const on = query.get("on") ?? undefined;
  const day = createResource(() => get("/campaign/door-results", { query: { unit: unit.code, on } }));
  const table = reporterTable((row) => day.value && voidReports(unit.code, day.value, row));
  /** @param {Results} value */
  const renderContent = (value) =>
    value.reporters.length
      ? html`${renderDayCard(value, renderTotals(value))}
          <div class="split">${card({ title: t("results.phones") }, table.render(rowsOf(value)))}${renderTopicsCard(value)}</div>`
      : renderDayCard(value, emptyState(t("results.none")));
  return () => page({ title: t("results.title"), back: backTo("doors") }, renderResource(day, renderContent));
}

/**
 * Names the canvass in the rows of a phone that has several.
 * @param {Results} results
 * @returns {Reporter[]}
 */
const rowsOf = ({ on, reporters }) =>
  reporters.map((row) => {
    const hasSeveral = reporters.some((other) => other !== row && other.logged_by === row.logged_by);
    const start = row.canvass_started_at;
    const format = start && dayOf(start) === on ? formatTime : formatInstant;
    const canvass = start ? t("results.canvass", { start: format(start) }) : t("results.no_canvass");
    return { ...row, canvass: hasSeveral ? canvass : null };
  });

/** @param {Reporter} reporter */
function rowName({ logged_by, canvass }) {
  const name = phoneName(logged_by ?? "");
  return canvass ? `${name} (${canvass})` : name;
}

/**
 * @param {Results} results
 * @param {unknown} content
 */
function renderDayCard({ on, earlier, later }, content) {
  const actions = [
    earlier &&
      button(t("results.earlier"), currentUrlWith({ on: earlier }), { icon: "chevron-left", isIconOnly: true }),
    later && button(t("results.later"), currentUrlWith({ on: later }), { icon: "chevron-right", isIconOnly: true }),
  ];
  return card({ title: capitalise(formatLongDay(on)), actions }, content);
}

/** @param {Results} results */
const renderTotals = (results) => html`
  ${renderNumbers([
    [t("doors.at_doors"), results.conversations - results.elsewhere],
    [t("results.elsewhere"), results.elsewhere],
    [t("results.knocks"), results.doors],
    [t("results.no_answer"), results.no_answer],
    [t("results.declined"), results.declined],
    [t("results.return_later"), results.return_later],
  ])}
  ${results.on < addDays(today(), -DOOR_RETENTION_DAYS) ? html`<p class="soft">${t("results.old")}</p>` : nothing}`;

/** @param {Results} results */
function renderTopicsCard({ on, topics }) {
  const none = emptyState(t(on < today() ? "results.no_topics" : "results.topics_tomorrow"));
  const bars = html`${renderTopicBars(topics)}<p class="soft">${t("results.topics_about")}</p>`;
  return card({ title: t("results.topics") }, topics.length ? bars : none);
}

/**
 * Asks first, and then voids a phone's row, so that it no longer counts.
 * @param {string} unit
 * @param {Results} results
 * @param {Reporter} reporter
 */
function voidReports(unit, { on, as_of }, reporter) {
  const logged_by = reporter.logged_by ?? "";
  const question = {
    title: t("results.void_title", { name: rowName(reporter) }),
    message: t("results.void_about", {
      conversations: t("results.conversation_count", { count: reporter.conversations }),
      knocks: t("results.knock_count", { count: reporter.doors }),
      day: formatDay(on),
    }),
    confirmLabel: t("results.void"),
  };
  return confirmAndMutate(question, async () => {
    const { conversations } = await post("/campaign/conversations/void", {
      body: { unit, logged_by, canvass_started_at: reporter.canvass_started_at, on, as_of, reason: "withdrawn" },
    });
    return { successMessage: t("phones.reports_voided", { count: conversations }) };
  });
}

/** @param {Reporter} reporter */
function renderConversationsCell({ conversations, elsewhere }) {
  const detail = html`<small class="detail">${t("results.of_which_elsewhere", { count: elsewhere })}</small>`;
  return html`${formatNumber(conversations)}${elsewhere ? detail : nothing}`;
}

/** @param {Reporter} reporter */
function renderNameCell({ logged_by, canvass, areas }) {
  const links = areas.map(
    ({ id, name }) => html`<small class="detail"><a href=${buildUrl(`/doors/areas/${id}`)}>${name}</a></small>`,
  );
  const detail = canvass ? html`<small class="detail">${capitalise(canvass)}</small>` : nothing;
  return html`${logged_by ? phoneName(logged_by) : t("results.by_officers")}${detail}${links}`;
}

/**
 * @param {(reporter: Reporter) => unknown} onVoid
 * @returns {Table<Reporter>}
 */
function reporterTable(onVoid) {
  /** @param {Reporter} reporter */
  const renderVoidButton = (reporter) =>
    reporter.logged_by &&
    button(t("results.void"), () => onVoid(reporter), {
      variant: "tertiary",
      ariaContext: rowName(reporter),
    });
  return new Table({
    label: t("results.phones"),
    key: (row) => `${row.logged_by} ${row.canvass_started_at}`,
    empty: nothing,
    columns: [
      { label: t("doors.phone"), cell: renderNameCell },
      { label: t("results.knocks"), cell: (row) => formatNumber(row.doors), isNumber: true },
      { label: t("doors.conversations"), cell: renderConversationsCell, isNumber: true },
      { cell: renderVoidButton },
    ],
  });
}
