/**
 * The card "Not reached" on a mailing's screen. It lists the missed recipients, whose e-mail was not sent or came back,
 * and lets the officer send it again or print letters. The recipients are members, or else prospects: people who have
 * shown interest in joining.
 *
 * A recipient in the state "unknown" is listed too, although their e-mail may have arrived. It is never sent again, so
 * that nobody gets it twice.
 */

/** @import { Column } from "../../ui/table.js" */
/** @import { Mailing } from "./results.js" */
import { get, lookUp, post } from "../../api/client.js";
import { compareTexts } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { joinShortPages } from "../../ui/pages.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { countInState, countMissed, describeReason } from "./results.js";
import { t } from "./texts/index.js";

const PAGE_ROWS = 100;

/**
 * `name` is undefined if the officer may not read it, because the person belongs to another unit. `path` is their page.
 * @typedef {Mail["MissedMember"] & {name: string | undefined, path: string}} Missed
 */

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
 * A consultation (a secret ballot) and a panel survey ask questions, and it is secret who was asked.
 * @param {Mailing} mailing
 */
const hasSecretRecipients = (mailing) => ["consultation", "panel"].includes(mailing.kind);

/**
 * Fetches a page of the missed recipients. The mail service has only their ids, so the names come from the register.
 * @param {Mailing} mailing
 * @param {string | undefined} cursor
 */
async function fetchMissed(mailing, cursor) {
  // The server drops those who have since moved or left from each page, so a page can be short although more follow.
  const fetchFullPage = joinShortPages(PAGE_ROWS, (pageCursor) =>
    get("/mail/messages/{message_id}/missed", {
      path: { message_id: mailing.id },
      query: { limit: PAGE_ROWS, cursor: pageCursor },
    }),
  );
  const { items: recipients, next } = await fetchFullPage(cursor);
  const collection = mailing.member_list === "prospects" ? "prospects" : "members";
  const body = { [collection]: recipients.map(({ id }) => id) };
  // The server logs each name that is read, with this purpose.
  const people = await lookUp("/membership/names/search", { body, purpose: storedText("purpose.missed") });
  const namesById = new Map(people.items.map(({ id, name }) => [id, name]));
  const rows = recipients.map((recipient) => ({
    ...recipient,
    name: namesById.get(recipient.id),
    path: `/${collection}/${recipient.id}`,
  }));
  rows.sort((a, b) => compareTexts(a.name ?? "", b.name ?? ""));
  return { items: rows, next };
}

/**
 * Asks, and then sends the mailing again to those of the missed recipients who can be reached now.
 * @param {Mailing} mailing
 */
function resend({ id, kind }) {
  const warning = kind === "consultation" ? ` ${t("mailings.resend_consultation")}` : "";
  const question = {
    title: t("mailings.resend_ask"),
    message: t("mailings.resend_about") + warning,
    confirmLabel: t("mailings.resend"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    const path = { message_id: id };
    const { recipients: count } = await post("/mail/messages/{message_id}/resend", { path, body: {} });
    if (count) return { successMessage: t("mailings.resend_done", { count }) };
    const nobody = t(kind === "fee_reminder" ? "fee_reminder.nobody" : "mailings.resend_nobody");
    return { successMessage: nobody, isIncomplete: true };
  });
}

/** @param {Mailing} mailing */
function renderActions(mailing) {
  const resendableCount = countMissed(mailing) - countInState(mailing, "unknown");
  // These members have no working e-mail address, and can get a letter instead.
  const letterCount = mailing.without_address;
  const lettersUrl = buildUrl(`/mailings/${mailing.id}/letters`);
  return html`
      ${resendableCount > 0 ? button(t("mailings.resend"), () => resend(mailing)) : nothing}
      ${letterCount ? button(t("letters.open"), lettersUrl, { variant: "primary" }) : nothing}`;
}

/**
 * Explains why the complete list has fewer rows than the mailing has missed recipients, if it has. Once the mailing is
 * finished, the others have moved or left. Before that, the list is simply behind, because it is not polled.
 * @param {Mailing} mailing
 * @param {number} rowCount
 */
function renderUnlistedNote(mailing, rowCount) {
  const count = countMissed(mailing) - rowCount;
  if (count <= 0) return nothing;
  const note = mailing.is_finished ? t("mailings.missed.others", { count }) : t("mailings.missed.so_far");
  return html`<p class="soft">${note}</p>`;
}

/** Create the card once for a screen, and call `render` each time that the screen is rendered. */
export class MissedCard {
  /** @param {() => Promise<Mailing>} fetchMailing */
  constructor(fetchMailing) {
    this.list = createPagedResource(async (cursor) => {
      const mailing = await fetchMailing();
      if (hasSecretRecipients(mailing) || !countMissed(mailing)) return { items: [], next: null };
      return fetchMissed(mailing, cursor);
    });
    this.table = new Table({
      label: t("mailings.missed"),
      key: (recipient) => recipient.id,
      columns: COLUMNS,
      empty: html``,
    });
  }

  /** @param {Mailing} mailing */
  render(mailing) {
    if (!countMissed(mailing)) return nothing;
    const content = hasSecretRecipients(mailing) ? emptyState(t("mailings.missed.secret")) : this.#renderList(mailing);
    return card({ title: t("mailings.missed"), actions: renderActions(mailing) }, content);
  }

  /** @param {Mailing} mailing */
  #renderList(mailing) {
    return renderResource(this.list, ({ items, loadMore }) => {
      const isComplete = !loadMore;
      const note = isComplete ? renderUnlistedNote(mailing, items.length) : nothing;
      return html`${note}${this.table.render(items, { loadMore })}`;
    });
  }
}
