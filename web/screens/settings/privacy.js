/** The text of the privacy notice, in each language. Saving it publishes a new version. */

import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { formatDay } from "../../texts/formats.js";
import { publicPaths } from "../../texts/programme.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { fetchNotice } from "../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { differingTexts, diffTexts, textFields } from "./language_texts.js";
import { t } from "./texts/index.js";

const PLACEHOLDERS = { periods: "{retention_periods}", age: "{minimum_age}" };

/** @param {Membership["NoticeRequest"]["texts"]} texts */
const send = (texts) => patch("/membership/privacy-notice/source", { body: { texts } });

/** @param {ReturnType<typeof diffTexts>} texts */
async function publish({ changes, earlier }) {
  const { version } = await send(changes);
  return { successMessage: t("settings.privacy_published", { version }), undo: () => send(earlier) };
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
    change: (values) => publish(diffTexts(values)),
  });
  /** @param {Membership["NoticeSource"]} stored */
  function renderForm({ texts, draft }) {
    const changes = differingTexts(draft, texts);
    async function reset() {
      const result = await publish({ changes, earlier: differingTexts(texts, draft) });
      form.discardEdits();
      return result;
    }
    const isEdited = Object.keys(changes).length > 0;
    form.options.secondary = isEdited ? button(t("settings.privacy_reset"), () => runMutation(reset)) : nothing;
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
