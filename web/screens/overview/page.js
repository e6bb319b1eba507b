/** The overview: the first day's checklist, the week, the main goals and the coming activities. */

/** @import { Context, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, empty, page, rows } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { startTimeOf } from "../../subjects/activities/times.js";
import { goalRows, isMeasured, notMeasured } from "../../subjects/goals/goal_card.js";
import { lagNotice } from "../../subjects/goals/live_board.js";
import { weekCard } from "../../subjects/week/week.js";
import { t } from "../../texts/app/index.js";
import { firstDay } from "./first_day.js";
import { searchButton } from "./search.js";
import { unplannedBranches } from "./unplanned.js";

await loadStyles(new URL("overview.css", import.meta.url));

const MAX_ROWS = 3;

/**
 * @param {Campaign["ListedActivity"]} activity
 * @param {string} unit The chosen unit. Activities of other units name their organiser.
 */
function activityRow(activity, unit) {
  const count = activity.signed_up_members + activity.signed_up_prospects;
  return {
    lead: dateBadge(activity.starts_at),
    title: html`<a href=${addressOf(`/activities/${activity.activity_id}`)}>${activity.title}</a>`,
    about: [startTimeOf(activity), activity.unit === unit ? activity.place : activity.unit_name]
      .filter(Boolean)
      .join(", "),
    end: count ? html`<span class="soft">${t("overview.signed_up", { count })}</span>` : undefined,
  };
}

/** @param {Context} context */
function coming({ session, unit }) {
  if (!session.scopes.includes("campaign:calendar")) return () => nothing;
  const activities = load(() =>
    get("/campaign/activities", { query: { unit: unit.code, stage: "upcoming", limit: MAX_ROWS } }),
  );
  const canPlan = session.scopes.includes("campaign:activities");
  const all = canPlan && html`<a href=${addressOf("/activities")}>${t("overview.all_activities")}</a>`;
  const plan = canPlan ? button(t("overview.plan"), addressOf("/activities")) : nothing;
  return () =>
    card(
      { title: t("overview.coming"), actions: all },
      part(activities, ({ items }) =>
        items.length
          ? rows(items.map((activity) => activityRow(activity, unit.code)))
          : empty(t("overview.nothing_planned"), plan),
      ),
    );
}

/** @param {Metrics["BoardResponse"]} board */
function mainGoals(board) {
  const goals = board.goals.filter((goal) => goal.main);
  // A goal about members says this by itself.
  const count = goals.some((goal) => goal.counts === "members") ? 0 : board.lapsed;
  const lapsed = count ? html`<p class="soft">${t("overview.lapsed", { count })}</p>` : nothing;
  return html`${lagNotice(board)}<div class="main-goals">${goalRows(board, goals)}</div>${lapsed}`;
}

/** @type {Screen} */
export default function overview(context) {
  const title = t("overview.title");
  if (!isMeasured(context.unit)) return () => page({ title }, notMeasured());
  if (context.query.get("list") === "unplanned") return unplannedBranches(context);
  const board = load(() => get("/metrics/goals", { query: { unit: context.unit.code } }));
  const week = weekCard(context);
  const activities = coming(context);
  const checklist = firstDay(context);
  const givesSupport = context.unit.kind !== "branch" && context.session.scopes.includes("metrics:targets");
  const actions = givesSupport && html`<a href=${addressOf("/units")}>${t("overview.support")}</a>`;
  return () =>
    page(
      { title, actions: searchButton(context) },
      html`${checklist()}
        <div class="split overview">${week()}${card({ title: t("overview.this_year"), actions }, part(board, mainGoals))}</div>
        ${activities()}`,
    );
}
