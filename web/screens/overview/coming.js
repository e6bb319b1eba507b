/** The unit's next activities. */

import { get } from "../../api/client.js";
/** @import { Context } from "../../types.js" */
import { describeSignups } from "../../features/activities/signup_counts.js";
import { startTimeOf } from "../../features/activities/times.js";
import { capitalise, formatDate } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { coverTile } from "../../ui/cover.js";
import { html } from "../../ui/html.js";
import { card, emptyState, itemList } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

const MAX_ROWS = 3;
/** More activities are read than shown, because a series gets only one row. */
const MAX_READ = 20;

/** @param {Campaign["ListedActivity"]} activity */
const seriesOf = ({ series_id, id }) => series_id ?? id;

/**
 * @param {Campaign["ListedActivity"]} activity
 * @param {string} unit The chosen unit. Activities of other units name their organiser.
 */
function activityRow(activity, unit) {
  const day = capitalise(formatDate(activity.starts_at, { weekday: "short", day: "numeric", month: "short" }));
  const kind = programme.activity_kinds[activity.kind];
  return {
    leading: coverTile(seriesOf(activity), kind?.at_doors ? "door-open" : kind?.decides ? "gavel" : "messages-square"),
    title: html`<a href=${buildUrl(`/activities/${activity.id}`)}>${activity.title}</a>`,
    description: [
      `${day}, ${startTimeOf(activity)}`,
      activity.unit !== unit && activity.unit_name,
      describeSignups(activity.signed_up_members, activity.signed_up_prospects),
    ]
      .filter(Boolean)
      .join(" · "),
  };
}

/**
 * Returns the function that renders the card. A district and the party get only their own activities, if they have any.
 * @param {Context} context
 * @param {boolean} isAboveBranches
 */
export function createComingCard({ session, unit }, isAboveBranches) {
  const activities = createResource(async () => {
    const query = /** @type {const} */ ({ unit: unit.code, stage: "upcoming", own: isAboveBranches, limit: MAX_READ });
    const { items } = await get("/campaign/activities", { query });
    return items.filter((activity) => items.find((first) => seriesOf(first) === seriesOf(activity)) === activity);
  });
  const canPlan = session.scopes.includes("campaign:activities");
  const linkToAll = canPlan && html`<a href=${buildUrl("/activities")}>${t("overview.all_activities")}</a>`;
  /** @param {Campaign["ListedActivity"][]} items */
  const renderActivities = (items) =>
    items.length
      ? itemList(items.slice(0, MAX_ROWS).map((activity) => activityRow(activity, unit.code)))
      : emptyState(t("overview.nothing_planned"));
  // The to-do list already tells those who can plan that nothing is planned.
  return () =>
    (isAboveBranches || canPlan) && !activities.value?.length && !activities.error
      ? null
      : card({ title: t("overview.coming"), actions: linkToAll }, renderResource(activities, renderActivities));
}
