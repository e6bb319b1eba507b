/**
 * The list of the activities near a member, soonest first, from which the member signs up.
 *
 * An activity's organiser is the unit that holds it. It can also have a leader, who is the member that runs it.
 * `signup` is the viewing member's own sign-up, if any, and `is_leader` says whether they are the leader.
 *
 * A series is a repeating activity. Each of its dates is an activity of its own, with the same `series_id`. So that a
 * weekly circle does not fill the list, a series starts out folded, which hides all but three of its dates at most.
 *
 * For example, a circle meets on four days in May, and Anna has signed up for the first two:
 *
 *     date     role in the series      while folded   the row also has
 *     3 May    first, firstAttended    listed         the link that unfolds the series
 *     10 May                           hidden
 *     17 May   firstUnattended         listed         the button that signs her up for 17 and 24 May at once
 *     24 May                           hidden
 *
 * Had she signed up for 10 May only, that date would be `firstAttended`, and 3 May would be `firstUnattended`.
 * Cancelled dates have no role in the series, and are always listed.
 */

/** @import { Card } from "./cards.js" */
import { getAll } from "../../api/client.js";
import { leaderAndPartnerLines, withLeaders } from "../../features/activities/hosts.js";
import { capitalise, formatDate, formatShortStart, formatTime } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { card, dateBadge, emptyState, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import {
  describeVenue,
  leaderSeesNameLines,
  organiserOf,
  renderMeetingLink,
  renderSignupStatus,
  showDetails,
} from "./activity_details.js";
import { renderSignupButtons } from "./activity_signup.js";
import { createShortList } from "./short_list.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["OwnActivity"]} ApiActivity */
/**
 * What `renderSignupButtons` needs in order to offer several dates at once.
 * @typedef {object} SeriesFields
 * @property {ApiActivity[]} remainingDates This date and the later ones. Empty if it is cancelled or in no series.
 * @property {boolean} hasSeriesButton Whether this date may show the button that signs up for `remainingDates`.
 */
/** @typedef {ApiActivity & SeriesFields & {leader?: Membership["NamedLeader"] | undefined}} Activity */
/** @typedef {Parameters<typeof itemList>[0][number]} Row */

const ROWS_BEFORE_SHOW_ALL = 10;

/** @param {ApiActivity} date */
const isAttending = (date) => Boolean(date.signup || date.is_leader);

/**
 * Returns the dates of an activity's series, without the cancelled ones. An activity in no series has no dates.
 *
 * @param {ApiActivity} activity
 * @param {ApiActivity[]} all
 */
function seriesOf({ series_id }, all) {
  const dates = series_id ? all.filter((date) => date.series_id === series_id && !date.is_cancelled) : [];
  return {
    dates,
    first: dates[0],
    firstAttended: dates.find(isAttending),
    firstUnattended: dates.find((date) => !isAttending(date)),
  };
}

/**
 * Whether an activity is listed even where space is shortest, as on the member's home page.
 * Of a series, that leaves `first`, `firstAttended` and the cancelled dates.
 *
 * @param {Activity} activity
 * @param {Activity[]} all
 */
export function isAlwaysListed(activity, all) {
  if (!activity.series_id || activity.is_cancelled) return true;
  const { first, firstAttended } = seriesOf(activity, all);
  return activity === first || activity === firstAttended;
}

/**
 * The full list also has `firstUnattended`, so that the member sees its button without unfolding the series.
 *
 * @param {Activity} activity
 * @param {Activity[]} all
 */
const isListedWhenFolded = (activity, all) => activity.hasSeriesButton || isAlwaysListed(activity, all);

/**
 * @param {ApiActivity} activity
 * @param {ApiActivity[]} all
 * @returns {Activity}
 */
function withSeriesFields(activity, all) {
  const { dates, firstUnattended } = seriesOf(activity, all);
  const remainingDates = dates.includes(activity) ? dates.slice(dates.indexOf(activity)) : [];
  return { ...activity, remainingDates, hasSeriesButton: activity === firstUnattended };
}

export const loadActivities = () =>
  createResource(async () => {
    const fetched = await getAll("/campaign/me/activities", {});
    // The leaders' names come from another service, so ask only about the activities that have a leader.
    const all = await withLeaders(fetched, (activity) => activity.has_leader);
    return all.map((activity) => withSeriesFields(activity, all));
  });

/** @param {Activity} activity */
function renderTitle(activity) {
  const open = () => showDetails(activity);
  return html`<button class="as-link" type="button" aria-haspopup="dialog" @click=${open}>${activity.title}</button>`;
}

/** @param {Activity} activity */
function renderDescription(activity) {
  const weekday = capitalise(formatDate(activity.starts_at, { weekday: "long" }));
  const time = activity.all_day ? t("own_activities.all_day") : formatTime(activity.starts_at);
  const when = `${weekday} ${time.toLowerCase()}`;
  // The local branch is the usual organiser, so only another kind of unit is worth naming.
  const organiser = activity.organiser?.kind === "branch" ? null : organiserOf(activity);
  const venueAndOrganiser = [describeVenue(activity), organiser].filter(Boolean).join(" · ");
  const notes = [...leaderAndPartnerLines(activity), ...leaderSeesNameLines(activity)];
  const hasMeetingLink = activity.link && !activity.is_cancelled;
  const status = renderSignupStatus(activity);
  return html`${when}<br>${venueAndOrganiser}
      ${notes.map((note) => html`<br>${note}`)}
      ${hasMeetingLink ? html`<br>${renderMeetingLink(activity)}` : nothing}
      ${status ? html`<br>${status}` : nothing}`;
}

/**
 * Returns a compact row for the member's home page, with a button for this date only.
 *
 * @param {Activity} activity
 * @returns {Row}
 */
export function shortRow(activity) {
  const { id, series_id, starts_at, all_day } = activity;
  const [leaderSeesName] = leaderSeesNameLines(activity);
  return {
    leading: coverTile(series_id ?? id, "messages-square"),
    title: renderTitle(activity),
    description: formatShortStart(starts_at, !all_day),
    below: leaderSeesName,
    trailing: renderSignupStatus(activity) ?? renderSignupButtons({ ...activity, hasSeriesButton: false }),
  };
}

/** @returns {Card} */
export function createActivitiesCard() {
  const activities = loadActivities();
  const renderShortList = createShortList(ROWS_BEFORE_SHOW_ALL);
  /** @type {Set<Activity["series_id"]>} */
  const unfoldedSeries = new Set();

  /** @param {Activity} activity */
  function renderFoldLink({ series_id, title }) {
    function toggle() {
      if (unfoldedSeries.has(series_id)) unfoldedSeries.delete(series_id);
      else unfoldedSeries.add(series_id);
      rerender();
    }
    const label = t(unfoldedSeries.has(series_id) ? "own_activities.hide_dates" : "own_activities.show_dates");
    return html`<button class="as-link" type="button" aria-label="${label}: ${title}" @click=${toggle}>${label}</button>`;
  }

  /**
   * @param {Activity} activity
   * @param {Activity[]} all
   * @returns {Row}
   */
  function fullRow(activity, all) {
    const { dates, first } = seriesOf(activity, all);
    const hasFoldLink = activity === first && dates.length > 1;
    const description = renderDescription(activity);
    return {
      leading: dateBadge(activity.starts_at),
      title: renderTitle(activity),
      description: hasFoldLink ? html`${description}<br>${renderFoldLink(activity)}` : description,
      trailing: renderSignupButtons(activity),
    };
  }

  /** @param {Activity[]} all */
  function renderList(all) {
    const listed = all.filter((date) => unfoldedSeries.has(date.series_id) || isListedWhenFolded(date, all));
    if (!listed.length) return emptyState(t("own_activities.none"));
    return renderShortList(listed.map((activity) => fullRow(activity, all)));
  }

  return () => card({ title: t("own_activities.title") }, renderResource(activities, renderList));
}
