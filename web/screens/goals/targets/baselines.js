/**
 * The card that lists a unit's baselines, and the dialog that edits one.
 *
 * A baseline is a goal's value before the party began to work by its programme. Its `baseline_source` says where it is from:
 * - a text that an officer entered with the value, such as "Annual report 2024". Only this is the unit's own baseline.
 * - "programme", if the programme itself states the value.
 * - "first_wave", if the value is the result of the first survey of the members.
 *
 * A goal of the kind "ceiling" should stay below its target, as the number of members who leave should.
 */

import { limits } from "../../../api/limits/metrics.js";
import { formatValue, goalName, isShare } from "../../../features/goals/goal_card.js";
/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Target } from "./changes.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { Table } from "../../../ui/table.js";
import { t } from "../texts/index.js";
import { fromField, maxOf, ownBaseline, saveGoals, toField } from "./changes.js";

/** @param {Target} goal */
function sourceOf({ baseline_source: source }) {
  if (source === "programme") return t("targets.from.programme");
  return source === "first_wave" ? t("targets.first_wave") : source;
}

/** @type {(fields: Fields, goal: Target) => unknown} */
function renderBaselineFields(fields, goal) {
  const { value = null, source = null } = ownBaseline(goal) ?? {};
  const label = isShare(goal) ? t("targets.in_per_cent", { label: t("targets.baseline") }) : t("targets.baseline");
  const hint = t(goal.kind === "ceiling" ? "targets.baseline_ceiling" : "targets.baseline_about");
  const amount = {
    ...limits.BaselineRequest.value,
    type: "number",
    max: maxOf(goal),
    value: toField(goal, value),
    hint,
  };
  return [
    fields.input("baseline", label, { ...amount, isOptional: true, apiNames: ["goals.0.baseline.value"] }),
    fields.input("source", t("targets.source"), {
      ...limits.BaselineRequest.source,
      value: source,
      isOptional: true,
      apiNames: ["goals.0.baseline.source"],
    }),
  ];
}

/**
 * @param {Values} values
 * @param {Target} goal
 */
function readBaseline(values, goal) {
  const value = fromField(values, "baseline", goal, ownBaseline(goal)?.value ?? null);
  return { baseline: value === null ? null : { value, source: values.text("source") } };
}

/**
 * @param {UnitAndYear} unitAndYear
 * @param {() => Target} latestGoal Returns the goal as the page has it.
 */
const editBaseline = (unitAndYear, latestGoal) =>
  openFormDialog({
    title: goalName(latestGoal().key),
    fields: (fields) => renderBaselineFields(fields, latestGoal()),
    change(values, first) {
      const lacksSource = values.text("baseline") && !values.text("source");
      if (lacksSource) throw new ValidationError({ source: t("targets.source_missing") });
      return saveGoals(unitAndYear, [latestGoal()], readBaseline, values, first);
    },
  });

/**
 * Returns the function that renders the baselines.
 * @param {UnitAndYear} unitAndYear
 * @param {boolean} canEdit
 * @param {import("../../../ui/resource.js").Resource<Metrics["TargetsResponse"]>} targets
 */
export function createBaselineCard(unitAndYear, canEdit, targets) {
  const edit = (/** @type {Target} */ goal) =>
    editBaseline(unitAndYear, () => targets.value?.items.find(({ key }) => key === goal.key) ?? goal);
  /** @type {import("../../../ui/table.js").Column<Target>[]} */
  const columns = [
    { label: t("targets.goal"), cell: (goal) => goalName(goal.key) },
    {
      label: t("targets.baseline"),
      cell: (goal) => html`${formatValue(goal, goal.baseline)}<small class="detail">${sourceOf(goal)}</small>`,
      isNumber: true,
    },
  ];
  if (canEdit)
    columns.push({
      cell: (goal) => button(t("targets.edit"), () => edit(goal), { ariaContext: goalName(goal.key) }),
    });
  const table = new Table({ label: t("targets.baselines"), key: (goal) => goal.key, empty: nothing, columns });
  return (/** @type {Metrics["TargetsResponse"]} */ { items }) => {
    const shown = items.filter(({ baseline }) => canEdit || baseline !== null);
    return shown.length ? card({ title: t("targets.baselines") }, table.render(shown)) : nothing;
  };
}
