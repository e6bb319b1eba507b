/**
 * The two checklists. Each has its own source, and both are converted to a `Line` for each step:
 *
 * - The yearly steps: the mail service sends them as `ToDo`s, each with a `state`.
 * - The first day: the browser works out its `Step`s by itself, in `first_day.js`.
 *
 * The mail service stores which steps of both are skipped.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
import { put } from "../../api/client.js";
import { renderToDoButton } from "../../features/week/to_do_button.js";
import { loadWeek, renderMissingNotice, toDoRow } from "../../features/week/week.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { bar, button, card, emptyState, itemList, page, tag } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * A row of a checklist or of the to-do list. `key` is the to-do's kind or the step's key. Only a step of a checklist has a `state`, such as
 * "open", "done" or "skipped". `action` renders the row's button, which is the primary one for the first row.
 * @typedef {ReturnType<typeof toDoRow> & {key: string, state: Mail["ToDo"]["state"], action: (isPrimary: boolean) => Content}} Line
 */

/**
 * Given the key of a step that was just skipped, returns the toast, if one is needed.
 * @typedef {(step: string) => MutationResult | void} ToastAfterSkipping
 */

/** @type {(toDos: Mail["ToDo"][], unit: Unit) => Line[]} */
export const toDoLines = (toDos, unit) =>
  toDos.map((toDo) => ({
    ...toDoRow(toDo),
    key: toDo.kind,
    state: toDo.state,
    action: (isPrimary) => renderToDoButton(toDo, unit, isPrimary),
  }));

/**
 * Skips a step for the whole unit, or restores it.
 * @type {(unit: Unit, key: string, isSkipped: boolean) => Promise<void>}
 */
export async function setSkipped(unit, key, isSkipped) {
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  await put("/mail/week/steps", { body: { unit: unit.code, step, is_skipped: isSkipped } });
}

/**
 * A checklist's row, with a button that lets a chair skip or restore the step.
 * @param {Line} line
 * @param {boolean} isNext
 * @param {Context} context
 * @param {ToastAfterSkipping} [toastAfterSkipping]
 * @returns {Parameters<typeof itemList>[0][number]}
 */
function stepRow({ key, state, leading, title, description, action }, isNext, { session, unit }, toastAfterSkipping) {
  if (state === "done") return { leading: icon("check"), title, trailing: tag(t("week.done"), "success") };
  const isSkipped = state === "skipped";
  const toggleSkipped = async () => {
    await setSkipped(unit, key, !isSkipped);
    return isSkipped ? undefined : toastAfterSkipping?.(key);
  };
  // Samtal cannot tell whether the report was printed, so the service returns that step as "done" once it is skipped.
  const skipTextKey = key === "print_report" ? "week.mark_done" : "week.skip";
  const label = t(isSkipped ? "week.restore" : skipTextKey);
  const maySkip = session.scopes.includes("membership:appoint");
  const toggle = maySkip
    ? button(label, () => runMutation(toggleSkipped), { variant: "tertiary", ariaContext: title })
    : nothing;
  if (isSkipped) return { leading: icon("minus"), title, description: t("week.skipped"), trailing: toggle };
  return { leading, title, description, trailing: [action(isNext), toggle] };
}

/** @type {(lines: Line[], context: Context, toastAfterSkipping?: ToastAfterSkipping) => Content} */
export function renderChecklist(lines, context, toastAfterSkipping) {
  const done = lines.filter(({ state }) => state === "done").length;
  const next = lines.find(({ state }) => state === "open");
  const stepRows = lines.map((line) => stepRow(line, line === next, context, toastAfterSkipping));
  return html`<div class="week all-steps stack">
      <p class="soft">${t("week.progress", { done, count: lines.length })}</p>
      ${bar(done / lines.length)}${itemList(stepRows)}</div>`;
}

/**
 * The page with all the yearly steps.
 * @type {(context: Context) => () => Content}
 */
export function createYearlyStepsPage(context) {
  const { unit } = context;
  const week = loadWeek(unit.code);
  /** @param {Mail["WeekResponse"]} response */
  function renderSteps({ yearly_steps: steps, missing: silentServices }) {
    if (steps.length) return renderChecklist(toDoLines(steps, unit), context);
    return silentServices.length ? renderMissingNotice(silentServices) : emptyState(t("week.nothing"));
  }
  const back = { label: t("overview.title"), href: buildUrl("/") };
  return () => page({ title: t("yearly_steps.title"), back }, card({}, renderResource(week, renderSteps)));
}
