import { openForm } from "../../../parts/form.js";
import { t } from "../texts/index.js";

/**
 * Asks for the name of a workplace.
 * @param {string} title
 * @param {string} value
 * @param {(name: string) => Promise<import("../../../parts/notice.js").Outcome>} save
 */
export const openNameForm = (title, value, save) =>
  openForm({
    title,
    fields: (fields) =>
      fields.input("name", t("campaigns.name"), {
        value,
        maxLength: 200,
        hint: t("workplaces.name_hint"),
        invalid: t("campaigns.impersonal"),
      }),
    save: (values) => save(values.text("name")),
  });
