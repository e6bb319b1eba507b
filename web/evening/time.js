/** Days and times in Stockholm, whatever the phone's time zone. */

import { locale } from "../texts/language.js";

const timeZone = "Europe/Stockholm";
const SOON_MS = 18 * 3600_000;

/** @type {Intl.DateTimeFormat | undefined} */
let days;

/**
 * A day as the services write it: `2026-12-21`.
 * @param {number} milliseconds
 */
export function dayOf(milliseconds) {
  days ??= new Intl.DateTimeFormat("sv-SE", { timeZone });
  return days.format(milliseconds);
}

/**
 * The end of an access: the time in the next hours, and with the day later.
 * @param {string} instant
 */
export function formatEnd(instant) {
  const end = new Date(instant);
  const day = /** @type {const} */ ({ day: "numeric", month: "long" });
  const isSoon = end.getTime() - Date.now() < SOON_MS;
  return end.toLocaleString(locale, { timeZone, hour: "2-digit", minute: "2-digit", ...(isSoon ? {} : day) });
}
