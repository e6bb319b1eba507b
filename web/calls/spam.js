/** Discards requests from the public page that are spam. Nothing of them is kept, so it asks first. */

/** @import { Unit } from "../frame/types.js" */
/** @import { Person } from "./cells.js" */
import { get, post } from "../api/client.js";
import { addressWith } from "../frame/address.js";
import { redraw } from "../frame/drawing.js";
import { html, nothing } from "../parts/html.js";
import { button, card, empty, page } from "../parts/layout.js";
import { load, loadPages, part } from "../parts/loading.js";
import { askAndAct } from "../parts/notice.js";
import { Table } from "../parts/table.js";
import { t } from "../texts/text.js";
import { COLUMNS, nameOf, PURPOSES } from "./cells.js";
import { readCounts } from "./counts.js";

/** @param {Person[]} people */
export async function discard(people) {
  const count = people.length;
  const title = t("calls.spam_question", { count });
  await askAndAct({ title, consequence: t("calls.spam_consequence"), action: t("calls.spam_one") }, async () => {
    for (const { id } of people) {
      await post("/membership/prospects/{prospect_id}/discard", { path: { prospect_id: id }, body: {} });
    }
    return { done: t("calls.spam_done", { count }) };
  });
}

/**
 * @param {Set<string>} selected
 * @param {Person[]} people
 */
function toolbar(selected, people) {
  const spam = people.filter(({ id }) => selected.has(id));
  const selectAll = () => {
    for (const { id } of people) selected.add(id);
    redraw();
  };
  const label = t("calls.spam_selected", { count: spam.length });
  return html`<div class="toolbar">
    ${button(t("calls.spam_select_all"), selectAll)}
    ${spam.length ? button(label, () => discard(spam), { variant: "primary", isDestructive: true, icon: "trash" }) : nothing}
  </div>`;
}

/**
 * @param {Unit} unit
 * @param {import("../parts/table.js").Column<Person>[]} who The columns that say who a person is.
 */
export function spamScreen(unit, who) {
  const counts = load(() => readCounts(unit));
  const requests = loadPages((cursor) =>
    get("/membership/call-list", { query: { unit: unit.code, list: "requests", cursor }, purpose: PURPOSES.requests }),
  );
  const table = new Table({
    label: t("calls.spam"),
    key: (/** @type {Person} */ person) => person.id,
    columns: [...who, COLUMNS.contact, COLUMNS.wishes, COLUMNS.since],
    empty: empty(t("calls.spam_empty")),
    selectAs: nameOf,
  });
  const back = { label: t("calls.title"), address: addressWith({ list: null }) };
  const list = () =>
    part(
      requests,
      ({ items, more }) => html`${items.length ? toolbar(table.selected, items) : nothing}
      ${table.view(items, { more, total: counts.value?.requests })}`,
    );
  return () => page({ title: t("calls.spam"), subtitle: t("calls.spam_about"), back }, card({}, list()));
}
