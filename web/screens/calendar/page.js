/** A unit's calendar, as a month (`?month=`) or a list (`?list=`). With neither, a wide screen gets the month, and a phone the list. */

/** @import { Screen, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { planActivity } from "../../features/activities/activity_form.js";
import { today } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, countLink, dateBadge, itemList, page } from "../../ui/layout.js";
import { createResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { openSubscription } from "./calendar.js";
import { countUnreportedActivities } from "./count.js";
import { createHostOffersCard } from "./hosting.js";
import { createMonthView, wideScreen } from "./month.js";
import { createStageList, renderTitleLink, renderWhoCameButton } from "./stage_list.js";
import { t } from "./texts/index.js";

const MAX_REMINDERS = 2;

/** @type {Screen} */
export default function calendar(context) {
  const { session, unit, query } = context;
  const isMonth = !query.has("list") && (query.has("month") || wideScreen.matches);
  // These cards show when the calendar opens, but not once the officer has gone to a certain list or month.
  const hasChosenView = query.has("list") || query.has("month");
  const renderReminders = hasChosenView ? () => nothing : createReminderCard(unit);
  const renderHosting = hasChosenView ? () => nothing : createHostOffersCard(unit);
  const { render: view, downloadButton } = isMonth
    ? { render: createMonthView(context), downloadButton: null }
    : createStageList(context);
  const plan = button(t("activities.plan"), () => planActivity(unit), { variant: "primary", icon: "plus" });
  // The calendar to subscribe to includes the annual plan, so it is only for those who plan the unit's activities.
  const subscribe =
    session.scopes.includes("campaign:write") &&
    button(t("activities.calendar"), () => openSubscription(unit), { icon: "calendar-days" });
  return () => {
    // A phone's heading has no room for the switch.
    const inHeading = wideScreen.matches ? renderViewSwitch(isMonth) : nothing;
    const below = wideScreen.matches ? nothing : renderViewSwitch(isMonth);
    const heading = { title: t("place.calendar"), actions: html`${inHeading}${plan}` };
    return page(
      { ...heading, menuItems: [subscribe, downloadButton?.()] },
      html`${renderHosting()}${renderReminders()}${below}${view()}`,
    );
  };
}

/** @param {boolean} isMonth */
const renderViewSwitch = (isMonth) => html`<div class="segments">
  <a href=${buildUrl("/activities", { month: today().slice(0, 7) })} aria-current=${isMonth ? "true" : nothing}>${t("month.title")}</a>
  <a href=${buildUrl("/activities", { list: "upcoming" })} aria-current=${isMonth ? nothing : "true"}>${t("shell.list")}</a>
</div>`;

/**
 * The card that reminds of the unit's own activities whose attendance has not been recorded.
 * @param {Unit} unit
 */
function createReminderCard(unit) {
  const query = { unit: unit.code, own: true, stage: /** @type {const} */ ("unreported"), limit: MAX_REMINDERS };
  const unreported = createResource(async () => {
    const [count, { items }] = await Promise.all([
      countUnreportedActivities(unit),
      get("/campaign/activities", { query }),
    ]);
    return { count, items };
  });
  return () => {
    if (!unreported.value?.count) return nothing;
    const { count, items } = unreported.value;
    const url = buildUrl("/activities", { list: "unreported", own: 1 });
    const title = html`<span data-total=${count}>${t("activities.to_report", { count })}</span>`;
    const entries = items.map((activity) => ({
      leading: dateBadge(activity.starts_at),
      title: renderTitleLink(activity),
      trailing: renderWhoCameButton(activity),
    }));
    const actions = count > items.length && countLink(count, url, t("activities.show_all"));
    return card({ title, actions }, itemList(entries));
  };
}
