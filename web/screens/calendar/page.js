/** A unit's calendar, as a month (`?month=`) or a list (`?list=`). With neither, a wide screen gets the month, and a phone the list. */

/** @import { Screen, Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, countLink, dateBadge, page, rows } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { planActivity } from "../../subjects/activities/activity_form.js";
import { today } from "../../texts/formats.js";
import { openSubscription } from "./calendar.js";
import { countUnreported } from "./count.js";
import { hostingCards } from "./hosting.js";
import { monthView, wideScreen } from "./month.js";
import { reportButton, stageList, titleLink } from "./stage_list.js";
import { t } from "./texts/index.js";

const MAX_REMINDERS = 2;

/** @type {Screen} */
export default function calendar(context) {
  const { session, unit, query } = context;
  const isMonth = !query.has("list") && (query.has("month") || wideScreen.matches);
  // These cards show when the calendar opens, but not once the officer has gone to a certain list or month.
  const hasChosenView = query.has("list") || query.has("month");
  const reminders = hasChosenView ? () => nothing : reminderCard(unit);
  const hosting = hasChosenView ? () => nothing : hostingCards(unit);
  const { view, downloadButton } = isMonth ? { view: monthView(context), downloadButton: null } : stageList(context);
  const plan = button(t("activities.plan"), () => planActivity(unit), { variant: "primary", icon: "plus" });
  // The calendar to subscribe to includes the annual plan, so it is only for those who plan the unit's activities.
  const subscribe =
    session.scopes.includes("campaign:write") &&
    button(t("activities.calendar"), () => openSubscription(unit), { icon: "calendar-days" });
  return () => {
    // A phone's heading has no room for the switch.
    const inHeading = wideScreen.matches ? viewSwitch(isMonth) : nothing;
    const below = wideScreen.matches ? nothing : viewSwitch(isMonth);
    const heading = { title: t("place.calendar"), actions: html`${inHeading}${plan}` };
    return page(
      { ...heading, more: [subscribe, downloadButton?.()] },
      html`${hosting()}${reminders()}${below}${view()}`,
    );
  };
}

/** @param {boolean} isMonth */
const viewSwitch = (isMonth) => html`<div class="segments">
  <a href=${addressOf("/activities", { month: today().slice(0, 7) })} aria-current=${isMonth ? "true" : nothing}>${t("month.title")}</a>
  <a href=${addressOf("/activities", { list: "upcoming" })} aria-current=${isMonth ? nothing : "true"}>${t("frame.list")}</a>
</div>`;

/**
 * The card that reminds of the unit's own activities whose attendance has not been recorded.
 * @param {Unit} unit
 */
function reminderCard(unit) {
  const query = { unit: unit.code, own: true, stage: /** @type {const} */ ("unreported"), limit: MAX_REMINDERS };
  const unreported = load(async () => {
    const [count, { items }] = await Promise.all([countUnreported(unit), get("/campaign/activities", { query })]);
    return { count, items };
  });
  return () => {
    if (!unreported.value?.count) return nothing;
    const { count, items } = unreported.value;
    const address = addressOf("/activities", { list: "unreported", own: 1 });
    const title = html`<span data-total=${count}>${t("activities.to_report", { count })}</span>`;
    const entries = items.map((activity) => ({
      lead: dateBadge(activity.starts_at),
      title: titleLink(activity),
      end: reportButton(activity),
    }));
    const actions = count > items.length && countLink(count, address, t("activities.show_all"));
    return card({ title, actions }, rows(entries));
  };
}
