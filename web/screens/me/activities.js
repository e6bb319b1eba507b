/**
 * The activities near a member, with buttons to sign up and to cancel. A series is folded to a few of its dates, which
 * `standsForSeries` picks, and the member can sign up for one date or for all that remain.
 *
 * For example, a circle meets on 3, 10 and 17 May, and Anna has signed up for the 3rd. The row of the 3rd, as the first,
 * has the link that unfolds the series. The row of the 10th, her first free date, has the button for all remaining dates.
 */

/** @import { Explain } from "../../parts/errors.js" */
/** @import { Card } from "./cards.js" */
import { get, getAll, post } from "../../api/client.js";
import { coverTile } from "../../parts/cover.js";
import { openDialog } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, empty, facts, rows, tag } from "../../parts/layout.js";
import { load, loadOnce, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { organisation } from "../../parts/organisation.js";
import { descriptionOf } from "../../subjects/activities/description.js";
import { hostLines, withLeaders } from "../../subjects/activities/hosts.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { askLine } from "../../subjects/members/contacts.js";
import { personalLink } from "../../subjects/members/personal_link.js";
import { capitalise, dayOf, formatDate, formatLongDay, formatTime } from "../../texts/formats.js";
import { shortList } from "./short_list.js";
import { t } from "./texts/index.js";

/**
 * `dates` are this date and the later ones of its series. `isFirstFree` marks the series' first date that the member
 * has neither signed up for nor leads.
 * @typedef {Campaign["OwnActivity"] & {dates: Campaign["OwnActivity"][], isFirstFree: boolean, leader?: Membership["NamedLeader"] | undefined}} Activity
 */

/** @param {Activity} activity */
function timeOf({ starts_at, ends_at, all_day }) {
  const last = Date.parse(ends_at) - 1;
  const isOneDay = dayOf(starts_at) === dayOf(last);
  const first = capitalise(formatLongDay(starts_at));
  if (all_day) return isOneDay ? first : `${first} – ${formatLongDay(last)}`;
  return `${first} ${formatTime(starts_at)}${isOneDay ? "–" : ` – ${formatLongDay(ends_at)} `}${formatTime(ends_at)}`;
}

/** @param {Activity} activity */
const placeOf = ({ mode, place }) =>
  mode === "remote" ? t("activities.mode.remote") : mode === "hybrid" ? hybridPlace(place) : place;

/** @param {string | null} place */
const hybridPlace = (place) => (place ? t("own_activities.or_remote", { place }) : t("activities.mode.hybrid"));

/** @param {Activity} activity */
const organiserOf = ({ organiser }) => (organiser?.kind === "party" && organisation.name) || organiser?.name;

/** Tells the dates of a series apart for a screen reader. @param {Activity} activity */
const nameOf = (activity) => `${activity.title}, ${formatLongDay(activity.starts_at)}`;

/** @type {(id: string, series: boolean) => Promise<unknown>} */
const postCancel = (id, series) =>
  post("/campaign/me/signups/{signup_id}/cancel", { path: { signup_id: id }, body: { series } });

/** @type {Explain} */
const explain = ({ code }) => (code === "not_found" ? t("own_activities.closed") : undefined);

/** Returns undefined if the member closes the dialog. @param {Activity} activity @returns {Promise<boolean | undefined>} */
const askIfRemote = (activity) =>
  openDialog(
    t("own_activities.how"),
    (close) => html`<p>${nameOf(activity)}</p>
      <div class="buttons">
        ${button(t(activity.free_seats === 0 ? "own_activities.wait_on_site" : "activities.mode.physical"), () => close(false))}
        ${button(t("activities.mode.remote"), () => close(true))}
      </div>`,
  );

/** Signs up for the date, and with `series` for the later dates too. @type {(activity: Activity, series?: boolean) => Promise<void>} */
async function signUp(activity, series = false) {
  /** Only a hybrid activity lets the member choose. @type {boolean | null} */
  let remote = null;
  if (activity.mode === "hybrid") {
    const answer = await askIfRemote(activity);
    if (answer === undefined) return;
    remote = answer;
  }
  await act(async () => {
    const { id, status } = await post("/campaign/me/signups", { body: { activity_id: activity.id, remote, series } });
    const undo = () => postCancel(id, series);
    if (!series)
      return { done: t(status === "waiting" ? "own_activities.now_waiting" : "own_activities.now_signed_up"), undo };
    const isFull = !remote && activity.dates.some((date) => !date.signup && date.free_seats === 0);
    const done = t(isFull ? "own_activities.now_in_full_series" : "own_activities.now_in_series");
    // Undoing would also withdraw the sign-ups that the member had before.
    return activity.dates.some((date) => date.signup) ? { done } : { done, undo };
  }, explain);
}

/** Somebody else may get the seat, so there is no undo. @type {(activity: Activity, signupId: string) => Promise<void>} */
async function cancel(activity, signupId) {
  const loss = activity.free_seats === null ? "" : t("own_activities.cancel_about");
  const question = {
    title: t("own_activities.cancel_title"),
    consequence: `${nameOf(activity)}. ${loss}`,
    action: t("own_activities.cancel"),
    dismiss: t("action.keep"),
  };
  const change = async (series = false) => {
    await postCancel(signupId, series);
    return { done: t("own_activities.now_cancelled") };
  };
  if (activity.dates.filter((date) => date.signup).length < 2) return askAndAct(question, () => change(), explain);
  /** @type {boolean | undefined} */
  const series = await openDialog(
    question.title,
    (close) => html`<p>${question.consequence}</p>
      <div class="buttons">
        ${button(t("activities.only_this"), () => close(false))}${button(t("activities.this_and_later"), () => close(true))}
      </div>`,
  );
  if (series !== undefined) await act(() => change(series), explain);
}

/** @param {Activity} activity */
function statusOf({ is_cancelled, is_leader, signup, waiting_position }) {
  if (is_cancelled) return tag(t("own_activities.called_off"), "violet");
  if (is_leader) return tag(t("own_activities.leading"), "success");
  if (waiting_position) return tag(t("own_activities.waiting", { position: waiting_position }), "warning");
  return signup ? tag(t("own_activities.signed_up"), "success", "check") : null;
}

/**
 * The buttons to sign up or cancel.
 * @param {Activity} activity
 * @param {() => Promise<unknown>} closeDialog Closes the dialog that has the buttons, if they are in one.
 */
function actionOf(activity, closeDialog = async () => {}) {
  const { signup, free_seats, mode, is_cancelled } = activity;
  /** @type {(label: string, action: () => unknown) => unknown} */
  const actionButton = (label, action) => button(label, () => closeDialog().then(action), { about: nameOf(activity) });
  if (is_cancelled || (activity.is_leader && !signup)) return nothing;
  if (signup) return actionButton(t("own_activities.cancel"), () => cancel(activity, signup.id));
  const isFull = free_seats === 0 && mode !== "hybrid";
  const thisDate = actionButton(t(isFull ? "own_activities.wait" : "own_activities.come"), () => signUp(activity));
  const freeDates = activity.dates.filter((date) => !date.signup);
  if (!activity.isFirstFree || freeDates.length < 2) return thisDate;
  const seriesLabel = t("own_activities.come_to_series", { count: activity.dates.length });
  return [thisDate, actionButton(seriesLabel, () => signUp(activity, true))];
}

/** @param {Activity} activity */
function linkOf({ link, mode, is_cancelled }) {
  if (mode === "physical" || is_cancelled) return null;
  return link
    ? html`<a href=${link} rel="noreferrer">${t("own_activities.open_link")}</a>`
    : t("own_activities.no_link");
}

/** Returns the line that says whom to ask about the activity. @param {Activity} activity */
async function readAskLine({ unit, organiser, leader }) {
  const [contacts, { email: unitEmail }] = await Promise.all([
    get("/membership/me/contacts", {}),
    readContactAddress(unit),
  ]);
  if (leader && (leader.phone || leader.email || unitEmail)) return askLine([leader], unitEmail);
  const ownOfficers = contacts.items.filter((contact) => contact.relation === "officer");
  const organisersOfficers = ownOfficers.filter((officer) => !organiser || officer.unit_name === organiser.name);
  if (organisersOfficers.length || unitEmail) return askLine(organisersOfficers, unitEmail);
  // The organiser cannot be reached, but the officers of the member's own units can pass a question on.
  return askLine(ownOfficers, unitEmail);
}

/** @param {Activity} activity */
function showDetails(activity) {
  const ask = loadOnce(() => readAskLine(activity));
  const { public_path: path, title } = activity;
  const share = path ? personalLink() : null;
  return openDialog(
    activity.title,
    (close) => html`
      ${facts([
        [t("own_activities.when"), timeOf(activity)],
        [t("own_activities.where"), placeOf(activity)],
        [t("own_activities.link"), linkOf(activity)],
        [t("own_activities.organiser"), organiserOf(activity)],
        [t("own_activities.free_seats"), activity.is_cancelled ? null : activity.free_seats],
        [t("own_activities.status"), statusOf(activity)],
      ])}
      ${[...hostLines(activity), ...privacyWarning(activity)].map((line) => html`<p>${line}</p>`)}
      ${descriptionOf(activity)
        .split(/\n+/)
        .map((text) => (text ? html`<p>${text}</p>` : nothing))}
      ${part(ask, (line) => line)}
      <div class="buttons">${actionOf(activity, close)}${path && share?.(t("friends.title"), { path, title })}</div>`,
  );
}

/** Warns a member who has not signed up yet that the activity's leader will see their name. @param {Activity} activity */
const privacyWarning = ({ has_leader, is_leader, signup }) =>
  has_leader && !is_leader && !signup ? [t("hosting.sees_name")] : [];

/** @typedef {Parameters<typeof rows>[0][number]} Row */

/** @param {Activity} activity */
const titleOf = (activity) =>
  html`<button class="as-link" type="button" aria-haspopup="dialog" @click=${() => showDetails(activity)}>${activity.title}</button>`;

/** @type {(activity: Activity) => Row} */
function row(activity) {
  const start = activity.all_day ? t("own_activities.all_day") : formatTime(activity.starts_at);
  const when = `${capitalise(formatDate(activity.starts_at, { weekday: "long" }))} ${start.toLowerCase()}`;
  const host = activity.organiser?.kind === "branch" ? null : organiserOf(activity);
  const status = statusOf(activity);
  return {
    lead: dateBadge(activity.starts_at),
    title: titleOf(activity),
    about: html`${when}<br>${[placeOf(activity), host].filter(Boolean).join(" · ")}
      ${[...hostLines(activity), ...privacyWarning(activity)].map((line) => html`<br>${line}`)}
      ${activity.link && !activity.is_cancelled ? html`<br>${linkOf(activity)}` : nothing}
      ${status ? html`<br>${status}` : nothing}`,
    end: actionOf(activity),
  };
}

/** Two lines for the first page, with a button for this date only. The title opens the rest. @type {(activity: Activity) => Row} */
export function shortRow(activity) {
  const { id, series_id, starts_at, all_day } = activity;
  const day = capitalise(formatDate(starts_at, { weekday: "short", day: "numeric", month: "short" })).replaceAll(
    ".",
    "",
  );
  return {
    lead: coverTile(series_id ?? id, "messages-square"),
    title: titleOf(activity),
    about: [all_day ? day : `${day} ${formatTime(starts_at)}`, ...privacyWarning(activity)].join(" · "),
    end: statusOf(activity) ?? actionOf({ ...activity, isFirstFree: false }),
  };
}

/** @param {Campaign["OwnActivity"][]} activities @returns {Activity[]} */
const withSeries = (activities) =>
  activities.map((activity) => {
    const series = activities.filter(
      (otherActivity) =>
        otherActivity.series_id && otherActivity.series_id === activity.series_id && !otherActivity.is_cancelled,
    );
    // A cancelled date is not in `series`, but it has no buttons, so its `dates` are never used.
    const dates = series.slice(series.indexOf(activity));
    return { ...activity, dates, isFirstFree: series.find((date) => !date.signup && !date.is_leader) === activity };
  });

export const loadActivities = () =>
  load(async () =>
    withSeries(await withLeaders(await getAll("/campaign/me/activities", {}), (activity) => activity.has_leader)),
  );

/**
 * Whether a date is listed while its series is folded: the first date, the first that the member goes to, and cancelled dates.
 * @type {(activity: Activity, all: Activity[]) => boolean}
 */
export function standsForSeries(activity, all) {
  if (!activity.series_id || activity.is_cancelled) return true;
  const series = all.filter((date) => date.series_id === activity.series_id && !date.is_cancelled);
  return activity === series[0] || activity === series.find((date) => date.signup || date.is_leader);
}

/** @returns {Card} */
export function activitiesCard() {
  const activities = loadActivities();
  const list = shortList(10);
  /** The ids of the series whose dates are all listed. @type {Set<Activity["series_id"]>} */
  const unfolded = new Set();
  /** @type {(activity: Activity, all: Activity[]) => Row} */
  function foldingRow(activity, all) {
    const { series_id, dates, title } = activity;
    const entry = row(activity);
    const isFirst = activity === all.find((date) => date.series_id === series_id && !date.is_cancelled);
    if (!isFirst || dates.length < 2) return entry;
    const toggle = () => {
      if (!unfolded.delete(series_id)) unfolded.add(series_id);
      redraw();
    };
    const label = t(unfolded.has(series_id) ? "own_activities.hide_dates" : "own_activities.show_dates");
    const link = html`<button class="as-link" type="button" aria-label="${label}: ${title}" @click=${toggle}>${label}</button>`;
    return { ...entry, about: html`${entry.about}<br>${link}` };
  }
  /** @param {Activity[]} all */
  function view(all) {
    const shown = all.filter((activity) => unfolded.has(activity.series_id) || standsForSeries(activity, all));
    return shown.length ? list(shown.map((activity) => foldingRow(activity, all))) : empty(t("own_activities.none"));
  }
  return () => card({ title: t("own_activities.title") }, part(activities, view));
}
