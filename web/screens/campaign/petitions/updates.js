/** A petition's dated updates, which tell visitors what has happened since its wording was fixed. */

/** @import { Petition } from "./forms.js" */
import { post, remove } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { isRemoved } from "../../../features/takedown.js";
import { formatDay } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, itemList } from "../../../ui/layout.js";
import { withLinks } from "../../../ui/links.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

/** @param {string} petition_id */
function writeUpdate(petition_id) {
  const options = {
    ...limits.PetitionUpdateRequest.text,
    rows: 5,
    hint: t("formatting.links"),
    errorMessage: t("petitions.update_invalid"),
  };
  return openFormDialog({
    title: t("petitions.update_new"),
    submitLabel: t("petitions.publish"),
    fields: (fields) => fields.textarea("text", t("petitions.update_text"), options),
    save: async (values) => {
      await post("/membership/petitions/{petition_id}/updates", {
        path: { petition_id },
        body: { id: values.id, text: values.text("text") },
      });
      return { successMessage: t("petitions.update_published") };
    },
  });
}

/** @param {{petition_id: string, update_id: string}} path */
function removeUpdate(path) {
  const question = { title: t("petitions.update_remove_title"), message: t("petitions.update_remove_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("petitions.update_remove") }, async () => {
    await remove("/membership/petitions/{petition_id}/updates/{update_id}", { path });
    return { successMessage: t("petitions.update_removed") };
  });
}

/** @param {Petition} petition */
export function renderUpdatesCard({ id: petition_id, updates }) {
  const entries = updates.map(({ id, written_on, text }) => ({
    title: formatDay(written_on),
    description: html`<span class="prose">${withLinks(text)}</span>`,
    trailing: isRemoved(text)
      ? nothing
      : button(t("petitions.update_remove"), () => removeUpdate({ petition_id, update_id: id }), {
          variant: "tertiary",
          ariaContext: formatDay(written_on),
        }),
  }));
  return card(
    { title: t("petitions.updates"), actions: button(t("petitions.update_new"), () => writeUpdate(petition_id)) },
    entries.length ? itemList(entries) : html`<p class="soft">${t("petitions.updates_about")}</p>`,
  );
}
