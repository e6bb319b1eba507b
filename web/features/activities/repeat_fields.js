/** The fields that make a new activity a series, and the list of the days that the server would give it. */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Resource } from "../../ui/resource.js" */
import { get } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { addDays, formatDate, formatDay } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";
import { DAY_LIMITS } from "./times.js";

const INTERVALS = /** @type {const} */ (["week", "two_weeks", "month"]);
const DAYS_PER_WEEK = 7;

/** @param {string} day */
const isValidDay = (day) => day.length === DAY_LIMITS.min.length && day >= DAY_LIMITS.min && day <= DAY_LIMITS.max;

/**
 * Whether the day is both the fourth and the last of its weekday in the month, so that "every month" can mean either.
 * @param {string} day
 */
function isFourthAndLast(day) {
  /** @param {number} weeks */
  const isSameMonth = (weeks) => addDays(day, weeks * DAYS_PER_WEEK).slice(0, 7) === day.slice(0, 7);
  return isValidDay(day) && isSameMonth(-3) && !isSameMonth(-4) && !isSameMonth(1);
}

/** @param {Values} values */
const isAmbiguous = (values) => values.text("every") === "month" && isFourthAndLast(values.text("day"));

/** @param {Values} values */
export function readInterval(values) {
  if (isAmbiguous(values) && values.text("week_of_month") === "last") return /** @type {const} */ ("month_last");
  return INTERVALS.find((interval) => interval === values.text("every"));
}

/** @param {Fields} fields */
function renderWeekOfMonthField(fields) {
  const weekday = formatDate(fields.values.text("day"), { weekday: "long" });
  const choices = /** @type {const} */ (["fourth", "last"]).map((value) => ({
    value,
    label: t(`activities.week.${value}`, { weekday }),
  }));
  return fields.choices("week_of_month", t("activities.which_week"), choices);
}

/** Returns the function that renders the fields `every` and `count`, and the days. */
export function createRepeatFields() {
  /** @type {Map<string, Resource<Campaign["SeriesDays"]>>} */
  const previews = new Map();

  /** @param {Values} values */
  function renderDays(values) {
    const every = readInterval(values);
    const [first_day, count] = [values.text("day"), values.number("count")];
    const { min, max } = limits.SeriesRequest.count;
    const isUndecided = isAmbiguous(values) && !values.text("week_of_month");
    const isValidCount = Number.isInteger(count) && count >= min && count <= max;
    if (!every || isUndecided || !isValidDay(first_day) || !isValidCount) return nothing;
    const key = `${first_day} ${every} ${count}`;
    const preview =
      previews.get(key) ??
      createStaticResource(() => get("/campaign/activities/series/days", { query: { first_day, every, count } }));
    previews.set(key, preview);
    return renderResource(
      preview,
      ({ days }) => html`<p class="soft">${t("activities.series_days", { days: days.map(formatDay).join(", ") })}</p>`,
    );
  }

  return (/** @type {Fields} */ fields) => {
    const choices = [
      { value: "", label: t("activities.once") },
      ...INTERVALS.map((value) => ({ value, label: t(`activities.every.${value}`) })),
    ];
    const everyField = fields.select("every", t("activities.repeat"), choices, { isOptional: true });
    if (!fields.values.text("every")) return renderAll(everyField, nothing, nothing);
    const countField = fields.input("count", t("activities.how_many"), { type: "number", value: 10 });
    const weekField = isAmbiguous(fields.values) ? renderWeekOfMonthField(fields) : nothing;
    return renderAll(
      everyField,
      countField,
      html`${weekField}<div aria-live="polite">${renderDays(fields.values)}</div>`,
    );
  };
}

/** @type {(everyField: unknown, countField: unknown, below: unknown) => import("../../types.js").Content} */
const renderAll = (everyField, countField, below) =>
  html`<div class="columns">${everyField}${countField}</div>${below}`;
