/** A unit's baselines: its goals' values before the programme began. */

/** @import { Target } from "./changes.js" */
/** @import { View } from "../../../subjects/goals/target_links.js" */
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { Table } from "../../../parts/table.js";
import { formatValue, isShare, nameOf } from "../../../subjects/goals/goal_card.js";
import { t } from "../texts/index.js";
import { fromField, maxOf, ownBaseline, saveGoals, toField } from "./changes.js";

/** @param {Target} goal */
function sourceOf({ baseline_source: source }) {
  if (source === "programme") return t("targets.from.programme");
  return source === "first_wave" ? t("targets.first_wave") : source;
}

/** @type {(view: View, goal: Target) => unknown} */
function editBaseline(view, goal) {
  const { value: before = null, source = null } = ownBaseline(goal) ?? {};
  const label = isShare(goal) ? t("targets.in_per_cent", { label: t("targets.baseline") }) : t("targets.baseline");
  const hint = t(goal.kind === "ceiling" ? "targets.baseline_ceiling" : "targets.baseline_about");
  const amount = { type: "number", min: 0, max: maxOf(goal), value: toField(goal, before), hint };
  return openForm({
    title: nameOf(goal.key),
    fields: (fields) => [
      fields.input("baseline", label, { ...amount, isOptional: true, apiNames: ["goals.0.baseline.value"] }),
      fields.input("source", t("targets.source"), {
        value: source,
        maxLength: 200,
        isOptional: true,
        apiNames: ["goals.0.baseline.source"],
      }),
    ],
    save(values) {
      const value = fromField(values, "baseline", goal, before);
      const source = values.text("source");
      if (value !== null && !source) throw new Invalid({ source: t("targets.source_missing") });
      return saveGoals(view, [[goal, { baseline: value === null ? null : { value, source } }]]);
    },
  });
}

/**
 * Returns the function that draws the baselines.
 * @param {View} view
 * @param {boolean} canEdit
 */
export function baselineCard(view, canEdit) {
  /** @type {import("../../../parts/table.js").Column<Target>[]} */
  const columns = [
    { label: t("targets.goal"), cell: (goal) => nameOf(goal.key) },
    {
      label: t("targets.baseline"),
      cell: (goal) => html`${formatValue(goal, goal.baseline)}<small class="detail">${sourceOf(goal)}</small>`,
      isNumber: true,
    },
  ];
  if (canEdit)
    columns.push({
      cell: (goal) => button(t("targets.edit"), () => editBaseline(view, goal), { about: nameOf(goal.key) }),
    });
  const table = new Table({ label: t("targets.baselines"), key: (goal) => goal.key, empty: nothing, columns });
  return (/** @type {Metrics["TargetsResponse"]} */ { items }) => {
    const shown = items.filter(({ baseline }) => canEdit || baseline !== null);
    return shown.length ? card({ title: t("targets.baselines") }, table.view(shown)) : nothing;
  };
}
