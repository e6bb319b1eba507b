/** The form that begins a consultation, and the steps that open one. */

/** @import { Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { topicName } from "../../texts/names.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { buildUrl } from "../../ui/url.js";
import { nameOfUnit } from "./views.js";

const KINDS = /** @type {const} */ (["statements", "options"]);
const MAX_OPTIONS = 10;
const MAX_OPTION_LENGTH = 200;

/** @param {Values} values */
function readOptions(values) {
  const lines = values.text("options").split("\n");
  const options = lines.map((line) => line.trim()).filter(Boolean);
  const isValid =
    new Set(options).size === options.length && options.every((option) => option.length <= MAX_OPTION_LENGTH);
  if (isValid && options.length >= 2 && options.length <= MAX_OPTIONS) return options;
  throw new ValidationError({ options: t("consultations.options_invalid", { limit: MAX_OPTIONS }) });
}

/** @type {(fields: Fields, value: string) => unknown} */
export const questionField = (fields, value) =>
  fields.textarea("question", t("consultations.question"), {
    rows: 2,
    maxLength: 500,
    value,
    errorMessage: t("consultations.impersonal"),
  });

/**
 * The last day, and whether to mail the members.
 * @type {(fields: Fields, unitName: string) => unknown}
 */
export function renderOpeningFields(fields, unitName) {
  const lastDay = { type: "date", value: addDays(today(), 7), min: today(), max: addDays(today(), 360) };
  return html`${fields.input("closes_at", t("consultations.last_day"), lastDay)}
    ${fields.checkbox("mail", t("consultations.mail_now"), { value: true, hint: t("consultations.mail_hint") })}
    <p class="soft">${t("consultations.about", { unit: unitName })}</p>`;
}

/**
 * It opens at the start of today, not now, since this device's clock may be ahead of the server's.
 * @param {Values} values
 */
export const readPeriod = (values) => ({
  opens_at: instantOf(today()),
  closes_at: instantOf(values.text("closes_at"), "23:59"),
});

/**
 * The invitation has the consultation's id, so it is sent once.
 * @type {(id: string, unit: string) => Promise<unknown>}
 */
export const invite = (id, unit) =>
  post("/mail/invitations", { body: { id, unit, kind: "consultation", about_id: id } });

/**
 * Mails the members if the form says so, and goes to the consultation's page. That page says whether the mail left,
 * and offers to send it.
 * @type {(id: string, unit: string, values: Values) => Promise<never>}
 */
export async function announce(id, unit, values) {
  // `allSettled` ignores a failed invitation, because the consultation is open all the same.
  if (values.isChecked("mail")) await Promise.allSettled([invite(id, unit)]);
  return navigateWithToast(buildUrl(`/consultations/${id}`), t("consultations.asked"));
}

/**
 * Opens the form for a new consultation. One with statements begins as a draft, and one with options opens at once.
 * @param {Unit} unit
 * @param {string} [topic] A topic from the doors, which suggests the question and the proposals to include.
 */
export function askMembers(unit, topic) {
  const id = newId();
  let kind = "statements";
  const onChange = (/** @type {string} */ chosen) => {
    kind = chosen;
    rerender();
  };
  const kinds = KINDS.map((value) => ({
    value,
    label: t(`consultations.kind.${value}`),
    hint: t(`consultations.kind.${value}_hint`),
  }));
  const options = {
    rows: 4,
    hint: t("consultations.options_hint"),
    value: t("consultations.yes_no"),
    errorMessage: t("consultations.impersonal"),
  };
  /** @param {Fields} fields */
  const renderFieldsForOptions = (fields) => [
    fields.textarea("options", t("consultations.options"), options),
    renderOpeningFields(fields, nameOfUnit(unit.code, unit.name)),
  ];
  return openFormDialog({
    title: t("consultations.new"),
    submitLabel: () => t(kind === "options" ? "consultations.ask" : "consultations.begin_draft"),
    fields: (fields) => html`
      ${questionField(fields, topic ? t("consultations.topic_question", { topic: topicName(topic) }) : "")}
      ${fields.choices("kind", t("consultations.kind"), kinds, { value: "statements", onChange })}
      ${kind === "options" ? renderFieldsForOptions(fields) : nothing}`,
    save: async (values) => {
      const body = { id, unit: unit.code, question: values.text("question") };
      if (kind === "statements") {
        await post("/campaign/consultations", { body });
        return navigateWithToast(buildUrl(`/consultations/${id}`, { topic }), t("consultations.drafted"));
      }
      await post("/campaign/consultations", { body: { ...body, options: readOptions(values), ...readPeriod(values) } });
      return announce(id, unit.code, values);
    },
  });
}
