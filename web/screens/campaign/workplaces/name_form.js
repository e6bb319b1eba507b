import { openFormDialog } from "../../../ui/form.js";
import { t } from "../texts/index.js";

/**
 * Asks for the name of a workplace.
 * @param {string} title
 * @param {string} value
 * @param {(name: string) => Promise<import("../../../ui/mutation.js").MutationResult>} save
 */
export const openNameForm = (title, value, save) =>
  openFormDialog({
    title,
    fields: (fields) =>
      fields.input("name", t("campaigns.name"), {
        value,
        maxLength: 200,
        hint: t("workplaces.name_hint"),
        errorMessage: t("campaigns.impersonal"),
      }),
    save: (values) => save(values.text("name")),
  });
