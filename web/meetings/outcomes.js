/** What became of a meeting: who came and how it went, or why it was cancelled. */

/** @import { Meeting } from "./meeting_form.js" */
import { get, getAll, post } from "../api/client.js";
import { Invalid } from "../parts/errors.js";
import { openForm } from "../parts/form.js";
import { html, nothing } from "../parts/html.js";
import { act, askAndAct } from "../parts/notice.js";
import { formatLongDay } from "../texts/formats.js";
import { t } from "../texts/text.js";
import { signupWarning } from "./meeting_form.js";

const REASONS = /** @type {const} */ (["too_few", "no_leader", "no_venue", "weather", "other", "mistake"]);
const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);
const COUNT = { type: "number", max: 100_000, apiNames: ["guests"] };

const gradeChoices = () => GRADES.map((grade) => ({ value: String(grade), label: t(`meetings.grade.${grade}`) }));

/** @param {Meeting} meeting */
const pathOf = (meeting) => ({ activity_id: meeting.id });

/** @type {(meeting: Meeting, body: Campaign["AttendanceRequest"]) => Promise<unknown>} */
const postAttendance = (meeting, body) =>
  post("/campaign/activities/{activity_id}/attendance", { path: pathOf(meeting), body });

/** @type {(meeting: Meeting) => Promise<unknown>} */
const postVoid = (meeting) =>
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

/** @param {string | null} word */
export const reasonOf = (word) => REASONS.find((reason) => reason === word) ?? "other";

/** @param {Meeting} meeting */
export function reportAttendance(meeting) {
  const { signed_up_members: members, signed_up_prospects: prospects } = meeting;
  let isOwn = false;
  return openForm({
    title: t("meetings.who_came"),
    fields: (fields) => html`
      <p class="soft">${meeting.title}, ${formatLongDay(meeting.starts_at)}</p>
      ${fields.input("count", t("meetings.count"), { ...COUNT, min: 0 })}
      ${members ? fields.checkbox("members", t("meetings.members_came", { count: members }), { value: true }) : nothing}
      ${prospects ? fields.checkbox("prospects", t("meetings.prospects_came", { count: prospects })) : nothing}
      ${fields.select("grade", t("meetings.how"), [{ value: "", label: "–" }, ...gradeChoices()], { isOptional: true })}`,
    async save(values) {
      const count = values.number("count");
      const came = await signedUpIds(meeting, values.isTicked("members"), values.isTicked("prospects"));
      if (came.members.length + came.prospects.length > count) throw new Invalid({ count: t("meetings.too_few") });
      // Undoing a second report would delete the first one too.
      isOwn ||= (await get("/campaign/activities/{activity_id}", { path: pathOf(meeting) })).status !== "held";
      if (!isOwn) return { done: t("meetings.already_reported") };
      await postAttendance(meeting, { ...came, guests: count - came.members.length });
      if (values.number("grade")) await postEvaluation(meeting, { grade: values.number("grade") });
      return { done: t("meetings.reported", { count }), undo: () => postVoid(meeting) };
    },
  });
}

/**
 * @param {Meeting} meeting
 * @param {boolean} withMembers
 * @param {boolean} withProspects
 */
async function signedUpIds(meeting, withMembers, withProspects) {
  const options = { path: pathOf(meeting), query: { status: /** @type {const} */ ("signed_up") } };
  const signups =
    withMembers || withProspects ? await getAll("/campaign/activities/{activity_id}/signups", options) : [];
  return {
    members: withMembers ? signups.flatMap((signup) => signup.member_id ?? []) : [],
    prospects: withProspects ? signups.flatMap((signup) => signup.prospect_id ?? []) : [],
  };
}

/** @param {Meeting} meeting */
export function correctCount(meeting) {
  const { members, guests } = meeting;
  const hint = members ? t("meetings.members_recorded", { count: members }) : null;
  return openForm({
    title: t("meetings.correct"),
    fields: (fields) =>
      fields.input("count", t("meetings.count"), { ...COUNT, min: members, value: members + guests, hint }),
    async save(values) {
      const count = values.number("count");
      await postAttendance(meeting, { guests: count - members });
      return { done: t("meetings.reported", { count }), undo: () => postAttendance(meeting, { guests }) };
    },
  });
}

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

/** @param {Meeting} meeting */
export function cancelMeeting(meeting) {
  const reasons = REASONS.map((value) => ({ value, label: t(`meetings.reason.${value}`) }));
  const isOver = Date.parse(meeting.ends_at) <= Date.now();
  return openForm({
    title: t(isOver ? "meetings.missed" : "meetings.cancel_title"),
    submit: t(isOver ? "action.save" : "meetings.cancel_title"),
    fields: (fields) =>
      html`${isOver ? nothing : signupWarning(meeting)}${fields.choices("reason", t("meetings.reason"), reasons)}`,
    async save(values) {
      await postCancel(meeting, values.text("reason"));
      return { done: t("meetings.cancelled"), undo: () => postRestore(meeting) };
    },
  });
}

/** @param {Meeting} meeting */
export const restoreMeeting = (meeting) =>
  act(
    async () => {
      await postRestore(meeting);
      return { done: t("meetings.restored"), undo: () => postCancel(meeting, meeting.cancel_reason) };
    },
    ({ status }) => (status === 409 ? t("meetings.other_conference") : undefined),
  );
