/** How head office adds, changes and withdraws the annual plan's entries. */

/** @import { Fields } from "../../../parts/fields.js" */
/** @import { Entry, AnnualPlan } from "./entries.js" */
import { get, getAll, patch, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { addressOf } from "../../../parts/address.js";
import { Invalid } from "../../../parts/errors.js";
import { difference, openForm } from "../../../parts/form.js";
import { html } from "../../../parts/html.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { compareTexts } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { entryFields, entryValues } from "./entries.js";

const LEVELS = /** @type {const} */ (["branch", "district"]);

/** @type {(entry: Pick<Entry, "id" | "plan_id">, body: Campaign["EntryChange"]) => Promise<unknown>} */
const save = ({ plan_id, id = "" }, body) =>
  patch("/campaign/annual-plans/{plan_id}/entries/{entry_id}", { path: { plan_id, entry_id: id }, body });

/** @type {(entry: Entry, withdrawn: boolean) => Promise<void>} */
export const setWithdrawn = (entry, withdrawn) =>
  act(async () => {
    await save(entry, { withdrawn });
    return {
      done: t(withdrawn ? "annual_plan.withdrawn" : "annual_plan.restored"),
      undo: () => save(entry, { withdrawn: !withdrawn }),
    };
  });

/**
 * @param {Fields} fields
 * @param {Campaign["TemplateListed"][]} templates
 */
function templateField(fields, templates) {
  const choices = templates
    .filter((template) => template.has_material)
    .map(({ id, title }) => ({ value: id, label: title }))
    .sort((a, b) => compareTexts(a.label, b.label));
  const hint = html`${t("annual_plan.template_hint")} <a href=${addressOf("/activities/templates")}>${t("activities.templates")}</a>`;
  const none = { value: "", label: "–" };
  return fields.select("template_id", t("activities.template"), [none, ...choices], { hint });
}

/**
 * @param {AnnualPlan} annualPlan
 * @param {number} year
 */
export function addEntry(annualPlan, year) {
  const id = newId();
  const templates = loadOnce(() => getAll("/campaign/templates", { query: { unit: annualPlan.unit } }));
  const levels = LEVELS.map((value) => ({ value, label: t(`annual_plan.for.${value}`) }));
  return openForm({
    title: t("annual_plan.add"),
    fields: (fields) => html`
      ${part(templates, (all) => templateField(fields, all))}
      ${entryFields(fields, annualPlan, { from: `${year}-01-01`, to: `${year}-12-31` })}
      ${fields.choices("unit_kind", t("annual_plan.for"), levels, { value: "branch" })}`,
    async save(values) {
      const template = templates.value?.find((candidate) => candidate.id === values.text("template_id"));
      if (!template) throw new Invalid({ template_id: t("form.choose") });
      const unit_kind = LEVELS.find((level) => level === values.text("unit_kind")) ?? null;
      const title = values.text("title") || template.title;
      const body = { ...entryValues(values), id, title, template_id: template.id, units: [annualPlan.unit], unit_kind };
      const entry = await post("/campaign/annual-plans/{plan_id}/entries", {
        path: { plan_id: annualPlan.id ?? "" },
        body,
      });
      return { done: t("annual_plan.added"), undo: () => save(entry, { withdrawn: true }) };
    },
  });
}

/**
 * @param {AnnualPlan} annualPlan
 * @param {Entry} entry
 */
export function changeEntry(annualPlan, entry) {
  const { title, from, to, template_id } = entry;
  const version = entry.template_version ?? 1;
  const template = loadOnce(() => get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }));
  /** @type {(fields: Fields, loaded: Campaign["TemplateWhole"]) => unknown} */
  const material = (fields, loaded) => html`
    <p>${t("activities.template")}: <a href=${addressOf(`/activities/templates/${template_id}`)}>${loaded.title}</a></p>
    ${loaded.latest > version ? fields.checkbox("template_version", t("annual_plan.latest"), { value: true, invalid: t("annual_plan.no_material") }) : null}`;
  return openForm({
    title: t("annual_plan.change"),
    fields: (fields) =>
      html`${entryFields(fields, annualPlan, entry)}${part(template, (loadedTemplate) => material(fields, loadedTemplate))}`,
    async save(values) {
      const newerVersion = values.isTicked("template_version") ? template.value?.latest : undefined;
      const { changes, earlier } = difference(
        { title, from, to, template_version: version },
        { ...entryValues(values), template_version: newerVersion || version },
      );
      await save(entry, changes);
      return { done: t("annual_plan.changed"), undo: () => save(entry, earlier) };
    },
  });
}
