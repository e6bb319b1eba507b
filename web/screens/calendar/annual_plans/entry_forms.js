/**
 * The dialogs in which the owner of an annual plan, head office or a district, adds, changes and withdraws its entries.
 *
 * An entry asks units to hold an activity between two days. Two fields say which units: `units` names parts of the
 * organisation, and `unit_kind` a level within them. For example, Skåne and "branch" mean every branch in Skåne.
 *
 * Each entry is based on a template, which is a reusable description of an activity. The template's material is its
 * instructions and links. Editing a template makes a new version of it, but an entry keeps the version that it was added
 * with, until the owner moves it to the latest.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
/** @import { Entry, AnnualPlan } from "./entries.js" */
import { get, getAll, patch, post, remove } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { compareTexts } from "../../../texts/formats.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { withFinalNotice } from "../../../ui/submission.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { entryValues, renderEntryFields } from "./entries.js";

const LEVELS = /** @type {const} */ (["branch", "district"]);

/** @type {(entry: Pick<Entry, "id" | "plan_id">, body: Campaign["EntryChange"]) => Promise<unknown>} */
const patchEntry = ({ plan_id, id = "" }, body) =>
  patch("/campaign/annual-plans/{plan_id}/entries/{entry_id}", { path: { plan_id, entry_id: id }, body });

/** @type {(entry: Entry, withdrawn: boolean) => Promise<void>} */
export const setWithdrawn = (entry, withdrawn) =>
  runMutation(async () => {
    await patchEntry(entry, { withdrawn });
    return {
      successMessage: t(withdrawn ? "annual_plan.withdrawn" : "annual_plan.restored"),
      undo: () => patchEntry(entry, { withdrawn: !withdrawn }),
    };
  });

/**
 * @param {Fields} fields
 * @param {Campaign["TemplateListed"][]} templates
 */
function templateField(fields, templates) {
  // The server refuses an entry whose template has no material, because the units would not know what to do.
  const choices = templates
    .filter((template) => template.has_material)
    .map(({ id, title }) => ({ value: id, label: title }))
    .sort((a, b) => compareTexts(a.label, b.label));
  const hint = html`${t("annual_plan.template_hint")} <a href=${buildUrl("/activities/templates")}>${t("activities.templates")}</a>`;
  const none = { value: "", label: "–" };
  return fields.select("template_id", t("activities.template"), [none, ...choices], { hint });
}

/**
 * @param {AnnualPlan} annualPlan
 * @param {number} year
 */
export function addEntry(annualPlan, year) {
  const templates = createStaticResource(() => getAll("/campaign/templates", { query: { unit: annualPlan.unit } }));
  const levels = LEVELS.map((value) => ({ value, label: t(`annual_plan.for.${value}`) }));
  /** @param {Values} values */
  function readEntry(values) {
    const template_id = values.text("template_id");
    const templateTitle = templates.value?.find(({ id }) => id === template_id)?.title ?? "";
    const unit_kind = LEVELS.find((level) => level === values.text("unit_kind")) ?? null;
    return { ...entryValues(values), title: values.text("title") || templateTitle, template_id, unit_kind };
  }
  const plan_id = annualPlan.id ?? "";
  return openFormDialog({
    title: t("annual_plan.add"),
    limits: limits.EntryRequest,
    fields: (fields) => html`
      ${renderResource(templates, (all) => templateField(fields, all))}
      ${renderEntryFields(fields, annualPlan, { from: `${year}-01-01`, to: `${year}-12-31` })}
      ${fields.choices("unit_kind", t("annual_plan.for"), levels, { value: "branch" })}`,
    async save(values) {
      if (!values.text("template_id")) throw new ValidationError({ template_id: t("form.choose") });
      const units = [annualPlan.unit]; // The form always addresses the owner's whole area.
      const body = { id: values.id, ...readEntry(values), units };
      await post("/campaign/annual-plans/{plan_id}/entries", { path: { plan_id }, body });
      const path = { plan_id, entry_id: body.id };
      const undo = () => remove("/campaign/annual-plans/{plan_id}/entries/{entry_id}", { path });
      return { successMessage: t("annual_plan.added"), undo };
    },
    async change(values, first) {
      const { template_id, unit_kind, ...changes } = values.diff(readEntry).changes;
      if (template_id || unit_kind) return withFinalNotice(first);
      await patchEntry({ plan_id, id: values.id }, changes);
      return first;
    },
  });
}

/**
 * Links to the entry's template. If the template has a newer version, a checkbox offers to move the entry to it.
 * @param {Fields} fields
 * @param {Campaign["TemplateWhole"]} template
 * @param {number} entryVersion
 */
function renderTemplateVersion(fields, template, entryVersion) {
  const link = html`<a href=${buildUrl(`/activities/templates/${template.id}`)}>${template.title}</a>`;
  const hasNewerVersion = template.latest > entryVersion;
  const options = {
    value: true, // The box is ticked from the start.
    errorMessage: t("annual_plan.no_material"), // The server refuses a version without material.
  };
  return html`
    <p>${t("activities.template")}: ${link}</p>
    ${hasNewerVersion ? fields.checkbox("template_version", t("annual_plan.latest"), options) : nothing}`;
}

/**
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 */
export function changeEntry(annualPlan, entry) {
  const { template_id } = entry;
  const version = entry.template_version ?? 1;
  const template = createStaticResource(() =>
    get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }),
  );
  return openFormDialog({
    title: t("annual_plan.change"),
    limits: limits.EntryChange,
    fields: (fields) => html`
      ${renderEntryFields(fields, annualPlan, entry)}
      ${renderResource(template, (loaded) => renderTemplateVersion(fields, loaded, version))}`,
    async change(values) {
      const { changes, earlier } = values.diff(entryValues);
      // The box is ticked from the start, so it is a change even if the officer has not touched it.
      if (values.get("template_version") !== undefined) {
        Object.assign(changes, {
          template_version: values.isChecked("template_version") ? template.value?.latest : version,
        });
        Object.assign(earlier, { template_version: version });
      }
      await patchEntry(entry, changes);
      return { successMessage: t("annual_plan.changed"), undo: () => patchEntry(entry, earlier) };
    },
  });
}
