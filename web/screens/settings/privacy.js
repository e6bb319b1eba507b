/** The text of the privacy notice, in each language. Saving it publishes a new version. */

import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { formatDay } from "../../texts/formats.js";
import { publicPaths } from "../../texts/programme.js";
import { confirm } from "../../ui/dialog.js";
import { CancelledError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { fetchNotice } from "../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { differingTexts, diffTexts, textFields } from "./language_texts.js";
import { t } from "./texts/index.js";

const PLACEHOLDERS = { periods: "{retention_periods}", age: "{minimum_age}" };

const publishingQuestion = () => ({
  title: t("settings.privacy_ask"),
  message: t("settings.privacy_is_lasting"),
  confirmLabel: t("settings.privacy_confirm"),
  isDestructive: false,
});

/** @param {Membership["NoticeRequest"]["texts"]} texts */
async function publish(texts) {
  const { version } = await patch("/membership/privacy-notice/source", { body: { texts } });
  return { successMessage: t("settings.privacy_published", { version }) };
}

/** @param {Membership["NoticeResponse"]} notice */
const renderStatus = ({ is_reviewed, version, published_on }) =>
  is_reviewed
    ? html`<p>${t("settings.privacy_version", { version, day: formatDay(published_on) })}</p>`
    : html`<p class="ds-alert" data-color="warning">${t("settings.privacy_draft")}</p>`;

export function createPrivacyCard() {
  const notice = createResource(() => fetchNotice());
  const source = createResource(() => get("/membership/privacy-notice/source", {}));
  const options = { ...limits.NoticeRequest.texts.items, errorMessage: t("settings.privacy_invalid", PLACEHOLDERS) };
  const form = new Form({
    submitLabel: t("settings.privacy_publish"),
    fields: (fields) => textFields(fields, source.value?.texts, options),
    change: async (values) => {
      if (!(await confirm(publishingQuestion()))) throw new CancelledError();
      return publish(diffTexts(values).changes);
    },
  });
  /** @param {Membership["NoticeSource"]} stored */
  function renderForm({ texts, draft }) {
    const changes = differingTexts(draft, texts);
    async function reset() {
      const result = await publish(changes);
      form.discardEdits();
      return result;
    }
    const isEdited = Object.keys(changes).length > 0;
    const askAndReset = () => confirmAndMutate(publishingQuestion(), reset);
    form.options.secondary = isEdited ? button(t("settings.privacy_reset"), askAndReset) : nothing;
    return form.render();
  }
  const actions = html`<a href=${publicPaths.privacy} target="_blank">${t("settings.privacy_open")}</a>`;
  return () =>
    card(
      { title: t("privacy.title"), actions },
      html`<div class="stack">${renderResource(notice, renderStatus)}<p>${t("settings.privacy_review")}</p>
        <p class="soft">${t("settings.privacy_format", PLACEHOLDERS)}</p>
        ${renderResource(source, renderForm)}</div>`,
    );
}
