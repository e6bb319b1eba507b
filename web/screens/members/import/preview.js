/**
 * The last two steps of the wizard that imports a spreadsheet of members: the preview of what the file would change in
 * the member register, and the result once it has been applied.
 *
 * `upload` is the import (`import` is a reserved word). Only its uploader (`is_mine`) can change or apply it.
 *
 * - The file has `rows` rows. `counts` says how many of them create a member, change one, end a membership, change
 *   nothing, or are rejected as invalid.
 * - "Findings" are the server's warnings, rejections and questions about the file, such as which branch a misspelt name
 *   means. The uploader answers the questions in the findings' cards. `open_questions` counts those that still need it.
 * - `ends_many` warns that the file ends at least a tenth of the `members` current memberships, so it may be the wrong file.
 * - "Coverage" is whether the file lacks current members, or seems to be for another year. If so, the preview has an alert,
 *   and the confirmation has a checkbox whose answer is sent to the server.
 */

/** @import { Import, ShowImport } from "./imports.js" */
import { download, post } from "../../../api/client.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { fetchTable, renderEncodings } from "./columns.js";
import { readCoverageFields, renderCoverageAlerts, renderCoverageFields } from "./coverage.js";
import { createFindingCards } from "./findings.js";
import { IMPORT_PURPOSE, importPathOption, renderCancelButton, renderProblemAlert } from "./imports.js";
import { createRowsCard } from "./rows.js";

/** @param {Import} upload */
const formatCounts = ({ counts }) =>
  t("import.summary", {
    created: formatNumber(counts.created),
    changed: formatNumber(counts.changed),
    ended: formatNumber(counts.ended),
    unchanged: formatNumber(counts.unchanged),
  });

/**
 * Says what applying would do, including how many members would get an e-mail that their membership has changed.
 *
 * @param {Import} upload
 */
function formatForecast(upload) {
  const recipientCount = upload.mailed;
  if (!recipientCount) return formatCounts(upload);
  return `${formatCounts(upload)} ${t("notices.mailed", { count: recipientCount })}`;
}

/**
 * Offers the rejected rows as a file, which the user can correct and upload again.
 *
 * @param {Import} upload
 */
function renderRejectedNotice(upload) {
  const count = upload.counts.rejected;
  if (!count) return nothing;
  // Members see the purpose in the log of who has read their details.
  const options = { ...importPathOption(upload), query: { language }, purpose: IMPORT_PURPOSE };
  const downloadRows = () =>
    download("/membership/imports/{import_id}/rejected.csv", options, t("import.rejected_name"));
  return html`<div class="heading text-panel import-rejected"><p>${t("import.rejected", { count })}</p>
    ${button(t("import.download"), () => runMutation(downloadRows), { icon: "download" })}</div>`;
}

/** @param {Import} upload */
function renderEndsManyAlert({ ends_many, counts, members }) {
  if (!ends_many) return nothing;
  return html`<p class="ds-alert" data-color="danger">
  ${t("import.ends_many", { ended: formatNumber(counts.ended), members: formatNumber(members) })}</p>`;
}

/** @param {Import} upload */
function renderOpenQuestionsAlert({ open_questions: count }) {
  if (!count) return nothing;
  return html`<p class="ds-alert" data-color="warning">${t("import.open_questions", { count })}</p>`;
}

/**
 * Applies the import after a confirmation. If it ends many memberships, the user must type how many.
 *
 * @param {Import} upload
 */
async function confirmAndApply(upload) {
  const endedCount = upload.counts.ended;
  const consequence = `${formatForecast(upload)} ${t("import.final")}`;
  await openFormDialog({
    title: t("import.apply_title"),
    submitLabel: t("import.apply"),
    fields: (fields) => {
      const endedCountField = upload.ends_many ? fields.input("ended", t("import.type_ended")) : nothing;
      return html`${renderEndsManyAlert(upload)}<p>${consequence}</p>
      ${endedCountField}${renderCoverageFields(upload, fields)}`;
    },
    save: async (values) => {
      if (upload.ends_many) {
        const typedCount = Number(values.text("ended").replace(/\s/g, "")); // "1 200" is 1200.
        if (typedCount !== endedCount) throw new ValidationError({ ended: t("import.wrong_ended") });
      }
      const body = { ended: endedCount, ...readCoverageFields(upload, values) };
      await post("/membership/imports/{import_id}/apply", { ...importPathOption(upload), body });
    },
  });
}

/** @param {Import} upload */
const countChangingRows = ({ counts }) => counts.created + counts.changed + counts.ended;

/**
 * Says how much of the file can be imported.
 *
 * @param {Import} upload
 */
function previewTitle(upload) {
  const { rows, counts } = upload;
  if (counts.rejected)
    return t("import.some_fit", { good: formatNumber(rows - counts.rejected), all: formatNumber(rows) });
  if (countChangingRows(upload)) return t("import.all_fit", { count: rows });
  return t("import.no_changes");
}

/** @param {Import} upload */
function applyLabel(upload) {
  const count = countChangingRows(upload);
  // A file that changes no member is still worth applying, since the server then notes which members the file lacks.
  if (!count) return t("import.apply");
  const onlyCreatesMembers = count === upload.counts.created;
  return t(onlyCreatesMembers ? "import.apply_members" : "import.apply_rows", { count });
}

/**
 * Returns the page's heading during the preview, with the button that applies the import.
 *
 * @param {Import} upload
 */
export function previewHeading(upload) {
  const hasValidRows = upload.rows > upload.counts.rejected;
  const canApply = upload.is_mine && hasValidRows && !upload.open_questions;
  return {
    title: previewTitle(upload),
    subtitle: `${t("import.nothing_yet")} ${formatForecast(upload)}`,
    actions: canApply ? button(applyLabel(upload), () => confirmAndApply(upload), { variant: "primary" }) : nothing,
  };
}

/**
 * Starts to load the findings and the rows, and returns the function that renders the preview.
 *
 * @param {Import} upload
 * @param {ShowImport} showImport Gives the page the updated import, after an answer has started a new preview.
 * @param {() => void} backToColumns Returns to the step in which the user says what each column holds.
 */
export function createPreviewStep(upload, showImport, backToColumns) {
  const renderFindings = createFindingCards(upload, { showImport, backToColumns });
  const renderRows = createRowsCard(upload);
  const table = upload.is_mine ? createStaticResource(() => fetchTable(upload)) : null;
  const renderLetters = () =>
    table ? renderResource(table, (loaded) => renderEncodings(upload, loaded, showImport)) : nothing;
  const backButtonOrNotice = upload.is_mine
    ? button(t("import.change_columns"), backToColumns)
    : html`<p>${t("import.not_mine")}</p>`;
  return () => html`${renderOpenQuestionsAlert(upload)}${renderEndsManyAlert(upload)}${renderCoverageAlerts(upload)}
    ${renderLetters()}${renderFindings()}${renderRejectedNotice(upload)}
    <div class="buttons">${backButtonOrNotice}${renderCancelButton(upload)}</div>${renderRows()}`;
}

/**
 * Says what the import did. If it failed or was cancelled halfway, its first `rows_done` rows stay imported.
 *
 * @param {Import} upload
 */
function renderResultCard(upload) {
  const hasFinished = upload.status === "applied";
  const progress = { done: formatNumber(upload.rows_done), count: upload.rows };
  const stoppedNote = hasFinished ? nothing : t("import.partly", progress);
  return card(
    { title: t(hasFinished ? "import.done" : "import.stopped") },
    html`${renderProblemAlert(upload)}<p><b>${formatCounts(upload)}</b> ${stoppedNote}</p>${renderRejectedNotice(upload)}
      <p class="soft">${t("import.expires", { day: formatDay(upload.expires_at) })}</p>
      <div class="buttons">${button(t("import.to_overview"), buildUrl("/"), { variant: "primary" })}
        ${button(t("import.to_members"), buildUrl("/members"))}${button(t("import.to_fees"), buildUrl("/fees"))}</div>`,
  );
}

/**
 * Starts to load the findings and the rows, and returns the function that renders the result.
 *
 * @param {Import} upload
 */
export function createResultStep(upload) {
  const renderFindings = createFindingCards(upload);
  const renderRows = createRowsCard(upload);
  return () => html`${renderResultCard(upload)}${renderFindings()}${renderRows()}`;
}
