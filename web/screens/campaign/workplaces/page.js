/** `/doors/workplaces`: a unit's workplaces, with this year's conversations. */

/** @import { Screen } from "../../../types.js" */
import { get, getAll } from "../../../api/client.js";
import { compareTexts, formatDay, formatNumber } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { renderNumbers } from "../figures.js";
import { renderSectionPage } from "../sections.js";
import { t } from "../texts/index.js";
import { addWorkplace } from "./name_form.js";

/** @typedef {Awaited<ReturnType<typeof fetchWorkplaces>>} Workplaces */
/** @typedef {Workplaces["rows"][number]} Row */

/** @param {string} unit */
async function fetchWorkplaces(unit) {
  const [all, reached] = await Promise.all([
    getAll("/campaign/workplaces", { query: { unit } }),
    get("/campaign/workplaces/reached", { query: { unit } }),
  ]);
  const byName = new Map(reached.by_workplace.map((workplace) => [workplace.name, workplace]));
  const rows = all.map((workplace) => ({
    conversations: 0,
    last_held_on: null,
    ...workplace,
    ...byName.get(workplace.name),
  }));
  return { rows: rows.sort((a, b) => compareTexts(a.name, b.name)), reached };
}

/**
 * @param {string} unit
 * @returns {Table<Row>}
 */
function workplaceTable(unit) {
  /** @param {Row} row */
  const renderNameCell = (row) => html`<a href=${buildUrl(`/doors/workplaces/${row.id}`)}>${row.name}</a>
    ${row.unit === unit ? nothing : html`<small class="detail">${unitName(row.unit)}</small>`}`;
  return new Table({
    label: t("doors.section.workplaces"),
    key: (row) => row.name,
    empty: emptyState(t("workplaces.none")),
    columns: [
      { label: t("workplaces.workplace"), cell: renderNameCell, sortBy: (row) => row.name },
      {
        label: t("workplaces.latest"),
        cell: ({ last_held_on }) => last_held_on && formatDay(last_held_on),
        sortBy: (row) => row.last_held_on,
      },
      {
        label: t("workplaces.this_year"),
        cell: (row) => formatNumber(row.conversations),
        sortBy: (row) => row.conversations,
        isNumber: true,
      },
    ],
  });
}

/** @type {Screen} */
export default function workplaces(context) {
  const unit = context.unit.code;
  const resource = createResource(() => fetchWorkplaces(unit));
  const table = workplaceTable(unit);
  /** @param {Workplaces} value */
  function renderContent({ rows, reached }) {
    const totals = renderNumbers([
      [t("doors.section.workplaces"), rows.length],
      [t("workplaces.reached"), reached.workplaces],
      [t("workplaces.this_year"), reached.conversations],
    ]);
    return html`${card({}, table.render(rows))}${rows.length ? card({}, totals) : nothing}`;
  }
  const renderAddButton = () =>
    button(t("workplaces.new"), () => addWorkplace(unit), { icon: "plus", variant: "primary" });
  return () => renderSectionPage({ actions: renderAddButton() }, renderResource(resource, renderContent));
}
