/** The text that tells members whom to contact about harassment. */

import { get, put } from "../../api/client.js";
import { Form } from "../../ui/form.js";
import { html, keyed } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {string | null} text */
const store = (text) => put("/membership/harassment-text", { body: { text } });

/** @param {Membership["HarassmentContacts"]} stored */
function editor(stored) {
  return new Form({
    fields: (fields) =>
      fields.textarea("text", t("settings.harassment_text"), {
        value: stored.text,
        isOptional: true,
        rows: 6,
        maxLength: 2000,
        hint: t("settings.harassment_hint"),
        errorMessage: t("settings.harassment_invalid"),
      }),
    save: async (values) => {
      await store(values.optional("text"));
      return { successMessage: t("settings.saved"), undo: () => store(stored.text) };
    },
  });
}

export function createHarassmentSettingsCard() {
  const form = createResource(async () => editor(await get("/membership/me/harassment-contacts", {})));
  const actions = html`<a href="/me/details">${t("settings.see_as_member")}</a>`;
  return () =>
    card(
      { title: t("settings.tab.harassment"), actions },
      html`<p class="soft">${t("settings.harassment_about")}</p>${renderResource(form, (loadedForm) => keyed(loadedForm, loadedForm.render()))}`,
    );
}
