/** The last two steps: what the file would do, and what it did. */

/** @import { Import, Show } from "./imports.js" */
import { download, post } from "../../../api/client.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { coverageIn, renderCoverageAlerts, renderCoverageFields } from "./coverage.js";
import { createFindingCards } from "./findings.js";
import { IMPORT_PURPOSE, pathOf, renderCancelButton, renderProblemAlert } from "./imports.js";
import { createRowsCard } from "./rows.js";

/** @param {Import} upload */
const summary = ({ counts }) =>
  t("import.summary", {
    created: formatNumber(counts.created),
    changed: formatNumber(counts.changed),
    ended: formatNumber(counts.ended),
    unchanged: formatNumber(counts.unchanged),
  });

/** @param {Import} upload */
const forecast = (upload) =>
  upload.mailed ? `${summary(upload)} ${t("notices.mailed", { count: upload.mailed })}` : summary(upload);

/** @param {Import} upload */
function renderRejectedNotice(upload) {
  const count = upload.counts.rejected;
  const options = { ...pathOf(upload), query: { language }, purpose: IMPORT_PURPOSE };
  const save = () => download("/membership/imports/{import_id}/rejected.csv", options, t("import.rejected_name"));
  if (!count) return nothing;
  return html`<div class="heading text-panel import-rejected"><p>${t("import.rejected", { count })}</p>
    ${button(t("import.download"), () => runMutation(save), { icon: "download" })}</div>`;
}

/** @param {Import} upload */
const renderManyEnded = ({ counts, members }) => html`<p class="ds-alert" data-color="danger">
  ${t("import.ends_many", { ended: formatNumber(counts.ended), members: formatNumber(members) })}</p>`;

/**
 * Applies the import after a confirmation. If it ends many memberships, the user must type how many.
 * @param {Import} upload
 */
async function apply(upload) {
  const title = t("import.apply_title");
  const action = t("import.apply");
  const consequence = `${forecast(upload)} ${t("import.final")}`;
  await openFormDialog({
    title,
    submitLabel: action,
    fields: (fields) => html`${upload.ends_many ? renderManyEnded(upload) : nothing}<p>${consequence}</p>
      ${upload.ends_many ? fields.input("ended", t("import.type_ended")) : nothing}${renderCoverageFields(upload, fields)}`,
    save: async (values) => {
      const ended = upload.ends_many ? Number(values.text("ended").replace(/\s/g, "")) : upload.counts.ended;
      if (ended !== upload.counts.ended) throw new ValidationError({ ended: t("import.wrong_ended") });
      const body = { ended, ...coverageIn(upload, values) };
      await post("/membership/imports/{import_id}/apply", { ...pathOf(upload), body });
    },
  });
}

/**
 * The page's heading says how much of the file can be imported, and has the button.
 * @param {Import} upload
 */
export function previewHeading(upload) {
  const { created, changed, ended, rejected } = upload.counts;
  const count = created + changed + ended;
  const good = formatNumber(upload.rows - rejected);
  const all = formatNumber(upload.rows);
  const title = rejected ? t("import.some_fit", { good, all }) : t("import.all_fit", { count: upload.rows });
  const label = t(count === created ? "import.apply_members" : "import.apply_rows", { count });
  // Even a file that changes no member can be applied, because it says who is missing and what the fee system has got.
  const canApply = upload.is_mine && upload.rows > rejected && !upload.open_questions;
  return {
    title: count || rejected ? title : t("import.no_changes"),
    subtitle: `${t("import.nothing_yet")} ${forecast(upload)}`,
    actions: canApply
      ? button(count ? label : t("import.apply"), () => apply(upload), { variant: "primary" })
      : nothing,
  };
}

/**
 * Returns the function that renders the preview.
 * @param {Import} upload
 * @param {Show} show
 * @param {() => void} back Returns to the columns.
 */
export function createPreviewStep(upload, show, back) {
  const renderFindings = createFindingCards(upload, { show, back });
  const renderRows = createRowsCard(upload);
  const columns = upload.is_mine ? button(t("import.change_columns"), back) : html`<p>${t("import.not_mine")}</p>`;
  const count = upload.open_questions;
  const open = html`<p class="ds-alert" data-color="warning">${t("import.open_questions", { count })}</p>`;
  return () => html`${count ? open : nothing}${upload.ends_many ? renderManyEnded(upload) : nothing}${renderCoverageAlerts(upload)}
    ${renderFindings()}${renderRejectedNotice(upload)}
    <div class="buttons">${columns}${renderCancelButton(upload)}</div>${renderRows()}`;
}

/**
 * Returns the function that renders what an import did, also one that stopped halfway.
 * @param {Import} upload
 */
export function createResultStep(upload) {
  const renderFindings = createFindingCards(upload);
  const renderRows = createRowsCard(upload);
  const isWhole = upload.status === "applied";
  const partly = t("import.partly", { done: formatNumber(upload.rows_done), count: upload.rows });
  return () =>
    html`${card(
      { title: t(isWhole ? "import.done" : "import.stopped") },
      html`${renderProblemAlert(upload)}<p><b>${summary(upload)}</b> ${isWhole ? nothing : partly}</p>${renderRejectedNotice(upload)}
      <p class="soft">${t("import.expires", { day: formatDay(upload.expires_at) })}</p>
      <div class="buttons">${button(t("import.to_overview"), buildUrl("/"), { variant: "primary" })}
        ${button(t("import.to_members"), buildUrl("/members"))}${button(t("import.to_fees"), buildUrl("/fees"))}</div>`,
    )}${renderFindings()}${renderRows()}`;
}
