/** The text of the digital introduction, in both languages. */

import { get, put } from "../../api/client.js";
import { Form } from "../../parts/form.js";
import { html, keyed } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { t } from "../../texts/app/index.js";

const LANGUAGES = /** @type {const} */ (["sv", "en"]);

/** @param {Training["IntroductionRequest"]} body */
const send = (body) => put("/training/introduction", { body });

/** @param {Training["IntroductionResponse"]} stored */
function editor(stored) {
  /** @param {Training["IntroductionRequest"]} texts */
  const save = async (texts) => {
    await send(texts);
    return { done: t("settings.introduction_saved"), undo: () => send(stored) };
  };
  return new Form({
    fields: (fields) => html`<div class="columns wide">
      ${LANGUAGES.map((name) =>
        fields.textarea(name, t(`person.language.${name}`), { value: stored[name], rows: 22, maxLength: 10_000 }),
      )}</div>`,
    save: (values) => save({ sv: values.text("sv"), en: values.text("en") }),
    secondary: button(t("settings.introduction_reset"), () => act(() => save({ sv: null, en: null }))),
  });
}

export function introductionCard() {
  const form = load(async () => editor(await get("/training/introduction", {})));
  const actions = html`<a href="/me/introduction">${t("settings.introduction_open")}</a>`;
  return () =>
    card(
      { title: t("me.introduction"), actions },
      html`<p class="soft">${t("settings.introduction_about")}</p>${part(form, (each) => keyed(each, each.view()))}`,
    );
}
