/** The reader's one list of things to do, and the page with all steps of the first day or of the turn of the year. */

/** @import { Content, Context, Unit } from "../../types.js" */
/** @import { Step } from "./first_steps.js" */
import { get, put } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { bar, button, card, empty, page, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { loadWeek, missingNotice, opener, thingRow } from "../../subjects/week/week.js";
import { addDays, thisYear, today } from "../../texts/formats.js";
import { t } from "./texts/index.js";

/** @typedef {"first_day" | "year_turn"} Sequence */
/** @typedef {ReturnType<typeof thingRow> & {key: string, state: Mail["Thing"]["state"], action: (isMain: boolean) => Content}} Line */
/** @typedef {{steps: Step[], next?: Step["key"], until: string}} Progress */

const TITLES = /** @type {const} */ ({ first_day: "first_day.title", year_turn: "year_turn.title" });
const PROGRESS_DAYS = 7;
const MAX_LINES = 3;
const MAX_NAMES = 5;
/** The server's things that would repeat a step of the first day. @type {Record<string, Mail["Thing"]["kind"]>} */
const SAME_THINGS = { officers: "fill_role", activity: "plan_activity", course: "plan_course", targets: "set_targets" };

/** @type {(things: Mail["Thing"][], unit: Unit) => Line[]} */
const linesOf = (things, unit) =>
  things.map((thing) => ({
    ...thingRow(thing),
    key: thing.kind,
    state: thing.state,
    action: (isMain) => opener(thing, unit, isMain),
  }));

/** @param {Unit} unit */
const finishedKey = (unit) => `first_day:${unit.code}`;

/** @param {Unit} unit */
const progressKey = (unit) => `first_steps:${unit.code}`;

/** Returns what an earlier visit noted, unless it is too old. @type {(unit: Unit) => Progress | null} */
function recallProgress(unit) {
  const progress = JSON.parse(localStorage.getItem(progressKey(unit)) ?? "null");
  return progress?.until > today() ? progress : null;
}

/** @type {(steps: Step[], week: Mail["WeekResponse"]) => Step["key"] | undefined} */
const nextKey = (steps, { skipped = [] }) => steps.find(({ key, isDone }) => !isDone && !skipped.includes(key))?.key;

/** @param {Step[]} steps */
const lacksRegister = (steps) => steps.some(({ key, isDone }) => key === "register" && !isDone);

/** The overview shows only the next step, so the others are not read while it remains the next. @param {Context} context */
async function readProgress(context) {
  const { unit } = context;
  const recalled = recallProgress(unit);
  // Until there is a register, the overview shows every step, so all of them must be current.
  const noted = recalled && !lacksRegister(recalled.steps) ? recalled : null;
  const readers = import("./first_steps.js");
  const [week, step, unnoted] = await Promise.all([
    // This shares the list's own request. Another officer may have skipped or restored a step.
    get("/mail/week", { query: { unit: unit.code } }),
    readers.then(async ({ readStep }) => (noted?.next ? readStep(noted.next, context) : null)),
    readers.then(async ({ readSteps }) => (noted?.next ? null : readSteps(context))),
  ]);
  if (noted && step && !step.isDone && step.key === nextKey(noted.steps, week)) {
    // The noted address may have been built for another role.
    return noted.steps.map((notedStep) => (notedStep.key === step.key ? step : notedStep));
  }
  const all = unnoted ?? (await (await readers).readSteps(context));
  const steps = all.map(({ key, isDone, address }) => ({ key, isDone, address }));
  const until = addDays(today(), PROGRESS_DAYS);
  localStorage.setItem(progressKey(unit), JSON.stringify({ steps, next: nextKey(steps, week), until }));
  return all;
}

/** @param {Context} context */
async function readAllSteps(context) {
  localStorage.removeItem(progressKey(context.unit));
  return (await import("./first_steps.js")).readSteps(context);
}

/**
 * Also notes in the browser whether any step is left, because reading the steps takes many requests.
 * @type {(steps: Step[], week: Mail["WeekResponse"], unit: Unit) => Line[]}
 */
function firstLines(steps, { skipped = [] }, unit) {
  const isFinished = steps.every(({ key, isDone }) => isDone || skipped.includes(key));
  localStorage.setItem(finishedKey(unit), isFinished ? String(thisYear()) : "");
  return steps.map(({ key, isDone, address, words, remaining = [] }) => {
    const units = remaining.slice(0, MAX_NAMES).join(", ") + (remaining.length > MAX_NAMES ? " …" : "");
    return {
      key,
      state: isDone ? "done" : skipped.includes(key) ? "skipped" : "open",
      lead: icon("list-checks"),
      title: t(`first_day.${key}`),
      about: `${t(`first_day.${key}.about`, words)} ${units && t("first_day.remaining", { units })}`,
      action: (isMain) => button(t(`first_day.${key}.action`), address, { variant: isMain ? "primary" : "secondary" }),
    };
  });
}

/** @type {(line: Line, list: Sequence, steps: Line[]) => Line} */
function asStep(line, list, steps) {
  if (!line.state || steps.length < 2) return line;
  const words = {
    name: t(TITLES[list]),
    step: steps.findIndex(({ key }) => key === line.key) + 1,
    count: steps.length,
  };
  const all = html`<a class="nowrap" href=${addressOf("/", { list })}>${t("week.all_steps")}</a>`;
  return { ...line, about: html`${t("week.step", words)} ${all}` };
}

/** A party that starts without a register skips that step. @param {Line[]} steps */
const isEmptyInstallation = (steps) => steps.some(({ key, state }) => key === "register" && state === "open");

/** Starts to load the first day's steps. Returns null if they are finished, or not the reader's. @param {Context} context */
export function loadFirstSteps(context) {
  const isFinished = localStorage.getItem(finishedKey(context.unit)) === String(thisYear());
  return context.session.scopes.includes("access:settings") && !isFinished ? load(() => readProgress(context)) : null;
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
  /** @param {Mail["WeekResponse"]} value */
  function listLines(value) {
    const first = firstSteps?.value ? firstLines(firstSteps.value, value, unit) : [];
    const next = first.find(({ state }) => state === "open");
    const things = value.things.filter(({ kind }) => kind !== SAME_THINGS[next?.key ?? ""]);
    const lines = linesOf(things, unit).map((line) => asStep(line, "year_turn", linesOf(value.year_turn ?? [], unit)));
    if (next && !isEmptyInstallation(first)) lines.splice(MAX_LINES - 1, 0, asStep(next, "first_day", first));
    return lines;
  }
  return () => {
    const lines = week.value ? listLines(week.value) : [];
    const count = lines.length - MAX_LINES;
    const actions =
      count > 0 && button(t(showsAll ? "week.fewer" : "week.more", { count }), toggle, { variant: "tertiary" });
    const shown = (showsAll ? lines : lines.slice(0, MAX_LINES)).map((line, n) => ({
      ...line,
      end: line.action(n === 0),
    }));
    const list = part(week, ({ missing, not_started }) => {
      if (lines.length || missing.length) return html`${missingNotice(missing)}${rows(shown)}`;
      const none = () => empty(t(not_started ? "week.not_started" : "week.nothing"));
      return firstSteps ? part(firstSteps, none) : none();
    });
    return card({ title: t("week.title"), actions }, html`<div class="week">${list}</div>`);
  };
}

/** @type {(line: Line, isNext: boolean, context: Context) => Parameters<typeof rows>[0][number]} */
function stepRow({ key, state, lead, title, about, action }, isNext, { session, unit }) {
  if (state === "done") return { lead: icon("check"), title, end: tag(t("week.done"), "success") };
  const step = /** @type {Mail["StepChoice"]["step"]} */ (key);
  const body = { unit: unit.code, step, is_skipped: state !== "skipped" };
  const save = async () => {
    await put("/mail/week/steps", { body });
  };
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
  const lines = firstLines(steps, week, context.unit);
  return isEmptyInstallation(lines) ? card({ title: t("first_day.title") }, checklist(lines, context)) : null;
}

/** @type {(context: Context, list: Sequence) => () => Content} */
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
    first ? part(first, (steps) => view(firstLines(steps, value, unit))) : view(linesOf(value.year_turn, unit));
  const back = { label: t("overview.title"), address: addressOf("/") };
  return () => page({ title: t(TITLES[list]), back }, card({}, part(week, content)));
}
