import { programme } from "./programme.js";

/** @type {Intl.DateTimeFormat | undefined} */
let format;

/**
 * Returns what the clocks of the programme's time zone show, as `2026-09-22T18:00`.
 * @param {string | number | Date} when A day is taken as it is, whatever the zone.
 */
export function wallClock(when) {
  if (typeof when === "string" && when.length === 10) return `${when}T00:00`;
  format ??= new Intl.DateTimeFormat("en-US", {
    timeZone: programme.country.time_zone,
    hourCycle: "h23",
    year: "numeric",
    month: "2-digit",
    day: "2-digit",
    hour: "2-digit",
    minute: "2-digit",
  });
  const parts = Object.fromEntries(format.formatToParts(new Date(when)).map(({ type, value }) => [type, value]));
  return `${parts.year}-${parts.month}-${parts.day}T${parts.hour}:${parts.minute}`;
}
