/** A unit's mailings and invitations, with their results. */

/** @import { Screen } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Mailing } from "./results.js" */
import { get } from "../../api/client.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import {
  countInState,
  isSending,
  mailingTitle,
  pollWhile,
  renderMailingStatus,
  sendingTimeOf,
  withUnitName,
} from "./results.js";
import { t } from "./texts/index.js";

/**
 * Names the kind and the sender, unless it is a mailing of the screen's unit.
 * @type {(mailing: Mailing, unit: string) => unknown}
 */
function renderNameCell(mailing, unit) {
  const kind = mailing.subject && mailing.kind !== "mailing" && t(`mail.kind.${mailing.kind}`);
  const details = [kind, mailing.unit !== unit && mailing.unit_name].filter(Boolean).join(" · ");
  return html`<a href=${buildUrl(`/mailings/${mailing.id}`)}>${mailingTitle(mailing)}</a>
    ${details ? html`<small class="detail">${details}</small>` : nothing}`;
}

/** @type {(unit: string) => Column<Mailing>[]} */
const columnsFor = (unit) => [
  { label: t("mailings.subject"), cell: (mailing) => renderNameCell(mailing, unit) },
  { label: t("mailings.when"), cell: (mailing) => formatInstant(sendingTimeOf(mailing)) },
  { label: t("mailings.state.sent"), cell: (mailing) => formatNumber(countInState(mailing, "sent")), isNumber: true },
  { label: t("mailings.status"), cell: renderMailingStatus },
];

/** @type {Screen} */
export default function mailings({ unit }) {
  const list = createPagedResource(async (cursor) => {
    const { items, next } = await get("/mail/messages", { query: { unit: unit.code, limit: 50, cursor } });
    return { items: await Promise.all(items.map(withUnitName)), next };
  });
  pollWhile(list, () => list.value?.items.some(isSending));
  const table = new Table({
    label: t("mailings.title"),
    key: (mailing) => mailing.id,
    columns: columnsFor(unit.code),
    empty: emptyState(t("mailings.none")),
  });
  const actions = button(t("mailings.new"), buildUrl("/mailings/new"), { variant: "primary", icon: "plus" });
  const renderContent = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () => page({ title: t("mailings.title"), actions }, card({}, renderContent()));
}
