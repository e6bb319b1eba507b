/** When an activity is: whole days, past midnight, or several days. */

import { t } from "../../texts/common/index.js";
import { addDays, dayOf, formatDay, formatLongDay, formatTime, instantOf, timeOf } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
/** @import { Fields } from "../../ui/fields.js" */
import { rerender } from "../../ui/render.js";

/** @typedef {{starts_at: string, ends_at: string, all_day: boolean}} Period */

const MAX_DAYS = 14;

/**
 * `18:00`, or "All day".
 * @param {Omit<Period, "ends_at">} period
 */
export const startTimeOf = ({ starts_at, all_day }) => (all_day ? t("activities.all_day") : formatTime(starts_at));

/**
 * `18:00–20:00`, with the last day if it is another.
 * @param {Period} period
 */
export function hoursOf({ starts_at: start, ends_at: end, all_day }) {
  if (all_day) {
    const last = addDays(dayOf(end), -1);
    return last === dayOf(start)
      ? t("activities.all_day")
      : t("activities.all_day_until", { day: formatLongDay(last) });
  }
  const dash = dayOf(start) === dayOf(end) ? "–" : ` – ${formatDay(end)} `;
  return `${formatTime(start)}${dash}${formatTime(end)}`;
}

/** A form's fields for the day and the hours. */
export class Times {
  /** @param {Period} period */
  constructor({ starts_at, ends_at, all_day }) {
    this.isAllDay = all_day;
    this.day = dayOf(starts_at);
    this.from = all_day ? "09:00" : timeOf(starts_at);
    this.to = all_day ? "17:00" : timeOf(ends_at);
    const midnights = (Date.parse(dayOf(ends_at)) - Date.parse(this.day)) / 86_400_000;
    this.days = all_day || (midnights === 1 && this.to <= this.from) ? midnights : midnights + 1;
    this.maxDays = Math.max(MAX_DAYS, this.days);
  }

  get #endsNextDay() {
    return !this.isAllDay && this.days === 1 && Boolean(this.to) && this.to <= this.from;
  }

  /** The times as the API takes them. */
  request() {
    const from = this.isAllDay ? "00:00" : this.from;
    const to = this.isAllDay ? "00:00" : this.to;
    const midnights = this.isAllDay || this.#endsNextDay ? this.days : this.days - 1;
    return { starts_at: instantOf(this.day, from), ends_at: instantOf(addDays(this.day, midnights), to) };
  }

  /** @param {Partial<Pick<Times, "isAllDay" | "day" | "from" | "to" | "days">>} changes */
  #set(changes) {
    Object.assign(this, changes);
    rerender();
  }

  /** @param {Fields} fields */
  render(fields) {
    const day = { type: "date", min: "2015-01-02", max: "2099-12-01", apiNames: ["starts_at"], value: this.day };
    const days = { type: "number", min: 1, max: this.maxDays, value: this.days || "" };
    const end = { apiNames: ["ends_at"], errorMessage: t("activities.invalid_end"), value: this.to };
    const hours = () =>
      fields.hours(
        ["from", t("activities.from"), { value: this.from, onChange: (from) => this.#set({ from }) }],
        ["to", t("activities.to"), { ...end, onChange: (to) => this.#set({ to }) }],
      );
    return html`
      <div class="columns">
        ${fields.input("day", t("activities.day"), { ...day, onChange: (day) => this.#set({ day }) })}
        ${fields.input("days", t("activities.days"), { ...days, onChange: (days) => this.#set({ days: Number(days) }) })}
      </div>
      ${this.isAllDay ? nothing : hours()}
      ${this.#endsNextDay ? html`<p class="ds-alert" data-color="info" role="status">${t("activities.ends_next_day")}</p>` : nothing}
      ${fields.checkbox("all_day", t("activities.all_day"), { value: this.isAllDay, onChange: (isAllDay) => this.#set({ isAllDay }) })}`;
  }
}
