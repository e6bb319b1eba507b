/** A goal's results in the units one level down. */

/** @import { Column } from "../../ui/table.js" */
/** @import { Subject } from "./detail.js" */
import { get } from "../../api/client.js";
import {
  appliesTo,
  behindFirst,
  counterOf,
  isShare,
  renderCarriedNote,
  renderFigure,
  renderGoalBar,
  renderGoalStatusTag,
  renderOwnTargetNote,
  renderValueLink,
  withMembers,
} from "../../features/goals/goal_card.js";
import { formatDay, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { card, total } from "../../ui/layout.js";
import { renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * @param {Subject["goal"]} goal
 * @param {Metrics["ChildResponse"]} row
 */
const renderUnitLink = ({ kind }, row) =>
  renderValueLink({ ...row, kind }, currentUrlWith({ unit: row.unit }), row.name);

/**
 * @param {Subject["goal"]} goal
 * @param {Metrics["ChildResponse"][]} rows The first rows to be shown. If none of them has a bar, that column is left out.
 * @returns {Table<Metrics["ChildResponse"]>}
 */
function unitTable(goal, rows) {
  /** @type {Column<Metrics["ChildResponse"]>} */
  const progress = {
    label: t("goals.progress"),
    cell: (row) => renderGoalBar({ ...row, kind: goal.kind }),
    sortBy: (row) => row.target && (row.value ?? 0) / row.target,
  };
  const hasBars = rows.some((row) => renderGoalBar(row) !== nothing);
  return new Table({
    label: t("goals.below"),
    key: (row) => row.unit,
    empty: nothing,
    columns: [
      { label: t("goals.unit"), cell: (row) => renderUnitLink(goal, row), sortBy: (row) => row.name },
      {
        label: t("goals.value"),
        cell: (row) =>
          html`${renderFigure({ ...row, kind: goal.kind })}${renderOwnTargetNote(row)}${renderCarriedNote(row.carried_from)}`,
        sortBy: (row) => row.value,
      },
      ...(hasBars ? [progress] : []),
      { label: t("goals.status"), cell: (row) => renderGoalStatusTag(row) },
    ],
  });
}

/** @param {Subject} subject */
export function createUnitsBelowView({ scoreboard, goal, request, load }) {
  const breakdown = load(() => get("/metrics/goals/{key}/breakdown", request));
  /** @type {Table<Metrics["ChildResponse"]> | undefined} */
  let table;
  /** @param {Metrics["BreakdownResponse"]} value */
  function view({ children, own_part }) {
    const counted = children.filter((child) => appliesTo(goal, child) && child.value !== null);
    const listed = behindFirst(withMembers(counted));
    const count = listed.reduce((sum, { value }) => sum + (value ?? 0), own_part.value ?? 0);
    const sum = isShare(goal) ? nothing : total(count, t("goals.sum", { count, day: formatDay(scoreboard.as_of) }));
    if (!listed.length) return html`${sum}<p class="soft">${t("goals.nothing_below")}</p>`;
    // The targets below can add up to more than the unit's: five branches must grow by one each, and their district by one.
    const target = Math.max(own_part.target ?? 0, 0);
    const isYesOrNo = target === 1 && ["roles", "conference"].includes(counterOf(goal) ?? "");
    const rest = html`<p>${t("goals.remainder", { unit: scoreboard.name })}:
      ${renderFigure({ ...goal, value: own_part.value, target, yes_or_no: isYesOrNo })}</p>`;
    // What remains of a panel's answers comes from districts that are too small to show, and not from the unit itself.
    const hasRest = goal.kind !== "panel" && (own_part.value || target);
    const hidden = counted.length - listed.length;
    const note = html`<p class="soft">${t("goals.without_members")}: ${formatNumber(hidden)}</p>`;
    table ??= unitTable(goal, listed);
    return html`${sum}${hasRest ? rest : nothing}${table.render(listed)}${hidden ? note : nothing}`;
  }
  return () => card({ title: t("goals.below") }, renderResource(breakdown, view));
}
