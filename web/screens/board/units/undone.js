/** A unit's overdue to-dos, which have waited for more than a week. The API calls them "undone". */

import { get } from "../../../api/client.js";
import { renderMissingNotice, toDoRow, toDoTitle } from "../../../features/week/week.js";
import { html, nothing } from "../../../ui/html.js";
import { card, emptyState, itemList } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";

/** @typedef {ReturnType<typeof loadOverdueToDos>} OverdueToDos */

/**
 * Loads the overdue to-dos of a unit, and of each unit one level down.
 * @param {string} unit
 */
export const loadOverdueToDos = (unit) =>
  createResource(async () => {
    const { items, missing } = await get("/mail/week/undone", { query: { unit } });
    return { missing, toDosByUnit: new Map(items.map((childUnit) => [childUnit.unit, childUnit.to_dos])) };
  });

/** @type {(overdueToDos: OverdueToDos, unit: string) => unknown} */
export const renderOverdueLines = (overdueToDos, unit) => {
  const toDos = overdueToDos.value?.toDosByUnit.get(unit);
  return toDos?.length ? toDos.map((toDo) => html`<div>${toDoTitle(toDo)}</div>`) : nothing;
};

/** @param {OverdueToDos} overdueToDos */
export const renderOverdueNotice = (overdueToDos) =>
  overdueToDos.value || overdueToDos.error
    ? renderResource(overdueToDos, ({ missing }) => renderMissingNotice(missing))
    : nothing;

/** @type {(overdueToDos: OverdueToDos, unit: string) => unknown} */
export function renderOverdueCard(overdueToDos, unit) {
  /** @param {NonNullable<OverdueToDos["value"]>} value */
  function renderToDos({ toDosByUnit, missing }) {
    const entries = (toDosByUnit.get(unit) ?? []).map((toDo) => toDoRow(toDo));
    if (!entries.length && !missing.length) return emptyState(t("units.nothing_undone"));
    return html`${renderMissingNotice(missing)}${entries.length ? itemList(entries) : nothing}`;
  }
  return card({ title: t("units.undone_long") }, renderResource(overdueToDos, renderToDos));
}
