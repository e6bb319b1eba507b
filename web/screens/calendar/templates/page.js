/** The templates that a unit can use. A template is a reusable description of an activity, such as a study evening. */

/** @import { Screen } from "../../../types.js" */
import { getAll, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { planFromTemplate } from "../../../features/activities/activity_form.js";
import { kindOf } from "../../../features/activities/details.js";
import { USAGE_COLUMNS } from "../../../features/activities/template_usage.js";
import { compareTexts } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, page } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { wordForKind } from "./kind_words.js";
import { addTemplate } from "./material.js";

function addKind() {
  const options = { ...limits.ActivityKindRequest.label, apiNames: ["word"], hint: t("activities.kind_about") };
  return openFormDialog({
    title: t("activities.new_kind"),
    fields: (fields) => fields.input("label", t("activities.template.name"), options),
    async save(values) {
      const label = values.text("label");
      const word = wordForKind(label, await getAll("/campaign/activity-kinds", {}));
      await post("/campaign/activity-kinds", { body: { word, label } });
      return { successMessage: t("activities.kind_added") };
    },
  });
}

/** @type {Screen} */
export default function templatesScreen({ unit }) {
  const templates = createResource(async () => {
    const all = await getAll("/campaign/templates", { query: { unit: unit.code } });
    return all.sort((a, b) => compareTexts(a.title, b.title));
  });
  /** @type {import("../../../ui/table.js").Column<Campaign["TemplateListed"]>[]} */
  const usageColumns = USAGE_COLUMNS;
  /** @type {Table<Campaign["TemplateListed"]>} */
  const table = new Table({
    label: t("activities.templates"),
    key: (template) => template.id,
    columns: [
      {
        label: t("activities.template"),
        cell: (template) => html`<a href=${buildUrl(`/activities/templates/${template.id}`)}>${template.title}</a>`,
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
          button(t("activities.template.use"), () => planFromTemplate(unit, template), { ariaContext: template.title }),
      },
    ],
    empty: emptyState(t("activities.template.none")),
  });
  const actions = button(t("activities.template.new"), () => addTemplate(unit.code), {
    variant: "primary",
    icon: "plus",
  });
  const menuItems = [unit.kind === "party" && button(t("activities.new_kind"), addKind)];
  const usageNote = html`<small class="soft">${t("usage.about")}</small>`;
  const renderList = () =>
    renderResource(templates, (all) => html`${table.render(all)}${all.length ? usageNote : nothing}`);
  return () => page({ title: t("place.calendar"), actions, menuItems }, card({}, renderList()));
}
