/** The dates of a series. */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Activity } from "./activity_form.js" */
import { getAll } from "../../api/client.js";
import { capitalise, formatDate } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { card, dateBadge, itemList, tag } from "../../ui/layout.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";
import { startTimeOf } from "./times.js";

/**
 * Returns all dates of an activity's series, earliest first.
 * @param {Pick<Activity, "unit" | "series_id">} activity
 */
export const fetchDates = async ({ unit, series_id }) =>
  series_id ? getAll("/campaign/activities", { query: { unit, series_id } }) : [];

/**
 * Asks whether a change is for one date, or also for the later ones. `includesLaterDates` reads the answer.
 * @param {Fields} fields
 * @param {Activity} activity
 * @param {string} [hint]
 */
export function renderWhichDatesField(fields, activity, hint) {
  if (!activity.series_id) return nothing;
  const choices = [
    { value: "one", label: t("activities.only_this") },
    { value: "series", label: t("activities.this_and_later"), hint },
  ];
  return fields.choices("reach", t("activities.which_dates"), choices, { value: "one" });
}

/** @param {Values} values */
export const includesLaterDates = (values) => values.text("reach") === "series";

/**
 * @param {Activity} activity
 * @param {Activity[]} dates
 */
export function renderSeriesCard(activity, dates) {
  const listed = dates.filter((date) => date.cancel_reason !== "mistake" || date.id === activity.id);
  const entries = listed.map((date) => {
    const when = `${capitalise(formatDate(date.starts_at, { weekday: "long" }))} ${startTimeOf(date)}`;
    const day = formatDate(date.starts_at, { day: "numeric", month: "long" });
    const link = html`<a href=${buildUrl(`/activities/${date.id}`)}>${when}<span class="ds-sr-only">, ${day}</span></a>`;
    const status = date.status === "planned" ? null : tag(t(`activities.status.${date.status}`));
    const isThis = date.id === activity.id;
    return {
      leading: dateBadge(date.starts_at),
      title: isThis ? when : link,
      trailing: isThis ? tag(t("activities.this_date"), "info") : status,
    };
  });
  return card({ title: t("activities.series_of", { count: listed.length }) }, itemList(entries));
}
