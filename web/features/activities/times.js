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

/** @import { Fields } from "../../ui/fields.js" */
import { t } from "../../texts/common/index.js";
import { addDays, dayOf, formatDay, formatLongDay, formatTime, instantOf, timeOf } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";

/** @typedef {{starts_at: string, ends_at: string, all_day: boolean}} Period */

const MAX_DAYS = 14;
const DAY_MS = 86_400_000;
/** These limits only catch a mistyped year. They keep a margin to those of the API. */
const DAY_LIMITS = { min: "2015-01-02", max: "2099-12-01" };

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

/** A form's fields for the day and the hours, and their current values. */
export class TimeFields {
  /** @param {Period} period */
  constructor({ starts_at, ends_at, all_day }) {
    this.isAllDay = all_day;
    this.day = dayOf(starts_at);
    // An all-day activity gets office hours, which show if the officer unchecks "All day".
    this.from = all_day ? "09:00" : timeOf(starts_at);
    this.to = all_day ? "17:00" : timeOf(ends_at);
    const daysUntilEnd = (Date.parse(dayOf(ends_at)) - Date.parse(this.day)) / DAY_MS;
    const isSingleNight = daysUntilEnd === 1 && this.to <= this.from;
    const countsDayOfEnd = !all_day && !isSingleNight;
    this.days = countsDayOfEnd ? daysUntilEnd + 1 : daysUntilEnd;
    // A saved activity can be longer than the form allows, and must still be editable.
    this.maxDays = Math.max(MAX_DAYS, this.days);
  }

  /** Whether the hours pass midnight, as 22:00 to 02:00 does. `to` is empty while its field is incomplete. */
  get #isSingleNight() {
    return !this.isAllDay && this.days === 1 && Boolean(this.to) && this.to <= this.from;
  }

  /** Converts the form's values to those of the API. */
  toInstants() {
    const from = this.isAllDay ? "00:00" : this.from;
    const to = this.isAllDay ? "00:00" : this.to;
    const countsDayOfEnd = !this.isAllDay && !this.#isSingleNight;
    const daysUntilEnd = countsDayOfEnd ? this.days - 1 : this.days;
    const dayOfEnd = addDays(this.day, daysUntilEnd);
    return { starts_at: instantOf(this.day, from), ends_at: instantOf(dayOfEnd, to) };
  }

  /** @param {Partial<Pick<TimeFields, "isAllDay" | "day" | "from" | "to" | "days">>} changes */
  #set(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /** @param {Fields} fields */
  #renderHours(fields) {
    const endOptions = { value: this.to, apiNames: ["ends_at"], errorMessage: t("activities.invalid_end") };
    return fields.hours(
      ["from", t("activities.from"), { value: this.from, onChange: (from) => this.#set({ from }) }],
      ["to", t("activities.to"), { ...endOptions, onChange: (to) => this.#set({ to }) }],
    );
  }

  /** @param {Fields} fields */
  render(fields) {
    const dayField = fields.input("day", t("activities.day"), {
      type: "date",
      ...DAY_LIMITS,
      value: this.day,
      apiNames: ["starts_at"], // The API's errors about `starts_at` are shown at this field.
      onChange: (day) => this.#set({ day }),
    });
    const daysField = fields.input("days", t("activities.days"), {
      type: "number",
      min: 1,
      max: this.maxDays,
      value: this.days || "",
      onChange: (days) => this.#set({ days: Number(days) }),
    });
    const hoursFields = this.isAllDay ? nothing : this.#renderHours(fields);
    const nightNotice = html`<p class="ds-alert" data-color="info" role="status">${t("activities.ends_next_day")}</p>`;
    const allDayField = fields.checkbox("all_day", t("activities.all_day"), {
      value: this.isAllDay,
      onChange: (isAllDay) => this.#set({ isAllDay }),
    });
    return html`
      <div class="columns">
        ${dayField}
        ${daysField}
      </div>
      ${hoursFields}
      ${this.#isSingleNight ? nightNotice : nothing}
      ${allDayField}`;
  }
}
