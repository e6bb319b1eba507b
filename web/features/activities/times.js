/**
 * Formats the time of an activity, and has the form fields with which an officer sets it.
 *
 * The API has two instants, `starts_at` and `ends_at`. The form has a first day, a number of `days`, and the hours.
 * `days` counts the calendar days that the activity touches, except that a single night counts as one day:
 *
 *     starts_at       ends_at         days    hours
 *     3 May 18:00     3 May 20:00     1       18:00 to 20:00
 *     3 May 22:00     4 May 02:00     1       22:00 to 02:00
 *     3 May 10:00     4 May 15:00     2       10:00 to 15:00
 *     3 May 00:00     5 May 00:00     2       all day
 *
 * As in the last row, an all-day activity ends at the midnight after its last day. The server derives `all_day` from
 * those two midnights, so a request does not include it.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { t } from "../../texts/common/index.js";
import { addDays, dayOf, formatDay, formatLongDay, formatTime, instantOf, timeOf } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";

/** @typedef {{starts_at: string, ends_at: string, all_day: boolean}} Period */

const MAX_DAYS = 14;
const DAY_MS = 86_400_000;
/** These limits only catch a mistyped year. They keep a margin to those of the API. */
export const DAY_LIMITS = { min: "2015-01-02", max: "2099-12-01" };

/**
 * Returns "18:00", or "All day".
 *
 * @param {Omit<Period, "ends_at">} period
 */
export const startTimeOf = ({ starts_at, all_day }) => (all_day ? t("activities.all_day") : formatTime(starts_at));

/**
 * Returns "18:00–20:00" or "All day". The text also names the last day, if that is not the first.
 *
 * @param {Period} period
 */
export function hoursOf({ starts_at, ends_at, all_day }) {
  const firstDay = dayOf(starts_at);
  if (all_day) {
    const lastDay = addDays(dayOf(ends_at), -1);
    if (lastDay === firstDay) return t("activities.all_day");
    return t("activities.all_day_until", { day: formatLongDay(lastDay) });
  }
  if (dayOf(ends_at) === firstDay) return `${formatTime(starts_at)}–${formatTime(ends_at)}`;
  return `${formatTime(starts_at)} – ${formatDay(ends_at)} ${formatTime(ends_at)}`;
}

/**
 * Converts an activity's instants to the values of the form's fields.
 * @param {Period} period
 */
export function timeValuesOf({ starts_at, ends_at, all_day }) {
  const day = dayOf(starts_at);
  // An all-day activity gets office hours, which show if the officer unchecks "All day".
  const from = all_day ? "09:00" : timeOf(starts_at);
  const to = all_day ? "17:00" : timeOf(ends_at);
  const daysUntilEnd = (Date.parse(dayOf(ends_at)) - Date.parse(day)) / DAY_MS;
  const countsDayOfEnd = !all_day && !(daysUntilEnd === 1 && to <= from);
  return { day, days: countsDayOfEnd ? daysUntilEnd + 1 : daysUntilEnd, from, to, all_day };
}

/** @typedef {ReturnType<typeof timeValuesOf>} TimeValues */

/**
 * Whether the hours pass midnight, as 22:00 to 02:00 does. `to` is empty while its field is incomplete.
 * @param {Values} values
 */
function isSingleNight(values) {
  const to = values.text("to");
  return !values.isChecked("all_day") && values.number("days") === 1 && to !== "" && to <= values.text("from");
}

/**
 * Converts the form's values to those of the API.
 * @param {Values} values
 */
export function readTimes(values) {
  const isAllDay = values.isChecked("all_day");
  const day = values.text("day");
  const countsDayOfEnd = !isAllDay && !isSingleNight(values);
  const dayOfEnd = addDays(day, countsDayOfEnd ? values.number("days") - 1 : values.number("days"));
  return {
    starts_at: instantOf(day, isAllDay ? "00:00" : values.text("from")),
    ends_at: instantOf(dayOfEnd, isAllDay ? "00:00" : values.text("to")),
  };
}

/**
 * @param {Fields} fields
 * @param {TimeValues} initial
 */
export function renderTimeFields(fields, { day, days, from, to, all_day }) {
  const dayOptions = { type: "date", ...DAY_LIMITS, value: day, apiNames: ["starts_at"] };
  // A saved activity can be longer than the form allows, and must still be editable.
  const daysOptions = { type: "number", min: 1, max: Math.max(MAX_DAYS, days), value: days };
  const dayFields = html`<div class="columns">
    ${fields.input("day", t("activities.day"), dayOptions)}
    ${fields.input("days", t("activities.days"), daysOptions)}
  </div>`;
  const allDayField = fields.checkbox("all_day", t("activities.all_day"), { value: all_day });
  const endOptions = { value: to, apiNames: ["ends_at"], errorMessage: t("activities.invalid_end") };
  const hoursFields = fields.values.isChecked("all_day")
    ? nothing
    : fields.hours(["from", t("activities.from"), { value: from }], ["to", t("activities.to"), endOptions]);
  const nightNotice = html`<p class="ds-alert" data-color="info" role="status">${t("activities.ends_next_day")}</p>`;
  return html`${dayFields} ${hoursFields} ${isSingleNight(fields.values) ? nightNotice : nothing} ${allDayField}`;
}
