/** What stays undone in a unit: the week's to-dos that have waited for more than a week. */

import { get } from "../../../api/client.js";
import { html, nothing } from "../../../parts/html.js";
import { card, empty, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { missingNotice, titleOf, toDoRow } from "../../../subjects/week/week.js";
import { t } from "../texts/index.js";

/** @typedef {ReturnType<typeof loadUndone>} Undone */

/** Loads what is undone in a unit, and in each unit one level down. @param {string} unit */
export const loadUndone = (unit) =>
  load(async () => {
    const { items, missing } = await get("/mail/week/undone", { query: { unit } });
    return { missing, toDosByUnit: new Map(items.map((childUnit) => [childUnit.unit, childUnit.to_dos])) };
  });

/** @type {(undone: Undone, unit: string) => unknown} */
export const undoneLines = (undone, unit) => {
  const toDos = undone.value?.toDosByUnit.get(unit);
  return toDos?.length ? toDos.map((toDo) => html`<div>${titleOf(toDo)}</div>`) : nothing;
};

/** @param {Undone} undone */
export const undoneNotice = (undone) =>
  undone.value || undone.error ? part(undone, ({ missing }) => missingNotice(missing)) : nothing;

/** @type {(undone: Undone, unit: string) => unknown} */
export function undoneCard(undone, unit) {
  /** @param {NonNullable<Undone["value"]>} value */
  function view({ toDosByUnit, missing }) {
    const entries = (toDosByUnit.get(unit) ?? []).map((toDo) => toDoRow(toDo));
    if (!entries.length && !missing.length) return empty(t("units.nothing_undone"));
    return html`${missingNotice(missing)}${entries.length ? rows(entries) : nothing}`;
  }
  return card({ title: t("units.undone_long") }, part(undone, view));
}
