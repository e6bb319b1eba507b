/**
 * What the service has found in an imported file. A finding covers all rows with the same cause, and is a warning, a
 * rejection or a question. A question has `choices`, and `is_open` until the registrar has answered it.
 */

/** @import { IconName } from "../../../types.js" */
/** @import { Import, ShowImport } from "./imports.js" */
import { get, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { formatNumber } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { openDialog } from "../../../ui/dialog.js";
import { html, nothing } from "../../../ui/html.js";
import { icon } from "../../../ui/icon.js";
import { button, card, itemList } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { importPathOption } from "./imports.js";
import { createRowsResource, createRowsTable, rowLabel } from "./rows.js";

/** @typedef {Membership["ImportFinding"]} Finding */
/**
 * `showImport` displays a new preview, and `backToColumns` returns to the choice of columns.
 * @typedef {{showImport: ShowImport, backToColumns: () => void}} PreviewCallbacks
 */

/** @type {Record<string, IconName>} */
const ICONS = {
  unit: "network",
  association: "network",
  roles: "circle-user",
  email: "mail",
  refuses_mail: "mail",
  has_bounced: "mail",
  refuses_calls: "phone",
  phone: "phone",
  paid_until: "calendar-days",
  joined_on: "calendar-days",
  left_on: "log-out",
  reason: "log-out",
  "union.organisation": "key-round",
};
const MAX_NAMED_HOLDERS = 2;
const MAX_EXPLAINED_CHOICES = 3;

/**
 * @param {Import} upload
 * @param {Finding} finding
 */
function showRows(upload, finding) {
  const renderRows = createRowsTable(upload, { finding: finding.id }, finding.title, finding.rows, finding.field);
  return openDialog(finding.title, renderRows, { isWide: true });
}

/** @param {Finding} finding */
function examplesOf({ examples, more_examples, field }) {
  const texts = examples.map(({ text, rows: count }) =>
    field === "association" ? `${text} (${formatNumber(count)})` : t("import.quoted", { text }),
  );
  const list = texts.join(", ");
  return more_examples ? t("import.and_more", { list, count: more_examples }) : list;
}

/**
 * Returns the function that renders the line below a question. A question about roles also names their first holders.
 * @param {Import} upload
 * @param {Finding} finding
 */
function createQuestionDescription(upload, finding) {
  const link = html`<button type="button" class="import-link" aria-label="${t("import.show_rows")}: ${finding.title}"
    @click=${() => showRows(upload, finding)}>${t("import.show_rows")}</button>`;
  if (finding.field === "roles" && finding.examples.length) {
    const first = createRowsResource(upload, { finding: finding.id }, MAX_NAMED_HOLDERS);
    const holders = () => first.value?.items.map((row) => `${row.roles.join("; ")}: ${rowLabel(row)}. `);
    return () => html`${finding.about} ${holders()}${link}`;
  }
  const sentences = [examplesOf(finding), t("import.row_count", { count: finding.rows })].filter(Boolean);
  return () => html`${sentences.join(". ")}. ${finding.about} ${link}${renderConsequences(finding)}`;
}

/**
 * Says what the chosen answer means. While the question is open, it explains the first few choices that differ.
 * @param {Finding} finding
 */
function renderConsequences({ choices, answer, is_open: isOpen }) {
  const distinct = choices.filter((choice, n) => choice.consequence !== choices[n - 1]?.consequence);
  const shown = isOpen ? distinct.slice(0, MAX_EXPLAINED_CHOICES) : choices.filter(({ value }) => value === answer);
  return shown.map(({ label, consequence }) =>
    consequence ? html`<br>${isOpen ? html`<b>${label}:</b> ` : nothing}${consequence}` : nothing,
  );
}

/**
 * Previews the file again, with another answer.
 * @param {Import} upload
 * @param {Finding} finding
 * @param {ShowImport} showImport
 */
function renderAnswerMenu(upload, { key, title, choices, answer, is_open: isOpen }, showImport) {
  /** @param {Event & {target: HTMLSelectElement}} event */
  const change = ({ target: { value } }) =>
    runMutation(async () => {
      const body = { id: newId(), answers: { [key]: value } };
      showImport(await post("/membership/imports/{import_id}/preview", { ...importPathOption(upload), body }));
    });
  return html`<select class="ds-input" aria-label=${title} autocomplete="off" ?disabled=${!upload.is_mine} @change=${change}>
    ${isOpen ? html`<option value="" selected disabled>${t("import.choose_answer")}</option>` : nothing}
    ${choices.map(({ value, label }) => html`<option value=${value} ?selected=${!isOpen && value === answer}>${label}</option>`)}</select>`;
}

/** @param {Finding} finding */
const renderFindingIcon = ({ field, kind }) => icon(ICONS[field ?? ""] ?? (kind === "rejection" ? "x" : "file-text"));

/**
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {"warning" | "rejection"} kind
 */
function renderListCard(upload, findings, kind) {
  const entries = findings
    .filter((finding) => finding.kind === kind)
    .map((finding) => ({
      leading: renderFindingIcon(finding),
      title: finding.title,
      description: [finding.about, examplesOf(finding)].filter(Boolean).join(" "),
      trailing: button(t("import.show_rows"), () => showRows(upload, finding), {
        variant: "tertiary",
        ariaContext: finding.title,
      }),
    }));
  const title = t(upload.applied_at ? `import.${kind}.done` : `import.${kind}`);
  return entries.length ? card({ title }, itemList(entries)) : nothing;
}

/**
 * Warns if a column seems to have been given the wrong field.
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {PreviewCallbacks} callbacks
 */
function renderWrongColumnAlert(upload, findings, callbacks) {
  const wrong = findings.filter((finding) => finding.is_wrong_column);
  if (!wrong.length) return nothing;
  return html`<div class="ds-alert" data-color="warning" role="alert">
        ${wrong.map(({ title }) => html`<p><b>${title}.</b></p>`)}<p>${t("import.wrong_column")}</p>
        ${upload.is_mine ? html`<div class="buttons">${button(t("import.choose_columns"), callbacks.backToColumns)}</div>` : nothing}</div>`;
}

/**
 * Returns the function that renders a preview's alerts and its questions, with the unanswered ones first.
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {PreviewCallbacks} callbacks
 */
async function createQuestionsView(upload, findings, callbacks) {
  const questions = findings.filter((finding) => finding.kind === "question");
  questions.sort((a, b) => Number(b.is_open) - Number(a.is_open));
  const addsRoles = questions.some((question) => question.field === "roles" && question.answer !== "skip");
  // With single sign-on, a role's holder needs no invitation, so the file's roles grant access at once.
  const grantsAccess = addsRoles && (await get("/access/sign-in", {})).has_single_sign_on;
  const descriptionRenderers = questions.map((question) => createQuestionDescription(upload, question));
  return () => {
    const entries = questions.map((question, index) => ({
      leading: renderFindingIcon(question),
      title: question.title,
      description: descriptionRenderers[index](),
      trailing: renderAnswerMenu(upload, question, callbacks.showImport),
    }));
    const title = t("import.questions", { count: entries.length });
    return html`${renderWrongColumnAlert(upload, findings, callbacks)}
        ${grantsAccess ? html`<p class="ds-alert" data-color="warning">${t("import.opens_roles")}</p>` : nothing}
        ${entries.length ? card({ title }, itemList(entries)) : nothing}`;
  };
}

/**
 * Starts to load the findings, and returns the function that renders them.
 * @param {Import} upload
 * @param {PreviewCallbacks} [callbacks] Given until the import is applied, while questions can be answered.
 */
export function createFindingCards(upload, callbacks) {
  const loaded = createStaticResource(async () => {
    const options = { ...importPathOption(upload), query: { language } };
    const { findings } = await get("/membership/imports/{import_id}/findings", options);
    const renderQuestions = callbacks ? await createQuestionsView(upload, findings, callbacks) : null;
    return { findings, renderQuestions };
  });
  return () =>
    renderResource(loaded, ({ findings, renderQuestions }) => {
      const lists = html`${renderListCard(upload, findings, "rejection")}${renderListCard(upload, findings, "warning")}`;
      if (!renderQuestions) return html`<div class="import-findings">${lists}</div>`;
      return html`<div class="import-findings">
        ${renderQuestions()}${lists}</div>`;
    });
}
