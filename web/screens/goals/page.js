/**
 * The screen `/goals`, where an officer can see how any unit is doing in any year. It shows the unit's scoreboard, which
 * is all its goals with their results. With `?goal=`, it shows the page of that one goal instead.
 *
 * The `programme`, which is the party's configuration, defines the goals and marks a few as `main`. Each main goal gets
 * a large card. Each other goal gets a line under its `chapter`, which is a heading such as "Members" or "Education".
 *
 * - A goal's `counts` is a text that names what it counts, such as "conversations".
 * - A goal of the kind "panel" is a share of the answers to a member survey, and so has a margin of error.
 * - A goal is `yes_or_no` if it asks one thing of the unit itself, such as that a branch has a chair.
 * - A statistic is a number that is shown without being a goal, such as the year's guests.
 */

/** @import { Screen } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { download } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import {
  builtInName,
  goalName,
  goalUrl,
  hasSomethingToShow,
  isBehind,
  isCourseOffer,
  isMeasured,
  renderFigure,
  renderGoalBar,
  renderGoalLink,
  renderGoalStatusTag,
  renderLocalTarget,
  renderNotMeasured,
  statisticMeaning,
} from "../../features/goals/goal_card.js";
import { loadScoreboard, renderFreshnessNotice, renderPauseButton } from "../../features/goals/live_scoreboard.js";
import { createMainGoalCards } from "../../features/goals/main_goals.js";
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

/** @typedef {{unit: string, year: number}} UnitAndYear */

/** The years that the API accepts. */
const MIN_YEAR = 2000;
const MAX_YEAR = 2100;

/** The levels of unit that should attend the party's yearly conference. */
const CONFERENCE_LEVELS = ["district", "branch"];

/**
 * Some goals count units, such as those that attended the conference or that have a certain officer. For such a goal,
 * this names their levels, as in "Districts and branches". For any other, it returns "".
 * @param {Goal} goal
 */
function describeCountedUnits({ key, counts }) {
  const levelsThatNeedOfficer = programme.goals[key]?.levels ?? [];
  const levels = counts === "conference" ? CONFERENCE_LEVELS : levelsThatNeedOfficer;
  const pluralNames = levels.map((level) => translate(programme.levels[level]?.other));
  return capitalise(new Intl.ListFormat(locale).format(pluralNames));
}

/**
 * Whether chance can explain a survey result's distance from its starting value, or from its target.
 * @param {Goal} goal
 */
const isWithinMargin = ({ status }) => status === "no_clear_change" || status === "too_close";

/**
 * A line names its status only if the unit is behind, has closed down, or has met the goal.
 * @param {Goal} goal
 */
function hasStatusTag(goal) {
  if (isBehind(goal) || goal.status === "closed") return true;
  return goal.status === "met" && !goal.yes_or_no; // A "Yes" needs no "Met" beside it.
}

/**
 * Returns what a user must know to understand a line's result, or "".
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @returns {string}
 */
function lineNote(scoreboard, goal) {
  if (isWithinMargin(goal)) return t("goals.within_margin");
  // The party must offer certain members a course before a deadline. The course screens list everybody who still waits,
  // but the goal counts only the deadlines in its year, so the note says that. The goal for leader education differs:
  // it counts the members now in elected office, whatever the year of their deadline.
  const countsDeadlinesOfYear = isCourseOffer(goal) && goal.counts !== "obligations.leader_education";
  if (countsDeadlinesOfYear) return t("goals.due_in", { year: String(scoreboard.year) });
  return goal.yes_or_no ? "" : describeCountedUnits(goal);
}

/**
 * The marks, which are the status and any target that the unit has set for itself, follow the note if there is one,
 * and otherwise the goal's name.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {string} note
 */
function renderGoalLine(scoreboard, goal, note) {
  const statusTag = hasStatusTag(goal) ? renderGoalStatusTag(goal) : nothing;
  const marks = html`${statusTag} ${renderLocalTarget(goal)}`;
  // A survey goal's target is normally just to beat its starting value, so a bar towards it would say little.
  const progressBar = goal.kind === "panel" ? nothing : renderGoalBar(goal);
  const secondLine = note ? html`<span class="second-line"><small>${note}</small> ${marks}</span>` : nothing;
  return html`<li class="goal" data-goal=${goal.key}>
    <span>${renderGoalLink(scoreboard, goal)} ${note ? nothing : marks}</span>
    ${renderFigure(goal)}${progressBar}${icon("chevron-right")}
    ${secondLine}</li>`;
}

/**
 * Renders one chapter's lines. If all are within the margin of error, it says so once instead of on each line.
 * @param {Scoreboard} scoreboard
 * @param {Goal[]} goals
 */
function renderChapterLines(scoreboard, goals) {
  const hasCommonNote = goals.length > 1 && goals.every(isWithinMargin);
  const commonNote = hasCommonNote ? html`<p class="soft">${t("goals.all_within_margin")}</p>` : nothing;
  const lines = goals.map((goal) => {
    const note = hasCommonNote ? "" : lineNote(scoreboard, goal);
    return renderGoalLine(scoreboard, goal, note);
  });
  return html`${commonNote}
    <ul class="goal-rows">${lines}</ul>`;
}

/**
 * Renders the statistics that are neither zero, unknown nor shown as a goal. Each unfolds to say what it counts.
 * @param {Scoreboard} scoreboard
 */
function renderStatistics({ counters: statistics, goals, year }) {
  const items = [];
  for (const [key, value] of Object.entries(statistics)) {
    const isGoal = goals.some((goal) => goal.key === key);
    if (!value || isGoal) continue;
    items.push(html`<details data-figure=${key}><summary>${icon("chevron-right")}${builtInName(key)} <b>${formatNumber(value)}</b></summary>
          <p class="soft">${statisticMeaning(key)}</p></details>`);
  }
  if (!items.length) return nothing;
  return html`<details class="card more-figures"><summary>${t("goals.other_figures", { year: String(year) })}</summary>
    <div class="other-figures">${items}</div></details>`;
}

/**
 * Renders the goals that are not main goals, as one card for each chapter, in two columns. The statistics come last.
 * @param {Scoreboard} scoreboard
 */
function renderOtherGoals(scoreboard) {
  const goals = scoreboard.goals.filter((goal) => !goal.main && hasSomethingToShow(goal));
  const chapters = new Set(goals.map((goal) => goal.chapter));
  const cards = [...chapters].map((chapter) => {
    const goalsOfChapter = goals.filter((goal) => goal.chapter === chapter);
    return card({ title: t(`goals.chapter.${chapter}`) }, renderChapterLines(scoreboard, goalsOfChapter));
  });
  const half = Math.ceil(cards.length / 2);
  return html`<div class="goal-groups">
    <div class="stack">${cards.slice(0, half)}</div><div class="stack">${cards.slice(half)}${renderStatistics(scoreboard)}</div>
  </div>`;
}

/** @param {Scoreboard} scoreboard */
function renderBreadcrumbs({ above: ancestors, name }) {
  const links = ancestors.map(
    (ancestor) => html`<a href=${currentUrlWith({ unit: ancestor.unit })}>${ancestor.name}</a>${icon("chevron-right")}`,
  );
  return html`<nav class="trail" aria-label=${t("goals.trail")}>${links}<b>${name}</b></nav>`;
}

/** Lets the user choose among all the party's units, because every officer may read every unit's goals. */
async function chooseUnit() {
  const unit = await pickUnit(t("goals.other_unit"), { code: PARTY, name: "", kind: "party" });
  if (unit) location.assign(currentUrlWith({ unit: unit.code }));
}

/** @param {UnitAndYear} unitAndYear */
function renderDownloadButton(unitAndYear) {
  async function downloadSpreadsheet() {
    const fileName = `${t("goals.file")}-${unitAndYear.unit}-${unitAndYear.year}.xlsx`;
    await download("/metrics/goals.xlsx", { query: unitAndYear }, fileName);
    return { successMessage: t("goals.downloaded") };
  }
  return button(t("goals.download"), () => runMutation(downloadSpreadsheet), { icon: "download" });
}

/**
 * Links to the page of targets. An earlier year has no such page, because its targets are settled.
 * @param {UnitAndYear} unitAndYear
 * @param {string} label
 */
function renderTargetsButton(unitAndYear, label) {
  if (unitAndYear.year < thisYear()) return null;
  return button(label, targetsUrl(unitAndYear));
}

/**
 * Renders the buttons of an officer who may change the unit's targets. The annual report needs the same permission.
 * @param {UnitAndYear} unitAndYear
 * @param {string | null} yearInUrl If the user has not chosen a year, this is null, and the report picks its own year.
 */
function renderEditorButtons(unitAndYear, yearInUrl) {
  const reportUrl = buildUrl("/annual-report", { year: yearInUrl });
  return [
    renderTargetsButton(unitAndYear, t("goals.change_targets")),
    button(t("annual_report.title"), reportUrl, { icon: "file-text" }),
  ];
}

/** @type {Screen} */
export default function goalsScreen(context) {
  const { session, unit, query } = context;
  const year = Number.parseInt(query.get("year") || String(thisYear()), 10);
  const isValidYear = year >= MIN_YEAR && year <= MAX_YEAR;
  if (!isValidYear) return () => messagePage(t("goals.no_year"));
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, renderNotMeasured());

  const unitAndYear = { unit: unit.code, year };
  // The scoreboard is polled, so the results change while the page is open.
  const scoreboardResource = loadScoreboard(unitAndYear);
  const mainGoalCards = createMainGoalCards(scoreboardResource);
  const renderYearMenu = loadYearMenu();
  /** @type {ReturnType<typeof createGoalDetailView> | undefined} */
  let renderGoalDetail;

  /** @param {Scoreboard} scoreboard */
  function renderAllGoals(scoreboard) {
    const isOwnUnit = unit.code === session.unit.code;
    const breadcrumbs = isOwnUnit ? nothing : renderBreadcrumbs(scoreboard);
    return html`${breadcrumbs}${mainGoalCards.render(scoreboard)}${renderOtherGoals(scoreboard)}`;
  }

  /**
   * @param {Scoreboard} scoreboard
   * @param {Goal} goal
   */
  function renderOneGoal(scoreboard, goal) {
    renderGoalDetail ??= createGoalDetailView(context, scoreboard, goal);
    return html`${renderBreadcrumbs(scoreboard)}${renderFreshnessNotice(scoreboard)}${renderGoalDetail(goal)}`;
  }

  /** @param {Goal | undefined} goal */
  function buildHeading(goal) {
    const { canEdit } = rightsOf(context);
    const yearMenu = renderYearMenu(year, (chosen) => location.assign(currentUrlWith({ year: chosen })));
    const editorButtons = canEdit && !goal ? renderEditorButtons(unitAndYear, query.get("year")) : nothing;
    // Other officers can only read the targets, so their link is tucked away in the page's menu.
    const readTargetsItem = canEdit ? null : renderTargetsButton(unitAndYear, t("targets.title"));
    const findUnitItem = button(t("goals.other_unit"), chooseUnit, { icon: "search" });
    const pausePollingItem = renderPauseButton();
    return {
      title: goal ? goalName(goal.key) : t("goals.title"),
      back: goal && { label: t("goals.all"), href: goalUrl(unitAndYear) },
      actions: html`${yearMenu}${editorButtons}`,
      menuItems: [readTargetsItem, findUnitItem, renderDownloadButton(unitAndYear), pausePollingItem],
    };
  }

  return () => {
    // If the URL names a goal that the unit lacks, or that the user may not see, all goals are shown instead.
    const goal = scoreboardResource.value?.goals.find(({ key }) => key === query.get("goal"));
    const heading = buildHeading(goal);
    const content = renderResource(scoreboardResource, (scoreboard) =>
      goal ? renderOneGoal(scoreboard, goal) : renderAllGoals(scoreboard),
    );
    return page(heading, content);
  };
}
