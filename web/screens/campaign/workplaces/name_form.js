/** The dialogs that add a workplace and rename it. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { patch, post, remove } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/** @type {(fields: Fields, value: string) => unknown} */
const renderNameField = (fields, value) =>
  fields.input("name", t("campaigns.name"), {
    ...limits.WorkplaceRequest.name,
    value,
    hint: t("workplaces.name_hint"),
  });

/**
 * @param {string} workplace_id
 * @param {Values} values
 */
async function saveName(workplace_id, values) {
  const { name } = values.diff((version) => ({ name: version.text("name") })).changes;
  if (name) await patch("/campaign/workplaces/{workplace_id}", { path: { workplace_id }, body: { name } });
  return { successMessage: t("workplaces.saved") };
}

/** @param {string} unit */
export const addWorkplace = (unit) =>
  openFormDialog({
    title: t("workplaces.new"),
    fields: (fields) => renderNameField(fields, ""),
    save: async (values) => {
      const { id } = values;
      await post("/campaign/workplaces", { body: { id, unit, name: values.text("name") } });
      return {
        successMessage: t("workplaces.saved"),
        undo: () => remove("/campaign/workplaces/{workplace_id}", { path: { workplace_id: id } }),
      };
    },
    change: (values) => saveName(values.id, values),
  });

/**
 * This has no undo, because an activity whose place already had the new name can no longer be told from the others.
 * @param {{id: string, name: string}} workplace
 */
export const renameWorkplace = ({ id, name }) =>
  openFormDialog({
    title: t("workplaces.rename"),
    fields: (fields) => html`${renderNameField(fields, name)}<p class="soft">${t("workplaces.rename_about")}</p>`,
    change: (values) => saveName(id, values),
  });
