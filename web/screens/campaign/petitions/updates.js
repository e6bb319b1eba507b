/** A petition's dated updates, which tell visitors what has happened since its wording was fixed. */

/** @import { Petition } from "./forms.js" */
import { post, remove } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, rows } from "../../../parts/layout.js";
import { withLinks } from "../../../parts/links.js";
import { askAndAct } from "../../../parts/notice.js";
import { isRemoved } from "../../../subjects/takedown.js";
import { formatDay } from "../../../texts/formats.js";
import { t } from "../texts/index.js";

/** @param {string} petition_id */
function writeUpdate(petition_id) {
  const id = newId();
  const options = { maxLength: 2000, rows: 5, hint: t("petitions.links_hint"), invalid: t("petitions.update_invalid") };
  return openForm({
    title: t("petitions.update_new"),
    submit: t("petitions.publish"),
    fields: (fields) => fields.textarea("text", t("petitions.update_text"), options),
    save: async (values) => {
      await post("/membership/petitions/{petition_id}/updates", {
        path: { petition_id },
        body: { id, text: values.text("text") },
      });
      return { done: t("petitions.update_published") };
    },
  });
}

/** @param {{petition_id: string, update_id: string}} path */
function removeUpdate(path) {
  const question = { title: t("petitions.update_remove_title"), consequence: t("petitions.update_remove_about") };
  return askAndAct({ ...question, action: t("petitions.update_remove") }, async () => {
    await remove("/membership/petitions/{petition_id}/updates/{update_id}", { path });
    return { done: t("petitions.update_removed") };
  });
}

/** @param {Petition} petition */
export function updatesCard({ id: petition_id, updates }) {
  const entries = updates.map(({ id, written_on, text }) => ({
    title: formatDay(written_on),
    about: html`<span class="prose">${withLinks(text)}</span>`,
    end: isRemoved(text)
      ? nothing
      : button(t("petitions.update_remove"), () => removeUpdate({ petition_id, update_id: id }), {
          variant: "tertiary",
          about: formatDay(written_on),
        }),
  }));
  return card(
    { title: t("petitions.updates"), actions: button(t("petitions.update_new"), () => writeUpdate(petition_id)) },
    entries.length ? rows(entries) : html`<p class="soft">${t("petitions.updates_about")}</p>`,
  );
}
