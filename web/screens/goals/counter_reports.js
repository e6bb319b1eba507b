/**
 * The reports on the page of a goal that counts one of the party's own counters, such as leaflets. An officer can add a
 * report, and void one. Such a goal's `counts` is "own." and the counter's key.
 */

/** @import { Content, Context } from "../../types.js" */
/** @import { GoalPage } from "./detail.js" */
import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { formatDay, formatNumber, thisYear, today } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createPagedResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { rightsOf } from "./targets/rights.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["CounterReportResponse"]} Report */
/**
 * The reports that the page lists.
 * @typedef {{counter: string, unit: string, from: string, to: string}} Selection
 */

/** @param {string} report_id */
const voidReport = (report_id) => post("/campaign/counter-reports/{report_id}/void", { path: { report_id }, body: {} });

/**
 * The day must be in the year on screen. Otherwise the report would not appear in the list, and might be entered again.
 * @param {Selection} selection
 */
function openReportForm({ counter, unit, from, to }) {
  const isThisYear = today() <= to;
  const lastDay = isThisYear ? today() : to;
  return openFormDialog({
    title: t("counter_reports.add"),
    limits: limits.CounterReportRequest,
    fields: (fields) => html`
      <div class="columns">
        ${fields.input("count", translate(programme.counters[counter]?.name), { type: "number" })}
        ${fields.input("day", t("counter_reports.day"), { type: "date", value: lastDay, min: from, max: lastDay })}
      </div>`,
    save: async (values) => {
      const body = { id: values.id, counter, unit, day: values.text("day"), count: values.number("count") };
      await post("/campaign/counter-reports", { body });
      const successMessage = t("counter_reports.added", { number: formatNumber(body.count) });
      return { successMessage, undo: () => voidReport(body.id) };
    },
  });
}

/** @param {Report} report */
function renderVoidButton(report) {
  const about = t("counter_reports.about", { number: formatNumber(report.count), day: formatDay(report.day) });
  const question = {
    title: t("counter_reports.void_title", { about }),
    message: t("counter_reports.void_about"),
    confirmLabel: t("counter_reports.void"),
  };
  const strike = () =>
    confirmAndMutate(question, async () => {
      await voidReport(report.id);
      return { successMessage: t("counter_reports.voided"), rowId: report.id };
    });
  return button(t("counter_reports.void"), strike, { variant: "tertiary", ariaContext: about });
}

/**
 * Returns the function that renders the card, which is nothing for any other goal, and for other officers.
 * @param {Context} context
 * @param {GoalPage} page
 * @returns {() => Content}
 */
export function createCounterReportsView(context, { scoreboard: { unit, year }, goal }) {
  const [source, counter = ""] = goal.counts.split(".");
  const mayReport = context.session.scopes.includes("campaign:counters") && rightsOf(context).isWithinReach;
  if (source !== "own" || !mayReport || year > thisYear()) return () => nothing;

  const selection = { counter, unit, from: `${year}-01-01`, to: `${year}-12-31` };
  const reports = createPagedResource((cursor) =>
    get("/campaign/counter-reports", { query: { ...selection, voided: false, limit: 10, cursor } }),
  );
  /** @param {Report} report */
  const renderDay = (report) =>
    html`${formatDay(report.day)}${report.unit === unit ? nothing : html`<small class="detail">${unitName(report.unit)}</small>`}`;
  /** @type {Table<Report>} */
  const table = new Table({
    label: t("counter_reports.title"),
    key: (report) => report.id,
    empty: emptyState(t("counter_reports.none")),
    columns: [
      { label: t("counter_reports.day"), cell: renderDay },
      {
        label: translate(programme.counters[counter]?.name),
        cell: (report) => formatNumber(report.count),
        isNumber: true,
      },
      { cell: renderVoidButton },
    ],
  });
  const addButton = button(t("counter_reports.add"), () => openReportForm(selection), {
    icon: "plus",
    variant: "primary",
  });
  const heading = { title: t("counter_reports.title"), actions: goal.status === "closed" ? null : addButton };
  const renderList = () => renderResource(reports, ({ items, loadMore }) => table.render(items, { loadMore }));
  return () => card(heading, renderList());
}
