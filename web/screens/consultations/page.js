/** A unit's consultations, with those first that wait for its board's answer. */

/** @import { Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { coverTile } from "../../parts/cover.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page, rows, total } from "../../parts/layout.js";
import { load, loadPages, part } from "../../parts/loading.js";
import { listMenu } from "../../parts/menus.js";
import { Table } from "../../parts/table.js";
import { loadBranchNames, unitName } from "../../parts/unit_name.js";
import { askMembers } from "../../subjects/consultations/asking.js";
import { formatDay } from "../../texts/formats.js";
import { readUnanswered } from "./count.js";
import { dueTag, statusTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ConsultationResponse"]} Consultation */

/** @param {Consultation} consultation */
const link = ({ id, question }) => html`<a href=${addressOf(`/consultations/${id}`)}>${question}</a>`;

/** The questions of the units below are a list of their own. @param {boolean} isLocal */
const chooseList = (isLocal) =>
  html`<div class="toolbar">${listMenu(t("frame.list"), [
    { label: t("consultations.list.own"), address: addressOf("/consultations"), isCurrent: !isLocal },
    {
      label: t("consultations.list.local"),
      address: addressOf("/consultations", { list: "local" }),
      isCurrent: isLocal,
    },
  ])}</div>`;

/** @param {Consultation[]} unanswered */
function unansweredCard(unanswered) {
  const { length: count } = unanswered;
  const entries = unanswered.map((consultation) => ({
    lead: coverTile(consultation.question, "megaphone"),
    title: link(consultation),
    end: dueTag(consultation),
  }));
  const about = total(count, t("consultations.unanswered_about", { count }));
  return count ? card({ title: t("consultations.unanswered") }, [about, rows(entries)]) : nothing;
}

/** @type {Screen} */
export default function consultations({ unit, query }) {
  const local = unit.kind === "party" || unit.kind === "district" ? query.get("list") === "local" : undefined;
  loadBranchNames();
  const unanswered = load(() => readUnanswered(unit));
  const list = loadPages((cursor) => get("/campaign/consultations", { query: { unit: unit.code, local, cursor } }));
  /** @type {Table<Consultation>} */
  const table = new Table({
    label: t("consultations.list.own"),
    key: ({ id }) => id,
    empty: empty(local ? t("consultations.none_local") : t("consultations.none", { button: t("consultations.new") })),
    columns: [
      { label: t("consultations.question"), cell: link },
      { label: t("consultations.asked_by"), cell: (consultation) => unitName(consultation.unit) },
      {
        label: t("consultations.last_day"),
        cell: (consultation) => (consultation.status === "draft" ? null : formatDay(consultation.closes_at)),
      },
      {
        label: t("consultations.status"),
        cell: (consultation) => statusTag(consultation.board_answer ? { status: "answered" } : consultation),
        onPhone: "unlabelled",
      },
    ],
  });
  const actions = button(t("consultations.new"), () => askMembers(unit), { variant: "primary", icon: "plus" });
  const content = () => part(list, ({ items, more }) => table.view(items, { more }));
  return () =>
    page({ title: t("consultations.title"), actions }, [
      unansweredCard(unanswered.value ?? []),
      local === undefined ? nothing : chooseList(local),
      card({}, content()),
    ]);
}
