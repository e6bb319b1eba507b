/** The text that tells members whom to contact about harassment. */

import { get, put } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {string | null} text */
const store = (text) => put("/membership/harassment-text", { body: { text } });

export function createHarassmentSettingsCard() {
  const stored = createResource(() => get("/membership/me/harassment-contacts", {}));
  const form = new Form({
    limits: limits.HarassmentTextBody,
    fields: (fields) =>
      fields.textarea("text", t("settings.harassment_text"), {
        value: stored.value?.text,
        isOptional: true,
        rows: 6,
        hint: t("settings.harassment_hint"),
        errorMessage: t("settings.harassment_invalid"),
      }),
    change: async (values) => {
      const { changes, earlier } = values.diff((from) => ({ text: from.optional("text") }));
      if (changes.text !== undefined) await store(changes.text);
      const { text: earlierText } = earlier;
      return {
        successMessage: t("settings.saved"),
        undo: earlierText === undefined ? undefined : () => store(earlierText),
      };
    },
  });
  const actions = html`<a href="/me/details">${t("settings.see_as_member")}</a>`;
  return () =>
    card(
      { title: t("settings.tab.harassment"), actions },
      html`<p class="soft">${t("settings.harassment_about")}</p>${renderResource(stored, () => form.render())}`,
    );
}
