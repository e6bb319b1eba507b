/** `/doors/day`: one day at the doors, with its totals, its phones and its topics. */

/** @import { Screen } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { addressOf, addressWith } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { askAndAct } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { topicBars } from "../../../subjects/topics.js";
import { addDays, capitalise, formatDay, formatLongDay, formatNumber, today } from "../../../texts/formats.js";
import { numbers } from "../figures.js";
import { phoneName } from "../phone_name.js";
import { backTo } from "../sections.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["DoorResultsResponse"]} Results */
/** @typedef {Campaign["ReporterResult"]} Reporter */

const RETENTION_DAYS = 30;

/** @type {Screen} */
export default function doorResults({ unit, query }) {
  const on = query.get("on") ?? undefined;
  const day = load(() => get("/campaign/door-results", { query: { unit: unit.code, on } }));
  const table = reporterTable(unit.code);
  /** @param {Results} value */
  const view = (value) =>
    value.reporters.length
      ? html`${dayCard(value, totals(value))}
          <div class="split">${card({ title: t("results.phones") }, table.view(value.reporters))}${topicsCard(value)}</div>`
      : dayCard(value, empty(t("results.none")));
  return () => page({ title: t("results.title"), back: backTo("doors") }, part(day, view));
}

/**
 * @param {Results} results
 * @param {unknown} content
 */
function dayCard({ on, earlier, later }, content) {
  const actions = [
    earlier && button(t("results.earlier"), addressWith({ on: earlier }), { icon: "chevron-left", isIconOnly: true }),
    later && button(t("results.later"), addressWith({ on: later }), { icon: "chevron-right", isIconOnly: true }),
  ];
  return card({ title: capitalise(formatLongDay(on)), actions }, content);
}

/** @param {Results} results */
const totals = (results) => html`
  ${numbers([
    [t("doors.at_doors"), results.conversations],
    [t("doors.knocked"), results.doors],
    [t("results.no_answer"), results.no_answer],
    [t("results.declined"), results.declined],
    [t("results.return_later"), results.return_later],
  ])}
  ${results.on < addDays(today(), -RETENTION_DAYS) ? html`<p class="soft">${t("results.old")}</p>` : nothing}`;

/** @param {Results} results */
function topicsCard({ on, topics }) {
  const none = empty(t(on < today() ? "results.no_topics" : "results.topics_tomorrow"));
  return card({ title: t("results.topics") }, topics.length ? topicBars(topics) : none);
}

/**
 * @param {string} unit
 * @param {string} logged_by
 * @param {string[]} days
 */
function voidReports(unit, logged_by, days) {
  const question = {
    title: t("results.void_title", { name: phoneName(logged_by) }),
    consequence: t("results.void_about", { days: days.map(formatDay).join(", ") }),
    action: t("results.void"),
  };
  return askAndAct(question, async () => {
    for (const reported_on of days) {
      await post("/campaign/conversations/void", { body: { unit, logged_by, reported_on, reason: "withdrawn" } });
    }
    return { done: t("results.voided") };
  });
}

/** @param {Reporter} reporter */
function nameCell({ logged_by, areas }) {
  const links = areas.map(
    ({ id, name }) => html`<small class="detail"><a href=${addressOf(`/doors/areas/${id}`)}>${name}</a></small>`,
  );
  return html`${logged_by ? phoneName(logged_by) : t("results.by_officers")}${links}`;
}

/**
 * @param {string} unit
 * @returns {Table<Reporter>}
 */
function reporterTable(unit) {
  /** @param {Reporter} reporter */
  const voidButton = ({ logged_by, reported_on }) =>
    logged_by &&
    button(t("results.void"), () => voidReports(unit, logged_by, reported_on), {
      variant: "tertiary",
      about: phoneName(logged_by),
    });
  return new Table({
    label: t("results.phones"),
    key: (row) => row.logged_by ?? "",
    empty: nothing,
    columns: [
      { label: t("doors.phone"), cell: nameCell },
      { label: t("doors.doors"), cell: (row) => formatNumber(row.doors), isNumber: true },
      { label: t("doors.conversations"), cell: (row) => formatNumber(row.conversations), isNumber: true },
      { cell: voidButton },
    ],
  });
}
