/** The open activities in and around a branch. */

import { getAll } from "../../../api/client.js";
import { redraw } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { button, dateBadge, facts, rows, tag } from "../../../parts/layout.js";
import { organisation } from "../../../parts/organisation.js";
import { descriptionOf } from "../../../subjects/activities/description.js";
import { hostLines, withLeaders } from "../../../subjects/activities/hosts.js";
import { startTimeOf } from "../../../subjects/activities/times.js";
import { capitalise, formatDate, formatLongDay } from "../../../texts/formats.js";
import { t } from "../../../texts/public/index.js";

/**
 * `dates` is set when the visitor chooses a series: this date and the later ones.
 * @typedef {Campaign["OpenActivity"] & {dates?: Campaign["OpenActivity"][], leader?: Membership["NamedLeader"] | undefined}} Activity
 */

const SHOWN_AT_FIRST = 5;
let isWhole = false;

/** Returns the activities, the branch's own first. @param {string} unit */
export async function readActivities(unit) {
  const activities = await getAll("/campaign/activities/open", { query: { unit }, token: null });
  activities.sort((a, b) => Number(Boolean(a.organiser)) - Number(Boolean(b.organiser)));
  return withLeaders(activities, (each) => each.leader_is_public, { isPublic: true });
}

/** Every town has a library, so an activity of another branch names its town. @param {Activity} activity */
function placeOf({ place, organiser, mode }) {
  const isRemote = mode === "remote";
  const isInTown = organiser?.kind === "branch" && !isRemote;
  const name = (organiser?.kind === "party" && organisation.name) || organiser?.name;
  const host = name && (isInTown ? name : t("meet.organised_by", { name }));
  return [isRemote ? t("meet.remote") : place, host].filter(Boolean).join(", ");
}

/** @param {Activity} activity */
const hosts = (activity) => hostLines(activity).map((line) => html`<br>${line}`);

/** `tisdag 22 september 18:00` @param {Pick<Activity, "starts_at" | "all_day">} activity */
export const startOf = (activity) => `${formatLongDay(activity.starts_at)} ${startTimeOf(activity).toLowerCase()}`;

/** @param {Activity} activity */
export const activityFacts = (activity) =>
  facts([
    [t("meet.activity"), activity.title],
    [t("meet.when"), (activity.dates ?? [activity]).map((each) => html`<div>${capitalise(startOf(each))}</div>`)],
    [t("meet.where"), placeOf(activity)],
  ]);

/** @param {Activity} activity */
export const description = (activity) =>
  descriptionOf(activity) ? html`<p class="description">${descriptionOf(activity)}</p>` : nothing;

/** @param {Activity} activity */
export const invitation = (activity) => html`
  <p><b>${capitalise(startOf(activity))}</b><br>${placeOf(activity)}${hosts(activity)}</p>
  ${description(activity)}`;

/**
 * The button that signs up for an activity and the later dates of its series, if it has any.
 * @param {Activity} activity
 * @param {Activity[]} activities
 * @param {(activity: Activity) => unknown} come
 */
export function seriesButton(activity, activities, come) {
  const dates = activities.slice(activities.indexOf(activity)).filter((each) => each.series_id === activity.series_id);
  if (!activity.series_id || dates.length < 2) return nothing;
  const label = t("meet.come_to_series", { count: dates.length });
  return button(label, () => come({ ...activity, dates }), { about: activity.title });
}

function showAll() {
  isWhole = true;
  redraw();
  /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".activities li button"))[SHOWN_AT_FIRST]?.focus();
}

/**
 * @param {Activity[]} activities
 * @param {(activity: Activity) => unknown} come
 * @param {(activity: Activity) => boolean} isSignedUp
 */
export function activityList(activities, come, isSignedUp) {
  const shown = isWhole ? activities : activities.slice(0, SHOWN_AT_FIRST);
  const isNext = (/** @type {Activity} */ activity) =>
    activities.find((each) => each.series_id === activity.series_id && !isSignedUp(each)) === activity;
  const entries = shown.map((activity) => ({
    lead: dateBadge(activity.starts_at),
    title: activity.title,
    about: html`${capitalise(formatDate(activity.starts_at, { weekday: "long" }))} ${startTimeOf(activity).toLowerCase()}<br>${placeOf(activity)}${hosts(activity)}`,
    end: isSignedUp(activity)
      ? tag(t("meet.signed_up"), "success")
      : [
          button(t("meet.come"), () => come(activity), { about: activity.title }),
          isNext(activity) ? seriesButton(activity, activities, come) : nothing,
        ],
  }));
  const all = button(t("meet.all_activities", { count: activities.length }), showAll, { variant: "tertiary" });
  return html`<div class="activities">${rows(entries)}</div>${shown.length < activities.length ? all : nothing}`;
}
