/** A unit's consultations, with those first that wait for its board's answer. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { askMembers } from "../../features/consultations/asking.js";
import { formatDay } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, itemList, page, total } from "../../ui/layout.js";
import { listMenu } from "../../ui/menus.js";
import { createPagedResource, createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { loadBranchNames, unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { fetchUnanswered } from "./count.js";
import { renderConsultationStatusTag, renderDueTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ConsultationResponse"]} Consultation */

/** @param {Consultation} consultation */
const renderLink = ({ id, question }) => html`<a href=${buildUrl(`/consultations/${id}`)}>${question}</a>`;

/**
 * The questions of the units below are a list of their own.
 * @param {boolean} isLocal
 */
const renderListMenu = (isLocal) =>
  html`<div class="toolbar">${listMenu(t("shell.list"), [
    { label: t("consultations.list.own"), href: buildUrl("/consultations"), isCurrent: !isLocal },
    {
      label: t("consultations.list.local"),
      href: buildUrl("/consultations", { list: "local" }),
      isCurrent: isLocal,
    },
  ])}</div>`;

/** @param {Consultation[]} unanswered */
function renderUnansweredCard(unanswered) {
  const { length: count } = unanswered;
  const entries = unanswered.map((consultation) => ({
    leading: coverTile(consultation.question, "megaphone"),
    title: renderLink(consultation),
    trailing: renderDueTag(consultation),
  }));
  const summary = total(count, t("consultations.unanswered_about", { count }));
  return count ? card({ title: t("consultations.unanswered") }, [summary, itemList(entries)]) : nothing;
}

/** @type {Screen} */
export default function consultations({ unit, query }) {
  const local = unit.kind === "party" || unit.kind === "district" ? query.get("list") === "local" : undefined;
  loadBranchNames();
  const unanswered = createResource(() => fetchUnanswered(unit));
  const list = createPagedResource((cursor) =>
    get("/campaign/consultations", { query: { unit: unit.code, local, cursor } }),
  );
  /** @type {Table<Consultation>} */
  const table = new Table({
    label: t(local ? "consultations.list.local" : "consultations.list.own"),
    key: ({ id }) => id,
    empty: emptyState(
      local ? t("consultations.none_local") : t("consultations.none", { button: t("consultations.new") }),
    ),
    columns: [
      { label: t("consultations.question"), cell: renderLink },
      { label: t("consultations.asked_by"), cell: (consultation) => unitName(consultation.unit) },
      {
        label: t("consultations.last_day"),
        cell: (consultation) => (consultation.status === "draft" ? null : formatDay(consultation.closes_at)),
      },
      {
        label: t("consultations.status"),
        cell: (consultation) =>
          renderConsultationStatusTag(consultation.board_answer ? { status: "answered" } : consultation),
        onPhone: "unlabelled",
      },
    ],
  });
  const actions = button(t("consultations.new"), () => askMembers(unit), { variant: "primary", icon: "plus" });
  const renderContent = () => renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }));
  // The card is usually absent, so it shows no "Loading". If the list has failed too, one warning is enough.
  const renderUnanswered = () =>
    unanswered.error && !list.error
      ? renderResource(unanswered, renderUnansweredCard)
      : renderUnansweredCard(unanswered.value ?? []);
  return () =>
    page({ title: t("consultations.title"), actions }, [
      renderUnanswered(),
      local === undefined ? nothing : renderListMenu(local),
      card({}, renderContent()),
    ]);
}
