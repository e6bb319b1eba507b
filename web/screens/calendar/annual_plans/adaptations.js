/**
 * The dialog that shows an officer one entry of an annual plan, and lets them adapt the entry for their unit.
 *
 * An annual plan lists the activities that its owner, such as the party, asks the units below it to hold. Each entry has
 * a title, a range of days (`from`, `to`), and material and links that say how to hold the activity.
 *
 * A unit below the owner cannot edit the plan. It can save an adaptation instead, which overrides some fields of one entry,
 * or marks the entry as `dropped` if the unit will not hold it. A unit without an adaptation of its own inherits that of
 * the nearest unit above it. An entry's `adapted_by` is the code of the unit whose adaptation applies, if any.
 */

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

/** @typedef {Campaign["EntryWhole"]} EntryWithMaterial */
/** @typedef {Campaign["AdaptationRequest"]} Adaptation */

/** @param {Entry} entry */
const pathOf = ({ plan_id, id = "" }) => ({ plan_id, entry_id: id });

/**
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 */
const isOwner = (unit, annualPlan) => annualPlan.unit === unit.code;

/**
 * Fetches an entry as the unit sees it: the original for the owner, and the adapted entry for any other unit.
 *
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 * @returns {Promise<EntryWithMaterial>}
 */
function fetchWithMaterial(unit, annualPlan, entry) {
  const query = isOwner(unit, annualPlan) ? {} : { unit: unit.code };
  return get("/campaign/annual-plans/{plan_id}/entries/{entry_id}", { path: pathOf(entry), query });
}

/**
 * Saves the unit's changes to an entry, and returns the function that undoes them.
 *
 * @param {Unit} unit
 * @param {EntryWithMaterial} entry
 * @param {Adaptation} changes
 */
async function saveAdaptation(unit, entry, changes) {
  const path = { ...pathOf(entry), unit: unit.code };
  /** @param {Adaptation} body */
  const putAdaptation = (body) =>
    put("/campaign/annual-plans/{plan_id}/entries/{entry_id}/adaptations/{unit}", { path, body });

  // A saved adaptation replaces the one that applied before, and any field that it omits follows the annual plan.
  // So if the entry is adapted already, repeat its current values. If it is not, there is nothing to keep.
  const { title, from, to, material, links, dropped } = entry;
  const earlier = entry.adapted_by ? { title, from, to, material, links, dropped } : {};
  await putAdaptation({ ...earlier, ...changes });
  return () => putAdaptation(earlier);
}

/**
 * Drops an entry from the unit's plan, or brings it back.
 *
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 * @param {boolean} dropped
 */
export const setDropped = (unit, annualPlan, entry, dropped) =>
  runMutation(async () => {
    const current = await fetchWithMaterial(unit, annualPlan, entry);
    const undo = await saveAdaptation(unit, current, { dropped });
    return { successMessage: t(dropped ? "annual_plan.dropped" : "annual_plan.restored"), undo };
  });

/**
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {EntryWithMaterial} entry
 */
function openAdaptationForm(unit, annualPlan, entry) {
  const { title, from, to } = entry;
  // The material can include translations, of which the officer edits only their own language.
  const material = entry.material ? inReadersLanguage(entry.material) : null;
  const materialOptions = {
    value: material,
    isOptional: true,
    rows: 8,
    maxLength: 20_000,
    errorMessage: t("activities.impersonal"), // The server rejects a text with contact details or an identity number.
  };
  return openFormDialog({
    title: t("annual_plan.adapt"),
    fields: (fields) => html`
      <p class="soft">${t("annual_plan.adapt_about", { unit: unit.name })}</p>
      ${renderEntryFields(fields, annualPlan, entry)}
      ${fields.textarea("material", t("activities.material"), materialOptions)}`,
    async save(values) {
      const edited = { ...entryValues(values), material: values.optional("material") };
      const { changes } = diffValues({ title, from, to, material }, edited);
      const undo = await saveAdaptation(unit, entry, changes);
      return { successMessage: t("annual_plan.changed"), undo };
    },
  });
}

/** @param {(choice: "adapt" | "drop") => unknown} choose */
const renderAdaptButtons = (choose) => html`<div class="buttons">
      ${button(t("annual_plan.adapt"), () => choose("adapt"), { icon: "pencil" })}
      ${button(t("annual_plan.drop"), () => choose("drop"), { variant: "tertiary" })}</div>`;

/**
 * Opens the dialog with the entry's material.
 *
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 */
export async function openEntry(unit, annualPlan, entry) {
  const withMaterial = createStaticResource(() => fetchWithMaterial(unit, annualPlan, entry));
  const choice = await openDialog(entry.title, (close) => {
    const buttons = isOwner(unit, annualPlan) ? nothing : renderAdaptButtons(close);
    return html`<p class="soft">${formatEntryPeriod(entry)}</p>
      ${renderResource(withMaterial, (loaded) => html`${buttons}${renderMaterial(loaded)}`)}`;
  });
  if (choice === "adapt" && withMaterial.value) await openAdaptationForm(unit, annualPlan, withMaterial.value);
  if (choice === "drop") await setDropped(unit, annualPlan, entry, true);
}
