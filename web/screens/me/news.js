/** The latest mailings to all members. */

import { get } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { elementsOf } from "../../subjects/mail/formatted_text.js";
import { formatDate } from "../../texts/formats.js";
import { t } from "./texts/index.js";

/** @typedef {Mail["OwnMailing"]} Mailing */

/** @param {Mailing} mailing */
const origin = ({ unit_name, due_at }) => `${unit_name} · ${formatDate(due_at, { dateStyle: "long" })}`;

/** @param {Mailing} mailing */
function read(mailing) {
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
  about: origin(mailing),
  end: button(t("me.news.read"), () => read(mailing), { about: mailing.subject }),
});

export function newsCard() {
  const news = load(async () => (await get("/mail/me/mailings", {})).items);
  /** @param {Mailing[]} all */
  const view = (all) => rows(all.map(row));
  return () => (news.error || news.value?.length ? card({ title: t("me.news.title") }, part(news, view)) : nothing);
}
