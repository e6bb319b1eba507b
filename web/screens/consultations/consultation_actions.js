/**
 * The buttons on the page of a consultation that is no longer a draft, and their dialogs.
 * Only officers who have the asking unit within reach can change it. Others can still present and download its result.
 */

/** @import { Content } from "../../types.js" */
/** @import { Consultation } from "./consultation.js" */
import { download, post } from "../../api/client.js";
import { invite } from "../../features/consultations/asking.js";
import { formatMoment } from "../../features/consultations/views.js";
import { renderTakedownButton } from "../../features/takedown.js";
import { addDays, dayOf, formatDay, instantOf, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

const MAX_EXTENSION_DAYS = 30;

/** @param {Consultation} consultation */
function mailInvitation({ id, unit, askerName }) {
  const title = t("consultations.mail");
  const message = t("consultations.mail_about", { unit: askerName });
  return confirmAndMutate({ title, message, confirmLabel: title, isDestructive: false }, async () => {
    await invite(id, unit);
    return { successMessage: t("invite.done") };
  });
}

/** @param {Consultation} consultation */
const withdraw = ({ id }) =>
  openFormDialog({
    title: t("consultations.withdraw"),
    submitLabel: t("consultations.withdraw"),
    fields: (fields) => html`<p>${t("consultations.withdraw_about")}</p>
      ${fields.input("reason", t("consultations.reason"), { maxLength: 200, errorMessage: t("consultations.impersonal") })}`,
    save: async (values) => {
      const body = { reason: values.text("reason") };
      await post("/campaign/consultations/{consultation_id}/withdraw", { path: { consultation_id: id }, body });
      return { successMessage: t("consultations.withdrawn") };
    },
  });

/** @param {Consultation} consultation */
function extend({ id, closes_at }) {
  const later = (/** @type {number} */ days) => addDays(dayOf(closes_at), days);
  const lastDay = { type: "date", value: later(7), min: later(1), max: later(MAX_EXTENSION_DAYS) };
  return openFormDialog({
    title: t("consultations.extend"),
    submitLabel: t("consultations.extend"),
    fields: (fields) => html`<p>${t("consultations.extend_about", { days: MAX_EXTENSION_DAYS })}</p>
      ${fields.input("closes_at", t("consultations.last_day"), lastDay)}`,
    save: async (values) => {
      const body = { closes_at: instantOf(values.text("closes_at"), "23:59") };
      await post("/campaign/consultations/{consultation_id}/extend", { path: { consultation_id: id }, body });
      return { successMessage: t("consultations.extended") };
    },
  });
}

/** @param {Consultation} consultation */
function closeEarly({ id, closes_at }) {
  const title = t("consultations.close");
  const message = t("consultations.close_about", { day: formatMoment(closes_at) });
  return confirmAndMutate({ title, message, confirmLabel: title }, async () => {
    await post("/campaign/consultations/{consultation_id}/close", { path: { consultation_id: id }, body: {} });
    return { successMessage: t("consultations.closed") };
  });
}

/** @param {Consultation} consultation */
const writeBoardAnswer = ({ id, question }) =>
  openFormDialog({
    title: t("result.board_answer"),
    submitLabel: t("consultations.send_answer"),
    fields: (fields) => html`<p><b>${question}</b></p>
      ${fields.textarea("text", t("consultations.your_answer"), { rows: 7, maxLength: 2000, hint: t("consultations.answer_hint"), errorMessage: t("consultations.impersonal") })}
      <p class="soft">${t("consultations.answer_about")}</p>`,
    save: async (values) => {
      const body = { text: values.text("text") };
      await post("/campaign/consultations/{consultation_id}/board-answer", { path: { consultation_id: id }, body });
      return { successMessage: t("consultations.answer_sent") };
    },
  });

/**
 * Offers to remove the question, a statement or the board's answer.
 * @param {Consultation} consultation
 */
export function renderTakedownButtonFor({ id, isWithinReach, statements, board_answer }) {
  if (!isWithinReach) return false;
  /**
   * Each text's id and label.
   * @type {[string, string][]}
   */
  const parts = [["question", t("takedown.question")]];
  for (const statement of statements) parts.push([statement.id, statement.text]);
  if (board_answer) parts.push(["board_answer", t("result.board_answer")]);
  return renderTakedownButton(t("takedown.consultation"), parts, (body) =>
    post("/campaign/consultations/{consultation_id}/take-down", { path: { consultation_id: id }, body }),
  );
}

/** @param {Consultation} consultation */
function renderFinalResultButtons(consultation) {
  const { id, isWithinReach, answer_due_on, board_answer } = consultation;
  const options = { path: { consultation_id: id } };
  const saveSpreadsheet = () =>
    download("/campaign/consultations/{consultation_id}/results.xlsx", options, t("consultations.file"));
  const isInTime = answer_due_on && answer_due_on >= today();
  const label = isInTime
    ? t("consultations.answer_by", { day: formatDay(answer_due_on) })
    : t("consultations.answer_now");
  return [
    button(t("presentation.title"), buildUrl(`/consultations/${id}/presentation`), { icon: "presentation" }),
    isWithinReach && !board_answer
      ? button(label, () => writeBoardAnswer(consultation), { variant: "primary", icon: "reply" })
      : nothing,
    moreMenu([
      button(t("consultations.download"), () => runMutation(saveSpreadsheet), { icon: "download" }),
      renderTakedownButtonFor(consultation),
    ]),
  ];
}

/**
 * @param {Consultation} consultation
 * @param {boolean | undefined} isMailed Undefined while that is unknown, and then neither mail button is shown.
 * @returns {Content}
 */
export function renderActionButtons(consultation, isMailed) {
  const { id, status, isWithinReach, results, extended_from } = consultation;
  if (status === "closed" && results.is_final) return renderFinalResultButtons(consultation);
  if (!isWithinReach) return nothing;
  const canExtend = status === "open" && !extended_from; // `extended_from` is set by an earlier extension.
  const send = button(t("consultations.mail"), () => mailInvitation(consultation), {
    variant: "primary",
    icon: "mail",
  });
  return [
    isMailed ? button(t("consultations.see_mail"), buildUrl(`/mailings/${id}`)) : nothing,
    isMailed === false && status !== "closed" ? send : nothing,
    moreMenu([
      canExtend && button(t("consultations.extend"), () => extend(consultation)),
      status === "open" && button(t("consultations.close"), () => closeEarly(consultation)),
      button(t("consultations.withdraw"), () => withdraw(consultation), { isDestructive: true }),
      renderTakedownButtonFor(consultation),
    ]),
  ];
}
