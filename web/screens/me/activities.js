/**
 * The list of the activities near a member. A series is folded to a few of its dates, which `standsForSeries` picks,
 * and the member's first free date.
 *
 * For example, a circle meets on 3, 10 and 17 May, and Anna has signed up for the 3rd. The row of the 3rd, as the first,
 * has the link that unfolds the series. The row of the 10th, her first free date, has the button for all remaining dates.
 */

/** @import { Card } from "./cards.js" */
import { getAll } from "../../api/client.js";
import { hostLines, withLeaders } from "../../features/activities/hosts.js";
import { capitalise, formatDate, formatTime } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { card, dateBadge, emptyState, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import {
  describeVenue,
  organiserOf,
  privacyWarning,
  renderLink,
  renderSignupStatus,
  showDetails,
} from "./activity_details.js";
import { renderSignupButtons } from "./activity_signup.js";
import { createShortList } from "./short_list.js";
import { t } from "./texts/index.js";

/**
 * `remainingDates` are this date and the later ones of its series. `isFirstFree` marks the series' first date that the member
 * has neither signed up for nor leads.
 * @typedef {Campaign["OwnActivity"] & {remainingDates: Campaign["OwnActivity"][], isFirstFree: boolean, leader?: Membership["NamedLeader"] | undefined}} Activity
 */

/** @typedef {Parameters<typeof itemList>[0][number]} Row */

/** @param {Activity} activity */
const renderTitle = (activity) =>
  html`<button class="as-link" type="button" aria-haspopup="dialog" @click=${() => showDetails(activity)}>${activity.title}</button>`;

/** @type {(activity: Activity) => Row} */
function row(activity) {
  const start = activity.all_day ? t("own_activities.all_day") : formatTime(activity.starts_at);
  const when = `${capitalise(formatDate(activity.starts_at, { weekday: "long" }))} ${start.toLowerCase()}`;
  const organiser = activity.organiser?.kind === "branch" ? null : organiserOf(activity);
  const status = renderSignupStatus(activity);
  return {
    leading: dateBadge(activity.starts_at),
    title: renderTitle(activity),
    description: html`${when}<br>${[describeVenue(activity), organiser].filter(Boolean).join(" · ")}
      ${[...hostLines(activity), ...privacyWarning(activity)].map((line) => html`<br>${line}`)}
      ${activity.link && !activity.is_cancelled ? html`<br>${renderLink(activity)}` : nothing}
      ${status ? html`<br>${status}` : nothing}`,
    trailing: renderSignupButtons(activity),
  };
}

/**
 * A row of two lines for the member's home, with a button for this date only. The title opens the details.
 * @type {(activity: Activity) => Row}
 */
export function shortRow(activity) {
  const { id, series_id, starts_at, all_day } = activity;
  const date = formatDate(starts_at, { weekday: "short", day: "numeric", month: "short" });
  const day = capitalise(date).replaceAll(".", "");
  return {
    leading: coverTile(series_id ?? id, "messages-square"),
    title: renderTitle(activity),
    description: all_day ? day : `${day} ${formatTime(starts_at)}`,
    below: privacyWarning(activity)[0],
    trailing: renderSignupStatus(activity) ?? renderSignupButtons({ ...activity, isFirstFree: false }),
  };
}

/**
 * Adds `remainingDates` and `isFirstFree`.
 * @param {Campaign["OwnActivity"][]} activities
 * @returns {Activity[]}
 */
const withSeries = (activities) =>
  activities.map((activity) => {
    const series = activities.filter(
      (otherActivity) =>
        otherActivity.series_id && otherActivity.series_id === activity.series_id && !otherActivity.is_cancelled,
    );
    // A cancelled date is not in `series`, but it has no buttons, so its `remainingDates` are never used.
    const remainingDates = series.slice(series.indexOf(activity));
    return {
      ...activity,
      remainingDates,
      isFirstFree: series.find((date) => !date.signup && !date.is_leader) === activity,
    };
  });

export const loadActivities = () =>
  createResource(async () => {
    const activities = await getAll("/campaign/me/activities", {});
    return withSeries(await withLeaders(activities, (activity) => activity.has_leader));
  });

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
export function createActivitiesCard() {
  const activities = loadActivities();
  const renderList = createShortList(10);
  /**
   * The ids of the series whose dates are all listed.
   * @type {Set<Activity["series_id"]>}
   */
  const unfolded = new Set();
  /** @type {(activity: Activity, all: Activity[]) => Row} */
  function foldingRow(activity, all) {
    const { series_id, remainingDates, title } = activity;
    const entry = row(activity);
    const isFirst = activity === all.find((date) => date.series_id === series_id && !date.is_cancelled);
    if (!isFirst || remainingDates.length < 2) return entry;
    const toggle = () => {
      if (unfolded.has(series_id)) unfolded.delete(series_id);
      else unfolded.add(series_id);
      rerender();
    };
    const label = t(unfolded.has(series_id) ? "own_activities.hide_dates" : "own_activities.show_dates");
    const link = html`<button class="as-link" type="button" aria-label="${label}: ${title}" @click=${toggle}>${label}</button>`;
    return { ...entry, description: html`${entry.description}<br>${link}` };
  }
  /** @param {Activity[]} all */
  function view(all) {
    const shown = all.filter(
      (activity) => unfolded.has(activity.series_id) || activity.isFirstFree || standsForSeries(activity, all),
    );
    return shown.length
      ? renderList(shown.map((activity) => foldingRow(activity, all)))
      : emptyState(t("own_activities.none"));
  }
  return () => card({ title: t("own_activities.title") }, renderResource(activities, view));
}
