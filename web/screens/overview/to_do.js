/**
 * The overview's to-do list, and the pages with all steps of a checklist.
 *
 * The list has the things that the mail service suggests for the week, some of which are steps of the turn of the year.
 * For those who set Samtal up, it also has the next step of the first day, which the browser works out by itself.
 * Both a thing and a step are turned into a `Line`, so that they are drawn alike.
 */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Step } from "./first_steps.js" */
import { put } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, empty, page, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { loadWeek, missingNotice, opener, thingRow } from "../../subjects/week/week.js";
/** @import { loadFirstSteps } from "./first_day_cache.js" */
import { noteIfFinished, readAllSteps } from "./first_day_cache.js";
import { t } from "./texts/index.js";

/** @typedef {"first_day" | "year_turn"} Sequence A checklist's name. */
/**
 * A row of the list. `key` is the thing's kind or the step's key. Only a step of a checklist has a `state`, such as
 * "open", "done" or "skipped". `action` draws the row's button, which is the primary one for the first row.
 * @typedef {ReturnType<typeof thingRow> & {key: string, state: Mail["Thing"]["state"], action: (isMain: boolean) => Content}} Line
 */

const TITLES = /** @type {const} */ ({ first_day: "first_day.title", year_turn: "year_turn.title" });
/** How many lines show until the user asks for more. */
const MAX_LINES = 3;
const MAX_NAMES = 5;
/** By a step of the first day, the kind of thing that asks for the same work. @type {Record<string, Mail["Thing"]["kind"]>} */
const SAME_THINGS = { officers: "fill_role", activity: "plan_activity", course: "plan_course", targets: "set_targets" };

/** @type {(things: Mail["Thing"][], unit: Unit) => Line[]} */
const linesOf = (things, unit) =>
  things.map((thing) => ({
    ...thingRow(thing),
    key: thing.kind,
    state: thing.state,
    action: (isMain) => opener(thing, unit, isMain),
  }));

/** @type {(step: Step, skipped: string[]) => Line["state"]} */
function stateOf({ key, isDone }, skipped) {
  if (isDone) return "done";
  return skipped.includes(key) ? "skipped" : "open";
}

/**
 * Returns the lines of the first day, and notes in the browser whether it is finished.
 * @type {(steps: Step[], week: Mail["WeekResponse"], unit: Unit) => Line[]}
 */
function firstDayLines(steps, { skipped = [] }, unit) {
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

/**
 * Replaces a step's explanation with its position, such as step 2 of 6, and a link to the whole checklist.
 * @type {(line: Line, list: Sequence, steps: Line[]) => Line}
 */
function withPosition(line, list, steps) {
  const isStep = Boolean(line.state);
  if (!isStep || steps.length < 2) return line;
  const words = {
    name: t(TITLES[list]),
    step: steps.findIndex(({ key }) => key === line.key) + 1,
    count: steps.length,
  };
  const all = html`<a class="nowrap" href=${addressOf("/", { list })}>${t("week.all_steps")}</a>`;
  return { ...line, about: html`${t("week.step", words)} ${all}` };
}

/** Whether the step of importing the register is neither done nor skipped. @param {Line[]} steps */
const isEmptyInstallation = (steps) => steps.some(({ key, state }) => key === "register" && state === "open");

/**
 * Returns the week's things, with the next step of the first day among them.
 * @type {(week: Mail["WeekResponse"], firstSteps: Step[] | undefined, unit: Unit) => Line[]}
 */
function toDoLines(week, firstSteps, unit) {
  const firstDay = firstSteps ? firstDayLines(firstSteps, week, unit) : [];
  const nextStep = firstDay.find(({ state }) => state === "open");
  const things = week.things.filter(({ kind }) => kind !== SAME_THINGS[nextStep?.key ?? ""]);
  const yearTurn = linesOf(week.year_turn ?? [], unit);
  const lines = linesOf(things, unit).map((line) => withPosition(line, "year_turn", yearTurn));
  // An empty installation shows the whole checklist instead, in `firstDayCard`.
  if (nextStep && !isEmptyInstallation(firstDay)) {
    // The step takes the last of the lines that always show, so that the most urgent things stay first.
    lines.splice(MAX_LINES - 1, 0, withPosition(nextStep, "first_day", firstDay));
  }
  return lines;
}

/**
 * Returns the function that draws the list.
 * @type {(context: Context, week: ReturnType<typeof loadWeek>, firstSteps: ReturnType<typeof loadFirstSteps>) => () => Content}
 */
export function toDoCard({ unit }, week, firstSteps) {
  let showsAll = false;
  const toggle = () => {
    showsAll = !showsAll;
    redraw();
  };
  return () => {
    const lines = week.value ? toDoLines(week.value, firstSteps?.value, unit) : [];
    const count = lines.length - MAX_LINES;
    const actions =
      count > 0 && button(t(showsAll ? "week.fewer" : "week.more", { count }), toggle, { variant: "tertiary" });
    const shown = (showsAll ? lines : lines.slice(0, MAX_LINES)).map((line, n) => ({
      ...line,
      end: line.action(n === 0),
    }));
    // `missing` names the services that did not answer, and `not_started` means that the unit has no members.
    const list = part(week, ({ missing, not_started }) => {
      if (lines.length || missing.length) return html`${missingNotice(missing)}${rows(shown)}`;
      const none = () => empty(t(not_started ? "week.not_started" : "week.nothing"));
      return firstSteps ? part(firstSteps, none) : none();
    });
    return card({ title: t("week.title"), actions }, html`<div class="week">${list}</div>`);
  };
}

/** A checklist's row, with a button that lets a chair skip or restore the step. @type {(line: Line, isNext: boolean, context: Context) => Parameters<typeof rows>[0][number]} */
function stepRow({ key, state, lead, title, about, action }, isNext, { session, unit }) {
  if (state === "done") return { lead: icon("check"), title, end: tag(t("week.done"), "success") };
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  const body = { unit: unit.code, step, is_skipped: state !== "skipped" };
  const save = async () => {
    await put("/mail/week/steps", { body });
  };
  // Samtal cannot tell whether the report was printed, so skipping that step is how it gets done.
  const dismiss = step === "print_report" ? "week.mark_done" : "week.skip";
  const label = t(body.is_skipped ? dismiss : "week.restore");
  const maySkip = session.scopes.includes("membership:appoint");
  const skip = maySkip ? button(label, () => act(save), { variant: "tertiary", about: title }) : nothing;
  if (state === "skipped") return { lead: icon("minus"), title, about: t("week.skipped"), end: skip };
  return { lead, title, about, end: [action(isNext), skip] };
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

/** The page with all steps of one checklist. @type {(context: Context, list: Sequence) => () => Content} */
export function allSteps(context, list) {
  const { unit } = context;
  const week = loadWeek(unit.code);
  const first = list === "first_day" && load(() => readAllSteps(context));
  /** @param {Line[]} steps */
  function view(steps) {
    if (!steps.length) return week.value?.missing.length ? missingNotice(week.value.missing) : empty(t("week.nothing"));
    return checklist(steps, context);
  }
  /** @param {Mail["WeekResponse"]} value */
  const content = (value) =>
    first ? part(first, (steps) => view(firstDayLines(steps, value, unit))) : view(linesOf(value.year_turn, unit));
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () => page({ title: t(TITLES[list]), back }, card({}, part(week, content)));
}
