/**
 * The two checklists. Each has its own source, and both are converted to a `Line` for each step:
 *
 * - The yearly steps: the mail service sends them as `ToDo`s, each with a `state`.
 * - The first day: the browser works out its `Step`s by itself.
 *
 * The mail service stores which steps of both are skipped.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Step } from "./first_steps.js" */
import { put } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, empty, page, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { toDoButton } from "../../subjects/week/to_do_button.js";
import { loadWeek, missingNotice, toDoRow } from "../../subjects/week/week.js";
import { noteIfFinished, readAllSteps } from "./first_day_cache.js";
import { t } from "./texts/index.js";

/** @typedef {"first_day" | "yearly_steps"} ChecklistName */
/**
 * A row of a checklist or of the to-do list. `key` is the to-do's kind or the step's key. Only a step of a checklist has a `state`, such as
 * "open", "done" or "skipped". `action` draws the row's button, which is the primary one for the first row.
 * @typedef {ReturnType<typeof toDoRow> & {key: string, state: Mail["ToDo"]["state"], action: (isMain: boolean) => Content}} Line
 */

export const CHECKLIST_TITLES = /** @type {const} */ ({
  first_day: "first_day.title",
  yearly_steps: "yearly_steps.title",
});
const MAX_NAMES = 5;

/** @type {(toDos: Mail["ToDo"][], unit: Unit) => Line[]} */
export const toDoLines = (toDos, unit) =>
  toDos.map((toDo) => ({
    ...toDoRow(toDo),
    key: toDo.kind,
    state: toDo.state,
    action: (isMain) => toDoButton(toDo, unit, isMain),
  }));

/** @type {(step: Step, skipped: string[]) => Line["state"]} */
function stateOf({ key, isDone }, skipped) {
  if (isDone) return "done";
  return skipped.includes(key) ? "skipped" : "open";
}

/**
 * Returns the lines of the first day. If it is finished, this also notes that in the browser, so that later visits need not load it.
 * @type {(steps: Step[], week: Mail["WeekResponse"], unit: Unit) => Line[]}
 */
export function firstDayLines(steps, { skipped = [] }, unit) {
  noteIfFinished(steps, skipped, unit);
  return steps.map((step) => {
    // `remaining` names the units that have yet to do the step, and `words` has the values for its text.
    const { key, address, words, remaining = [] } = step;
    const units = remaining.slice(0, MAX_NAMES).join(", ") + (remaining.length > MAX_NAMES ? " …" : "");
    const remainingText = remaining.length ? t("first_day.remaining", { units }) : "";
    return {
      key,
      state: stateOf(step, skipped),
      lead: icon("list-checks"),
      title: t(`first_day.${key}`),
      about: `${t(`first_day.${key}.about`, words)} ${remainingText}`,
      action: (isMain) => button(t(`first_day.${key}.action`), address, { variant: isMain ? "primary" : "secondary" }),
    };
  });
}

/** Whether the step of importing the register is neither done nor skipped. @param {Line[]} lines */
export const isEmptyInstallation = (lines) => lines.some(({ key, state }) => key === "register" && state === "open");

/**
 * A checklist's row, with a button that lets a chair skip or restore the step.
 * @param {Line} line
 * @param {boolean} isNext
 * @param {Context} context
 * @returns {Parameters<typeof rows>[0][number]}
 */
function stepRow({ key, state, lead, title, about, action }, isNext, { session, unit }) {
  if (state === "done") return { lead: icon("check"), title, end: tag(t("week.done"), "success") };
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  const isSkipped = state === "skipped";
  const toggleSkipped = async () => {
    await put("/mail/week/steps", { body: { unit: unit.code, step, is_skipped: !isSkipped } });
  };
  // Samtal cannot tell whether the report was printed, so the service returns that step as "done" once it is skipped.
  const skipKey = step === "print_report" ? "week.mark_done" : "week.skip";
  const label = t(isSkipped ? "week.restore" : skipKey);
  const maySkip = session.scopes.includes("membership:appoint");
  const toggle = maySkip ? button(label, () => act(toggleSkipped), { variant: "tertiary", about: title }) : nothing;
  if (isSkipped) return { lead: icon("minus"), title, about: t("week.skipped"), end: toggle };
  return { lead, title, about, end: [action(isNext), toggle] };
}

/** @type {(lines: Line[], context: Context) => Content} */
function checklist(lines, context) {
  const done = lines.filter(({ state }) => state === "done").length;
  const next = lines.find(({ state }) => state === "open");
  return html`<div class="week all-steps stack">
      <p class="soft">${t("week.progress", { done, count: lines.length })}</p>
      ${bar(done / lines.length)}${rows(lines.map((line) => stepRow(line, line === next, context)))}</div>`;
}

/**
 * The whole checklist, which takes the place of the goals on an empty installation. Otherwise null.
 * @type {(context: Context, week: Mail["WeekResponse"], steps: Step[]) => Content}
 */
export function firstDayCard(context, week, steps) {
  const lines = firstDayLines(steps, week, context.unit);
  return isEmptyInstallation(lines) ? card({ title: t("first_day.title") }, checklist(lines, context)) : null;
}

/** The page with all steps of one checklist. @type {(context: Context, list: ChecklistName) => () => Content} */
export function checklistPage(context, list) {
  const { unit } = context;
  const week = loadWeek(unit.code);
  /** @param {Line[]} lines */
  function view(lines) {
    if (lines.length) return checklist(lines, context);
    const silentServices = week.value?.missing ?? [];
    return silentServices.length ? missingNotice(silentServices) : empty(t("week.nothing"));
  }
  /** @typedef {(response: Mail["WeekResponse"]) => Content} WeekView */
  /** @type {WeekView} */
  const yearlyStepsView = (response) => view(toDoLines(response.yearly_steps, unit));
  /** @returns {WeekView} */
  function loadFirstDayView() {
    const steps = load(() => readAllSteps(context));
    return (response) => part(steps, (loaded) => view(firstDayLines(loaded, response, unit)));
  }
  const content = list === "first_day" ? loadFirstDayView() : yearlyStepsView;
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () => page({ title: t(CHECKLIST_TITLES[list]), back }, card({}, part(week, content)));
}
