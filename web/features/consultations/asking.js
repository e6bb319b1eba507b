/**
 * The form in which an officer begins a consultation, and the steps that open one for answers.
 *
 * A consultation is a secret ballot on a question that a unit, such as a branch, puts to its members. It has two kinds:
 *
 * - With "options", each member picks one answer. The officer types the options here, and the consultation opens at once.
 * - With "statements", such as "Buses should run until midnight", each member agrees or disagrees with each. It begins
 *   as a draft, on whose page the officer writes the statements, or picks them among the proposals that have been sent in.
 */

/** @import { Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
import { patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { t } from "../../texts/app/index.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { topicName } from "../../texts/names.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { secondStep } from "../../ui/mutation.js";
import { withFinalNotice } from "../../ui/submission.js";
import { buildUrl } from "../../ui/url.js";
import { confirmInvitation } from "../mail/invitation_result.js";
import { nameOfUnit } from "./views.js";

const KINDS = /** @type {const} */ (["statements", "options"]);
const MIN_OPTIONS = 2;
const MAX_OPTIONS = limits.ConsultationRequest.options.maxItems;
const MAX_OPTION_LENGTH = limits.ConsultationRequest.options.items.maxLength;

/**
 * @param {Fields} fields
 * @param {string} value
 */
export const renderQuestionField = (fields, value) =>
  fields.textarea("question", t("consultations.question"), {
    ...limits.ConsultationRequest.question,
    rows: 2,
    value,
  });

/** @param {Fields} fields */
const renderOptionsField = (fields) =>
  fields.textarea("options", t("consultations.options"), {
    rows: 4,
    hint: t("consultations.options_hint"),
    value: t("consultations.yes_no"),
  });

/**
 * Returns the options, which the officer types one on each line.
 *
 * @param {Values} values
 */
function readOptions(values) {
  const lines = values.text("options").split("\n");
  const options = lines.map((line) => line.trim()).filter(Boolean);
  const areDistinct = new Set(options).size === options.length;
  const areShortEnough = options.every((option) => option.length <= MAX_OPTION_LENGTH);
  const isAllowedCount = options.length >= MIN_OPTIONS && options.length <= MAX_OPTIONS;
  if (areDistinct && areShortEnough && isAllowedCount) return options;
  throw new ValidationError({ options: t("consultations.options_invalid", { limit: MAX_OPTIONS }) });
}

/**
 * Renders what the officer decides when opening a consultation: its last day, and whether to mail the members.
 *
 * @param {Fields} fields
 * @param {string} unitName
 */
export function renderOpeningFields(fields, unitName) {
  const lastDay = { type: "date", value: addDays(today(), 7), min: today(), max: addDays(today(), 360) };
  return html`${fields.input("closes_at", t("consultations.last_day"), lastDay)}
    ${fields.checkbox("mail", t("consultations.mail_now"), { value: true, hint: t("consultations.mail_hint") })}
    <p class="soft">${t("consultations.about", { unit: unitName })}</p>`;
}

/**
 * Returns the time during which members can answer. It begins at the start of today, because "now" would lie in the
 * future if this device's clock is ahead of the server's.
 *
 * @param {Values} values
 */
export const readPeriod = (values) => ({
  opens_at: instantOf(today()),
  closes_at: instantOf(values.text("closes_at"), "23:59"),
});

/**
 * Mails the unit's members an invitation to answer. The mail gets the consultation's id as its own, so repeating the
 * request sends nothing more.
 *
 * @param {string} id The consultation's id.
 * @param {string} unit The unit's code.
 */
export const inviteToConsultation = (id, unit) =>
  post("/mail/invitations", { body: { id, unit, kind: "consultation", about_id: id } });

/**
 * Mails the members if the form says so, and goes to the page of the consultation that has just opened.
 *
 * @param {string} id
 * @param {string} unit
 * @param {Values} values
 * @returns {Promise<MutationResult>}
 */
export async function finishOpening(id, unit, values) {
  const url = buildUrl(`/consultations/${id}`);
  const asked = t("consultations.asked");
  if (!values.isChecked("mail")) return { successMessage: asked, goTo: url };
  /** @param {Mail["StartedInvitation"]} invitation */
  async function done(invitation) {
    const invited = await confirmInvitation(invitation);
    return { ...invited, successMessage: `${asked} ${invited.successMessage}`, goTo: url };
  }
  const stillToDo = t("consultations.not_invited");
  // If this fails, the consultation's page offers to send the mail.
  return { ...(await secondStep(() => inviteToConsultation(id, unit), { done, stillToDo })), href: url };
}

/**
 * @param {string} consultation_id A draft's id.
 * @param {string} question
 */
export const saveQuestion = (consultation_id, question) =>
  patch("/campaign/consultations/{consultation_id}", { path: { consultation_id }, body: { question } });

/**
 * Opens the form for a new consultation.
 *
 * @param {Unit} unit
 * @param {string} [topic] Something that voters have brought up, such as "housing". The form then suggests a question
 *   about it, and the draft's page lists only the proposals on that topic.
 */
export function askMembers(unit, topic) {
  const suggestedQuestion = topic ? t("consultations.topic_question", { topic: topicName(topic) }) : "";
  const kindChoices = KINDS.map((kind) => ({
    value: kind,
    label: t(`consultations.kind.${kind}`),
    hint: t(`consultations.kind.${kind}_hint`),
  }));
  const opensAtOnce = (/** @type {Values} */ values) => values.text("kind") === "options";

  /** @param {Fields} fields */
  function renderFields(fields) {
    const unitName = nameOfUnit(unit.code, unit.name);
    return html`
      ${renderQuestionField(fields, suggestedQuestion)}
      ${fields.choices("kind", t("consultations.kind"), kindChoices, { value: "statements" })}
      ${opensAtOnce(fields.values) ? [renderOptionsField(fields), renderOpeningFields(fields, unitName)] : nothing}`;
  }

  /** @param {Values} values */
  async function save(values) {
    const { id } = values;
    const question = { id, unit: unit.code, question: values.text("question") };
    // The server makes a draft of a consultation that has no options.
    const opening = opensAtOnce(values) ? { options: readOptions(values), ...readPeriod(values) } : null;
    await post("/campaign/consultations", { body: { ...question, ...opening } });
    if (opening) return finishOpening(id, unit.code, values);
    const goTo = buildUrl(`/consultations/${id}`, { topic });
    return { successMessage: t("consultations.drafted"), goTo, stored: { isDraft: true } };
  }

  /** @type {import("../../ui/submission.js").Change} */
  async function change(values, first) {
    // Only a draft's question can be changed.
    if (!first?.stored?.isDraft || opensAtOnce(values)) return withFinalNotice(first);
    await saveQuestion(values.id, values.text("question"));
    return first;
  }

  /** @type {Form} */
  const form = new Form({
    submitLabel: () => t(opensAtOnce(form.values) ? "consultations.ask" : "consultations.begin_draft"),
    fields: renderFields,
    save,
    change,
  });
  return openDialog(t("consultations.new"), (close) => form.render(close));
}
