/** Who changed which target or baseline. */

/** @import { Target } from "./changes.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
import { get } from "../../../api/client.js";
import { PARTY } from "../../../api/session.js";
import { formatValue, goalName } from "../../../features/goals/goal_card.js";
import { formatInstant } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { card, emptyState } from "../../../ui/layout.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["ChangeResponse"] & Pick<Target, "kind">} Change */

/** @param {Change} change */
function renderAuthor({ changed_by }) {
  const [kind, unit] = changed_by.split(":");
  if (kind !== "officer" || !unit) return html`${t("log.system")}<small class="detail">${changed_by}</small>`;
  return unit === PARTY ? t("targets.party_chair") : t("targets.chair", { unit: unitName(unit) });
}

/** @param {Change} change */
function renderDescription(change) {
  const { what, how, previous, value, source } = change;
  const values = { previous: formatValue(change, previous), value: formatValue(change, value) };
  const kind = value === null ? "withdrawn" : previous === null ? "set" : "changed";
  const detail = how === "broken_down" ? t("targets.in_breakdown") : source;
  return html`${t(`targets.what.${what}`)}: ${t(`targets.change.${kind}`, values)}<small class="detail">${detail}</small>`;
}

/**
 * Loads the changes, and returns the function that renders them. With `goal`, they include the units below.
 * @param {UnitAndYear} unitAndYear
 * @param {string} [goal]
 */
export function createTargetHistoryCard(unitAndYear, goal) {
  const only = /** @type {Metrics["GoalResponse"]["key"] | undefined} */ (goal);
  const query = { ...unitAndYear, goal: only, children: Boolean(goal), limit: 10 };
  const changes = createPagedResource((cursor) => get("/metrics/target-changes", { query: { ...query, cursor } }));
  /** @type {Table<Change>} */
  const table = new Table({
    label: t("targets.history"),
    key: (change) => String(change.number),
    empty: emptyState(t("targets.no_history")),
    columns: [
      {
        label: t(goal ? "units.unit" : "targets.goal"),
        cell: (change) => (goal ? change.name : goalName(change.goal)),
      },
      { label: t("targets.change"), cell: renderDescription },
      { label: t("log.who"), cell: renderAuthor },
      { label: t("log.when"), cell: (change) => formatInstant(change.changed_at) },
    ],
  });
  return (/** @type {Target[]} */ goals) => {
    const kinds = new Map(goals.map(({ key, kind }) => [key, kind]));
    const withKind = (/** @type {Metrics["ChangeResponse"]} */ change) => ({
      ...change,
      kind: kinds.get(change.goal) ?? "flow",
    });
    return card(
      { title: t("targets.history") },
      renderResource(changes, ({ items, loadMore }) => table.render(items.map(withKind), { loadMore })),
    );
  };
}
