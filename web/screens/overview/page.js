/** The overview: the main goals or the first day's checklist, the to-dos, and a branch's people or the map of a district or the party. */

/** @import { Content, Context, Screen } from "../../types.js" */
import { get } from "../../api/client.js";
import { appliesTo, goalUrl, isBehind, isMeasured, renderNotMeasured } from "../../features/goals/goal_card.js";
import { loadScoreboard } from "../../features/goals/live_scoreboard.js";
import { mainGoals } from "../../features/goals/main_goals.js";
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
import { createPathCard, createTopicsCard } from "./people.js";
import { renderSearchButton } from "./search.js";
import { createSupportCard } from "./support.js";
import { t } from "./texts/index.js";
import { createToDoCard } from "./to_do.js";
import { createUnplannedBranchesView } from "./unplanned.js";

await loadStyles(new URL("overview.css", import.meta.url));

/** A narrow screen has another order. It is set here and not in CSS, so that the keyboard follows it too. */
const narrow = matchMedia("(max-width: 70rem)");
narrow.addEventListener("change", rerender);

/**
 * The rendered cards. One that the user may not see, or that has nothing to show, is missing or null.
 * @typedef {Partial<Record<"firstDay" | "figures" | "toDo" | "support" | "coming" | "path" | "topics", Content>>} Cards
 */

/** @type {(cards: Cards, isAboveBranches: boolean) => Content} */
function arrange({ firstDay, figures, toDo, support, coming, path, topics }, isAboveBranches) {
  if (narrow.matches) return [firstDay, toDo, figures, support, coming, path, topics];
  return html`${firstDay}${figures}
    <div class="overview-columns">
      <div class="stack">${isAboveBranches ? [support, path] : [toDo, path]}</div>
      <div class="stack">${isAboveBranches ? [toDo, coming] : [coming, topics]}</div>
    </div>`;
}

/**
 * Returns the function that renders the banner. Its headline says what has happened in the past week, or names the unit.
 * @param {Context} context
 * @param {boolean} isWithinReach
 * @returns {(pastWeek: string | null) => Content}
 */
function createBanner(context, isWithinReach) {
  const { unit } = context;
  const look = createResource(() =>
    get("/membership/units/{code}/picture", { path: { code: unit.code }, token: null }),
  );
  const search = isWithinReach ? renderSearchButton(context) : null;
  return (pastWeek) => {
    const day = capitalise(formatLongDay(Date.now()));
    return cover(
      { seed: unit.code, icon: "users", picture: look.value?.picture, overlap: true },
      html`<div class="headline">
        <h1 class="ds-sr-only">${t("overview.title")}</h1>
        <p class="soft">${pastWeek && !narrow.matches ? `${unit.name} · ${day}` : day}</p>
        <p class="news">${pastWeek ? t("overview.past_week", { events: pastWeek }) : unit.name}</p>
        <div class="buttons">${search}${helpButton({ isIconOnly: true })}</div>
      </div>`,
    );
  };
}

/**
 * Says how many of the other goals are behind, because good main goals alone would suggest that all are on pace.
 * If there is only one, the link opens that goal.
 * @param {Metrics["ScoreboardResponse"]} scoreboard
 */
function renderOthersBehind(scoreboard) {
  const behind = scoreboard.goals.filter((goal) => !goal.main && appliesTo(goal) && isBehind(goal));
  if (!behind.length) return nothing;
  const onlyGoal = behind.length === 1 ? behind[0] : undefined;
  const label = tag(t("overview.others_behind", { count: behind.length }), "warning", "clock");
  return html`<a class="others-behind" href=${goalUrl(scoreboard, onlyGoal?.key)}>${label}</a>`;
}

/** @type {Screen} */
export default function overview(context) {
  const { session, unit, query } = context;
  const title = t("overview.title");
  if (!isMeasured(unit)) return () => page({ title }, renderNotMeasured());
  const list = query.get("list");
  if (list === "yearly_steps") return createYearlyStepsPage(context);
  if (list === "unplanned") return createUnplannedBranchesView(context);
  // Everybody may read every unit's goals, but the rest only in their own units.
  const isWithinReach = unit.code === session.unit.code || isLowerUnit(unit.code);
  const mayRead = (/** @type {string} */ scope) => isWithinReach && session.scopes.includes(scope);
  const isAboveBranches = unit.kind === "party" || unit.kind === "district";
  const scoreboard = loadScoreboard({ unit: unit.code });
  const week = mayRead("membership:read") ? loadWeek(unit.code) : null;
  const renderBanner = createBanner(context, isWithinReach);
  const figures = mainGoals(scoreboard);
  // The support card has the slowest request, so it starts before the first day's many small requests.
  const renderSupport = isAboveBranches ? createSupportCard(context, scoreboard, mayRead("membership:read")) : null;
  const firstDay = loadFirstDay(context);
  const renderToDo = week ? createToDoCard(context, week) : null;
  const renderComing = mayRead("campaign:calendar") ? createComingCard(context, isAboveBranches) : null;
  const renderPath = mayRead("membership:read") ? createPathCard(context) : null;
  const renderTopics = !isAboveBranches && mayRead("campaign:read") ? createTopicsCard(context) : null;
  return () => {
    const firstDayLines = firstDay?.value ?? [];
    const isFirstDay = firstDayLines.length > 0;
    // A new unit's goals must not flash by before its checklist, so they say "Loading" until it is known which to show.
    const isChecklistLoading = firstDay && !firstDay.value && !firstDay.error;
    const goals = isChecklistLoading ? { ...scoreboard, value: undefined } : scoreboard;
    const renderFigures = () =>
      html`<div class="figures">${renderResource(goals, (shown) => [figures.render(shown), renderOthersBehind(shown)])}</div>`;
    const cards = {
      firstDay: isFirstDay ? renderFirstDayCard(firstDayLines, context) : null,
      figures: isFirstDay ? null : renderFigures(),
      toDo: renderToDo?.(firstDayLines),
      support: renderSupport?.(),
      coming: renderComing?.(),
      path: renderPath?.(),
      topics: renderTopics?.(),
    };
    return html`${renderBanner(figures.pastWeek())}
      <div class="overview">${arrange(cards, isAboveBranches)}</div>`;
  };
}
