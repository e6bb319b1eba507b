/**
 * The dialogs in which an officer records what became of an activity.
 *
 * An activity's status is "planned" at first, and then changes in one of two ways:
 *
 * - It becomes "held" when somebody reports who came. The officer can add an evaluation, which is a grade and two texts.
 *   Removing the report deletes both the attendance and the evaluation, and makes the activity "planned" again.
 * - It becomes "cancelled", with a reason. Restoring it makes it "planned" again.
 *
 * A series is a repeating activity, and each of its dates is an activity of its own. A hosted activity is one that a member
 * has offered to arrange, and is never in a series. Its online meeting belongs to that member, so the server erases the
 * `link` when it is cancelled, and needs a link in order to restore it. Every other activity keeps its link.
 */

/** @import { Activity } from "../../features/activities/activity_form.js" */
/** @import { Values } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { renderSignupNotice } from "../../features/activities/activity_form.js";
import { cancelDates, patchOneDate } from "../../features/activities/changes.js";
import { knownReasonOrOther, REASONS } from "../../features/activities/details.js";
import { renderWhichDatesField } from "../../features/activities/series.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

export const gradeChoices = () =>
  GRADES.map((grade) => ({ value: String(grade), label: t(`activities.grade.${grade}`) }));

/** @param {{id: string}} activity */
const pathOf = (activity) => ({ activity_id: activity.id });

/**
 * Removes the report, unless somebody has corrected it since `version`.
 *
 * @param {{id: string, version: number}} activity
 */
export const voidAttendance = ({ id, version }) =>
  post("/campaign/activities/{activity_id}/attendance/void", { path: { activity_id: id }, body: { version } });

/**
 * @param {Activity} activity
 * @param {Campaign["ActivityEvaluationRequest"]} body A null clears that part of the evaluation.
 */
const postEvaluation = (activity, body) =>
  post("/campaign/activities/{activity_id}/evaluation", { path: pathOf(activity), body });

/**
 * @param {Activity} activity
 * @param {string | null} reason
 */
function postCancel(activity, reason) {
  const body = { reason: knownReasonOrOther(reason) };
  return post("/campaign/activities/{activity_id}/cancel", { path: pathOf(activity), body });
}

/**
 * @param {Activity} activity
 * @param {string | null} link Null leaves the stored link as it is.
 */
const postRestore = (activity, link = null) =>
  post("/campaign/activities/{activity_id}/restore", { path: pathOf(activity), body: { link } });

/** @param {Activity} activity */
export async function removeReport(activity) {
  const confirmLabel = t("activities.remove_report");
  const question = { title: `${confirmLabel}?`, message: t("activities.remove_report_about"), confirmLabel };
  await confirmAndMutate(question, async () => {
    await voidAttendance(activity);
    return { successMessage: t("activities.report_removed") };
  });
}

/** @param {Activity} activity */
export function evaluateActivity(activity) {
  const { grade, worked, improve } = activity;
  const textOptions = { isOptional: true };
  return openFormDialog({
    title: t("activities.evaluation"),
    limits: limits.ActivityEvaluationRequest,
    fields: (fields) => html`
      ${fields.choices("grade", t("activities.how"), gradeChoices(), { value: String(grade) })}
      ${fields.textarea("worked", t("activities.worked"), { ...textOptions, value: worked })}
      ${fields.textarea("improve", t("activities.improve"), { ...textOptions, value: improve })}`,
    async change(values) {
      const { changes, earlier } = values.diff(readEvaluation);
      await postEvaluation(activity, changes);
      return { successMessage: t("activities.evaluated"), undo: () => postEvaluation(activity, earlier) };
    },
  });
}

/** @param {Values} values */
const readEvaluation = (values) => ({
  grade: values.number("grade") || null,
  worked: values.optional("worked"),
  improve: values.optional("improve"),
});

/**
 * Opens the dialog that cancels an activity. If its time has passed, the dialog only asks why it did not take place.
 *
 * @param {Activity} activity
 * @param {boolean} hasInvited Whether an invitation has been mailed.
 */
export function cancelActivity(activity, hasInvited) {
  const reasons = REASONS.map((value) => ({ value, label: t(`activities.reason.${value}`) }));
  const isOver = Date.parse(activity.ends_at) <= Date.now();
  return openFormDialog({
    title: t(isOver ? "activities.missed" : "activities.cancel_title"),
    cancelLabel: t("action.keep"),
    submitLabel: t(isOver ? "action.save" : "activities.cancel_title"),
    fields(fields) {
      const notice = isOver ? nothing : renderSignupNotice(activity, hasInvited);
      const whichDatesField = isOver ? nothing : renderWhichDatesField(fields, activity);
      return html`${notice}${whichDatesField}
        ${fields.choices("reason", t("activities.reason"), reasons)}`;
    },
    save: (values) => cancelDates(activity, values, knownReasonOrOther(values.text("reason"))),
  });
}

/**
 * Restores a cancelled activity, after asking for a new link if the old one was erased.
 *
 * @param {Activity} activity
 */
export function restoreActivity(activity) {
  /** @param {string | null} link */
  async function restore(link) {
    await postRestore(activity, link);
    return { successMessage: t("activities.restored"), undo: () => postCancel(activity, activity.cancel_reason) };
  }
  const needsLink = activity.mode !== "physical" && !activity.link;
  if (!needsLink) return runMutation(() => restore(null));
  const linkOptions = { errorMessage: t("activities.invalid_link") };
  return openFormDialog({
    title: t("activities.restore"),
    submitLabel: t("activities.restore"),
    limits: limits.ActivityRestoreRequest,
    fields: (fields) => html`<p>${t("activities.restore_link")}</p>
        ${fields.input("link", t("activities.link"), linkOptions)}`,
    save: (values) => restore(values.text("link")),
    async change(values) {
      await patchOneDate(activity.id, { link: values.text("link") });
    },
  });
}
