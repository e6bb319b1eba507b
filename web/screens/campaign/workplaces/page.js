/** `/doors/workplaces`: a unit's workplaces, with this year's conversations. */

/** @import { Screen } from "../../../types.js" */
import { get, getAll, post, remove } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { unitName } from "../../../parts/unit_name.js";
import { compareTexts, formatDay, formatNumber } from "../../../texts/formats.js";
import { numbers } from "../figures.js";
import { sectionPage } from "../sections.js";
import { t } from "../texts/index.js";
import { openNameForm } from "./name_form.js";

/** @typedef {Awaited<ReturnType<typeof readWorkplaces>>} Workplaces */
/** @typedef {Workplaces["rows"][number]} Row */

/** @param {string} unit */
async function readWorkplaces(unit) {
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

/** @param {string} unit */
function addWorkplace(unit) {
  const id = newId();
  return openNameForm(t("workplaces.new"), "", async (name) => {
    await post("/campaign/workplaces", { body: { id, unit, name } });
    return {
      done: t("workplaces.saved"),
      undo: () => remove("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } }),
    };
  });
}

/**
 * @param {string} unit
 * @returns {Table<Row>}
 */
function workplaceTable(unit) {
  /** @param {Row} row */
  const nameCell = (row) => html`<a href=${addressOf(`/doors/workplaces/${row.id}`)}>${row.name}</a>
    ${row.unit === unit ? nothing : html`<small class="detail">${unitName(row.unit)}</small>`}`;
  return new Table({
    label: t("doors.section.workplaces"),
    key: (row) => row.name,
    empty: empty(t("workplaces.none")),
    columns: [
      { label: t("workplaces.workplace"), cell: nameCell, sortBy: (row) => row.name },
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
  const state = load(() => readWorkplaces(unit));
  const table = workplaceTable(unit);
  /** @param {Workplaces} value */
  function view({ rows, reached }) {
    const totals = numbers([
      [t("doors.section.workplaces"), rows.length],
      [t("workplaces.reached"), reached.workplaces],
      [t("workplaces.this_year"), reached.conversations],
    ]);
    return html`${card({}, table.view(rows))}${rows.length ? card({}, totals) : nothing}`;
  }
  const add = () => button(t("workplaces.new"), () => addWorkplace(unit), { icon: "plus", variant: "primary" });
  return () => sectionPage({ actions: add() }, part(state, view));
}
