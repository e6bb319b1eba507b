/** The dates of a series. */

/** @import { Fields } from "../../parts/fields.js" */
/** @import { Meeting } from "./meeting_form.js" */
import { getAll } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { card, dateBadge, rows, tag } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatDate } from "../../texts/formats.js";
import { startTimeOf } from "./times.js";

/** Returns all dates of a meeting's series, earliest first. @param {Pick<Meeting, "unit" | "series_id">} meeting */
export const readDates = async ({ unit, series_id }) =>
  series_id ? getAll("/campaign/activities", { query: { unit, series_id } }) : [];

/** Returns the dates that a change of the series reaches from this one. @param {Meeting} meeting */
export const readLaterDates = async (meeting) =>
  (await readDates(meeting)).filter(
    (each) => each.status === "planned" && Date.parse(each.starts_at) >= Date.parse(meeting.starts_at),
  );

/**
 * Asks whether a change is for one date, or also for the later ones. The field `reach` is then `series`.
 * @param {Fields} fields
 * @param {Meeting} meeting
 * @param {string} [hint]
 */
export function reachField(fields, meeting, hint) {
  if (!meeting.series_id) return nothing;
  const choices = [
    { value: "one", label: t("meetings.only_this") },
    { value: "series", label: t("meetings.this_and_later"), hint },
  ];
  return fields.choices("reach", t("meetings.which_dates"), choices, { value: "one" });
}

/**
 * @param {Meeting} meeting
 * @param {Meeting[]} dates
 */
export function seriesCard(meeting, dates) {
  const listed = dates.filter((each) => each.cancel_reason !== "mistake" || each.id === meeting.id);
  const entries = listed.map((each) => {
    const when = `${capitalise(formatDate(each.starts_at, { weekday: "long" }))} ${startTimeOf(each)}`;
    const day = formatDate(each.starts_at, { day: "numeric", month: "long" });
    const link = html`<a href=${addressOf(`/meetings/${each.id}`)}>${when}<span class="ds-sr-only">, ${day}</span></a>`;
    const status = each.status === "planned" ? null : tag(t(`meetings.status.${each.status}`));
    const isThis = each.id === meeting.id;
    return {
      lead: dateBadge(each.starts_at),
      title: isThis ? when : link,
      end: isThis ? tag(t("meetings.this_date"), "info") : status,
    };
  });
  return card({ title: t("meetings.series_of", { count: listed.length }) }, rows(entries));
}
