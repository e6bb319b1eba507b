/** The members who did not get a mailing, and the ways to reach them still. */

/** @import { Column } from "../../ui/table.js" */
/** @import { Mailing } from "./results.js" */
import { get, post } from "../../api/client.js";
import { compareTexts } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState } from "../../ui/layout.js";
import { confirmAndMutate, showErrorToast } from "../../ui/mutation.js";
import { joinShortPages } from "../../ui/pages.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { countMissed, countOf, describeReason } from "./results.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 100;

/** @typedef {Mail["MissedMember"] & {name: string | undefined, path: string}} Missed */

/** @type {Column<Missed>[]} */
const COLUMNS = [
  {
    label: t("mailings.missed.name"),
    cell: ({ path, name }) => (name ? html`<a href=${buildUrl(path)}>${name}</a>` : t("mailings.missed.elsewhere")),
  },
  {
    label: t("mailings.missed.why"),
    cell: ({ state, reason }) => html`${describeReason(reason)}
      ${state === "unknown" ? html`<small class="detail">${t("mailings.about.unknown")}</small>` : nothing}`,
  },
];

/**
 * The recipients of a consultation or a panel survey are secret, so they are not listed.
 * @param {Mailing} mailing
 */
const hasNames = (mailing) => !["consultation", "panel"].includes(mailing.kind);

/**
 * @param {Mailing} mailing
 * @param {string | undefined} cursor
 */
async function fetchMissed({ id: message_id, member_list }, cursor) {
  // The server drops those who have left the audience from each page.
  const readPage = joinShortPages(PAGE_ROWS, (pageCursor) =>
    get("/mail/messages/{message_id}/missed", {
      path: { message_id },
      query: { limit: PAGE_ROWS, cursor: pageCursor },
    }),
  );
  const { items, next } = await readPage(cursor);
  const kind = member_list === "prospects" ? "prospects" : "members";
  const body = { [kind]: items.map(({ id }) => id) };
  const people = await post("/membership/names/search", { body, purpose: storedText("purpose.missed") });
  const names = new Map(people.items.map(({ id, name }) => [id, name]));
  const members = items.map((recipient) => ({
    ...recipient,
    name: names.get(recipient.id),
    path: `/${kind}/${recipient.id}`,
  }));
  return { items: members.sort((a, b) => compareTexts(a.name ?? "", b.name ?? "")), next };
}

/** @param {Mailing} mailing */
async function resend({ id, kind }) {
  const warning = kind === "consultation" ? ` ${t("mailings.resend_consultation")}` : "";
  const question = {
    title: t("mailings.resend_ask"),
    message: t("mailings.resend_about") + warning,
    confirmLabel: t("mailings.resend"),
    isDestructive: false,
  };
  let isUnsent = false;
  await confirmAndMutate(question, async () => {
    const path = { message_id: id };
    const { recipients: count } = await post("/mail/messages/{message_id}/resend", { path, body: {} });
    isUnsent = !count;
    return count ? { successMessage: t("mailings.resend_done", { count }) } : undefined;
  });
  if (isUnsent) showErrorToast(t(kind === "fee_reminder" ? "fee_reminder.nobody" : "mailings.resend_nobody"));
}

/** The access log records each name that is read, so this list is not polled while the mailing is being sent. */
export class MissedCard {
  /** @param {() => Promise<Mailing>} readMailing */
  constructor(readMailing) {
    this.list = createPagedResource(async (cursor) => {
      const mailing = await readMailing();
      return hasNames(mailing) && countMissed(mailing) ? fetchMissed(mailing, cursor) : { items: [], next: null };
    });
    this.table = new Table({
      label: t("mailings.missed"),
      key: (member) => member.id,
      columns: COLUMNS,
      empty: html``,
    });
  }

  /** @param {Mailing} mailing */
  render(mailing) {
    const count = countMissed(mailing);
    if (!count) return nothing;
    const letters = button(t("letters.open"), buildUrl(`/mailings/${mailing.id}/letters`), { variant: "primary" });
    const actions = html`
      ${count > countOf(mailing, "unknown") ? button(t("mailings.resend"), () => resend(mailing)) : nothing}
      ${mailing.without_address ? letters : nothing}`;
    const list = renderResource(this.list, ({ items, loadMore }) => {
      const unlisted = loadMore ? 0 : count - items.length;
      const note = mailing.is_finished ? t("mailings.missed.others", { count: unlisted }) : t("mailings.missed.so_far");
      return html`${unlisted > 0 ? html`<p class="soft">${note}</p>` : nothing}${this.table.render(items, { loadMore })}`;
    });
    const content = hasNames(mailing) ? list : emptyState(t("mailings.missed.secret"));
    return card({ title: t("mailings.missed"), actions }, content);
  }
}
