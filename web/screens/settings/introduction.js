/** The text of the digital introduction, in each language. */

import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/training.js";
import { byLanguage } from "../../texts/names.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { differingTexts, diffTexts, textFields } from "./language_texts.js";
import { t } from "./texts/index.js";

/** @param {Training["IntroductionRequest"]["texts"]} texts */
const store = (texts) => patch("/training/introduction", { body: { texts } });

/** @param {Record<string, string>} earlier */
const savedResult = (earlier) => ({ successMessage: t("settings.introduction_saved"), undo: () => store(earlier) });

export function createIntroductionSettingsCard() {
  const stored = createResource(() => get("/training/introduction", {}));
  async function reset() {
    const before = stored.value?.texts ?? {};
    const { texts } = await store(byLanguage(() => null));
    form.discardEdits();
    return savedResult(differingTexts(before, texts));
  }
  const form = new Form({
    fields: (fields) => textFields(fields, stored.value?.texts, limits.IntroductionRequest.texts.items),
    change: async (values) => {
      const { changes, earlier } = diffTexts(values);
      await store(changes);
      return savedResult(earlier);
    },
    secondary: button(t("settings.introduction_reset"), () => runMutation(reset)),
  });
  const actions = html`<a href="/me/introduction">${t("settings.see_as_member")}</a>`;
  return () =>
    card(
      { title: t("me.introduction"), actions },
      html`<p class="soft">${t("settings.introduction_about")}</p>${renderResource(stored, () => form.render())}`,
    );
}
