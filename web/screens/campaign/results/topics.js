/** What voters bring up, by topic and month. */

/** @import { Context, Unit } from "../../../types.js" */
/** @import { TopicYear as Row } from "../../../subjects/topics.js" */
import { addressWith } from "../../../parts/address.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { askMembers } from "../../../subjects/consultations/asking.js";
import { readTopicsOfYear, topicBars } from "../../../subjects/topics.js";
import { loadYearMenu } from "../../../subjects/years.js";
import { capitalise, formatDate, formatNumber, thisYear, today } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { t } from "../texts/index.js";

const FIRST_YEAR = 2000;
const TOP = 7;

/**
 * Asks which topic, and then opens the form for a consultation about it.
 * @param {Unit} unit
 * @param {Row[]} topics
 */
async function askAboutTopic(unit, topics) {
  const choices = topics.map(({ topic }) => ({ value: topic, label: capitalise(topicName(topic)) }));
  let chosen = "";
  await openForm({
    title: t("topics.ask"),
    submit: t("topics.continue"),
    fields: (fields) => fields.select("topic", t("topics.topic"), choices),
    save: async (values) => {
      chosen = values.text("topic");
    },
  });
  if (chosen) await askMembers(unit, chosen);
}

/**
 * @param {number} year
 * @returns {Table<Row>}
 */
function monthTable(year) {
  const months = Array.from({ length: 12 }, (_, index) => `${year}-${String(index + 1).padStart(2, "0")}-01`);
  /** @type {(label: string, count: (row: Row) => number | undefined) => import("../../../parts/table.js").Column<Row>} */
  const column = (label, count) => ({
    label,
    cell: (row) => (count(row) ? formatNumber(count(row) ?? 0) : null),
    sortBy: count,
    isNumber: true,
  });
  return new Table({
    label: t("topics.by_month"),
    key: (row) => row.topic,
    empty: null,
    columns: [
      {
        label: t("topics.topic"),
        cell: (row) => capitalise(topicName(row.topic)),
        sortBy: (row) => topicName(row.topic),
      },
      column(t("topics.total"), (row) => row.conversations),
      ...months
        .filter((month) => month <= today())
        .map((month) => column(formatDate(month, { month: "short" }).replace(".", ""), (row) => row.months.get(month))),
    ],
  });
}

/** Starts to load the topics of the chosen year, and returns the function that draws them. @param {Context} context */
export function yearTopics(context) {
  const asked = Number(context.query.get("year"));
  const year = Number.isInteger(asked) && asked >= FIRST_YEAR && asked <= thisYear() ? asked : thisYear();
  const topics = load(() => readTopicsOfYear(context.unit.code, year));
  const table = monthTable(year);
  const yearMenu = loadYearMenu();
  const years = () => yearMenu(year, (chosen) => location.assign(addressWith({ year: chosen })));
  const title = t("topics.title", { year: String(year) });
  const mayAsk = ["membership:organise", "mail:send"].every((scope) => context.session.scopes.includes(scope));
  /** @param {Row[]} all */
  const view = (all) =>
    all.length
      ? html`<p class="soft">${t("topics.about")}</p>${topicBars(all.slice(0, TOP))}
          <details class="months"><summary>${t("topics.by_month")}</summary>${table.view(all)}</details>
          ${mayAsk ? html`<div>${button(t("topics.ask"), () => askAboutTopic(context.unit, all), { icon: "megaphone" })}</div>` : nothing}`
      : empty(t("topics.none"));
  return () => card({ title, actions: years() }, part(topics, view));
}
