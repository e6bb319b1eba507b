/** The latest mailings to all members. */

import { get } from "../../api/client.js";
import { elementsOf } from "../../features/mail/formatted_text.js";
import { formatDate } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Mail["OwnMailing"]} Mailing */

/** @param {Mailing} mailing */
const origin = ({ unit_name, due_at }) => `${unit_name} · ${formatDate(due_at, { dateStyle: "long" })}`;

/** @param {Mailing} mailing */
function openMailing(mailing) {
  const text = elementsOf(mailing.html);
  const files = mailing.file_names.join(", ");
  return openDialog(
    mailing.subject,
    (close) => html`<p class="soft">${origin(mailing)}</p>
      <div class="text-panel">${text}</div>
      ${files ? html`<p class="soft anywhere">${t("me.news.files", { files })}</p>` : nothing}
      <div class="buttons">${button(t("me.news.done"), () => close())}</div>`,
    { isWide: true },
  );
}

/** @param {Mailing} mailing */
const row = (mailing) => ({
  title: mailing.subject,
  description: origin(mailing),
  trailing: button(t("me.news.read"), () => openMailing(mailing), { ariaContext: mailing.subject }),
});

export function createNewsCard() {
  const news = createResource(async () => (await get("/mail/me/mailings", {})).items);
  /** @param {Mailing[]} all */
  const renderList = (all) => itemList(all.map(row));
  return () =>
    news.error || news.value?.length ? card({ title: t("me.news.title") }, renderResource(news, renderList)) : nothing;
}
