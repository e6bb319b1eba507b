/** The goal board of any unit and year. With `?goal=`, the page of one goal. */

/** @import { Content, Context, Screen } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { download } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import {
  definitionOf,
  goalName,
  goalUrl,
  hasSomethingToShow,
  isBehind,
  isMeasured,
  isOffer,
  labelOf,
  renderFigure,
  renderGoalBar,
  renderGoalLink,
  renderGoalStatusTag,
  renderNotMeasured,
  renderOwnTarget,
} from "../../features/goals/goal_card.js";
import { loadScoreboard, renderFreshnessNotice, renderPauseButton } from "../../features/goals/live_scoreboard.js";
import { mainGoals } from "../../features/goals/main_goals.js";
import { targetsUrl } from "../../features/goals/target_links.js";
import { loadYearMenu } from "../../features/years.js";
import { capitalise, formatNumber, thisYear } from "../../texts/formats.js";
import { locale, translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, messagePage, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { pickUnit } from "../../ui/pickers.js";
import { renderResource } from "../../ui/resource.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { createGoalDetailView } from "./detail.js";
import { rightsOf } from "./targets/rights.js";
import { t } from "./texts/index.js";

/**
 * Names the kinds of units that a goal counts, such as "Districts and branches", or returns "".
 * @param {Goal} goal
 */
function countedUnits({ key, counts }) {
  const levels = counts === "conference" ? ["district", "branch"] : (programme.goals[key]?.levels ?? []);
  const names = levels.map((level) => translate(programme.levels[level]?.other));
  return capitalise(new Intl.ListFormat(locale).format(names));
}

/**
 * Whether chance can explain a panel result's distance from its baseline or target.
 * @param {Goal} goal
 */
const isWithinMargin = ({ status }) => status === "no_clear_change" || status === "too_close";

/**
 * Whether a line names its status. A "Yes" needs no "Met" beside it.
 * @param {Goal} goal
 */
const hasTag = (goal) => isBehind(goal) || goal.status === "closed" || (goal.status === "met" && !goal.yes_or_no);

/**
 * What a user must know to understand a line's figure, or "".
 * @type {(scoreboard: Scoreboard, goal: Goal) => string}
 */
function lineNote(scoreboard, goal) {
  if (isWithinMargin(goal)) return t("goals.within_margin");
  // An offer that was due last year is still listed as late under Education, but counts only in that year.
  if (isOffer(goal) && goal.counts !== "obligations.leader_education")
    return t("goals.due_in", { year: String(scoreboard.year) });
  return goal.yes_or_no ? "" : countedUnits(goal);
}

/** @type {(scoreboard: Scoreboard, goal: Goal, note: string) => Content} */
function renderGoalLine(scoreboard, goal, note) {
  const marks = html`${hasTag(goal) ? renderGoalStatusTag(goal) : nothing} ${renderOwnTarget(goal)}`;
  return html`<li class="goal" data-goal=${goal.key}>
    <span>${renderGoalLink(scoreboard, goal)} ${note ? nothing : marks}</span>
    ${renderFigure(goal)}${goal.kind === "panel" ? nothing : renderGoalBar(goal)}${icon("chevron-right")}
    ${note ? html`<span class="second-line"><small>${note}</small> ${marks}</span>` : nothing}</li>`;
}

/**
 * One chapter's lines. If all are within the margin of error, it says so once.
 * @type {(scoreboard: Scoreboard, goals: Goal[]) => Content}
 */
function renderChapterLines(scoreboard, goals) {
  const hasCommonNote = goals.length > 1 && goals.every(isWithinMargin);
  const lines = goals.map((goal) => renderGoalLine(scoreboard, goal, hasCommonNote ? "" : lineNote(scoreboard, goal)));
  return html`${hasCommonNote ? html`<p class="soft">${t("goals.all_within_margin")}</p>` : nothing}
    <ul class="goal-rows">${lines}</ul>`;
}

/**
 * One line for each goal that is not a main goal, in one card for each chapter. The cards follow the programme's order.
 * @param {Scoreboard} scoreboard
 */
function renderOtherGoals(scoreboard) {
  const goals = scoreboard.goals.filter((goal) => !goal.main && hasSomethingToShow(goal));
  const chapters = new Set(goals.map((goal) => goal.chapter));
  const cards = [...chapters].map((chapter) => {
    const ofChapter = goals.filter((goal) => goal.chapter === chapter);
    return card({ title: t(`goals.chapter.${chapter}`) }, renderChapterLines(scoreboard, ofChapter));
  });
  const half = Math.ceil(cards.length / 2);
  return html`<div class="goal-groups">
    <div class="stack">${cards.slice(0, half)}</div><div class="stack">${cards.slice(half)}${renderOtherFigures(scoreboard)}</div>
  </div>`;
}

/**
 * The figures without a target. Each opens to say what it counts.
 * @param {Scoreboard} scoreboard
 */
function renderOtherFigures(scoreboard) {
  const figures = Object.entries(scoreboard.counters).flatMap(([key, value]) =>
    value && !scoreboard.goals.some((goal) => goal.key === key)
      ? html`<details data-figure=${key}><summary>${icon("chevron-right")}${labelOf(key)} <b>${formatNumber(value)}</b></summary>
          <p class="soft">${definitionOf(key)}</p></details>`
      : [],
  );
  if (!figures.length) return nothing;
  return html`<details class="card more-figures"><summary>${t("goals.other_figures", { year: String(scoreboard.year) })}</summary>
    <div class="other-figures">${figures}</div></details>`;
}

/**
 * The ways to other units.
 * @param {Scoreboard} scoreboard
 */
function renderTrail({ above, name }) {
  const links = above.map(
    (unit) => html`<a href=${currentUrlWith({ unit: unit.unit })}>${unit.name}</a>${icon("chevron-right")}`,
  );
  return html`<nav class="trail" aria-label=${t("goals.trail")}>${links}<b>${name}</b></nav>`;
}

/** Unlike the menu's switch, this offers the whole party: everybody may read every unit's goals. */
async function chooseUnit() {
  const unit = await pickUnit(t("goals.other_unit"), { code: PARTY, name: "", kind: "party" });
  if (unit) location.assign(currentUrlWith({ unit: unit.code }));
}

/** @param {{unit: string, year: number}} query */
function renderDownloadButton(query) {
  const save = async () => {
    await download("/metrics/goals.xlsx", { query }, `${t("goals.file")}-${query.unit}-${query.year}.xlsx`);
    return { successMessage: t("goals.downloaded") };
  };
  return button(t("goals.download"), () => runMutation(save), { icon: "download" });
}

/**
 * The ways to the targets and the annual report. A user who cannot change the targets finds them among the rare actions.
 * @param {Context} context
 * @param {{unit: string, year: number}} view
 */
function scoreboardButtons(context, view) {
  // The targets of earlier years are settled.
  const renderTargets = (/** @type {string} */ label) =>
    view.year < thisYear() ? null : button(label, targetsUrl(view));
  if (!rightsOf(context).canEdit) return { actions: nothing, rare: renderTargets(t("targets.title")) };
  // Unless the user has chosen a year, the report does.
  const report = buildUrl("/annual-report", { year: context.query.get("year") });
  const actions = [
    renderTargets(t("goals.change_targets")),
    button(t("annual_report.title"), report, { icon: "file-text" }),
  ];
  return { actions, rare: null };
}

/** @type {Screen} */
export default function goals(context) {
  const { session, unit, query } = context;
  const view = { unit: unit.code, year: Number.parseInt(query.get("year") || String(thisYear()), 10) };
  if (!(view.year >= 2000 && view.year <= 2100)) return () => messagePage(t("goals.no_year"));
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, renderNotMeasured());
  const scoreboard = loadScoreboard(view);
  const main = mainGoals(scoreboard);
  const yearMenu = loadYearMenu();
  /** @type {ReturnType<typeof createGoalDetailView> | undefined} */
  let detail;
  return () => {
    // A goal that the unit lacks, or that the user may not see, leaves the whole scoreboard.
    const goal = scoreboard.value?.goals.find(({ key }) => key === query.get("goal"));
    /** @type {(shown: Scoreboard) => Content} */
    const renderContent = (shown) => {
      if (!goal)
        return html`${unit.code === session.unit.code ? nothing : renderTrail(shown)}${main.render(shown)}${renderOtherGoals(shown)}`;
      detail ??= createGoalDetailView(context, shown, goal);
      return html`${renderTrail(shown)}${renderFreshnessNotice(shown)}${detail(goal)}`;
    };
    const { actions, rare } = scoreboardButtons(context, view);
    const years = yearMenu(view.year, (year) => location.assign(currentUrlWith({ year })));
    const heading = {
      title: goal ? goalName(goal.key) : t("goals.title"),
      back: goal && { label: t("goals.all"), href: goalUrl(view) },
      actions: html`${years}${goal ? nothing : actions}`,
      menuItems: [
        rare,
        button(t("goals.other_unit"), chooseUnit, { icon: "search" }),
        renderDownloadButton(view),
        renderPauseButton(),
      ],
    };
    return page(heading, renderResource(scoreboard, renderContent));
  };
}
