/** What stays undone in a unit: the week's things that have waited for more than a week. */

import { get } from "../../../api/client.js";
import { html, nothing } from "../../../parts/html.js";
import { card, empty, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { loadWeek, missingNotice, thingRow, titleOf } from "../../../subjects/week/week.js";
import { t } from "../../../texts/app/index.js";

/** @typedef {ReturnType<typeof loadUndone>} Undone */

/** Loads what is undone in each unit one level down. @param {string} unit */
export const loadUndone = (unit) =>
  load(async () => {
    const { items, missing } = await get("/mail/week/undone", { query: { unit } });
    return { missing, things: new Map(items.map((each) => [each.unit, each.things])) };
  });

/** @type {(undone: Undone, unit: string) => unknown} */
export const undoneCell = (undone, unit) =>
  undone.value?.things.get(unit)?.map((thing) => html`<div>${titleOf(thing)}</div>`);

/** @param {Undone} undone */
export const undoneNotice = (undone) =>
  undone.value || undone.error ? part(undone, ({ missing }) => missingNotice(missing)) : nothing;

/** Loads one unit's things, and returns the function that draws those that are undone. @param {string} unit */
export function undoneCard(unit) {
  const week = loadWeek(unit);
  /** @param {Mail["WeekResponse"]} value */
  function view({ things, missing }) {
    const undone = things.filter((thing) => thing.is_undone).map((thing) => thingRow(thing));
    if (!undone.length && !missing.length) return empty(t("units.nothing_undone"));
    return html`${missingNotice(missing)}${undone.length ? rows(undone) : nothing}`;
  }
  return () => card({ title: t("units.undone_long") }, part(week, view));
}
