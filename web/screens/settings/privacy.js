/** The text of the privacy notice, in each language. Saving it publishes a new version. */

import { get, put } from "../../api/client.js";
import { formatDay } from "../../texts/formats.js";
import { byLanguage, inLanguage } from "../../texts/names.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { Form } from "../../ui/form.js";
import { html, keyed, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { fetchNotice } from "../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

const PLACEHOLDERS = { periods: "{retention_periods}", age: "{minimum_age}" };

/** @param {Membership["NoticeRequest"]["texts"]} texts */
const send = (texts) => put("/membership/privacy-notice/source", { body: { texts } });

/** @param {Membership["NoticeSource"]} stored */
function editor(stored) {
  /** @param {Membership["NoticeRequest"]["texts"]} texts */
  const publish = async (texts) => {
    const { version } = await send(texts);
    return { successMessage: t("settings.privacy_published", { version }), undo: () => send(stored.texts) };
  };
  const isEdited = programme.languages.some((code) => stored.texts[code] !== stored.draft[code]);
  return new Form({
    submitLabel: t("settings.privacy_publish"),
    fields: (fields) => html`<div class="columns wide">
      ${programme.languages.map((code) =>
        fields.textarea(`texts.${code}`, inLanguage(t("guides.text"), code), {
          value: stored.texts[code],
          rows: 22,
          maxLength: 30_000,
          errorMessage: t("settings.privacy_invalid", PLACEHOLDERS),
        }),
      )}</div>`,
    save: (values) => publish(byLanguage((code) => values.text(`texts.${code}`))),
    secondary: isEdited ? button(t("settings.privacy_reset"), () => runMutation(() => publish(stored.draft))) : nothing,
  });
}

/** @param {Membership["NoticeResponse"]} notice */
const renderStatus = ({ is_reviewed, version, published_on }) =>
  is_reviewed
    ? html`<p>${t("settings.privacy_version", { version, day: formatDay(published_on) })}</p>`
    : html`<p class="ds-alert" data-color="warning">${t("settings.privacy_draft")}</p>`;

export function createPrivacyCard() {
  const notice = createResource(() => fetchNotice());
  const form = createResource(async () => editor(await get("/membership/privacy-notice/source", {})));
  const actions = html`<a href=${publicPaths.privacy} target="_blank">${t("settings.privacy_open")}</a>`;
  return () =>
    card(
      { title: t("privacy.title"), actions },
      html`<div class="stack">${renderResource(notice, renderStatus)}<p>${t("settings.privacy_review")}</p>
        <p class="soft">${t("settings.privacy_format", PLACEHOLDERS)}</p>
        ${renderResource(form, (loadedForm) => keyed(loadedForm, loadedForm.render()))}</div>`,
    );
}
