/**
 * Renders the overview's two checklists:
 *
 * - "The first day" is what a unit does when it starts to use the application, such as appointing its officers.
 *   `first_day.js` works out those steps in the browser.
 * - The yearly steps are what a unit does from January to April, such as printing the annual report and holding the
 *   annual meeting. The mail service works them out, because they are also in the officers' weekly e-mail.
 *
 * A step becomes done by itself when the data shows that it is. A chair can also skip a step for the whole unit, which
 * the mail service stores for both checklists.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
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
 * A row of a checklist, or of the overview's to-do list.
 * @typedef {object} Line
 * @property {string} key Identifies the step or the kind of to-do, such as "print_report".
 * @property {Mail["ToDo"]["state"]} state "open", "done", "skipped", or "later" if the step cannot be done yet.
 *   A to-do that is not a step of a checklist has no state.
 * @property {Content} leading The icon.
 * @property {string} title
 * @property {Content} description
 * @property {(isPrimary: boolean) => Content} action Renders the button that leads to where the work is done.
 */

/**
 * Skips the step with this key, in place of the usual action.
 * @typedef {(step: string) => unknown} Skip
 */

/**
 * The one step that no data can show to be done: printing the annual report. So its skip button says "Mark as done",
 * and the server returns the step as "done", not "skipped", once that button has been pressed.
 */
const MANUAL_STEP = "print_report";

/** @type {(toDos: Mail["ToDo"][], unit: Unit) => Line[]} */
export const toDoLines = (toDos, unit) =>
  toDos.map((toDo) => ({
    ...toDoRow(toDo),
    key: toDo.kind,
    state: toDo.state,
    action: (isPrimary) => renderToDoButton(toDo, unit, isPrimary),
  }));

/**
 * Skips steps for the whole unit, or restores them.
 * @type {(unit: Unit, keys: string[], isSkipped: boolean) => Promise<void>}
 */
export async function setSkipped(unit, keys, isSkipped) {
  const steps = /** @type {Mail["StepChoice"]["steps"]} */ (keys);
  await put("/mail/week/steps", { body: { unit: unit.code, steps, is_skipped: isSkipped } });
}

/**
 * A checklist's row, with a button that lets a chair skip or restore the step.
 * @param {Line} line
 * @param {boolean} isNext Whether this is the first open step, whose button is the primary one.
 * @param {Context} context
 * @param {Skip} [skip]
 * @returns {Parameters<typeof itemList>[0][number]}
 */
function stepRow({ key, state, leading, title, description, action }, isNext, { session, unit }, skip) {
  const isDone = state === "done";
  const isMarkedDone = isDone && key === MANUAL_STEP;
  const isSkipped = state === "skipped" || isMarkedDone;
  const toggleSkipped = () => (skip && !isSkipped ? skip(key) : runMutation(() => setSkipped(unit, [key], !isSkipped)));
  const skipTextKey = key === MANUAL_STEP ? "week.mark_done" : "week.skip";
  const label = t(isSkipped ? "week.restore" : skipTextKey);
  const maySkip = session.scopes.includes("membership:appoint");
  const toggle = maySkip ? button(label, toggleSkipped, { variant: "tertiary", ariaContext: title }) : nothing;
  if (isDone) {
    const doneTag = tag(t("week.done"), "success");
    return { leading: icon("check"), title, trailing: isMarkedDone ? [doneTag, toggle] : doneTag };
  }
  if (isSkipped) return { leading: icon("minus"), title, description: t("week.skipped"), trailing: toggle };
  return { leading, title, description, trailing: [action(isNext), toggle] };
}

/** @type {(lines: Line[], context: Context, skip?: Skip) => Content} */
export function renderChecklist(lines, context, skip) {
  const done = lines.filter(({ state }) => state === "done").length;
  const next = lines.find(({ state }) => state === "open");
  const stepRows = lines.map((line) => stepRow(line, line === next, context, skip));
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
