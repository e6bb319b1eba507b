/** The goal board of any unit and year. With `?goal=`, the page of one goal. */

/** @import { Content, Context, Screen } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../subjects/goals/goal_card.js" */
import { download } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card, deadEnd, page } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { pickUnit } from "../../parts/pickers.js";
import {
  definitionOf,
  figure,
  goalAddress,
  goalBar,
  goalLink,
  hasSomethingToShow,
  isBehind,
  isMeasured,
  isOffer,
  labelOf,
  nameOf,
  notMeasured,
  ownTarget,
  statusTag,
} from "../../subjects/goals/goal_card.js";
import { freshnessNotice, loadScoreboard, pauseButton } from "../../subjects/goals/live_scoreboard.js";
import { mainGoals } from "../../subjects/goals/main_goals.js";
import { targetsAddress } from "../../subjects/goals/target_links.js";
import { loadYearMenu } from "../../subjects/years.js";
import { capitalise, formatNumber, thisYear } from "../../texts/formats.js";
import { locale, translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { goalDetail } from "./detail.js";
import { rightsOf } from "./targets/rights.js";
import { t } from "./texts/index.js";

/** Names the kinds of units that a goal counts, such as "Districts and branches", or returns "". @param {Goal} goal */
function countedUnits({ key, counts }) {
  const levels = counts === "conference" ? ["district", "branch"] : (programme.goals[key]?.levels ?? []);
  const names = levels.map((level) => translate(programme.levels[level]?.other));
  return capitalise(new Intl.ListFormat(locale).format(names));
}

/** Whether chance can explain a panel result's distance from its baseline or target. @param {Goal} goal */
const isWithinMargin = ({ status }) => status === "no_clear_change" || status === "too_close";

/** Whether a line names its status. A "Yes" needs no "Met" beside it. @param {Goal} goal */
const hasTag = (goal) => isBehind(goal) || goal.status === "closed" || (goal.status === "met" && !goal.yes_or_no);

/** What a reader must know to understand a line's figure, or "". @type {(scoreboard: Scoreboard, goal: Goal) => string} */
function lineNote(scoreboard, goal) {
  if (isWithinMargin(goal)) return t("goals.within_margin");
  // An offer that was due last year is still listed as late under Education, but counts only in that year.
  if (isOffer(goal) && goal.counts !== "obligations.leader_education")
    return t("goals.due_in", { year: String(scoreboard.year) });
  return goal.yes_or_no ? "" : countedUnits(goal);
}

/** @type {(scoreboard: Scoreboard, goal: Goal, note: string) => Content} */
function goalLine(scoreboard, goal, note) {
  const marks = html`${hasTag(goal) ? statusTag(goal) : nothing} ${ownTarget(goal)}`;
  return html`<li class="goal" data-goal=${goal.key}>
    <span>${goalLink(scoreboard, goal)} ${note ? nothing : marks}</span>
    ${figure(goal)}${goal.kind === "panel" ? nothing : goalBar(goal)}${icon("chevron-right")}
    ${note ? html`<span class="second-line"><small>${note}</small> ${marks}</span>` : nothing}</li>`;
}

/** One chapter's lines. If all are within the margin of error, it says so once. @type {(scoreboard: Scoreboard, goals: Goal[]) => Content} */
function chapterLines(scoreboard, goals) {
  const hasCommonNote = goals.length > 1 && goals.every(isWithinMargin);
  const lines = goals.map((goal) => goalLine(scoreboard, goal, hasCommonNote ? "" : lineNote(scoreboard, goal)));
  return html`${hasCommonNote ? html`<p class="soft">${t("goals.all_within_margin")}</p>` : nothing}
    <ul class="goal-rows">${lines}</ul>`;
}

/**
 * One line for each goal that is not a main goal, in one card for each chapter. The cards follow the programme's order.
 * @param {Scoreboard} scoreboard
 */
function otherGoals(scoreboard) {
  const goals = scoreboard.goals.filter((goal) => !goal.main && hasSomethingToShow(goal));
  const chapters = new Set(goals.map((goal) => goal.chapter));
  const cards = [...chapters].map((chapter) => {
    const ofChapter = goals.filter((goal) => goal.chapter === chapter);
    return card({ title: t(`goals.chapter.${chapter}`) }, chapterLines(scoreboard, ofChapter));
  });
  const half = Math.ceil(cards.length / 2);
  return html`<div class="goal-groups">
    <div class="stack">${cards.slice(0, half)}</div><div class="stack">${cards.slice(half)}${otherFigures(scoreboard)}</div>
  </div>`;
}

/** The figures without a target. Each opens to say what it counts. @param {Scoreboard} scoreboard */
function otherFigures(scoreboard) {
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

/** The ways to other units. @param {Scoreboard} scoreboard */
function trail({ above, name }) {
  const links = above.map(
    (unit) => html`<a href=${addressWith({ unit: unit.unit })}>${unit.name}</a>${icon("chevron-right")}`,
  );
  return html`<nav class="trail" aria-label=${t("goals.trail")}>${links}<b>${name}</b></nav>`;
}

/** Unlike the menu's switch, this offers the whole party: everybody may read every unit's goals. */
async function chooseUnit() {
  const unit = await pickUnit(t("goals.other_unit"), { code: PARTY, name: "", kind: "party" });
  if (unit) location.assign(addressWith({ unit: unit.code }));
}

/** @param {{unit: string, year: number}} query */
function downloadButton(query) {
  const save = async () => {
    await download("/metrics/goals.xlsx", { query }, `${t("goals.file")}-${query.unit}-${query.year}.xlsx`);
    return { done: t("goals.downloaded") };
  };
  return button(t("goals.download"), () => act(save), { icon: "download" });
}

/**
 * The ways to the targets and the annual report. A reader who cannot change the targets finds them among the rare actions.
 * @param {Context} context
 * @param {{unit: string, year: number}} view
 */
function scoreboardButtons(context, view) {
  // The targets of earlier years are settled.
  const targets = (/** @type {string} */ label) =>
    view.year < thisYear() ? null : button(label, targetsAddress(view));
  if (!rightsOf(context).canEdit) return { actions: nothing, rare: targets(t("targets.title")) };
  // Unless the reader has chosen a year, the report does.
  const report = addressOf("/annual-report", { year: context.query.get("year") });
  const actions = [targets(t("goals.change_targets")), button(t("annual_report.title"), report, { icon: "file-text" })];
  return { actions, rare: null };
}

/** @type {Screen} */
export default function goals(context) {
  const { session, unit, query } = context;
  const view = { unit: unit.code, year: Number.parseInt(query.get("year") || String(thisYear()), 10) };
  if (!(view.year >= 2000 && view.year <= 2100)) return () => deadEnd(t("goals.no_year"));
  if (!isMeasured(unit)) return () => page({ title: t("goals.title") }, notMeasured());
  const scoreboard = loadScoreboard(view);
  const main = mainGoals(scoreboard);
  const yearMenu = loadYearMenu();
  /** @type {ReturnType<typeof goalDetail> | undefined} */
  let detail;
  return () => {
    // A goal that the unit lacks, or that the reader may not see, leaves the whole scoreboard.
    const goal = scoreboard.value?.goals.find(({ key }) => key === query.get("goal"));
    /** @type {(shown: Scoreboard) => Content} */
    const content = (shown) => {
      if (!goal)
        return html`${unit.code === session.unit.code ? nothing : trail(shown)}${main.view(shown)}${otherGoals(shown)}`;
      detail ??= goalDetail(context, shown, goal);
      return html`${trail(shown)}${freshnessNotice(shown)}${detail(goal)}`;
    };
    const { actions, rare } = scoreboardButtons(context, view);
    const years = yearMenu(view.year, (year) => location.assign(addressWith({ year })));
    const heading = {
      title: goal ? nameOf(goal.key) : t("goals.title"),
      back: goal && { label: t("goals.all"), address: goalAddress(view) },
      actions: html`${years}${goal ? nothing : actions}`,
      more: [rare, button(t("goals.other_unit"), chooseUnit, { icon: "search" }), downloadButton(view), pauseButton()],
    };
    return page(heading, part(scoreboard, content));
  };
}
