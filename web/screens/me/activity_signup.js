/**
 * The buttons with which a member signs up for an activity, or cancels. In a series, either can apply to one date, or to
 * the activity's `remainingDates`, which are this date and the later ones. The API calls that choice `series`.
 */

/** @import { ErrorFormatter } from "../../ui/errors.js" */
/** @import { Activity } from "./activities.js" */
import { post } from "../../api/client.js";
import { formatLongDay } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

/**
 * Tells the dates of a series apart for a screen reader.
 * @param {Activity} activity
 */
const titleWithDay = (activity) => `${activity.title}, ${formatLongDay(activity.starts_at)}`;

/** @type {(id: string, series: boolean) => Promise<unknown>} */
const postCancel = (id, series) =>
  post("/campaign/me/signups/{signup_id}/cancel", { path: { signup_id: id }, body: { series } });

/** @type {ErrorFormatter} */
const explain = ({ code }) => (code === "not_found" ? t("own_activities.closed") : undefined);

/**
 * Asks whether the member will attend remotely. Returns undefined if they close the dialog.
 * @param {Activity} activity
 * @returns {Promise<boolean | undefined>}
 */
const askIfRemote = (activity) =>
  openDialog(
    t("own_activities.how"),
    (close) => html`<p>${titleWithDay(activity)}</p>
      <div class="buttons">
        ${button(t(activity.free_seats === 0 ? "own_activities.wait_on_site" : "activities.mode.physical"), () => close(false))}
        ${button(t("activities.mode.remote"), () => close(true))}
      </div>`,
  );

/**
 * Signs up for the date, and with `series` for the later dates too.
 * @type {(activity: Activity, series?: boolean) => Promise<void>}
 */
async function signUp(activity, series = false) {
  /**
   * Only a hybrid activity lets the member choose.
   * @type {boolean | null}
   */
  let remote = null;
  if (activity.mode === "hybrid") {
    const answer = await askIfRemote(activity);
    if (answer === undefined) return;
    remote = answer;
  }
  await runMutation(async () => {
    const { id, status } = await post("/campaign/me/signups", { body: { activity_id: activity.id, remote, series } });
    const undo = () => postCancel(id, series);
    if (!series)
      return {
        successMessage: t(status === "waiting" ? "own_activities.now_waiting" : "own_activities.now_signed_up"),
        undo,
      };
    const waitsForSomeDate = !remote && activity.remainingDates.some((date) => !date.signup && date.free_seats === 0);
    const successMessage = t(waitsForSomeDate ? "own_activities.now_in_full_series" : "own_activities.now_in_series");
    // Undoing would also withdraw the sign-ups that the member had before.
    return activity.remainingDates.some((date) => date.signup) ? { successMessage } : { successMessage, undo };
  }, explain);
}

/**
 * Somebody else may get the seat, so there is no undo.
 * @type {(activity: Activity, signupId: string) => Promise<void>}
 */
async function cancel(activity, signupId) {
  const hasSeatLimit = activity.free_seats !== null;
  const loss = hasSeatLimit ? t("own_activities.cancel_about") : "";
  const question = {
    title: t("own_activities.cancel_title"),
    message: `${titleWithDay(activity)}. ${loss}`,
    confirmLabel: t("own_activities.cancel"),
    cancelLabel: t("action.keep"),
  };
  const change = async (series = false) => {
    await postCancel(signupId, series);
    return { successMessage: t("own_activities.now_cancelled") };
  };
  const signedUpDates = activity.remainingDates.filter((date) => date.signup);
  if (signedUpDates.length < 2) return confirmAndMutate(question, () => change(), explain);
  /** @type {boolean | undefined} */
  const series = await openDialog(
    question.title,
    (close) => html`<p>${question.message}</p>
      <div class="buttons">
        ${button(t("activities.only_this"), () => close(false))}${button(t("activities.this_and_later"), () => close(true))}
      </div>`,
  );
  if (series !== undefined) await runMutation(() => change(series), explain);
}

/**
 * The buttons to sign up or cancel.
 * @param {Activity} activity
 * @param {() => Promise<unknown>} closeDialog Closes the dialog that has the buttons, if they are in one.
 */
export function renderSignupButtons(activity, closeDialog = async () => {}) {
  const { signup, free_seats, mode, is_cancelled } = activity;
  /** @type {(label: string, action: () => unknown) => unknown} */
  const renderActionButton = (label, action) =>
    button(label, () => closeDialog().then(action), { ariaContext: titleWithDay(activity) });
  if (is_cancelled || (activity.is_leader && !signup)) return nothing;
  if (signup) return renderActionButton(t("own_activities.cancel"), () => cancel(activity, signup.id));
  // A hybrid activity without free seats can still be attended remotely.
  const isFull = free_seats === 0 && mode !== "hybrid";
  const thisDate = renderActionButton(t(isFull ? "own_activities.wait" : "own_activities.come"), () =>
    signUp(activity),
  );
  const freeDates = activity.remainingDates.filter((date) => !date.signup);
  if (!activity.isFirstFree || freeDates.length < 2) return thisDate;
  const seriesLabel = t("own_activities.come_to_series", { count: activity.remainingDates.length });
  return [thisDate, renderActionButton(seriesLabel, () => signUp(activity, true))];
}
