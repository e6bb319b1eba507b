/** Dates, numbers and sorting in the reader's language. Times are Stockholm's, whatever the browser's zone. */

import { locale } from "./language.js";

const timeZone = "Europe/Stockholm";
const DAY_MS = 86_400_000;

/** @typedef {string | number | Date} When A day (`2026-09-22`) or an instant. */

/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

/**
 * @param {When} when
 * @param {Intl.DateTimeFormatOptions} options
 */
export function formatDate(when, options, region = locale) {
  // Creating a format takes far longer than using it, and a table has hundreds of dates.
  const key = region + JSON.stringify(options);
  const format = formats.get(key) ?? new Intl.DateTimeFormat(region, { timeZone, ...options });
  formats.set(key, format);
  return format.format(new Date(when));
}

/** `22 sep. 2026` @param {When} when */
export const formatDay = (when) => formatDate(when, { day: "numeric", month: "short", year: "numeric" });

/** `tisdag 22 september`, with the year unless it is this one. @param {When} when */
export function formatLongDay(when) {
  const year = dayOf(when).startsWith(String(thisYear())) ? undefined : "numeric";
  return formatDate(when, { weekday: "long", day: "numeric", month: "long", year });
}

/** `18:00` @param {When} when */
export const formatTime = (when) => formatDate(when, { hour: "2-digit", minute: "2-digit" });

/** `22 sep. 2026 18:00` @param {When} when */
export const formatInstant = (when) => `${formatDay(when)} ${formatTime(when)}`;

/** The day as the API and date fields write it: `2026-09-22`. @param {When} when */
export const dayOf = (when) => formatDate(when, { dateStyle: "short" }, "sv-SE");

/** The time as time fields write it: `18:00`. @param {When} when */
export const timeOf = (when) => formatDate(when, { timeStyle: "short" }, "sv-SE");

export const today = () => dayOf(Date.now());
export const thisYear = () => Number(today().slice(0, 4));

/**
 * @param {string} day
 * @param {number} days
 */
export const addDays = (day, days) => new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);

/**
 * Returns the instant at which Stockholm's clocks show this day and time.
 * For the hour that autumn repeats, it is the first one. The hour that spring skips moves an hour ahead.
 * @param {string} day
 * @param {string} time
 */
export function instantOf(day, time = "00:00") {
  const summer = new Date(`${day}T${time}+02:00`);
  const winter = new Date(`${day}T${time}+01:00`);
  return (timeOf(summer) === time ? summer : winter).toISOString();
}

const numbers = new Intl.NumberFormat(locale, { maximumFractionDigits: 1 });

/** @param {number} value */
export const formatNumber = (value) => numbers.format(value);

/** `61 %` for 0.61. @param {number} share */
export const formatShare = (share) => share.toLocaleString(locale, { style: "percent" });

const SWEDISH_NUMBER = /^\+46(8|7\d|1[13689]|2[136]|3[1356]|4[0246]|54|6[03]|90|\d{3})(\d{2,3})(\d{2,3})??(\d\d)$/;

/** `070-174 06 11`. A foreign number is left as it is. @param {string} number */
export function formatPhone(number) {
  const [, area, ...groups] = SWEDISH_NUMBER.exec(number) ?? [];
  return area ? `0${area}-${groups.filter(Boolean).join(" ")}` : number;
}

/** Names are Swedish in both languages, so å, ä and ö come last. */
export const compareTexts = new Intl.Collator("sv", { numeric: true }).compare;

/** @param {string} text */
export const capitalise = (text) => text.charAt(0).toUpperCase() + text.slice(1);
