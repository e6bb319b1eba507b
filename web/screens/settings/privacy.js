/** The text of the privacy notice, in each language. Saving it publishes a new version. */

import { get, put } from "../../api/client.js";
import { Form } from "../../parts/form.js";
import { html, keyed, nothing } from "../../parts/html.js";
import { button, card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { readNotice } from "../../parts/privacy_notice.js";
import { formatDay } from "../../texts/formats.js";
import { byLanguage, inLanguage } from "../../texts/names.js";
import { addresses, programme } from "../../texts/programme.js";
import { t } from "./texts/index.js";

const PLACEHOLDERS = { periods: "{retention_periods}", age: "{minimum_age}" };

/** @param {Membership["NoticeRequest"]["texts"]} texts */
const send = (texts) => put("/membership/privacy-notice/source", { body: { texts } });

/** @param {Membership["NoticeSource"]} stored */
function editor(stored) {
  /** @param {Membership["NoticeRequest"]["texts"]} texts */
  const publish = async (texts) => {
    const { version } = await send(texts);
    return { done: t("settings.privacy_published", { version }), undo: () => send(stored.texts) };
  };
  const isEdited = programme.languages.some((code) => stored.texts[code] !== stored.draft[code]);
  return new Form({
    submit: t("settings.privacy_publish"),
    fields: (fields) => html`<div class="columns wide">
      ${programme.languages.map((code) =>
        fields.textarea(`texts.${code}`, inLanguage(t("guides.text"), code), {
          value: stored.texts[code],
          rows: 22,
          maxLength: 30_000,
          invalid: t("settings.privacy_invalid", PLACEHOLDERS),
        }),
      )}</div>`,
    save: (values) => publish(byLanguage((code) => values.text(`texts.${code}`))),
    secondary: isEdited ? button(t("settings.privacy_reset"), () => act(() => publish(stored.draft))) : nothing,
  });
}

/** @param {Membership["NoticeResponse"]} notice */
const status = ({ is_reviewed, version, published_on }) =>
  is_reviewed
    ? html`<p>${t("settings.privacy_version", { version, day: formatDay(published_on) })}</p>`
    : html`<p class="ds-alert" data-color="warning">${t("settings.privacy_draft")}</p>`;

export function privacyCard() {
  const notice = load(() => readNotice());
  const form = load(async () => editor(await get("/membership/privacy-notice/source", {})));
  const actions = html`<a href=${addresses.privacy} target="_blank">${t("settings.privacy_open")}</a>`;
  return () =>
    card(
      { title: t("privacy.title"), actions },
      html`<div class="stack">${part(notice, status)}<p>${t("settings.privacy_review")}</p>
        <p class="soft">${t("settings.privacy_format", PLACEHOLDERS)}</p>
        ${part(form, (loadedForm) => keyed(loadedForm, loadedForm.view()))}</div>`,
    );
}
