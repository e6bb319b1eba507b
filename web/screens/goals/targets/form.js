/**
 * The form in which an officer sets all of a unit's targets for a year. An officer who may not change them gets the
 * same table without fields.
 *
 * The table has a row for each goal, with last year's result and two columns of targets:
 *
 *     target         assigned to the unit from above     editing needs the right `canAssign`
 *     local_target   chosen by the unit for itself       editing needs only `canEdit`
 *
 * The party has no unit above it. It assigns its own targets, and has no second column (`hasLocal` is false).
 *
 * A target applies until it is changed. If it was set for an earlier year, that year is its `carried_from`. If nobody
 * has ever set one, the goal may have a default target. That follows from the `programme`, the party's configuration,
 * which can state a number or give a rule, such as "one more than last year" for a goal that `must_grow`.
 *
 * A `divisible` target, such as 1,000 conversations, can be divided into parts for the units one level down. That is
 * called its breakdown, and is done on another page.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Resource } from "../../../ui/resource.js" */
/** @import { UnitAndYear } from "../../../features/goals/target_links.js" */
/** @import { Content } from "../../../types.js" */
/** @import { Settings, Target } from "./changes.js" */
/** @import { Rights } from "./rights.js" */
import { get } from "../../../api/client.js";
import { formatValue, goalName, isShare, renderCarriedNote, valueText } from "../../../features/goals/goal_card.js";
import { targetsUrl } from "../../../features/goals/target_links.js";
import { formatNumber, thisYear } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { Form } from "../../../ui/form.js";
import { html, live, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { createResource } from "../../../ui/resource.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { describeRemainder } from "./breakdown.js";
import { assignedTarget, fromField, isStatedByProgramme, maxOf, saveGoals, toField } from "./changes.js";
import { renderOriginNote } from "./origin.js";

/** @typedef {"target" | "local_target"} Column */

/**
 * Whether officers usually decide a goal's target anew each year: it is divided, it must grow, or the goal is one of the
 * party's few main goals. The other goals, such as "every branch has a chair", are folded away.
 * @param {Target} goal
 */
function isDecidedYearly({ key, divisible }) {
  const definition = programme.goals[key];
  return divisible || definition?.must_grow || definition?.main;
}

/**
 * Returns a goal's name, with "in per cent" for a share, and "at most" if its target is an upper limit.
 * @param {Target} goal
 */
function rowLabel(goal) {
  const label = goalName(goal.key);
  if (isShare(goal)) return t("targets.in_per_cent", { label });
  return goal.kind === "ceiling" ? t("targets.ceiling", { label }) : label;
}

/**
 * @param {Target} goal
 * @param {Column} column
 */
const fieldName = ({ key }, column) => (column === "target" ? key : `own-${key}`);

/**
 * Returns the number that a field starts with, or null for an empty field.
 *
 * A default target is normally only the field's placeholder, because saving it as a number would stop it from following
 * its rule. But if the programme states a divisible target, such as 10,000 recruits, it is filled in. Saving the form
 * then adopts that number as the assigned target, before the officer goes on to divide it.
 * @param {Target} goal
 * @param {Column} column
 * @returns {number | null}
 */
function initialValue(goal, column) {
  if (column === "local_target") return goal.local_target;
  if (isStatedByProgramme(goal)) return goal.target;
  return assignedTarget(goal); // This is null for a default target.
}

/**
 * The server refuses a target that does not fit within the target of the unit above, and then says how much is `left`
 * for this unit. This words that refusal, and returns undefined for any other error.
 * @param {{more: Record<string, unknown>}} error `more` has the extra fields of the server's response.
 */
function describeTooLargeTarget(error) {
  const { goal: goalKey, left } = error.more;
  if (typeof left !== "number") return undefined;
  return t("targets.too_large", { goal: goalName(String(goalKey)), rest: formatNumber(left) });
}

export class TargetForm {
  /**
   * @param {UnitAndYear} unitAndYear
   * @param {Rights} rights
   * @param {Resource<Metrics["TargetsResponse"]>} targets
   */
  constructor(unitAndYear, rights, targets) {
    this.unitAndYear = unitAndYear;
    this.rights = rights;
    this.targets = targets;
    /** @type {Column[]} */
    this.columns = rights.hasLocal ? ["target", "local_target"] : ["target"];
    const lastYearQuery = { unit: unitAndYear.unit, year: unitAndYear.year - 1 };
    this.lastYearResults = createResource(() => get("/metrics/goals", { query: lastYearQuery }));
    // The link leads to the baselines, which are the goals' starting values, and to the history of changes.
    const baselinesUrl = currentUrlWith({ list: "baselines" });
    this.baselinesLink = button(t("targets.background"), baselinesUrl, { variant: "tertiary" });
    this.form = new Form({
      fields: (fields) => this.#renderTables(fields),
      change: (values, first) => saveGoals(unitAndYear, this.#goals, this.#readSettings, values, first),
      secondary: this.baselinesLink,
      formatError: describeTooLargeTarget,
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

  /** @type {(values: Values, goal: Target) => Settings} */
  #readSettings = (values, goal) => {
    /** @type {Settings} */
    const settings = {};
    for (const column of this.columns.filter((column) => this.#isEditable(column))) {
      settings[column] = fromField(values, fieldName(goal, column), goal, initialValue(goal, column));
    }
    return settings;
  };

  /**
   * @param {Target} goal
   * @param {Column} column
   * @param {Fields | null} fields Null if the table is for reading only.
   * @returns {Content}
   */
  #renderCell(goal, column, fields) {
    if (!fields || !this.#isEditable(column)) return formatValue(goal, goal[column]);
    const name = fieldName(goal, column);
    const label = `${this.#heading(column)}: ${rowLabel(goal)}`;
    // The server names an invalid field by its place in the request, such as "goals.3.target".
    const apiName = `goals.${this.#goals.indexOf(goal)}.${column}`;
    const field = fields.declare(name, label, { apiNames: [apiName] });
    // `toField` turns a share into per cent, so 0.75 is shown as 75.
    const text = fields.state(name, String(toField(goal, initialValue(goal, column)) ?? ""));
    const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => text.set(event.target.value);
    const placeholder = toField(goal, goal[column]) ?? nothing;
    return html`<input class="ds-input part" id=${field.id} name=${name} type="number" min="0" max=${maxOf(goal)}
      autocomplete="off" .value=${live(text.value)} @input=${onInput}
      placeholder=${placeholder} aria-label=${label} aria-invalid=${field.isInvalid}
      aria-describedby=${field.describedBy}>${field.error}`;
  }

  /**
   * Renders the link to a target's breakdown. It says "Divide" at first, and later a progress such as "40 left to divide".
   * @param {Target} goal
   */
  #renderBreakdownLink({ key, divisible, target, broken_down: sumOfParts, remainder, parts_carried_from }) {
    if (!divisible) return nothing;
    if (!target && !sumOfParts) return nothing;
    const progress = sumOfParts ? describeRemainder(remainder ?? 0) : null;
    if (!this.rights.canEdit) return progress ? html`<span>${progress}</span>` : nothing;
    const label = progress ?? t("targets.break_down");
    const variant = progress ? "tertiary" : "secondary";
    const link = button(label, targetsUrl(this.unitAndYear, key), { variant, ariaContext: goalName(key) });
    return html`${link}${renderCarriedNote(parts_carried_from)}`;
  }

  /**
   * Renders the note below a goal's name, on why it has no target or where its target comes from.
   * @param {Target} goal
   */
  #renderTargetNote(goal) {
    const programmeSkipsYear = programme.goals[goal.key]?.years_without_target.includes(this.unitAndYear.year);
    if (programmeSkipsYear && !goal.target) return html`<small class="detail">${t("targets.year_without")}</small>`;
    const earlierYear = goal.carried_from ?? goal.local_carried_from;
    if (earlierYear) return renderCarriedNote(earlierYear);
    // The origin of a default target is shown only to an officer who can replace it.
    return this.rights.canAssign ? renderOriginNote(goal) : nothing;
  }

  /** @param {Target} goal */
  #lastYearText(goal) {
    const result = this.lastYearResults.value?.goals.find(({ key }) => key === goal.key);
    return result ? valueText(result) : "–";
  }

  /** Returns "Result 2025". If the form is for next year, the year before it is not over: "2026 so far". */
  #lastYearHeading() {
    const lastYear = String(this.unitAndYear.year - 1);
    const isForNextYear = this.unitAndYear.year > thisYear();
    if (isForNextYear) return t("annual_report.year_so_far", { year: lastYear });
    return `${t("goals.value")} ${lastYear}`;
  }

  get #hasUnitsBelow() {
    return Boolean(this.targets.value?.child_units);
  }

  /**
   * @param {Target} goal
   * @param {Fields | null} fields
   */
  #renderRow(goal, fields) {
    const targetCells = this.columns.map(
      (column) => html`<td data-label=${this.#heading(column)}>${this.#renderCell(goal, column, fields)}</td>`,
    );
    return html`<tr>
      <th scope="row">${rowLabel(goal)}${this.#renderTargetNote(goal)}</th>
      <td class="soft" data-label=${this.#lastYearHeading()}>${this.#lastYearText(goal)}</td>
      ${targetCells}
      ${this.#hasUnitsBelow ? html`<td class="division">${this.#renderBreakdownLink(goal)}</td>` : nothing}</tr>`;
  }

  /**
   * @param {Target[]} goals
   * @param {Fields | null} fields
   */
  #renderTable(goals, fields) {
    if (!goals.length) return nothing;
    return html`<table class="target-table">
      <thead><tr>
        <td></td><th scope="col">${this.#lastYearHeading()}</th>
        ${this.columns.map((column) => html`<th scope="col">${this.#heading(column)}</th>`)}
        ${this.#hasUnitsBelow ? html`<td class="division"></td>` : nothing}
      </tr></thead>
      <tbody>${goals.map((goal) => this.#renderRow(goal, fields))}</tbody></table>`;
  }

  /**
   * Renders the goals that are not decided yearly. They unfold by themselves if one of their fields has an error.
   * @param {Fields | null} fields
   */
  #renderFoldedTable(fields) {
    const goals = this.#goals.filter((goal) => !isDecidedYearly(goal));
    if (!goals.length) return nothing;
    const fieldNames = goals.flatMap((goal) => this.columns.map((column) => fieldName(goal, column)));
    const hasError = fieldNames.some((name) => fields?.errors.has(name));
    return html`<details class="folded" ?open=${hasError}>
      <summary>${t("targets.others")}</summary>${this.#renderTable(goals, fields)}</details>`;
  }

  /** @param {Fields | null} fields */
  #renderTables(fields) {
    const foldedTable = this.#renderFoldedTable(fields);
    const yearlyTable = this.#renderTable(this.#goals.filter(isDecidedYearly), fields);
    return html`${yearlyTable}${foldedTable}`;
  }

  render() {
    const { canEdit, canAssign, hasLocal } = this.rights;
    if (!canEdit) return card({}, html`${this.#renderTables(null)}<div class="buttons">${this.baselinesLink}</div>`);
    const introduction = t(hasLocal ? "targets.about_local" : "targets.about_party");
    const emptyFieldHint = canAssign ? t("targets.default") : nothing;
    return card({}, html`<p class="soft">${introduction} ${emptyFieldHint}</p>${this.form.render()}`);
  }
}
