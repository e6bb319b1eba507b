/** Dates, numbers and sorting in the user's language. Times are in the organisation's time zone, whatever the browser's. */

import { locale } from "./language.js";
import { programme } from "./programme.js";
import { wallClock } from "./wall_clock.js";

const timeZone = programme.country.time_zone;
const DAY_MS = 86_400_000;

/**
 * A day (`2026-09-22`) or an instant.
 * @typedef {string | number | Date} When
 */

/** @type {Map<string, Intl.DateTimeFormat>} */
const dateFormats = new Map();

/**
 * @param {When} when
 * @param {Intl.DateTimeFormatOptions} options
 */
export function formatDate(when, options, formatLocale = locale) {
  // A day is parsed as midnight in UTC, which is the day before in a zone west of it.
  if (typeof when === "string" && when.length === 10) options = { ...options, timeZone: "UTC" };
  // Creating a format takes far longer than using it, and a table has hundreds of dates.
  const key = formatLocale + JSON.stringify(options);
  const format = dateFormats.get(key) ?? new Intl.DateTimeFormat(formatLocale, { timeZone, ...options });
  dateFormats.set(key, format);
  return format.format(new Date(when));
}

/**
 * `22 sep. 2026`, or `sep. 2026` for a month and `2026` for a year.
 * @param {When} when
 */
export function formatDay(when) {
  if (typeof when !== "string" || when.length >= 10)
    return formatDate(when, { day: "numeric", month: "short", year: "numeric" });
  return when.length === 4 ? when : formatDate(`${when}-01`, { month: "short", year: "numeric" });
}

/**
 * The earliest day that a day, a month, a year or an unknown date may mean.
 * @param {string | null} date
 */
export const earliestDay = (date) => `${date ?? "1900"}-01-01`.slice(0, 10);

/**
 * `tisdag 22 september`, with the year unless it is this one.
 * @param {When} when
 */
export function formatLongDay(when) {
  const year = dayOf(when).startsWith(String(thisYear())) ? undefined : "numeric";
  return formatDate(when, { weekday: "long", day: "numeric", month: "long", year });
}

/**
 * `18:00`
 * @param {When} when
 */
export const formatTime = (when) => formatDate(when, { hour: "2-digit", minute: "2-digit" });

/**
 * `22 sep. 2026 18:00`
 * @param {When} when
 */
export const formatInstant = (when) => `${formatDay(when)} ${formatTime(when)}`;

/**
 * `Sön 27 dec 18:00`
 * @type {(when: string, hasTime: boolean) => string}
 */
export function formatShortStart(when, hasTime) {
  const day = capitalise(formatDate(when, { weekday: "short", day: "numeric", month: "short" })).replaceAll(".", "");
  return hasTime ? `${day} ${formatTime(when)}` : day;
}

/**
 * The day as the API and date fields write it: `2026-09-22`.
 * @param {When} when
 */
export const dayOf = (when) => wallClock(when).slice(0, 10);

/**
 * The time as time fields write it: `18:00`.
 * @param {When} when
 */
export const timeOf = (when) => wallClock(when).slice(11, 16);

export const today = () => dayOf(Date.now());
export const thisYear = () => Number(today().slice(0, 4));

/**
 * @param {string} day
 * @param {number} days
 */
export const addDays = (day, days) => new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);

/**
 * Returns how many milliseconds the programme's clocks are ahead of UTC at an instant.
 * @param {number} instant
 */
const offsetAt = (instant) => Date.parse(`${wallClock(instant)}Z`) - instant;

/**
 * Returns the instant at which the programme's clocks show this day and time.
 *
 * On a day when summer time starts or ends, there are two offsets from UTC to choose from. The old offset is used,
 * unless only the new one gives the wanted time. In Stockholm in 2026:
 *
 *     29 March 02:30      never occurs    old offset, +1    01:30 UTC, when the clocks show 03:30
 *     29 March 12:00      occurs once     new offset, +2    10:00 UTC
 *     25 October 02:30    occurs twice    old offset, +2    00:30 UTC, which is the first time
 *
 * @param {string} day
 * @param {string} time
 */
export function instantOf(day, time = "00:00") {
  const clockReading = Date.parse(`${day}T${time}Z`); // Subtracting the offset from this gives the instant.
  const oldOffset = offsetAt(clockReading - DAY_MS);
  const newOffset = offsetAt(clockReading + DAY_MS);
  const givesWantedTime = (/** @type {number} */ offset) => offsetAt(clockReading - offset) === offset;
  const needsNewOffset = !givesWantedTime(oldOffset) && givesWantedTime(newOffset);
  return new Date(clockReading - (needsNewOffset ? newOffset : oldOffset)).toISOString();
}

// The first use of a locale is slow, so these are created when a screen is rendered, after it has requested its data.
/** @type {Intl.NumberFormat | undefined} */
let numbers;
/** @type {Intl.Collator | undefined} */
let collator;

/** @param {number} value */
export function formatNumber(value) {
  numbers ??= new Intl.NumberFormat(locale, { maximumFractionDigits: 1 });
  return numbers.format(value);
}

/**
 * `61 %` for 0.61, and `99 %` for 0.996, because "100 %" would say that nothing is missing.
 * @param {number} share
 */
export function formatPercent(share) {
  const shown = share < 1 ? Math.min(share, 0.99) : share;
  return shown.toLocaleString(locale, { style: "percent" });
}

/**
 * `070-174 06 11`, as the country writes it. A foreign number is left as it is.
 * @param {string} number
 */
export function formatPhone(number) {
  const { prefix, formats } = programme.phones;
  if (!number.startsWith(prefix)) return number;
  const digits = number.slice(prefix.length);
  const format = formats.find(({ pattern }) => new RegExp(pattern).test(digits));
  return format ? digits.replace(new RegExp(format.pattern), format.template) : number;
}

/**
 * Names follow the alphabet of the programme's first language, whatever the user's is.
 * @type {(first: string, second: string) => number}
 */
export function compareTexts(first, second) {
  collator ??= new Intl.Collator(programme.languages[0], { numeric: true });
  return collator.compare(first, second);
}

/**
 * A language's name, in the user's language.
 * @param {string} code
 */
export const languageName = (code, nameLocale = locale) =>
  capitalise(new Intl.DisplayNames(nameLocale, { type: "language" }).of(code) ?? code);

/**
 * `Tyskland` for `DE`.
 * @param {string} code
 */
export const countryName = (code, nameLocale = locale) =>
  new Intl.DisplayNames(nameLocale, { type: "region" }).of(code) ?? code;

/** @param {string} text */
export const capitalise = (text) => text.charAt(0).toUpperCase() + text.slice(1);
