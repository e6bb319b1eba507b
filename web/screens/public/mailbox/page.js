/** The demo's mailbox: every message that Samtal would have sent. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { IS_DEMO } from "../../../api/session.js";
import { formatInstant } from "../../../texts/formats.js";
import { t } from "../../../texts/public/index.js";
import { openDialog } from "../../../ui/dialog.js";
import { html, nothing } from "../../../ui/html.js";
import { icon } from "../../../ui/icon.js";
import { card, descriptionList, emptyState, messagePage, page } from "../../../ui/layout.js";
import { withLinks } from "../../../ui/links.js";
import { loadStyles } from "../../../ui/render.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";

await loadStyles(new URL("mailbox.css", import.meta.url));

/** @typedef {Mail["MailboxMessage"]} Message */

const TYPING_PAUSE_MS = 250;

/** @param {string} calendar */
const renderCalendarLink = (calendar) => html`<div class="buttons">
  <a class="ds-button" data-variant="secondary" download=${t("mailbox.calendar_file")}
    href="data:text/calendar;charset=utf-8,${encodeURIComponent(calendar)}">${icon("download")}${t("mailbox.download")}</a></div>`;

/** @param {Message} message */
function openMessage({ subject, to, sent_at, text, calendar, files }) {
  const mailHeaders = descriptionList([
    [t("mailbox.to"), to],
    [t("mailbox.time"), formatInstant(sent_at)],
    [t("mailbox.files"), files.join(", ")],
  ]);
  const renderMessage = () =>
    html`${mailHeaders}<p class="text-panel">${withLinks(text.trim())}</p>${calendar ? renderCalendarLink(calendar) : nothing}`;
  return openDialog(subject, renderMessage, { isWide: true });
}

/** @param {Message} message */
const renderSubjectCell = (
  message,
) => html`<button class="subject" type="button" @click=${() => openMessage(message)}>${message.subject}</button>
  ${message.calendar ? html`<span role="img" aria-label=${t("mailbox.calendar")}>${icon("calendar-days")}</span>` : nothing}`;

/** @type {Screen<PublicContext>} */
export default function mailbox() {
  if (!IS_DEMO) return () => messagePage(t("shell.not_found"), t("shell.not_found_about"));
  let search = "";
  let total = 0;
  let timer = 0;
  const list = createPagedResource(async (cursor) => {
    const messages = await get("/mail/mailbox", { query: { search, limit: 25, cursor }, token: null });
    total = messages.total;
    return messages;
  });
  // A visitor asks for a code in another tab, and comes back for it.
  addEventListener("focus", () => list.refetch());
  const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => {
    search = event.target.value.trim();
    clearTimeout(timer);
    timer = setTimeout(list.refetchChanged, TYPING_PAUSE_MS);
  };
  /** @type {Table<Message>} */
  const table = new Table({
    label: t("mailbox.title"),
    key: (message) => message.key,
    columns: [
      { label: t("mailbox.subject"), cell: renderSubjectCell },
      { label: t("mailbox.to"), cell: (message) => message.to, onPhone: "unlabelled" },
      {
        label: t("mailbox.time"),
        cell: (message) => formatInstant(message.sent_at),
        onPhone: "unlabelled",
      },
    ],
    empty: emptyState(t("mailbox.none")),
  });
  const renderContent = () => html`
    <div class="toolbar" role="search">
      <input class="ds-input" type="search" autocomplete="off" maxlength="100" @input=${onInput}
        aria-label=${t("mailbox.search")} placeholder=${t("mailbox.search")}>
      <p class="soft">${t("mailbox.search_hint")}</p>
    </div>
    ${renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore, total }))}`;
  const back = { label: t("shell.home"), href: "/" };
  return () => page({ title: t("mailbox.title"), subtitle: t("mailbox.about"), back }, card({}, renderContent()));
}
