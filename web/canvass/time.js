/** Days and times in the programme's time zone, whatever the phone's. */

import { locale } from "../texts/language.js";
import { programme } from "../texts/programme.js";
import { wallClock } from "../texts/wall_clock.js";

const timeZone = programme.country.time_zone;
const SOON_MS = 18 * 3600_000;

/**
 * A day as the services write it: `2026-12-21`.
 * @param {number} milliseconds
 */
export const dayOf = (milliseconds) => wallClock(milliseconds).slice(0, 10);

/**
 * Formats the end of a phone's access: only the time if it is near, and otherwise also the day.
 * @param {string} instant
 */
export function formatEnd(instant) {
  const end = new Date(instant);
  const day = /** @type {const} */ ({ day: "numeric", month: "long" });
  const isSoon = end.getTime() - Date.now() < SOON_MS;
  return end.toLocaleString(locale, { timeZone, hour: "2-digit", minute: "2-digit", ...(isSoon ? {} : day) });
}
