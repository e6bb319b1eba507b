/**
 * The two checklists. The mail service computes the steps of the turn of the year, and sends them as things to do.
 * The browser works out the steps of the first day by itself. The mail service stores which steps of both are skipped.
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
import { thingButton } from "../../subjects/week/thing_button.js";
import { loadWeek, missingNotice, thingRow } from "../../subjects/week/week.js";
import { noteIfFinished, readAllSteps } from "./first_day_cache.js";
import { t } from "./texts/index.js";

/** @typedef {"first_day" | "year_turn"} ChecklistName */
/**
 * A row of a checklist or of the to-do list. `key` is the thing's kind or the step's key. Only a step of a checklist has a `state`, such as
 * "open", "done" or "skipped". `action` draws the row's button, which is the primary one for the first row.
 * @typedef {ReturnType<typeof thingRow> & {key: string, state: Mail["Thing"]["state"], action: (isMain: boolean) => Content}} Line
 */

export const CHECKLIST_TITLES = /** @type {const} */ ({ first_day: "first_day.title", year_turn: "year_turn.title" });
const MAX_NAMES = 5;

/** @type {(things: Mail["Thing"][], unit: Unit) => Line[]} */
export const thingLines = (things, unit) =>
  things.map((thing) => ({
    ...thingRow(thing),
    key: thing.kind,
    state: thing.state,
    action: (isMain) => thingButton(thing, unit, isMain),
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
    return {
      key,
      state: stateOf(step, skipped),
      lead: icon("list-checks"),
      title: t(`first_day.${key}`),
      about: `${t(`first_day.${key}.about`, words)} ${units && t("first_day.remaining", { units })}`,
      action: (isMain) => button(t(`first_day.${key}.action`), address, { variant: isMain ? "primary" : "secondary" }),
    };
  });
}

/** Whether the step of importing the register is neither done nor skipped. @param {Line[]} steps */
export const isEmptyInstallation = (steps) => steps.some(({ key, state }) => key === "register" && state === "open");

/** A checklist's row, with a button that lets a chair skip or restore the step. @type {(line: Line, isNext: boolean, context: Context) => Parameters<typeof rows>[0][number]} */
function stepRow({ key, state, lead, title, about, action }, isNext, { session, unit }) {
  if (state === "done") return { lead: icon("check"), title, end: tag(t("week.done"), "success") };
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  const isSkipped = state === "skipped";
  const toggleSkipped = async () => {
    await put("/mail/week/steps", { body: { unit: unit.code, step, is_skipped: !isSkipped } });
  };
  // Samtal cannot tell whether the report was printed, so skipping that step is how it gets done.
  const skipKey = step === "print_report" ? "week.mark_done" : "week.skip";
  const label = t(isSkipped ? "week.restore" : skipKey);
  const maySkip = session.scopes.includes("membership:appoint");
  const toggle = maySkip ? button(label, () => act(toggleSkipped), { variant: "tertiary", about: title }) : nothing;
  if (isSkipped) return { lead: icon("minus"), title, about: t("week.skipped"), end: toggle };
  return { lead, title, about, end: [action(isNext), toggle] };
}

/** @type {(steps: Line[], context: Context) => Content} */
function checklist(steps, context) {
  const done = steps.filter(({ state }) => state === "done").length;
  const next = steps.find(({ state }) => state === "open");
  return html`<div class="week all-steps stack">
      <p class="soft">${t("week.progress", { done, count: steps.length })}</p>
      ${bar(done / steps.length)}${rows(steps.map((step) => stepRow(step, step === next, context)))}</div>`;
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
  const firstSteps = list === "first_day" && load(() => readAllSteps(context));
  /** @param {Line[]} steps */
  function view(steps) {
    if (steps.length) return checklist(steps, context);
    const silentServices = week.value?.missing ?? [];
    return silentServices.length ? missingNotice(silentServices) : empty(t("week.nothing"));
  }
  /** @param {Mail["WeekResponse"]} value */
  const content = (value) =>
    firstSteps
      ? part(firstSteps, (steps) => view(firstDayLines(steps, value, unit)))
      : view(thingLines(value.year_turn, unit));
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () => page({ title: t(CHECKLIST_TITLES[list]), back }, card({}, part(week, content)));
}
