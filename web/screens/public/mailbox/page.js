/** The demo's mailbox: every message that Samtal would have sent. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { IS_DEMO } from "../../../api/session.js";
import { openDialog } from "../../../parts/dialog.js";
import { loadStyles } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { icon } from "../../../parts/icon.js";
import { card, deadEnd, empty, facts, page } from "../../../parts/layout.js";
import { withLinks } from "../../../parts/links.js";
import { loadPages, part } from "../../../parts/loading.js";
import { Table } from "../../../parts/table.js";
import { formatInstant } from "../../../texts/formats.js";
import { t } from "../../../texts/public/index.js";

await loadStyles(new URL("mailbox.css", import.meta.url));

/** @typedef {Mail["MailboxMessage"]} Message */

const TYPING_PAUSE_MS = 250;

/** @param {string} calendar */
const calendarLink = (calendar) => html`<div class="buttons">
  <a class="ds-button" data-variant="secondary" download=${t("mailbox.calendar_file")}
    href="data:text/calendar;charset=utf-8,${encodeURIComponent(calendar)}">${icon("download")}${t("mailbox.download")}</a></div>`;

/** @param {Message} message */
function openMessage({ subject, to, sent_at, text, calendar, files }) {
  const heading = facts([
    [t("mailbox.to"), to],
    [t("mailbox.time"), formatInstant(sent_at)],
    [t("mailbox.files"), files.join(", ")],
  ]);
  const view = () =>
    html`${heading}<p class="text-panel">${withLinks(text.trim())}</p>${calendar ? calendarLink(calendar) : nothing}`;
  return openDialog(subject, view, { isWide: true });
}

/** @param {Message} message */
const subjectCell = (
  message,
) => html`<button class="subject" type="button" @click=${() => openMessage(message)}>${message.subject}</button>
  ${message.calendar ? html`<span role="img" aria-label=${t("mailbox.calendar")}>${icon("calendar-days")}</span>` : nothing}`;

/** @type {Screen<PublicContext>} */
export default function mailbox() {
  if (!IS_DEMO) return () => deadEnd(t("frame.not_found"), t("frame.not_found_about"));
  let search = "";
  let total = 0;
  let timer = 0;
  const list = loadPages(async (cursor) => {
    const messages = await get("/mail/mailbox", { query: { search, limit: 25, cursor }, token: null });
    total = messages.total;
    return messages;
  });
  // A visitor asks for a code in another tab, and comes back for it.
  addEventListener("focus", () => list.reload());
  const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => {
    search = event.target.value.trim();
    clearTimeout(timer);
    timer = setTimeout(list.reloadChanged, TYPING_PAUSE_MS);
  };
  /** @type {Table<Message>} */
  const table = new Table({
    label: t("mailbox.title"),
    key: (message) => message.key,
    columns: [
      { label: t("mailbox.subject"), cell: subjectCell },
      { label: t("mailbox.to"), cell: (message) => message.to, onPhone: "unlabelled" },
      {
        label: t("mailbox.time"),
        cell: (message) => formatInstant(message.sent_at),
        onPhone: "unlabelled",
      },
    ],
    empty: empty(t("mailbox.none")),
  });
  const content = () => html`
    <div class="toolbar" role="search">
      <input class="ds-input" type="search" autocomplete="off" maxlength="100" @input=${onInput}
        aria-label=${t("mailbox.search")} placeholder=${t("mailbox.search")}>
      <p class="soft">${t("mailbox.search_hint")}</p>
    </div>
    ${part(list, ({ items, more }) => table.view(items, { more, total }))}`;
  const back = { label: t("frame.home"), address: "/" };
  return () => page({ title: t("mailbox.title"), subtitle: t("mailbox.about"), back }, card({}, content()));
}
