/** What voters bring up, by topic and month. */

import { askMembers } from "../../../features/consultations/asking.js";
import { fetchTopicsOfYear, renderTopicBars } from "../../../features/topics.js";
import { loadYearMenu } from "../../../features/years.js";
import { capitalise, formatDate, formatNumber, thisYear, today } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
/** @import { Context, Unit } from "../../../types.js" */
/** @import { TopicYear as Row } from "../../../features/topics.js" */
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";

const FIRST_YEAR = 2000;
const MAX_BARS = 7;

/**
 * Asks which topic, and then opens the form for a consultation about it.
 * @param {Unit} unit
 * @param {Row[]} topics
 */
async function askAboutTopic(unit, topics) {
  const choices = topics.map(({ topic }) => ({ value: topic, label: capitalise(topicName(topic)) }));
  let chosen = "";
  await openFormDialog({
    title: t("topics.ask"),
    submitLabel: t("topics.continue"),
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
  /** @type {(label: string, count: (row: Row) => number | undefined) => import("../../../ui/table.js").Column<Row>} */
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

/**
 * Starts to load the topics of the chosen year, and returns the function that renders them.
 * @param {Context} context
 */
export function createYearTopicsView(context) {
  const yearInUrl = Number(context.query.get("year"));
  const year =
    Number.isInteger(yearInUrl) && yearInUrl >= FIRST_YEAR && yearInUrl <= thisYear() ? yearInUrl : thisYear();
  const topics = createResource(() => fetchTopicsOfYear(context.unit.code, year));
  const table = monthTable(year);
  const renderYearMenu = loadYearMenu();
  const renderYearChoice = () => renderYearMenu(year, (chosen) => location.assign(currentUrlWith({ year: chosen })));
  const title = t("topics.title", { year: String(year) });
  const mayAsk = ["membership:organise", "mail:send"].every((scope) => context.session.scopes.includes(scope));
  /** @param {Row[]} all */
  const renderContent = (all) =>
    all.length
      ? html`<p class="soft">${t("topics.about")}</p>${renderTopicBars(all.slice(0, MAX_BARS))}
          <details class="months"><summary>${t("topics.by_month")}</summary>${table.render(all)}</details>
          ${mayAsk ? html`<div>${button(t("topics.ask"), () => askAboutTopic(context.unit, all), { icon: "megaphone" })}</div>` : nothing}`
      : emptyState(t("topics.none"));
  return () => card({ title, actions: renderYearChoice() }, renderResource(topics, renderContent));
}
