/** What stays undone in a unit: the week's to-dos that have waited for more than a week. */

import { get } from "../../../api/client.js";
import { renderMissingNotice, toDoRow, toDoTitle } from "../../../features/week/week.js";
import { html, nothing } from "../../../ui/html.js";
import { card, emptyState, itemList } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";

/** @typedef {ReturnType<typeof loadUndone>} Undone */

/**
 * Loads what is undone in a unit, and in each unit one level down.
 * @param {string} unit
 */
export const loadUndone = (unit) =>
  createResource(async () => {
    const { items, missing } = await get("/mail/week/undone", { query: { unit } });
    return { missing, toDosByUnit: new Map(items.map((childUnit) => [childUnit.unit, childUnit.to_dos])) };
  });

/** @type {(undone: Undone, unit: string) => unknown} */
export const renderUndoneLines = (undone, unit) => {
  const toDos = undone.value?.toDosByUnit.get(unit);
  return toDos?.length ? toDos.map((toDo) => html`<div>${toDoTitle(toDo)}</div>`) : nothing;
};

/** @param {Undone} undone */
export const renderUndoneNotice = (undone) =>
  undone.value || undone.error ? renderResource(undone, ({ missing }) => renderMissingNotice(missing)) : nothing;

/** @type {(undone: Undone, unit: string) => unknown} */
export function renderUndoneCard(undone, unit) {
  /** @param {NonNullable<Undone["value"]>} value */
  function view({ toDosByUnit, missing }) {
    const entries = (toDosByUnit.get(unit) ?? []).map((toDo) => toDoRow(toDo));
    if (!entries.length && !missing.length) return emptyState(t("units.nothing_undone"));
    return html`${renderMissingNotice(missing)}${entries.length ? itemList(entries) : nothing}`;
  }
  return card({ title: t("units.undone_long") }, renderResource(undone, view));
}
