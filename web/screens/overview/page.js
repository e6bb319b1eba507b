/**
 * `/`: the overview of one unit, which is an officer's start page. Units form a tree: the party has districts, and a
 * district has branches. Below a banner, the page has these cards:
 *
 *     firstDay    a new unit's checklist for getting started, which its chair sees in place of the goals
 *     goals       the main goals
 *     toDo        what the officers should do this week
 *     support     for the party or a district: which units below it need support, and a map of their progress
 *     upcoming    the next activities
 *     funnel      how many of the year's new people have gone from being interested to being active members
 *     topics      for a branch or a smaller unit: what voters bring up in conversations
 *
 * The same route also serves two lists that the to-do card links to: `?list=yearly_steps` is the checklist for the start
 * of the year, and `?list=unplanned` has the branches that have no activity planned.
 */

/** @import { Content, Context, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { appliesTo, goalUrl, isBehind, isMeasured, renderNotMeasured } from "../../features/goals/goal_card.js";
import { loadScoreboard } from "../../features/goals/live_scoreboard.js";
import { createMainGoalCards } from "../../features/goals/main_goals.js";
import { loadWeek } from "../../features/week/week.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { cover } from "../../ui/cover.js";
import { html, nothing } from "../../ui/html.js";
import { helpButton, page, tag } from "../../ui/layout.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { isLowerUnit } from "../../ui/url.js";
import { createYearlyStepsPage } from "./checklists.js";
import { createComingCard } from "./coming.js";
import { loadFirstDay, renderFirstDayCard } from "./first_day.js";
import { createFunnelCard, createTopicsCard } from "./people.js";
import { renderSearchButton } from "./search.js";
import { createSupportCard } from "./support.js";
import { t } from "./texts/index.js";
import { createToDoCard } from "./to_do.js";
import { createUnplannedBranchesView } from "./unplanned.js";

await loadStyles(new URL("overview.css", import.meta.url));

/** A narrow screen has the cards in another order. It is set here and not in CSS, so that the keyboard follows it too. */
const narrowScreen = matchMedia("(max-width: 70rem)");
narrowScreen.addEventListener("change", rerender);

/**
 * The rendered cards. One that the user may not see, or that has nothing to show, is missing or null.
 * @typedef {Partial<Record<"firstDay" | "goals" | "toDo" | "support" | "upcoming" | "funnel" | "topics", Content>>} Cards
 */

/**
 * @param {Cards} cards
 * @param {boolean} isAboveBranches
 * @returns {Content}
 */
function arrange({ firstDay, goals, toDo, support, upcoming, funnel, topics }, isAboveBranches) {
  if (narrowScreen.matches) return [firstDay, toDo, goals, support, upcoming, funnel, topics];
  const leftColumn = isAboveBranches ? [support, funnel] : [toDo, funnel];
  const rightColumn = isAboveBranches ? [toDo, upcoming] : [upcoming, topics];
  return html`${firstDay}${goals}
    <div class="overview-columns">
      <div class="stack">${leftColumn}</div>
      <div class="stack">${rightColumn}</div>
    </div>`;
}

/**
 * Returns the function that renders the banner. Its argument `news` sums up what has happened in the past week. Without
 * news, the headline is the unit's name.
 * @param {Context} context
 * @param {boolean} hasAccess Whether the user's role applies in the unit.
 * @returns {(news: string | null) => Content}
 */
function createBanner(context, hasAccess) {
  const { unit } = context;
  // The picture is public, so the request is sent without the user's token.
  const pictureResource = createResource(() =>
    get("/membership/units/{code}/picture", { path: { code: unit.code }, token: null }),
  );
  const searchButton = hasAccess ? renderSearchButton(context) : null;
  return (news) => {
    const day = capitalise(formatLongDay(Date.now()));
    const dateline = news && !narrowScreen.matches ? `${unit.name} · ${day}` : day;
    const headline = news ? t("overview.past_week", { events: news }) : unit.name;
    return cover(
      { seed: unit.code, icon: "users", picture: pictureResource.value?.picture, overlap: true },
      html`<div class="headline">
        <h1 class="ds-sr-only">${t("overview.title")}</h1>
        <p class="soft">${dateline}</p>
        <p class="news">${headline}</p>
        <div class="buttons">${searchButton}${helpButton({ isIconOnly: true })}</div>
      </div>`,
    );
  };
}

/**
 * Says how many of the other goals are behind, because good main goals alone would suggest that all are on pace.
 * If there is only one, the link opens that goal.
 * @param {Metrics["ScoreboardResponse"]} scoreboard All the unit's goals, with their results.
 */
function renderOthersBehind(scoreboard) {
  // `appliesTo` leaves out the goals that are irrelevant to this unit, such as one that counts branches below it.
  const otherGoals = scoreboard.goals.filter((goal) => !goal.main && appliesTo(goal));
  const behind = otherGoals.filter(isBehind);
  if (!behind.length) return nothing;
  const onlyGoal = behind.length === 1 ? behind[0] : undefined;
  const label = tag(t("overview.others_behind", { count: behind.length }), "warning", "clock");
  return html`<a class="others-behind" href=${goalUrl(scoreboard, onlyGoal?.key)}>${label}</a>`;
}

/** @type {Screen} */
export default function overview(context) {
  const { session, unit, query } = context;
  // A side organisation, such as the youth league, has nothing to show, since its members count in the branches.
  if (!isMeasured(unit)) return () => page({ title: t("overview.title") }, renderNotMeasured());
  const list = query.get("list");
  if (list === "yearly_steps") return createYearlyStepsPage(context);
  if (list === "unplanned") return createUnplannedBranchesView(context);

  // Everybody may read every unit's goals, but the rest only in the unit of their role and the units below it.
  const hasAccess = unit.code === session.unit.code || isLowerUnit(unit.code);
  /** @param {string} scope */
  const mayRead = (scope) => hasAccess && session.scopes.includes(scope);
  const isAboveBranches = unit.kind === "party" || unit.kind === "district";
  const scoreboard = loadScoreboard({ unit: unit.code });
  const toDos = mayRead("membership:read") ? loadWeek(unit.code) : null;
  const renderBanner = createBanner(context, hasAccess);
  const goalsView = createMainGoalCards(scoreboard);
  // The support card has the slowest request, so it starts before the checklist's many small requests.
  const renderSupport = isAboveBranches ? createSupportCard(context, scoreboard, mayRead("membership:read")) : null;
  // This is null unless the user is the unit's chair. It loads as an empty list once the unit has got started.
  const firstDay = loadFirstDay(context);
  const renderToDo = toDos ? createToDoCard(context, toDos) : null;
  const renderUpcoming = mayRead("campaign:calendar") ? createComingCard(context, isAboveBranches) : null;
  const renderFunnel = mayRead("membership:read") ? createFunnelCard(context) : null;
  const renderTopics = !isAboveBranches && mayRead("campaign:read") ? createTopicsCard(context) : null;

  function renderGoals() {
    // A new unit's goals must not flash by before its checklist, so they say "Loading" until it is known which to show.
    const isChecklistLoading = firstDay && !firstDay.value && !firstDay.error;
    const resource = isChecklistLoading ? { ...scoreboard, value: undefined } : scoreboard;
    const content = renderResource(resource, (loaded) => [goalsView.render(loaded), renderOthersBehind(loaded)]);
    return html`<div class="figures">${content}</div>`;
  }

  return () => {
    const checklistLines = firstDay?.value ?? [];
    const showsChecklist = checklistLines.length > 0;
    const cards = {
      firstDay: showsChecklist ? renderFirstDayCard(checklistLines, context) : null,
      goals: showsChecklist ? null : renderGoals(),
      toDo: renderToDo?.(checklistLines), // It leaves out what the checklist already asks for.
      support: renderSupport?.(),
      upcoming: renderUpcoming?.(),
      funnel: renderFunnel?.(),
      topics: renderTopics?.(),
    };
    const news = goalsView.pastWeek();
    return html`${renderBanner(news)}
      <div class="overview">${arrange(cards, isAboveBranches)}</div>`;
  };
}
