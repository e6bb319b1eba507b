/** How officers' and members' pages describe a course session. */

import { t } from "../../texts/app/index.js";
import { capitalise, formatDate, formatDay, formatInstant, formatTime } from "../../texts/formats.js";

/** @typedef {Training["UpcomingSession"]} Upcoming */

/** @param {{starts_at?: string | null, starts_on?: string | null}} session */
export const whenOf = ({ starts_at, starts_on }) =>
  starts_at ? formatInstant(starts_at) : starts_on ? formatDay(starts_on) : t("invite.any_time");

/** @param {Upcoming} session */
export function whereOf({ mode, place, unit_name, km }) {
  if (mode === "remote") return t("courses.mode.remote");
  return [place ?? unit_name, km && `${km} km`].filter(Boolean).join(", ");
}

/** @param {Upcoming} session */
export function seatsOf({ free_seats: count }) {
  if (count === null) return "";
  return count ? t("courses.free_seats", { count }) : t("courses.full");
}

/**
 * `12 feb. 2027 18:00 · Folkets hus, 14 km · 6 lediga platser`
 * @param {Upcoming} session
 */
export const aboutSession = (session) =>
  [whenOf(session), whereOf(session), seatsOf(session)].filter(Boolean).join(" · ");

/**
 * For a row whose badge has the date: `Fredag 18:00 · Folkets hus · Fullt`
 * @param {Upcoming} session
 */
export function describeWithoutDate(session) {
  const { starts_on, starts_at } = session;
  if (!starts_on) return aboutSession(session);
  const when = `${capitalise(formatDate(starts_on, { weekday: "long" }))} ${starts_at ? formatTime(starts_at) : ""}`;
  return [when.trim(), whereOf(session), seatsOf(session)].filter(Boolean).join(" · ");
}

/**
 * Returns the sessions of a kind. Those with free seats come first, and then the nearest.
 * @param {Upcoming[]} sessions
 * @param {string} kind
 */
export const nearestFirst = (sessions, kind) =>
  sessions
    .filter((session) => session.kind === kind)
    .sort((a, b) => Number(a.free_seats === 0) - Number(b.free_seats === 0) || (a.km ?? 1e6) - (b.km ?? 1e6));

/** @param {Upcoming} session */
export const sessionChoice = (session) => ({ value: session.id, label: `${session.title} · ${aboutSession(session)}` });
