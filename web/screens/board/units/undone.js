/** What stays undone in a unit: the week's things that have waited for more than a week. */

import { get } from "../../../api/client.js";
import { html, nothing } from "../../../parts/html.js";
import { card, empty, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { missingNotice, thingRow, titleOf } from "../../../subjects/week/week.js";
import { t } from "../texts/index.js";

/** @typedef {ReturnType<typeof loadUndone>} Undone */

/** Loads what is undone in a unit, and in each unit one level down. @param {string} unit */
export const loadUndone = (unit) =>
  load(async () => {
    const { items, missing } = await get("/mail/week/undone", { query: { unit } });
    return { missing, things: new Map(items.map((childUnit) => [childUnit.unit, childUnit.things])) };
  });

/** @type {(undone: Undone, unit: string) => unknown} */
export const undoneLines = (undone, unit) => {
  const things = undone.value?.things.get(unit);
  return things?.length ? things.map((thing) => html`<div>${titleOf(thing)}</div>`) : nothing;
};

/** @param {Undone} undone */
export const undoneNotice = (undone) =>
  undone.value || undone.error ? part(undone, ({ missing }) => missingNotice(missing)) : nothing;

/** @type {(undone: Undone, unit: string) => unknown} */
export function undoneCard(undone, unit) {
  /** @param {NonNullable<Undone["value"]>} value */
  function view({ things, missing }) {
    const entries = (things.get(unit) ?? []).map((thing) => thingRow(thing));
    if (!entries.length && !missing.length) return empty(t("units.nothing_undone"));
    return html`${missingNotice(missing)}${entries.length ? rows(entries) : nothing}`;
  }
  return card({ title: t("units.undone_long") }, part(undone, view));
}
