/** What became of an activity: how it went, or why it was cancelled. */

/** @import { Activity } from "../../features/activities/activity_form.js" */
import { post } from "../../api/client.js";
import { renderSignupNotice } from "../../features/activities/activity_form.js";
import { REASONS, reasonOf } from "../../features/activities/details.js";
import { fetchLaterDates, reachField } from "../../features/activities/series.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

export const gradeChoices = () =>
  GRADES.map((grade) => ({ value: String(grade), label: t(`activities.grade.${grade}`) }));

/** @param {{id: string}} activity */
const pathOf = (activity) => ({ activity_id: activity.id });

/** @type {(activity: {id: string}) => Promise<unknown>} */
export const voidAttendance = (activity) =>
  post("/campaign/activities/{activity_id}/attendance/void", { path: pathOf(activity), body: {} });

/** @type {(activity: Activity, body: Campaign["ActivityEvaluationRequest"]) => Promise<unknown>} */
const postEvaluation = (activity, body) =>
  post("/campaign/activities/{activity_id}/evaluation", { path: pathOf(activity), body });

/** @type {(activity: Activity, reason: string | null) => Promise<unknown>} */
const postCancel = (activity, reason) =>
  post("/campaign/activities/{activity_id}/cancel", { path: pathOf(activity), body: { reason: reasonOf(reason) } });

/** @type {(activity: Activity, link?: string | null) => Promise<unknown>} */
const postRestore = (activity, link = null) =>
  post("/campaign/activities/{activity_id}/restore", { path: pathOf(activity), body: { link } });

/** @param {Activity} activity */
export async function removeReport(activity) {
  const confirmLabel = t("activities.remove_report");
  await confirmAndMutate(
    { title: `${confirmLabel}?`, message: t("activities.remove_report_about"), confirmLabel },
    async () => {
      await voidAttendance(activity);
      return { successMessage: t("activities.report_removed") };
    },
  );
}

/** @param {Activity} activity */
export function evaluateActivity(activity) {
  const { grade, worked, improve } = activity;
  const text = { isOptional: true, maxLength: 1000, errorMessage: t("activities.impersonal") };
  return openFormDialog({
    title: t("activities.evaluation"),
    fields: (fields) => html`
      ${fields.choices("grade", t("activities.how"), gradeChoices(), { value: String(grade) })}
      ${fields.textarea("worked", t("activities.worked"), { ...text, value: worked })}
      ${fields.textarea("improve", t("activities.improve"), { ...text, value: improve })}`,
    async save(values) {
      const texts = { worked: values.optional("worked"), improve: values.optional("improve") };
      await postEvaluation(activity, { grade: values.number("grade"), ...texts });
      return {
        successMessage: t("activities.evaluated"),
        undo: () => postEvaluation(activity, { grade, worked, improve }),
      };
    },
  });
}

/**
 * @param {Activity} activity
 * @param {boolean} hasInvited
 */
export function cancelActivity(activity, hasInvited) {
  const reasons = REASONS.map((value) => ({ value, label: t(`activities.reason.${value}`) }));
  const isOver = Date.parse(activity.ends_at) <= Date.now();
  return openFormDialog({
    title: t(isOver ? "activities.missed" : "activities.cancel_title"),
    cancelLabel: t("action.keep"),
    submitLabel: t(isOver ? "action.save" : "activities.cancel_title"),
    fields: (fields) =>
      html`${isOver ? nothing : renderSignupNotice(activity, hasInvited)}${isOver ? nothing : reachField(fields, activity)}
        ${fields.choices("reason", t("activities.reason"), reasons)}`,
    async save(values) {
      // `reachField` asks whether to cancel only this date of a series, or the later dates too.
      if (values.text("reach") === "series") return cancelSeries(activity, values.text("reason"));
      await postCancel(activity, values.text("reason"));
      return { successMessage: t("activities.cancelled"), undo: () => postRestore(activity, activity.link) };
    },
  });
}

/**
 * @param {Activity} activity
 * @param {string} reason
 */
async function cancelSeries(activity, reason) {
  const dates = await fetchLaterDates(activity);
  const request = { path: pathOf(activity), body: { reason: reasonOf(reason) } };
  await post("/campaign/activities/{activity_id}/series/cancel", request);
  return {
    successMessage: t("activities.cancelled_series", { count: dates.length }),
    async undo() {
      for (const date of dates) await postRestore(date);
    },
  };
}

/** @param {Activity} activity */
export function restoreActivity(activity) {
  /** @param {string | null} link */
  async function restore(link) {
    await postRestore(activity, link);
    return { successMessage: t("activities.restored"), undo: () => postCancel(activity, activity.cancel_reason) };
  }
  const needsLink = activity.mode !== "physical" && !activity.link;
  if (!needsLink) return runMutation(() => restore(null));
  return openFormDialog({
    title: t("activities.restore"),
    submitLabel: t("activities.restore"),
    fields: (fields) =>
      html`<p>${t("activities.restore_link")}</p>
        ${fields.input("link", t("activities.link"), { maxLength: 500, errorMessage: t("activities.invalid_link") })}`,
    save: (values) => restore(values.text("link")),
  });
}
