/** The member panel's waves, and the form that plans one. */

/** @import { Screen } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { addDays, capitalise, formatDate, formatDay, formatNumber, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { renderConsultationStatusTag } from "./status.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["WaveResponse"]} Wave */

const OPEN_DAYS = 14;

/** @param {Wave} wave */
export function statusOf({ opens_on, closes_on, closed_on }) {
  if (closed_on || closes_on < today()) return "closed";
  return opens_on > today() ? "planned" : "open";
}

function plan() {
  const name = capitalise(formatDate(today(), { month: "long", year: "numeric" }));
  const days = { type: "date", min: today(), max: addDays(today(), 360) };
  return openFormDialog({
    title: t("panel.new"),
    submitLabel: t("panel.plan"),
    limits: limits.WaveRequest,
    fields: (fields) => html`${fields.input("name", t("panel.name"), { value: name })}
      <div class="columns">
        ${fields.input("opens_on", t("panel.opens_on"), { ...days, value: today() })}
        ${fields.input("closes_on", t("consultations.last_day"), { ...days, value: addDays(today(), OPEN_DAYS), errorMessage: t("panel.closes_invalid") })}
      </div>
      <p class="soft">${t("panel.plan_about")}</p>`,
    save: async ({ id, text }) => {
      const body = { id, name: text("name"), opens_on: text("opens_on"), closes_on: text("closes_on") };
      await post("/membership/panel/waves", { body });
      return { successMessage: t("panel.planned"), goTo: buildUrl(`/consultations/panel/${id}`) };
    },
  });
}

/** @type {Screen} */
export default function panel() {
  const list = createPagedResource((cursor) => get("/membership/panel/waves", { query: { cursor } }));
  /** @type {Table<Wave>} */
  const table = new Table({
    label: t("goals.waves"),
    key: ({ id }) => id,
    empty: emptyState(t("panel.none")),
    columns: [
      {
        label: t("panel.wave"),
        cell: ({ id, name }) => html`<a href=${buildUrl(`/consultations/panel/${id}`)}>${name}</a>`,
      },
      { label: t("panel.opens_on"), cell: (wave) => formatDay(wave.opens_on) },
      { label: t("panel.invited"), cell: (wave) => formatNumber(wave.invited), isNumber: true },
      { label: t("consultations.answers"), cell: (wave) => formatNumber(wave.answered), isNumber: true },
      { label: t("consultations.status"), cell: (wave) => renderConsultationStatusTag({ status: statusOf(wave) }) },
    ],
  });
  const actions = button(t("panel.new"), plan, { variant: "primary", icon: "plus" });
  const renderContent = () => html`<p class="soft">${t("panel.about")}</p>
    ${renderResource(list, ({ items, loadMore }) => table.render(items, { loadMore }))}`;
  return () =>
    page({ title: t("consultations.title"), tabTitle: t("panel.title"), actions }, card({}, renderContent()));
}
