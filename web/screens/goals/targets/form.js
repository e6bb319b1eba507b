/**
 * All of a unit's targets for a year, in one form. A user who may not change them gets the same table without fields.
 *
 * A goal has two columns. `target` is assigned from above, which needs the right `canAssign`. `local_target` is the
 * unit's own, and needs only `canEdit`. The party assigns its own targets, and has no second column (`hasLocal`).
 * A `divisible` target can be broken down among the units below.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Resource } from "../../../ui/resource.js" */
/** @import { View } from "../../../features/goals/target_links.js" */
/** @import { Content } from "../../../types.js" */
/** @import { Settings, Target } from "./changes.js" */
/** @import { Rights } from "./rights.js" */
import { get } from "../../../api/client.js";
import { formatValue, goalName, isShare, renderCarriedNote, valueText } from "../../../features/goals/goal_card.js";
import { targetsUrl } from "../../../features/goals/target_links.js";
import { formatNumber, thisYear } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { Form } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { createResource } from "../../../ui/resource.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { describeRemainder } from "./breakdown.js";
import { assigned, fromField, maxOf, saveGoals, toField } from "./changes.js";
import { renderOriginNote } from "./origin.js";

/** @typedef {"target" | "local_target"} Column */

/**
 * Whether a goal's target is decided each year. The other goals are folded away.
 * @param {Target} goal
 */
const isYearly = ({ key, divisible }) => divisible || programme.goals[key]?.must_grow || programme.goals[key]?.main;

/**
 * A goal's name, and how its target is meant.
 * @param {Target} goal
 */
function labelOf(goal) {
  const label = goalName(goal.key);
  if (isShare(goal)) return t("targets.in_per_cent", { label });
  return goal.kind === "ceiling" ? t("targets.ceiling", { label }) : label;
}

/** @type {(goal: Target, column: Column) => string} */
const fieldName = ({ key }, column) => (column === "target" ? key : `own-${key}`);

/**
 * What a field starts with. A target that nobody has set has a default, such as last year's result. Its field starts
 * empty, with the default as a placeholder, since saving the number would stop it from following its source.
 * @type {(goal: Target, column: Column) => number | null}
 */
function startValue(goal, column) {
  if (column === "local_target") return goal.local_target;
  // The exception is a divisible target that the programme states. It is filled in, so saving sets it.
  const isStatedByProgramme = goal.target_from === "programme" && goal.divisible;
  return isStatedByProgramme ? goal.target : assigned(goal);
}

/**
 * Says how much is left of the target above, if a target was refused as too large.
 * @param {{more: Record<string, unknown>}} error
 */
const explain = ({ more: { goal, left } }) =>
  typeof left === "number"
    ? t("targets.too_large", { goal: goalName(String(goal)), rest: formatNumber(left) })
    : undefined;

export class TargetForm {
  /**
   * @param {View} view
   * @param {Rights} rights
   * @param {Resource<Metrics["TargetsResponse"]>} targets
   */
  constructor(view, rights, targets) {
    this.period = view;
    this.rights = rights;
    this.targets = targets;
    /** @type {Column[]} */
    this.columns = rights.hasLocal ? ["target", "local_target"] : ["target"];
    this.lastYear = createResource(() => get("/metrics/goals", { query: { ...view, year: view.year - 1 } }));
    this.baselinesLink = button(t("targets.background"), currentUrlWith({ list: "baselines" }), {
      variant: "tertiary",
    });
    this.form = new Form({
      fields: (fields) => this.#renderTables(fields),
      save: (values) => this.#save(values),
      secondary: this.baselinesLink,
      formatError: explain,
    });
  }

  get #goals() {
    return this.targets.value?.items ?? [];
  }

  /** @param {Column} column */
  #isEditable(column) {
    return column === "target" ? this.rights.canAssign : this.rights.canEdit;
  }

  /** @param {Column} column */
  #heading(column) {
    if (column === "local_target") return t("goals.local_target");
    return t(this.rights.hasLocal ? "targets.assigned" : "targets.target");
  }

  /** @param {Values} values */
  async #save(values) {
    /** @type {[Target, Settings][]} */
    const entered = [];
    for (const goal of this.#goals) {
      /** @type {Settings} */
      const settings = {};
      for (const column of this.columns.filter((otherColumn) => this.#isEditable(otherColumn)))
        settings[column] = fromField(values, fieldName(goal, column), goal, startValue(goal, column));
      entered.push([goal, settings]);
    }
    return saveGoals(this.period, entered);
  }

  /** @type {(goal: Target, column: Column, fields: Fields | null) => Content} */
  #renderCell(goal, column, fields) {
    if (!fields || !this.#isEditable(column)) return formatValue(goal, goal[column]);
    const name = fieldName(goal, column);
    const label = `${this.#heading(column)}: ${labelOf(goal)}`;
    const field = fields.declare(name, label, { apiNames: [`goals.${this.#goals.indexOf(goal)}.${column}`] });
    return html`<input class="ds-input part" id=${field.id} name=${name} type="number" min="0" max=${maxOf(goal)}
      autocomplete="off" .value=${String(toField(goal, startValue(goal, column)) ?? "")}
      placeholder=${toField(goal, goal[column]) ?? nothing} aria-label=${label} aria-invalid=${field.isInvalid}
      aria-describedby=${field.describedBy}>${field.error}`;
  }

  /**
   * The link to a target's breakdown. Once that has begun, the link says how much is left to divide.
   * @param {Target} goal
   */
  #renderDivision({ key, divisible, target, broken_down, remainder, parts_carried_from }) {
    if (!divisible || !(target || broken_down)) return nothing;
    const state = broken_down ? describeRemainder(remainder ?? 0) : null;
    if (!this.rights.canEdit) return state && html`<span>${state}</span>`;
    const variant = state ? "tertiary" : "secondary";
    const link = button(state ?? t("targets.break_down"), targetsUrl(this.period, key), {
      variant,
      ariaContext: goalName(key),
    });
    return html`${link}${renderCarriedNote(parts_carried_from)}`;
  }

  /**
   * Says that a target is carried over. An officer who can assign it also sees where a default comes from.
   * @param {Target} goal
   */
  #renderNotes(goal) {
    const hasNone = !goal.target && programme.goals[goal.key]?.years_without_target.includes(this.period.year);
    if (hasNone) return html`<small class="detail">${t("targets.year_without")}</small>`;
    const carried = goal.carried_from ?? goal.local_carried_from;
    if (carried) return renderCarriedNote(carried);
    return this.rights.canAssign ? renderOriginNote(goal) : nothing;
  }

  /** @param {Target} goal */
  #lastResult(goal) {
    const result = this.lastYear.value?.goals.find(({ key }) => key === goal.key);
    return result ? valueText(result) : "–";
  }

  /** @type {(goals: Target[], fields: Fields | null) => Content} */
  #renderTable(goals, fields) {
    if (!goals.length) return nothing;
    const year = String(this.period.year - 1);
    const isUnfinished = this.period.year > thisYear();
    const resultHeading = isUnfinished ? t("annual_report.year_so_far", { year }) : `${t("goals.value")} ${year}`;
    const canDivide = Boolean(this.targets.value?.child_units);
    /** @param {Target} goal */
    const renderRow = (goal) => html`<tr>
      <th scope="row">${labelOf(goal)}${this.#renderNotes(goal)}</th>
      <td class="soft" data-label=${resultHeading}>${this.#lastResult(goal)}</td>
      ${this.columns.map((column) => html`<td data-label=${this.#heading(column)}>${this.#renderCell(goal, column, fields)}</td>`)}
      ${canDivide ? html`<td class="division">${this.#renderDivision(goal)}</td>` : nothing}</tr>`;
    return html`<table class="target-table">
      <thead><tr>
        <td></td><th scope="col">${resultHeading}</th>
        ${this.columns.map((column) => html`<th scope="col">${this.#heading(column)}</th>`)}
        ${canDivide ? html`<td class="division"></td>` : nothing}
      </tr></thead>
      <tbody>${goals.map(renderRow)}</tbody></table>`;
  }

  /**
   * @param {Fields | null} fields Null renders the tables for reading only.
   */
  #renderTables(fields) {
    const others = this.#goals.filter((goal) => !isYearly(goal));
    const hasError = others.some((goal) => this.columns.some((column) => fields?.errors.has(fieldName(goal, column))));
    const folded = html`<details class="folded" ?open=${hasError}>
      <summary>${t("targets.others")}</summary>${this.#renderTable(others, fields)}</details>`;
    return html`${this.#renderTable(this.#goals.filter(isYearly), fields)}${others.length ? folded : nothing}`;
  }

  render() {
    const { canEdit, canAssign, hasLocal } = this.rights;
    if (!canEdit) return card({}, html`${this.#renderTables(null)}<div class="buttons">${this.baselinesLink}</div>`);
    const about = t(hasLocal ? "targets.about_local" : "targets.about_party");
    return card(
      {},
      html`<p class="soft">${about} ${canAssign ? t("targets.default") : nothing}</p>${this.form.render()}`,
    );
  }
}
