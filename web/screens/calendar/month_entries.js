/** Activities and course sessions, in the one form that the month shows. */

import { getAll } from "../../api/client.js";
import { hasRule } from "../../features/activities/details.js";
/** @import { Context, IconName } from "../../types.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
import { describeSignups } from "../../features/activities/signup_counts.js";
import { startTimeOf } from "../../features/activities/times.js";
import { addDays, dayOf, formatTime, instantOf } from "../../texts/formats.js";
import { createResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * @typedef {object} Entry
 * @property {"meeting" | "course" | "canvass"} kind
 * @property {string} title
 * @property {string} href
 * @property {string} series The id that all dates of a series share.
 * @property {string[]} days The days that it covers, in the programme's time zone.
 * @property {number} start In milliseconds since 1970.
 * @property {string} time
 * @property {string} note Such as how many are coming.
 * @property {boolean} isOver
 */

/** @type {Record<Entry["kind"], IconName>} */
export const ICONS = { meeting: "messages-square", course: "graduation-cap", canvass: "door-open" };

const DAY_MS = 86_400_000;
/** The services filter by the first day, so reading starts this much earlier to find what is still going on. */
const MAX_DURATION_DAYS = 14;

/**
 * Returns the days that a period covers. An evening that lasts past midnight covers only its first day.
 * @param {string} first
 * @param {number} start
 * @param {number} end
 */
function daysOf(first, start, end) {
  const isShorterThanADay = end - start < DAY_MS;
  // `end - 1` keeps a period that ends at midnight out of the next day.
  const laterDays = isShorterThanADay ? 0 : (Date.parse(dayOf(end - 1)) - Date.parse(dayOf(start))) / DAY_MS;
  return Array.from({ length: laterDays + 1 }, (_, index) => addDays(first, index));
}

/** @type {(activity: Activity, isOver: boolean) => string} */
function activityNote(activity, isOver) {
  if (activity.status === "held") return t("month.came", { count: activity.members + activity.guests });
  if (isOver) return t("activities.stage.unreported");
  return describeSignups(activity.signed_up_members, activity.signed_up_prospects);
}

/** @type {(activity: Activity, unit: string) => Entry} */
function fromActivity(activity, unit) {
  const start = Date.parse(activity.starts_at);
  const end = Date.parse(activity.ends_at);
  const isOver = activity.status === "held" || end <= Date.now();
  return {
    kind: hasRule(activity.kind, "at_doors") ? "canvass" : "meeting",
    title: activity.title,
    href: buildUrl(`/activities/${activity.id}`),
    series: activity.series_id ?? activity.id,
    days: daysOf(activity.held_on, start, end),
    start,
    time: startTimeOf(activity),
    note: [activity.unit !== unit && activity.unit_name, activityNote(activity, isOver)].filter(Boolean).join(" · "),
    isOver,
  };
}

/** @type {(session: Training["SessionResponse"], isOver: boolean) => string} */
function sessionNote({ capacity, enrolled, completed, nobody_completed }, isOver) {
  if (isOver) return completed || nobody_completed ? t("month.came", { count: completed }) : t("courses.to_record");
  if (!capacity) return enrolled ? t("month.coming", { count: enrolled }) : "";
  return capacity > enrolled ? t("courses.free_seats", { count: capacity - enrolled }) : t("courses.full");
}

/** @type {(session: Training["SessionResponse"]) => Entry} */
function fromSession(session) {
  const { id, title, starts_at, ends_at } = session;
  // The type makes `starts_on` optional, because a request may leave it out, but a response always has it.
  const day = /** @type {string} */ (session.starts_on);
  const start = Date.parse(starts_at ?? instantOf(day));
  const end = Date.parse(ends_at ?? instantOf(addDays(day, 1)));
  const isOver = end <= Date.now();
  return {
    kind: "course",
    title,
    href: buildUrl(`/courses/sessions/${id}`),
    series: id,
    days: daysOf(day, start, end),
    start,
    time: starts_at ? formatTime(starts_at) : "",
    note: sessionNote(session, isOver),
    isOver,
  };
}

/**
 * A self-paced course has one session with the course's own id, and belongs to no day.
 * @param {Training["SessionResponse"]} session
 */
const isSelfPaced = (session) => session.id === session.course_id;

/**
 * Starts to load what is not cancelled between two days. Returns one resource for each service that the role may read.
 * @param {Context} context
 * @param {{first: string, last: string, own: boolean}} filter `own` leaves out the units below.
 */
export function loadEntries({ session, unit }, { first, last, own }) {
  const query = { unit: unit.code, from: addDays(first, -MAX_DURATION_DAYS), to: last };
  const fetchActivities = async () =>
    (await getAll("/campaign/activities", { query: { ...query, own } }))
      .filter(({ status }) => status !== "cancelled")
      .map((activity) => fromActivity(activity, unit.code));
  const fetchSessions = async () =>
    (await getAll("/training/sessions", { query }))
      .filter((courseSession) => courseSession.status !== "cancelled" && !isSelfPaced(courseSession))
      .filter((courseSession) => !own || courseSession.unit === unit.code)
      .map(fromSession);
  return [
    createResource(fetchActivities),
    ...(session.scopes.includes("training:write") ? [createResource(fetchSessions)] : []),
  ];
}

/**
 * Returns the entries that have arrived, earliest first.
 * @param {ReturnType<typeof loadEntries>} sources
 */
export const entriesOf = (sources) => sources.flatMap(({ value }) => value ?? []).sort((a, b) => a.start - b.start);
