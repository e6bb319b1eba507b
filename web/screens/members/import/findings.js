/**
 * What the service has found in an imported file. A finding covers all rows with the same cause, and is a warning, a
 * rejection or a question. A question has `choices`, and `is_open` until the registrar has answered it.
 */

/** @import { IconName } from "../../../types.js" */
/** @import { Import, Show } from "./imports.js" */
import { get, post } from "../../../api/client.js";
import { openDialog } from "../../../parts/dialog.js";
import { html, nothing } from "../../../parts/html.js";
import { icon } from "../../../parts/icon.js";
import { button, card, rows } from "../../../parts/layout.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { formatNumber } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { t } from "../texts/index.js";
import { readTable } from "./columns.js";
import { pathOf } from "./imports.js";
import { loadRows, nameOf, rowsTable } from "./rows.js";

/** @typedef {Membership["ImportFinding"]} Finding */
/** @typedef {{show: Show, back: () => void}} Preview `show` displays a new preview, and `back` returns to the choice of columns. */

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
const NAMED_HOLDERS = 2;
const EXPLAINED_CHOICES = 3;

/**
 * @param {Import} upload
 * @param {Finding} finding
 */
function showRows(upload, finding) {
  const view = rowsTable(upload, { finding: finding.id }, finding.title, finding.rows, finding.field);
  return openDialog(finding.title, view, { isWide: true });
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
 * Returns the function that draws the line below a question. A question about roles also names their first holders.
 * @param {Import} upload
 * @param {Finding} finding
 */
function aboutQuestion(upload, finding) {
  const link = html`<button type="button" class="import-link" aria-label="${t("import.show_rows")}: ${finding.title}"
    @click=${() => showRows(upload, finding)}>${t("import.show_rows")}</button>`;
  if (finding.field === "roles" && finding.examples.length) {
    const first = loadRows(upload, { finding: finding.id }, NAMED_HOLDERS);
    const holders = () => first.value?.items.map((row) => `${row.roles.join("; ")}: ${nameOf(row)}. `);
    return () => html`${finding.about} ${holders()}${link}`;
  }
  const sentences = [examplesOf(finding), t("import.row_count", { count: finding.rows })].filter(Boolean);
  return () => html`${sentences.join(". ")}. ${finding.about} ${link}${consequences(finding)}`;
}

/** Says what the chosen answer means. While the question is open, it explains the first few choices that differ. @param {Finding} finding */
function consequences({ choices, answer, is_open: isOpen }) {
  const distinct = choices.filter((choice, n) => choice.consequence !== choices[n - 1]?.consequence);
  const shown = isOpen ? distinct.slice(0, EXPLAINED_CHOICES) : choices.filter(({ value }) => value === answer);
  return shown.map(({ label, consequence }) =>
    consequence ? html`<br>${isOpen ? html`<b>${label}:</b> ` : nothing}${consequence}` : nothing,
  );
}

/**
 * Previews the file again, with another answer.
 * @param {Import} upload
 * @param {Finding} finding
 * @param {Show} show
 */
function answerMenu(upload, { key, title, choices, answer, is_open: isOpen }, show) {
  /** @param {Event & {target: HTMLSelectElement}} event */
  const change = ({ target: { value } }) =>
    act(async () => {
      const table = await readTable(upload);
      const body = { fields: table.columns.map((column) => column.field), answers: { ...table.answers, [key]: value } };
      show(await post("/membership/imports/{import_id}/preview", { ...pathOf(upload), body }));
    });
  return html`<select class="ds-input" aria-label=${title} autocomplete="off" ?disabled=${!upload.is_mine} @change=${change}>
    ${isOpen ? html`<option value="" selected disabled>${t("import.choose_answer")}</option>` : nothing}
    ${choices.map(({ value, label }) => html`<option value=${value} ?selected=${!isOpen && value === answer}>${label}</option>`)}</select>`;
}

/** @param {Finding} finding */
const leadOf = ({ field, kind }) => icon(ICONS[field ?? ""] ?? (kind === "rejection" ? "x" : "file-text"));

/**
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {"warning" | "rejection"} kind
 */
function listCard(upload, findings, kind) {
  const entries = findings
    .filter((finding) => finding.kind === kind)
    .map((finding) => ({
      lead: leadOf(finding),
      title: finding.title,
      about: [finding.about, examplesOf(finding)].filter(Boolean).join(" "),
      end: button(t("import.show_rows"), () => showRows(upload, finding), {
        variant: "tertiary",
        about: finding.title,
      }),
    }));
  const title = t(upload.applied_at ? `import.${kind}.done` : `import.${kind}`);
  return entries.length ? card({ title }, rows(entries)) : nothing;
}

/**
 * Warns if a column seems to have been given the wrong field.
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {Preview} preview
 */
function wrongColumnAlert(upload, findings, preview) {
  const wrong = findings.filter((finding) => finding.is_wrong_column);
  if (!wrong.length) return nothing;
  return html`<div class="ds-alert" data-color="warning" role="alert">
        ${wrong.map(({ title }) => html`<p><b>${title}.</b></p>`)}<p>${t("import.wrong_column")}</p>
        ${upload.is_mine ? html`<div class="buttons">${button(t("import.choose_columns"), preview.back)}</div>` : nothing}</div>`;
}

/**
 * Returns the function that draws a preview's alerts and its questions, with the unanswered ones first.
 * @param {Import} upload
 * @param {Finding[]} findings
 * @param {Preview} preview
 */
async function loadQuestions(upload, findings, preview) {
  const questions = findings.filter((finding) => finding.kind === "question");
  questions.sort((a, b) => Number(b.is_open) - Number(a.is_open));
  const addsRoles = questions.some((question) => question.field === "roles" && question.answer !== "skip");
  // With single sign-on, a role's holder needs no invitation, so the file's roles grant access at once.
  const grantsAccess = addsRoles && (await get("/access/sign-in", {})).has_single_sign_on;
  const aboutLines = questions.map((question) => aboutQuestion(upload, question));
  return () => {
    const entries = questions.map((question, index) => ({
      lead: leadOf(question),
      title: question.title,
      about: aboutLines[index](),
      end: answerMenu(upload, question, preview.show),
    }));
    const title = t("import.questions", { count: entries.length });
    return html`${wrongColumnAlert(upload, findings, preview)}
        ${grantsAccess ? html`<p class="ds-alert" data-color="warning">${t("import.opens_roles")}</p>` : nothing}
        ${entries.length ? card({ title }, rows(entries)) : nothing}`;
  };
}

/**
 * Starts to load the findings, and returns the function that draws them.
 * @param {Import} upload
 * @param {Preview} [preview] Given until the import is applied, while questions can be answered.
 */
export function findingCards(upload, preview) {
  const loaded = loadOnce(async () => {
    const options = { ...pathOf(upload), query: { language } };
    const { findings } = await get("/membership/imports/{import_id}/findings", options);
    const drawQuestions = preview ? await loadQuestions(upload, findings, preview) : null;
    return { findings, drawQuestions };
  });
  return () =>
    part(loaded, ({ findings, drawQuestions }) => {
      const lists = html`${listCard(upload, findings, "rejection")}${listCard(upload, findings, "warning")}`;
      if (!drawQuestions) return html`<div class="import-findings">${lists}</div>`;
      return html`<div class="import-findings">
        ${drawQuestions()}${lists}</div>`;
    });
}
