/**
 * The two checklists. Each has its own source, and both are converted to a `Line` for each step:
 *
 * - The yearly steps: the mail service sends them as `ToDo`s, each with a `state`.
 * - The first day: the browser works out its `Step`s by itself, in `first_day.js`.
 *
 * The mail service stores which steps of both are skipped.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Outcome } from "../../parts/notice.js" */
import { put } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, empty, page, rows, tag } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { toDoButton } from "../../subjects/week/to_do_button.js";
import { loadWeek, missingNotice, toDoRow } from "../../subjects/week/week.js";
import { t } from "./texts/index.js";

/**
 * A row of a checklist or of the to-do list. `key` is the to-do's kind or the step's key. Only a step of a checklist has a `state`, such as
 * "open", "done" or "skipped". `action` draws the row's button, which is the primary one for the first row.
 * @typedef {ReturnType<typeof toDoRow> & {key: string, state: Mail["ToDo"]["state"], action: (isMain: boolean) => Content}} Line
 */

/**
 * Given the key of a step that was just skipped, returns what the notice says, if one is needed.
 * @typedef {(step: string) => Outcome | void} SkipOutcome
 */

/** @type {(toDos: Mail["ToDo"][], unit: Unit) => Line[]} */
export const toDoLines = (toDos, unit) =>
  toDos.map((toDo) => ({
    ...toDoRow(toDo),
    key: toDo.kind,
    state: toDo.state,
    action: (isMain) => toDoButton(toDo, unit, isMain),
  }));

/** Skips a step for the whole unit, or restores it. @type {(unit: Unit, key: string, isSkipped: boolean) => Promise<void>} */
export async function setSkipped(unit, key, isSkipped) {
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  await put("/mail/week/steps", { body: { unit: unit.code, step, is_skipped: isSkipped } });
}

/**
 * A checklist's row, with a button that lets a chair skip or restore the step.
 * @param {Line} line
 * @param {boolean} isNext
 * @param {Context} context
 * @param {SkipOutcome} [outcomeOfSkipping]
 * @returns {Parameters<typeof rows>[0][number]}
 */
function stepRow({ key, state, lead, title, about, action }, isNext, { session, unit }, outcomeOfSkipping) {
  if (state === "done") return { lead: icon("check"), title, end: tag(t("week.done"), "success") };
  const isSkipped = state === "skipped";
  const toggleSkipped = async () => {
    await setSkipped(unit, key, !isSkipped);
    return isSkipped ? undefined : outcomeOfSkipping?.(key);
  };
  // Samtal cannot tell whether the report was printed, so the service returns that step as "done" once it is skipped.
  const skipKey = key === "print_report" ? "week.mark_done" : "week.skip";
  const label = t(isSkipped ? "week.restore" : skipKey);
  const maySkip = session.scopes.includes("membership:appoint");
  const toggle = maySkip ? button(label, () => act(toggleSkipped), { variant: "tertiary", about: title }) : nothing;
  if (isSkipped) return { lead: icon("minus"), title, about: t("week.skipped"), end: toggle };
  return { lead, title, about, end: [action(isNext), toggle] };
}

/** @type {(lines: Line[], context: Context, outcomeOfSkipping?: SkipOutcome) => Content} */
export function checklist(lines, context, outcomeOfSkipping) {
  const done = lines.filter(({ state }) => state === "done").length;
  const next = lines.find(({ state }) => state === "open");
  const stepRows = lines.map((line) => stepRow(line, line === next, context, outcomeOfSkipping));
  return html`<div class="week all-steps stack">
      <p class="soft">${t("week.progress", { done, count: lines.length })}</p>
      ${bar(done / lines.length)}${rows(stepRows)}</div>`;
}

/** The page with all the yearly steps. @type {(context: Context) => () => Content} */
export function yearlyStepsPage(context) {
  const { unit } = context;
  const week = loadWeek(unit.code);
  /** @param {Mail["WeekResponse"]} response */
  function view({ yearly_steps: steps, missing: silentServices }) {
    if (steps.length) return checklist(toDoLines(steps, unit), context);
    return silentServices.length ? missingNotice(silentServices) : empty(t("week.nothing"));
  }
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () => page({ title: t("yearly_steps.title"), back }, card({}, part(week, view)));
}
