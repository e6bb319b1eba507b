/** Who changed which target or baseline. */

/** @import { Target } from "./changes.js" */
/** @import { View } from "../../../subjects/goals/target_links.js" */
import { get } from "../../../api/client.js";
import { PARTY } from "../../../api/session.js";
import { html } from "../../../parts/html.js";
import { card, empty } from "../../../parts/layout.js";
import { loadPages, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { unitName } from "../../../parts/unit_name.js";
import { formatValue, nameOf } from "../../../subjects/goals/goal_card.js";
import { formatInstant } from "../../../texts/formats.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["ChangeResponse"] & Pick<Target, "kind">} Change */

/** @param {Change} change */
function author({ changed_by }) {
  const [kind, unit] = changed_by.split(":");
  if (kind !== "officer" || !unit) return html`${t("log.system")}<small class="detail">${changed_by}</small>`;
  return unit === PARTY ? t("targets.party_chair") : t("targets.chair", { unit: unitName(unit) });
}

/** @param {Change} change */
function description(change) {
  const { what, how, previous, value, source } = change;
  const values = { previous: formatValue(change, previous), value: formatValue(change, value) };
  const kind = value === null ? "withdrawn" : previous === null ? "set" : "changed";
  const detail = how === "broken_down" ? t("targets.in_breakdown") : source;
  return html`${t(`targets.what.${what}`)}: ${t(`targets.change.${kind}`, values)}<small class="detail">${detail}</small>`;
}

/**
 * Loads the changes, and returns the function that draws them. With `goal`, they include the units below.
 * @param {View} view
 * @param {string} [goal]
 */
export function historyCard(view, goal) {
  const only = /** @type {Metrics["GoalResponse"]["key"] | undefined} */ (goal);
  const query = { ...view, goal: only, children: Boolean(goal), limit: 10 };
  const changes = loadPages((cursor) => get("/metrics/target-changes", { query: { ...query, cursor } }));
  /** @type {Table<Change>} */
  const table = new Table({
    label: t("targets.history"),
    key: (change) => String(change.number),
    empty: empty(t("targets.no_history")),
    columns: [
      { label: t(goal ? "units.unit" : "targets.goal"), cell: (change) => (goal ? change.name : nameOf(change.goal)) },
      { label: t("targets.change"), cell: description },
      { label: t("log.who"), cell: author },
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
      part(changes, ({ items, more }) => table.view(items.map(withKind), { more })),
    );
  };
}
