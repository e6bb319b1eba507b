/**
 * The buttons with which a member signs up for an activity, or cancels their sign-up.
 *
 * An activity's `signup` is the member's own sign-up, if any, and `is_leader` says that the member leads the activity.
 * `free_seats` is null if the seats are unlimited. If it is 0, signing up puts the member on the waiting list, unless
 * they attend remotely, which takes no seat.
 *
 * A series is a repeating activity, and each of its dates is an activity of its own. A member can sign up for or cancel
 * one date, or all `remainingDates`, which are this date and the later ones. The API's flag for the latter is `series`.
 * Only one date has the button for that (`hasSeriesButton`): the first that the member neither leads nor has signed up for.
 */

/** @import { ErrorFormatter } from "../../ui/errors.js" */
/** @import { Activity } from "./activities.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { formatLongDay, formatTime } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

/**
 * Tells the dates of a series apart.
 *
 * @param {Activity} activity
 */
const titleWithDay = (activity) => `${activity.title}, ${formatLongDay(activity.starts_at)}`;

/**
 * @param {string} signup_id
 * @param {boolean} series
 */
const postCancel = (signup_id, series) =>
  post("/campaign/me/signups/{signup_id}/cancel", { path: { signup_id }, body: { series } });

/** @type {ErrorFormatter} */
const formatSignupError = ({ code }) => (code === "not_found" ? t("own_activities.closed") : undefined);

/**
 * Asks whether the member will attend remotely. Returns undefined if they close the dialog.
 *
 * @param {Activity} activity
 * @returns {Promise<boolean | undefined>}
 */
function askIfRemote(activity) {
  const onSiteLabel = t(activity.free_seats === 0 ? "own_activities.wait_on_site" : "activities.mode.physical");
  return openDialog(
    t("own_activities.how"),
    (close) => html`<p>${titleWithDay(activity)}</p>
      <div class="buttons">
        ${button(onSiteLabel, () => close(false))}
        ${button(t("activities.mode.remote"), () => close(true))}
      </div>`,
  );
}

/**
 * Names the activity as the server has it, because it may have been moved since the page was loaded.
 *
 * @param {Campaign["SignupReceipt"]} receipt
 */
function describeReceipt({ title, starts_at, all_day, place, remote, dates: count, waiting_dates }) {
  const when = `${formatLongDay(starts_at)} ${all_day ? "" : formatTime(starts_at)}`.trim();
  const activity = [title, when, !remote && place].filter(Boolean).join(", ");
  if (count === 1)
    return t(waiting_dates ? "own_activities.now_waiting" : "own_activities.now_signed_up", { activity });
  const queues = waiting_dates ? t("own_activities.now_in_full_series", { count: waiting_dates }) : "";
  return `${t("own_activities.now_in_series", { count, activity })} ${queues}`.trim();
}

/**
 * @param {Activity} activity
 * @param {boolean | null} remote
 */
async function signUpForOneDate(activity, remote) {
  const signup = await post("/campaign/me/signups", { body: { activity_id: activity.id, remote, series: false } });
  const successMessage = describeReceipt(signup);
  return { successMessage, undo: () => postCancel(signup.id, false) };
}

/**
 * @param {Activity} activity
 * @param {boolean | null} remote
 */
async function signUpForRemainingDates({ id }, remote) {
  const receipt = await post("/campaign/me/signups", { body: { id: newId(), activity_id: id, remote, series: true } });
  const successMessage = describeReceipt(receipt);
  const [signup_id] = receipt.added_ids;
  if (!signup_id) return { successMessage };
  const undoing = { path: { signup_id }, body: { series: true, only_ids: receipt.added_ids } };
  return { successMessage, undo: () => post("/campaign/me/signups/{signup_id}/cancel", undoing) };
}

/**
 * @param {Activity} activity
 * @param {typeof signUpForOneDate | typeof signUpForRemainingDates} sendSignup
 */
async function signUp(activity, sendSignup) {
  // Only a hybrid activity lets the member choose. For any other, the API takes null.
  const remote = activity.mode === "hybrid" ? await askIfRemote(activity) : null;
  if (remote === undefined) return; // The member closed the dialog.
  await runMutation(() => sendSignup(activity, remote), formatSignupError);
}

/**
 * Asks whether to cancel the later dates too. Returns undefined if the member closes the dialog.
 *
 * @param {{title: string, message: string}} question
 * @returns {Promise<boolean | undefined>}
 */
const askIfLaterDates = ({ title, message }) =>
  openDialog(
    title,
    (close) => html`<p>${message}</p>
      <div class="buttons">
        ${button(t("activities.only_this"), () => close(false))}${button(t("activities.this_and_later"), () => close(true))}
      </div>`,
  );

/**
 * Somebody else may get the seat at once, so this asks first and offers no undo.
 *
 * @param {Activity} activity
 * @param {string} signupId
 */
async function cancelSignup(activity, signupId) {
  /** @param {boolean} series */
  async function sendCancellation(series) {
    await postCancel(signupId, series);
    return { successMessage: t("own_activities.now_cancelled") };
  }
  const hasSeatLimit = activity.free_seats !== null;
  const seatWarning = hasSeatLimit ? t("own_activities.cancel_about") : "";
  const question = {
    title: t("own_activities.cancel_title"),
    message: `${titleWithDay(activity)}. ${seatWarning}`,
    confirmLabel: t("own_activities.cancel"),
    cancelLabel: t("action.keep"),
  };
  const signedUpDates = activity.remainingDates.filter((date) => date.signup);
  if (signedUpDates.length < 2) return confirmAndMutate(question, () => sendCancellation(false), formatSignupError);
  const series = await askIfLaterDates(question);
  if (series !== undefined) await runMutation(() => sendCancellation(series), formatSignupError);
}

/**
 * @param {Activity} activity
 * @param {() => Promise<unknown>} closeDialog Closes the dialog that has the buttons, if they are in one.
 */
export function renderSignupButtons(activity, closeDialog = async () => {}) {
  const { signup, free_seats, mode, is_cancelled, is_leader, remainingDates, hasSeriesButton } = activity;
  /**
   * @param {string} label
   * @param {() => unknown} action
   */
  const renderButton = (label, action) =>
    button(label, () => closeDialog().then(action), { ariaContext: titleWithDay(activity) });

  if (is_cancelled) return nothing;
  if (signup) return renderButton(t("own_activities.cancel"), () => cancelSignup(activity, signup.id));
  if (is_leader) return nothing; // The leader attends without signing up.

  // A hybrid activity without free seats can still be attended remotely.
  const isFull = free_seats === 0 && mode !== "hybrid";
  const oneDateLabel = t(isFull ? "own_activities.wait" : "own_activities.come");
  const oneDateButton = renderButton(oneDateLabel, () => signUp(activity, signUpForOneDate));
  const datesWithoutSignup = remainingDates.filter((date) => !date.signup);
  if (!hasSeriesButton || datesWithoutSignup.length < 2) return oneDateButton;

  // The label counts all remaining dates, since the member will then be signed up for them all.
  const seriesLabel = t("own_activities.come_to_series", { count: remainingDates.length });
  return [oneDateButton, renderButton(seriesLabel, () => signUp(activity, signUpForRemainingDates))];
}
