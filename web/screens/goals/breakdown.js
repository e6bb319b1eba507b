/** A goal in the units below: all of the next level, and those that are furthest behind. */

/** @import { Subject } from "./detail.js" */
import { get } from "../../api/client.js";
import { addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { card, rows } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { figure, formatValue, goalBar, statusTag } from "../../subjects/goals/goal_card.js";
import { t } from "../../texts/app/index.js";
import { compareTexts, formatNumber } from "../../texts/formats.js";

/** @param {Metrics["UnitResponse"]} unit */
const unitLink = ({ unit, name }) => html`<a href=${addressWith({ unit })}>${name}</a>`;

/**
 * @param {Subject["goal"]} goal
 * @returns {Table<Metrics["ChildResponse"]>}
 */
function unitTable(goal) {
  return new Table({
    label: t("goals.below"),
    key: (row) => row.unit,
    empty: nothing,
    columns: [
      { label: t("goals.unit"), cell: (row) => unitLink(row), sortBy: (row) => row.name },
      {
        label: t("goals.value"),
        cell: (row) => formatValue(goal, row.value),
        sortBy: (row) => row.value,
        isNumber: true,
      },
      {
        label: t("goals.target"),
        cell: (row) => (row.target === null ? "" : formatValue(goal, row.target)),
        sortBy: (row) => row.target,
        isNumber: true,
      },
      {
        label: t("goals.progress"),
        cell: (row) => goalBar(row),
        sortBy: (row) => row.target && (row.value ?? 0) / row.target,
      },
      { label: t("goals.status"), cell: (row) => statusTag(row) },
    ],
  });
}

/**
 * Leaves out the units that have neither members nor a result. Before the register is imported, all are kept.
 * @template {{members?: number, value: number | null}} Result
 * @param {Result[]} results
 */
export const withMembers = (results) =>
  results.some((each) => each.members) ? results.filter((each) => each.members || each.value) : results;

/** @param {Subject} subject */
export function unitsBelow({ goal, request, load }) {
  const breakdown = load(() => get("/metrics/goals/{key}/breakdown", request));
  const table = unitTable(goal);
  return () =>
    part(breakdown, ({ children, remainder }) => {
      if (!children.length) return nothing;
      const rest = html`<p class="soft">${t("goals.remainder")}:
        ${figure({ ...goal, value: remainder.value, target: remainder.target || null })}</p>`;
      const byName = withMembers(children).toSorted((a, b) => compareTexts(a.name, b.name));
      const hasRest = remainder.value || remainder.target;
      const hidden = children.length - byName.length;
      const note = html`<p class="soft">${t("goals.without_members")}: ${formatNumber(hidden)}</p>`;
      return card(
        { title: t("goals.below") },
        html`${table.view(byName)}${hasRest ? rest : nothing}${hidden ? note : nothing}`,
      );
    });
}

/** @param {Subject} subject */
export function unitsBehind({ board, goal, request, load }) {
  if (goal.kind === "panel") return () => nothing;
  const isAboveBranches = board.above.length < 2;
  const behind = load(() =>
    get("/metrics/weak-units", {
      query: { ...request.query, goal: goal.key, limit: 5, level: isAboveBranches ? "branch" : undefined },
    }),
  );
  return () =>
    part(behind, ({ units, total }) => {
      if (!units.length && !isAboveBranches) return nothing;
      const entries = units.map((unit) => ({
        title: unitLink(unit),
        end: t("goals.behind_by", { value: formatValue(goal, unit.value), expected: formatValue(goal, unit.expected) }),
      }));
      const count = total > units.length ? t("goals.part_of", { part: units.length, whole: formatNumber(total) }) : "";
      return card(
        { title: t("goals.furthest_behind"), actions: html`<span class="soft">${count}</span>` },
        html`${units.length ? rows(entries) : nothing}
          <p class="soft">${t(units.length ? "goals.compared_with_peers" : "goals.none_behind")}</p>`,
      );
    });
}
