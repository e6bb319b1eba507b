/** How many members each unit below a district or the party still has to offer a kind of training. */

/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html } from "../../parts/html.js";
import { card, countLink, empty } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { unitName } from "../../parts/unit_name.js";
import { formatNumber } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { countsOf } from "./count.js";
import { t } from "./texts/index.js";

/** @type {(unit: Unit, kind: Training["ObligationResponse"]["kind"]) => () => unknown} */
export function byUnitCard(unit, kind) {
  const title = t("courses.by_unit", { kind: courseKindName(kind) });
  /** @param {string} code */
  const unitLink = (code) => html`<a href=${addressOf("/courses", { unit: code, kind })}>${unitName(code)}</a>`;
  /** @typedef {Training["SummaryResponse"]} Summary */
  const summaries = load(() => get("/training/obligations/summaries", { query: { unit: unit.code, kind } }));
  /** @type {(stage: "owed" | "late" | "offered") => import("../../parts/table.js").Column<Summary>} */
  const listColumn = (stage) => ({
    label: t(`courses.stage.${stage}`),
    // The row of the unit itself leaves out the units below, which its list would include.
    cell: (row) =>
      row.unit === unit.code
        ? formatNumber(countsOf(row)[stage])
        : countLink(countsOf(row)[stage], addressOf("/courses", { unit: row.unit, kind, stage })),
    sortBy: (row) => countsOf(row)[stage],
    isNumber: true,
  });
  /** @type {Table<Summary>} */
  const table = new Table({
    label: title,
    key: (row) => row.unit,
    empty: empty(t("courses.nobody_owed")),
    columns: [
      { label: t("courses.unit"), cell: (row) => unitLink(row.unit), sortBy: (row) => unitName(row.unit) },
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
      part(summaries, ({ items }) => table.view(items)),
    );
}
