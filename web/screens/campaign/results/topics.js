/** `/doors/topics`: what voters bring up, by topic and month. */

/** @import { Screen } from "../../../types.js" */
/** @import { TopicYear as Row } from "../../../subjects/topics.js" */
import { addressWith } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { card, empty } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { readTopicsOfYear, topicBars } from "../../../subjects/topics.js";
import { loadYearMenu } from "../../../subjects/years.js";
import { t } from "../../../texts/app/index.js";
import { capitalise, formatDate, formatNumber, thisYear, today } from "../../../texts/formats.js";
import { topicName } from "../../../texts/names.js";
import { sectionPage } from "../sections.js";

const FIRST_YEAR = 2000;
const TOP = 7;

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

/** @type {Screen} */
export default function topics(context) {
  const asked = Number(context.query.get("year"));
  const year = Number.isInteger(asked) && asked >= FIRST_YEAR && asked <= thisYear() ? asked : thisYear();
  const rows = load(() => readTopicsOfYear(context.unit.code, year));
  const table = monthTable(year);
  const yearMenu = loadYearMenu();
  const years = () => yearMenu(year, (chosen) => location.assign(addressWith({ year: chosen })));
  const title = t("topics.title", { year: String(year) });
  /** @param {Row[]} all */
  const view = (all) =>
    all.length
      ? html`${card({ title }, html`<p class="soft">${t("topics.about")}</p>${topicBars(all.slice(0, TOP))}`)}
          ${card({ title: t("topics.by_month") }, html`<div class="months">${table.view(all)}</div>`)}`
      : card({ title }, empty(t("topics.none")));
  return () => sectionPage(context, "topics", years(), part(rows, view));
}
