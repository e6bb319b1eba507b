/** An entry of the annual plan with its material, and how a unit makes it its own. */

/** @import { Unit } from "../../../types.js" */
/** @import { Entry, AnnualPlan } from "./entries.js" */
import { get, put } from "../../../api/client.js";
import { inReadersLanguage, renderMaterial } from "../../../features/activities/material.js";
import { openDialog } from "../../../ui/dialog.js";
import { diffValues, openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { entryValues, formatEntryPeriod, renderEntryFields } from "./entries.js";

/** @typedef {Campaign["EntryWhole"]} Whole */

/** @param {Entry} entry */
const pathOf = ({ plan_id, id = "" }) => ({ plan_id, entry_id: id });

/** @type {(unit: Unit, annualPlan: AnnualPlan, entry: Entry) => Promise<Whole>} */
const getWhole = (unit, annualPlan, entry) =>
  get("/campaign/annual-plans/{plan_id}/entries/{entry_id}", {
    path: pathOf(entry),
    query: annualPlan.unit === unit.code ? {} : { unit: unit.code },
  });

/**
 * Saves the unit's changes to an entry, and returns the function that undoes them.
 * @param {Unit} unit
 * @param {Whole} entry
 * @param {Campaign["AdaptationRequest"]} changes
 */
async function adapt(unit, entry, changes) {
  const { title, from, to, material, links, dropped } = entry;
  // A first adaptation has only the changes, so that the other fields still follow the annual plan.
  // A later one replaces the earlier adaptation, so it repeats every field.
  const before = entry.adapted_by ? { title, from, to, material, links, dropped } : {};
  const path = { ...pathOf(entry), unit: unit.code };
  /** @param {Campaign["AdaptationRequest"]} body */
  const save = (body) => put("/campaign/annual-plans/{plan_id}/entries/{entry_id}/adaptations/{unit}", { path, body });
  await save({ ...before, ...changes });
  return () => save(before);
}

/** @type {(unit: Unit, annualPlan: AnnualPlan, entry: Entry, dropped: boolean) => Promise<void>} */
export const setDropped = (unit, annualPlan, entry, dropped) =>
  runMutation(async () => ({
    successMessage: t(dropped ? "annual_plan.dropped" : "annual_plan.restored"),
    undo: await adapt(unit, await getWhole(unit, annualPlan, entry), { dropped }),
  }));

/**
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {Whole} entry
 */
function adaptEntry(unit, annualPlan, entry) {
  const { title, from, to } = entry;
  const material = entry.material ? inReadersLanguage(entry.material) : null;
  const text = {
    errorMessage: t("activities.impersonal"),
    isOptional: true,
    rows: 8,
    maxLength: 20_000,
    value: material,
  };
  return openFormDialog({
    title: t("annual_plan.adapt"),
    fields: (fields) => html`
      <p class="soft">${t("annual_plan.adapt_about", { unit: unit.name })}</p>
      ${renderEntryFields(fields, annualPlan, entry)} ${fields.textarea("material", t("activities.material"), text)}`,
    async save(values) {
      const after = { ...entryValues(values), material: values.optional("material") };
      const { changes } = diffValues({ title, from, to, material }, after);
      return { successMessage: t("annual_plan.changed"), undo: await adapt(unit, entry, changes) };
    },
  });
}

/**
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 */
export async function openEntry(unit, annualPlan, entry) {
  const whole = createStaticResource(() => getWhole(unit, annualPlan, entry));
  const choice = await openDialog(entry.title, (close) => {
    const buttons = html`<div class="buttons">
      ${button(t("annual_plan.adapt"), () => close("adapt"), { icon: "pencil" })}
      ${button(t("annual_plan.drop"), () => close("drop"), { variant: "tertiary" })}</div>`;
    return html`<p class="soft">${formatEntryPeriod(entry)}</p>
      ${renderResource(whole, (loaded) => html`${annualPlan.unit === unit.code ? nothing : buttons}${renderMaterial(loaded)}`)}`;
  });
  if (choice === "adapt" && whole.value) await adaptEntry(unit, annualPlan, whole.value);
  if (choice === "drop") await setDropped(unit, annualPlan, entry, true);
}
