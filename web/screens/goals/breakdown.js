/**
 * The card "By unit" on a goal's page. It lists the goal's result in each unit one level below the unit on screen, such
 * as in each branch of a district. These are called the children.
 *
 * The remainder (`own_part` in the API) is the unit's value and target minus those of its children. If a district has
 * 100 conversations and its branches have 90, the remainder is 10, which the card shows as "Directly in" the district.
 */

/** @import { Goal, Scoreboard } from "../../features/goals/goal_card.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { GoalPage } from "./detail.js" */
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
  renderLocalTargetMark,
  renderValueLink,
  withoutEmptyUnits,
} from "../../features/goals/goal_card.js";
import { formatDay, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { card, total } from "../../ui/layout.js";
import { renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Metrics["ChildResponse"]} Child */
/** @typedef {Metrics["RemainderResponse"]} Remainder */

/**
 * A goal's counter is the thing that it counts. These two count the units that have a certain officer, and the units
 * that attended the yearly conference, so one unit by itself counts as 1 (yes) or 0 (no).
 */
const YES_OR_NO_COUNTERS = ["roles", "conference"];

/**
 * @param {Goal} goal
 * @param {Child} child
 */
const renderChildLink = ({ kind }, child) =>
  renderValueLink({ ...child, kind }, currentUrlWith({ unit: child.unit }), child.name);

/**
 * Renders a result such as "23 of 28", with a note if the child set that target itself or if it is an earlier year's.
 * @param {Goal} goal
 * @param {Child} child
 */
const renderChildResult = ({ kind }, child) =>
  html`${renderFigure({ ...child, kind })}${renderLocalTargetMark(child)}${renderCarriedNote(child.carried_from)}`;

/**
 * @param {Goal} goal
 * @param {Child[]} children If none of them has a progress bar, that column is left out.
 * @returns {Table<Child>}
 */
function createChildTable(goal, children) {
  /** @param {Child} child */
  const renderBar = (child) => renderGoalBar({ ...child, kind: goal.kind });
  /** @type {Column<Child>[]} */
  const columns = [
    { label: t("goals.unit"), cell: (child) => renderChildLink(goal, child), sortBy: (child) => child.name },
    { label: t("goals.value"), cell: (child) => renderChildResult(goal, child), sortBy: (child) => child.value },
  ];
  if (children.some((child) => renderBar(child) !== nothing)) {
    columns.push({
      label: t("goals.progress"),
      cell: renderBar,
      sortBy: (child) => child.target && (child.value ?? 0) / child.target,
    });
  }
  columns.push({ label: t("goals.status"), cell: (child) => renderGoalStatusTag(child) });
  return new Table({ label: t("goals.below"), key: (child) => child.unit, empty: nothing, columns });
}

/**
 * Renders "100 in all, up to 3 May". Shares, such as of welcome calls made in time, cannot be added up.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {Child[]} children
 * @param {Remainder} remainder
 */
function renderSum(scoreboard, goal, children, remainder) {
  if (isShare(goal)) return nothing;
  const sumOfChildren = children.reduce((sum, { value }) => sum + (value ?? 0), 0);
  const count = sumOfChildren + (remainder.value ?? 0);
  return total(count, t("goals.sum", { count, day: formatDay(scoreboard.as_of) }));
}

/**
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {Remainder} remainder
 */
function renderRemainder(scoreboard, goal, remainder) {
  // A "panel" goal is measured by a member survey. What remains of its answers comes from districts that are too small
  // to show, and not from the unit itself.
  if (goal.kind === "panel") return nothing;
  // The subtraction can give less than zero. If a district must gain one member, and so must each of its five branches,
  // the remaining target is 1 − 5. That is shown as no target.
  const target = Math.max(remainder.target ?? 0, 0);
  if (!remainder.value && !target) return nothing;
  const isYesOrNo = target === 1 && YES_OR_NO_COUNTERS.includes(counterOf(goal) ?? "");
  return html`<p>${t("goals.remainder", { unit: scoreboard.name })}:
      ${renderFigure({ ...goal, value: remainder.value, target, yes_or_no: isYesOrNo })}</p>`;
}

/** @param {number} count */
function renderEmptyUnitsNote(count) {
  if (!count) return nothing;
  return html`<p class="soft">${t("goals.without_members")}: ${formatNumber(count)}</p>`;
}

/**
 * Starts to load the children's results, and returns the function that renders the card.
 * @param {GoalPage} page Its `scoreboard` says which unit and year are on screen.
 */
export function createUnitsBelowView({ scoreboard, goal, createLiveResource }) {
  const query = { unit: scoreboard.unit, year: scoreboard.year };
  // A live resource is refetched when the goal's result changes.
  const breakdown = createLiveResource(() => get("/metrics/goals/{key}/breakdown", { path: { key: goal.key }, query }));
  /** @type {Table<Child> | undefined} */
  let table;

  /** @param {Metrics["BreakdownResponse"]} response */
  function renderBreakdown({ children, own_part: remainder }) {
    const relevant = children.filter((child) => appliesTo(goal, child) && child.value !== null);
    // An empty unit has no members and the value 0. It gets no row, which does not change the sum.
    const listed = behindFirst(withoutEmptyUnits(relevant));
    const emptyUnitCount = relevant.length - listed.length;
    const sum = renderSum(scoreboard, goal, listed, remainder);
    if (!listed.length) return html`${sum}<p class="soft">${t("goals.nothing_below")}</p>`;
    table ??= createChildTable(goal, listed);
    return html`${sum}${renderRemainder(scoreboard, goal, remainder)}${table.render(listed)}${renderEmptyUnitsNote(emptyUnitCount)}`;
  }

  return () => card({ title: t("goals.below") }, renderResource(breakdown, renderBreakdown));
}
