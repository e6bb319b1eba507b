/** The text of the digital introduction, in each language. */

import { get, put } from "../../api/client.js";
import { byLanguage, inLanguage } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { Form } from "../../ui/form.js";
import { html, keyed } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {Training["IntroductionRequest"]} body */
const send = (body) => put("/training/introduction", { body });

/** @param {Training["IntroductionResponse"]} stored */
function editor(stored) {
  /** @param {Training["IntroductionRequest"]["texts"]} texts */
  const save = async (texts) => {
    await send({ texts });
    return { successMessage: t("settings.introduction_saved"), undo: () => send(stored) };
  };
  return new Form({
    fields: (fields) => html`<div class="columns wide">
      ${programme.languages.map((code) =>
        fields.textarea(`texts.${code}`, inLanguage(t("guides.text"), code), {
          value: stored.texts[code],
          rows: 22,
          maxLength: 10_000,
        }),
      )}</div>`,
    save: (values) => save(byLanguage((code) => values.text(`texts.${code}`))),
    secondary: button(t("settings.introduction_reset"), () => runMutation(() => save(byLanguage(() => null)))),
  });
}

export function createIntroductionSettingsCard() {
  const form = createResource(async () => editor(await get("/training/introduction", {})));
  const actions = html`<a href="/me/introduction">${t("settings.see_as_member")}</a>`;
  return () =>
    card(
      { title: t("me.introduction"), actions },
      html`<p class="soft">${t("settings.introduction_about")}</p>${renderResource(form, (loadedForm) => keyed(loadedForm, loadedForm.render()))}`,
    );
}
