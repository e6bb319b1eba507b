/** The reports of conversations that count, the latest day first. */

/** @import { Report } from "./report_form.js" */
import { get } from "../../../api/client.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, emptyState } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { createPagedResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";
import { openReportForm, voidReport } from "./report_form.js";

/** @param {Report} report */
function renderButtons(report) {
  const description = t("reports.about", { count: report.count, day: formatDay(report.held_on) });
  const question = { title: t("reports.void_title", { about: description }), message: t("reports.void_about") };
  const strike = () =>
    confirmAndMutate({ ...question, confirmLabel: t("reports.void") }, async () => {
      await voidReport(report.id);
      return { successMessage: t("reports.voided"), rowId: report.id };
    });
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: description });
  // A volunteer's conversation at a door belongs to a visit, which only the volunteer can describe.
  const correct =
    report.arena === "door" && report.logged_by
      ? nothing
      : button(t("reports.correct"), () => openReportForm(report), options);
  return html`${correct}${button(t("reports.void"), strike, options)}`;
}

/**
 * Starts to load the reports, and returns the function that renders them.
 * @param {string} unit
 * @param {() => Promise<string | undefined>} fetchWorkplaceName Limits the list to one workplace.
 */
export function createReportList(unit, fetchWorkplaceName = async () => undefined) {
  const reports = createPagedResource(async (cursor) => {
    const workplace = await fetchWorkplaceName();
    return get("/campaign/conversations", { query: { unit, workplace, voided: false, limit: 25, cursor } });
  });
  /** @param {Report} report */
  const renderPlaceCell = (report) =>
    html`${report.workplace ?? t(`goals.name.${report.arena}`)}
      ${report.unit === unit ? nothing : html`<small class="detail">${unitName(report.unit)}</small>`}`;
  /** @type {Table<Report>} */
  const table = new Table({
    label: t("reports.title"),
    key: (report) => report.id,
    empty: emptyState(t("reports.none")),
    columns: [
      { label: t("reports.day"), cell: (report) => formatDay(report.held_on) },
      { label: t("reports.arena"), cell: renderPlaceCell, onPhone: "unlabelled" },
      { label: t("doors.conversations"), cell: (report) => formatNumber(report.count), isNumber: true },
      { cell: renderButtons },
    ],
  });
  return () => renderResource(reports, ({ items, loadMore }) => table.render(items, { loadMore }));
}
