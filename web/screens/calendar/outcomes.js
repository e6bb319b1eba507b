/** What became of a meeting: how it went, or why it was cancelled. */

/** @import { Meeting } from "../../subjects/meetings/meeting_form.js" */
import { post } from "../../api/client.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { act, askAndAct } from "../../parts/notice.js";
import { REASONS, reasonOf } from "../../subjects/meetings/details.js";
import { signupNotice } from "../../subjects/meetings/meeting_form.js";
import { reachField, readLaterDates } from "../../subjects/meetings/series.js";
import { t } from "../../texts/app/index.js";

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

export const gradeChoices = () =>
  GRADES.map((grade) => ({ value: String(grade), label: t(`meetings.grade.${grade}`) }));

/** @param {{id: string}} meeting */
const pathOf = (meeting) => ({ activity_id: meeting.id });

/** @type {(meeting: {id: string}) => Promise<unknown>} */
export const postVoid = (meeting) =>
  post("/campaign/activities/{activity_id}/attendance/void", { path: pathOf(meeting), body: {} });

/** @type {(meeting: Meeting, body: Campaign["ActivityEvaluationRequest"]) => Promise<unknown>} */
const postEvaluation = (meeting, body) =>
  post("/campaign/activities/{activity_id}/evaluation", { path: pathOf(meeting), body });

/** @type {(meeting: Meeting, reason: string | null) => Promise<unknown>} */
const postCancel = (meeting, reason) =>
  post("/campaign/activities/{activity_id}/cancel", { path: pathOf(meeting), body: { reason: reasonOf(reason) } });

/** @type {(meeting: Meeting) => Promise<unknown>} */
const postRestore = (meeting) =>
  post("/campaign/activities/{activity_id}/restore", { path: pathOf(meeting), body: {} });

/** @param {Meeting} meeting */
export async function removeReport(meeting) {
  const action = t("meetings.remove_report");
  await askAndAct({ title: `${action}?`, consequence: t("meetings.remove_report_about"), action }, async () => {
    await postVoid(meeting);
    return { done: t("meetings.report_removed") };
  });
}

/** @param {Meeting} meeting */
export function evaluate(meeting) {
  const { grade, worked, improve } = meeting;
  const text = { isOptional: true, maxLength: 1000, invalid: t("meetings.impersonal") };
  return openForm({
    title: t("meetings.evaluation"),
    fields: (fields) => html`
      ${fields.choices("grade", t("meetings.how"), gradeChoices(), { value: String(grade) })}
      ${fields.textarea("worked", t("meetings.worked"), { ...text, value: worked })}
      ${fields.textarea("improve", t("meetings.improve"), { ...text, value: improve })}`,
    async save(values) {
      const texts = { worked: values.optional("worked"), improve: values.optional("improve") };
      await postEvaluation(meeting, { grade: values.number("grade"), ...texts });
      return { done: t("meetings.evaluated"), undo: () => postEvaluation(meeting, { grade, worked, improve }) };
    },
  });
}

/**
 * @param {Meeting} meeting
 * @param {boolean} hasInvited
 */
export function cancelMeeting(meeting, hasInvited) {
  const reasons = REASONS.map((value) => ({ value, label: t(`meetings.reason.${value}`) }));
  const isOver = Date.parse(meeting.ends_at) <= Date.now();
  return openForm({
    title: t(isOver ? "meetings.missed" : "meetings.cancel_title"),
    submit: t(isOver ? "action.save" : "meetings.cancel_title"),
    fields: (fields) =>
      html`${isOver ? nothing : signupNotice(meeting, hasInvited)}${isOver ? nothing : reachField(fields, meeting)}
        ${fields.choices("reason", t("meetings.reason"), reasons)}`,
    async save(values) {
      if (values.text("reach") === "series") return cancelSeries(meeting, values.text("reason"));
      await postCancel(meeting, values.text("reason"));
      return { done: t("meetings.cancelled"), undo: () => postRestore(meeting) };
    },
  });
}

/**
 * @param {Meeting} meeting
 * @param {string} reason
 */
async function cancelSeries(meeting, reason) {
  const dates = await readLaterDates(meeting);
  const request = { path: pathOf(meeting), body: { reason: reasonOf(reason) } };
  await post("/campaign/activities/{activity_id}/series/cancel", request);
  return {
    done: t("meetings.cancelled_series", { count: dates.length }),
    async undo() {
      for (const date of dates) await postRestore(date);
    },
  };
}

/** @param {Meeting} meeting */
export const restoreMeeting = (meeting) =>
  act(async () => {
    await postRestore(meeting);
    return { done: t("meetings.restored"), undo: () => postCancel(meeting, meeting.cancel_reason) };
  });
