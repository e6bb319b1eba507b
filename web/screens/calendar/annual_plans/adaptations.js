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
import { get, patch } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { inReadersLanguage, renderMaterial } from "../../../features/activities/material.js";
import { openDialog } from "../../../ui/dialog.js";
import { openFormDialog } from "../../../ui/form.js";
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
 * @param {Unit} unit
 * @param {Entry} entry
 * @param {Adaptation} body A null makes that field follow the annual plan.
 */
const adapt = (unit, entry, body) =>
  patch("/campaign/annual-plans/{plan_id}/entries/{entry_id}/adaptations/{unit}", {
    path: { ...pathOf(entry), unit: unit.code },
    body,
  });

/**
 * Drops an entry from the unit's plan, or brings it back.
 *
 * @param {Unit} unit
 * @param {Entry} entry
 * @param {boolean} dropped
 */
export const setDropped = (unit, entry, dropped) =>
  runMutation(async () => {
    await adapt(unit, entry, { dropped });
    const successMessage = t(dropped ? "annual_plan.dropped" : "annual_plan.restored");
    return { successMessage, undo: () => adapt(unit, entry, { dropped: !dropped }) };
  });

/**
 * @param {Unit} unit
 * @param {AnnualPlan} annualPlan
 * @param {EntryWithMaterial} entry
 */
function openAdaptationForm(unit, annualPlan, entry) {
  // The material can include translations, of which the officer edits only their own language.
  const material = entry.material ? inReadersLanguage(entry.material) : null;
  const materialOptions = {
    value: material,
    isOptional: true,
    rows: 8,
    hint: t("formatting.article"),
  };
  return openFormDialog({
    title: t("annual_plan.adapt"),
    limits: limits.AdaptationRequest,
    fields: (fields) => html`
      <p class="soft">${t("annual_plan.adapt_about", { unit: unit.name })}</p>
      ${renderEntryFields(fields, annualPlan, entry)}
      ${fields.textarea("material", t("activities.material"), materialOptions)}`,
    async change(values) {
      const { changes, earlier } = values.diff((all) => ({ ...entryValues(all), material: all.optional("material") }));
      await adapt(unit, entry, changes);
      // The undo returns the material in all its languages.
      const names = /** @type {(keyof typeof earlier)[]} */ (Object.keys(earlier));
      const reversal = Object.fromEntries(names.map((name) => [name, entry[name]]));
      return { successMessage: t("annual_plan.changed"), undo: () => adapt(unit, entry, reversal) };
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
  if (choice === "drop") await setDropped(unit, entry, true);
}
