/** The templates that a unit can use. */

/** @import { Screen } from "../../../types.js" */
import { getAll, post } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { unitName } from "../../../parts/unit_name.js";
import { planFromTemplate } from "../../../subjects/activities/activity_form.js";
import { kindOf } from "../../../subjects/activities/details.js";
import { USAGE_COLUMNS } from "../../../subjects/activities/template_usage.js";
import { compareTexts } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
import { addTemplate } from "./material.js";

/** `sprakkafe` for "Språkkafé". @param {string} label */
const wordOf = (label) =>
  (
    label
      .toLowerCase()
      .normalize("NFD")
      .replace(/\p{M}/gu, "")
      .match(/[a-z]+/g) ?? []
  ).join("_");

function addKind() {
  const name = { maxLength: 40, apiNames: ["word"], hint: t("activities.kind_about") };
  return openForm({
    title: t("activities.new_kind"),
    fields: (fields) => fields.input("label", t("activities.template.name"), name),
    async save(values) {
      const label = values.text("label");
      await post("/campaign/activity-kinds", { body: { word: wordOf(label), label } });
      return { done: t("activities.kind_added") };
    },
  });
}

/** @type {Screen} */
export default function templatesScreen({ unit }) {
  const templates = load(async () => {
    const all = await getAll("/campaign/templates", { query: { unit: unit.code } });
    return all.sort((a, b) => compareTexts(a.title, b.title));
  });
  /** @type {import("../../../parts/table.js").Column<Campaign["TemplateListed"]>[]} */
  const usageColumns = USAGE_COLUMNS;
  /** @type {Table<Campaign["TemplateListed"]>} */
  const table = new Table({
    label: t("activities.templates"),
    key: (template) => template.id,
    columns: [
      {
        label: t("activities.template"),
        cell: (template) => html`<a href=${addressOf(`/activities/templates/${template.id}`)}>${template.title}</a>`,
        sortBy: (template) => template.title,
      },
      {
        label: t("activities.kind"),
        cell: (template) => kindOf(template),
        sortBy: (template) => kindOf(template),
        onPhone: "hidden",
      },
      { label: t("activities.template.owner"), cell: (template) => unitName(template.unit), onPhone: "hidden" },
      ...usageColumns,
      {
        cell: (template) =>
          button(t("activities.template.use"), () => planFromTemplate(unit, template), { about: template.title }),
      },
    ],
    empty: empty(t("activities.template.none")),
  });
  const actions = button(t("activities.template.new"), () => addTemplate(unit.code), {
    variant: "primary",
    icon: "plus",
  });
  const more = [unit.kind === "party" && button(t("activities.new_kind"), addKind)];
  const about = html`<small class="soft">${t("usage.about")}</small>`;
  const list = () => part(templates, (all) => html`${table.view(all)}${all.length ? about : nothing}`);
  return () => page({ title: t("place.calendar"), actions, more }, card({}, list()));
}
