/**
 * The card on `/courses` in which officers of a district, or of the whole party, compare the units directly below.
 *
 * The party has an *obligation* to offer certain members a kind of training by a deadline, such as an introduction for
 * each new member. For one kind, the card's table counts each unit's members by *stage*:
 *
 *     owed        have not had their offer yet
 *     late        those of the owed whose deadline has passed
 *     offered     have had an offer, but have not completed the course
 *     took_part   have completed the course
 *
 * For each of the first three stages, `/courses` can list a unit's members by name, so those counts are links.
 */

/** @import { Column } from "../../ui/table.js" */
/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { formatNumber } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { html } from "../../ui/html.js";
import { card, countLink, emptyState } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { countsOf } from "./count.js";
import { t } from "./texts/index.js";

/** @typedef {Training["SummaryResponse"]} Summary */

/**
 * Starts to load the counts, and returns the function that renders the card.
 * @param {Unit} unit
 * @param {Training["ObligationResponse"]["kind"]} kind
 * @returns {() => unknown}
 */
export function createByUnitCard(unit, kind) {
  const title = t("courses.by_unit", { kind: courseKindName(kind) });
  /** @param {string} code */
  const renderUnitLink = (code) => html`<a href=${buildUrl("/courses", { unit: code, kind })}>${unitName(code)}</a>`;
  const summaries = createResource(() => get("/training/obligations/summaries", { query: { unit: unit.code, kind } }));

  /**
   * @param {"owed" | "late" | "offered"} stage
   * @returns {Column<Summary>}
   */
  function linkedCountColumn(stage) {
    /**
     * The server's summary has no `owed`, so `countsOf` adds that count to the others.
     * @param {Summary} row
     */
    const countIn = (row) => countsOf(row)[stage];
    /** @param {Summary} row */
    function renderCount(row) {
      // Members who belong directly to `unit`, and to no unit below it, are counted in an extra row. That row gets no
      // links, because the lists of `unit` also include the units below, and so would not match the row's counts.
      if (row.unit === unit.code) return formatNumber(countIn(row));
      return countLink(countIn(row), buildUrl("/courses", { unit: row.unit, kind, stage }));
    }
    return { label: t(`courses.stage.${stage}`), cell: renderCount, sortBy: countIn, isNumber: true };
  }

  /** @type {Table<Summary>} */
  const table = new Table({
    label: title,
    key: (row) => row.unit,
    empty: emptyState(t("courses.nobody_owed")),
    columns: [
      { label: t("courses.unit"), cell: (row) => renderUnitLink(row.unit), sortBy: (row) => unitName(row.unit) },
      linkedCountColumn("owed"),
      // This label reads "Of whom late", to show that the column is a part of the previous one.
      { ...linkedCountColumn("late"), label: t("courses.late_now") },
      linkedCountColumn("offered"),
      {
        label: t("courses.took_part"),
        cell: (row) => formatNumber(row.took_part),
        sortBy: (row) => row.took_part,
        isNumber: true,
      },
    ],
  });
  return () =>
    card(
      { title },
      renderResource(summaries, ({ items }) => table.render(items)),
    );
}
