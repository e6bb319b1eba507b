/** How many members each unit below a district or the party still has to offer a kind of training. */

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

/** @type {(unit: Unit, kind: Training["ObligationResponse"]["kind"]) => () => unknown} */
export function createByUnitCard(unit, kind) {
  const title = t("courses.by_unit", { kind: courseKindName(kind) });
  /** @param {string} code */
  const renderUnitLink = (code) => html`<a href=${buildUrl("/courses", { unit: code, kind })}>${unitName(code)}</a>`;
  /** @typedef {Training["SummaryResponse"]} Summary */
  const summaries = createResource(() => get("/training/obligations/summaries", { query: { unit: unit.code, kind } }));
  /** @type {(stage: "owed" | "late" | "offered") => import("../../ui/table.js").Column<Summary>} */
  const listColumn = (stage) => ({
    label: t(`courses.stage.${stage}`),
    // The row of the unit itself leaves out the units below, which its list would include.
    cell: (row) =>
      row.unit === unit.code
        ? formatNumber(countsOf(row)[stage])
        : countLink(countsOf(row)[stage], buildUrl("/courses", { unit: row.unit, kind, stage })),
    sortBy: (row) => countsOf(row)[stage],
    isNumber: true,
  });
  /** @type {Table<Summary>} */
  const table = new Table({
    label: title,
    key: (row) => row.unit,
    empty: emptyState(t("courses.nobody_owed")),
    columns: [
      { label: t("courses.unit"), cell: (row) => renderUnitLink(row.unit), sortBy: (row) => unitName(row.unit) },
      listColumn("owed"),
      { ...listColumn("late"), label: t("courses.late_now") },
      listColumn("offered"),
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
