/**
 * The buttons on the officers' page of a consultation, and their dialogs. A consultation is a secret ballot on a question
 * that a unit, the asker, puts to its members. It goes through these stages:
 *
 *     planned               it opens later
 *     open                  members can answer
 *     closed                the server counts the answers, which takes a moment
 *     closed, `is_final`    the result is published, and the asker's board owes the members a written answer
 *
 * An officer `canManage` it if their role is in the asker or in a unit above it. Other officers can only present and
 * download the final result.
 */

/** @import { Content } from "../../types.js" */
/** @import { Consultation } from "./consultation.js" */
import { download, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { inviteToConsultation } from "../../features/consultations/asking.js";
import { formatMoment } from "../../features/consultations/views.js";
import { confirmInvitation } from "../../features/mail/invitation_result.js";
import { renderTakedownButton } from "../../features/takedown.js";
import { addDays, dayOf, formatDay, instantOf, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

const USUAL_EXTENSION_DAYS = 7;
const MAX_EXTENSION_DAYS = 30;

/** @param {Consultation} consultation */
function mailInvitation({ id, unit, askerName }) {
  const title = t("consultations.mail");
  const message = t("consultations.mail_about", { unit: askerName });
  return confirmAndMutate({ title, message, confirmLabel: title, isDestructive: false }, async () =>
    confirmInvitation(await inviteToConsultation(id, unit)),
  );
}

/**
 * Withdrawing calls the consultation off, and deletes its answers.
 *
 * @param {Consultation} consultation
 */
function openWithdrawForm({ id }) {
  const reasonOptions = limits.WithdrawConsultationRequest.reason;
  return openFormDialog({
    title: t("consultations.withdraw"),
    submitLabel: t("consultations.withdraw"),
    fields: (fields) => html`<p>${t("consultations.withdraw_about")}</p>
      ${fields.input("reason", t("consultations.reason"), reasonOptions)}`,
    save: async (values) => {
      const body = { reason: values.text("reason") };
      await post("/campaign/consultations/{consultation_id}/withdraw", { path: { consultation_id: id }, body });
      return { successMessage: t("consultations.withdrawn") };
    },
  });
}

/** @param {Consultation} consultation */
function openExtendForm({ id, closes_at }) {
  const lastDay = dayOf(closes_at);
  const lastDayOptions = {
    type: "date",
    value: addDays(lastDay, USUAL_EXTENSION_DAYS),
    min: addDays(lastDay, 1),
    max: addDays(lastDay, MAX_EXTENSION_DAYS),
  };
  return openFormDialog({
    title: t("consultations.extend"),
    submitLabel: t("consultations.extend"),
    fields: (fields) => html`<p>${t("consultations.extend_about", { days: MAX_EXTENSION_DAYS })}</p>
      ${fields.input("closes_at", t("consultations.last_day"), lastDayOptions)}`,
    save: async (values) => {
      const body = { closes_at: instantOf(values.text("closes_at"), "23:59") };
      const extended = await post("/campaign/consultations/{consultation_id}/extend", {
        path: { consultation_id: id },
        body,
      });
      return { successMessage: t("consultations.extended", { day: formatMoment(extended.closes_at) }) };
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
function openBoardAnswerForm({ id, question }) {
  const textOptions = {
    ...limits.BoardAnswerRequest.text,
    rows: 7,
    hint: t("consultations.answer_hint"),
  };
  return openFormDialog({
    title: t("result.board_answer"),
    submitLabel: t("consultations.send_answer"),
    fields: (fields) => html`<p><b>${question}</b></p>
      ${fields.textarea("text", t("consultations.your_answer"), textOptions)}
      <p class="soft">${t("consultations.answer_about")}</p>`,
    save: async (values) => {
      const body = { text: values.text("text") };
      await post("/campaign/consultations/{consultation_id}/board-answer", { path: { consultation_id: id }, body });
      return { successMessage: t("consultations.answer_sent") };
    },
  });
}

/**
 * Renders the button that replaces a published text with "Removed": the question, one of the statements with which
 * members agree or disagree, or the board's answer. Returns false, which a menu skips, if the officer may not do that.
 *
 * @param {Consultation} consultation
 */
export function renderConsultationTakedownButton({ id, canManage, statements, board_answer }) {
  if (!canManage) return false;
  /**
   * The key by which the API names each text, and its label in the dialog.
   *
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
function renderBoardAnswerButton(consultation) {
  const { canManage, answer_due_on, board_answer } = consultation;
  if (!canManage || board_answer) return nothing;
  const hasTimeLeft = answer_due_on && answer_due_on >= today();
  const label = hasTimeLeft
    ? t("consultations.answer_by", { day: formatDay(answer_due_on) })
    : t("consultations.answer_now");
  return button(label, () => openBoardAnswerForm(consultation), { variant: "primary", icon: "reply" });
}

/** @param {Consultation} consultation */
function renderFinalResultButtons(consultation) {
  const { id } = consultation;
  const path = { consultation_id: id };
  const downloadResult = () =>
    download("/campaign/consultations/{consultation_id}/results.xlsx", { path }, t("consultations.file"));
  return [
    button(t("presentation.title"), buildUrl(`/consultations/${id}/presentation`), { icon: "presentation" }),
    renderBoardAnswerButton(consultation),
    moreMenu([
      button(t("consultations.download"), () => runMutation(downloadResult), { icon: "download" }),
      renderConsultationTakedownButton(consultation),
    ]),
  ];
}

/**
 * @param {Consultation} consultation It is planned, open or closed. A draft or a withdrawn one has other buttons.
 * @param {boolean | undefined} isMailed Whether the members have been invited by mail. While that is unknown, it is
 *   undefined, and neither mail button is shown.
 * @returns {Content}
 */
export function renderActionButtons(consultation, isMailed) {
  const { id, status, canManage, results, extended_from } = consultation;
  if (status === "closed" && results.is_final) return renderFinalResultButtons(consultation);
  if (!canManage) return nothing;
  const isOpen = status === "open";
  // A consultation can be extended only once, which sets `extended_from`.
  const canExtend = isOpen && !extended_from;
  const canMail = isMailed === false && status !== "closed";
  // The invitation is a mailing that has the same id as its consultation.
  const invitationUrl = buildUrl(`/mailings/${id}`);
  const mailButton = button(t("consultations.mail"), () => mailInvitation(consultation), {
    variant: "primary",
    icon: "mail",
  });
  return [
    isMailed ? button(t("consultations.see_mail"), invitationUrl) : nothing,
    canMail ? mailButton : nothing,
    moreMenu([
      canExtend && button(t("consultations.extend"), () => openExtendForm(consultation)),
      isOpen && button(t("consultations.close"), () => closeEarly(consultation)),
      button(t("consultations.withdraw"), () => openWithdrawForm(consultation), { isDestructive: true }),
      renderConsultationTakedownButton(consultation),
    ]),
  ];
}
