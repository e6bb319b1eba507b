/**
 * Loads the steps of the first day for the overview. Finding out whether every step is done takes many requests, so the
 * browser caches two things for each unit:
 *
 * - That no step is left. Nothing is then loaded for the rest of that year.
 * - The steps as they were last read, for a week. The overview shows only the next step, so only that one is read again.
 *   For example, while "officers" is next and still not done, the cached list is good enough. Once it is done or
 *   skipped, all steps are read again.
 */

/** @import { Context, Unit } from "../../types.js" */
/** @import { Step } from "./first_steps.js" */
import { get } from "../../api/client.js";
import { load } from "../../parts/loading.js";
import { addDays, thisYear, today } from "../../texts/formats.js";

/** @typedef {{steps: Step[], next?: Step["key"], until: string}} Progress `next` is the first step that was left to do. */

const CACHE_DAYS = 7;

const stepReaders = () => import("./first_steps.js");

/** @param {Unit} unit */
const finishedKey = (unit) => `first_day:${unit.code}`;

/** @param {Unit} unit */
const progressKey = (unit) => `first_steps:${unit.code}`;

/** @type {(steps: Step[], skipped?: string[]) => Step["key"] | undefined} */
const nextKey = (steps, skipped = []) => steps.find(({ key, isDone }) => !isDone && !skipped.includes(key))?.key;

/** @type {(steps: Step[], skipped: string[], unit: Unit) => void} */
export function noteIfFinished(steps, skipped, unit) {
  const isFinished = nextKey(steps, skipped) === undefined;
  localStorage.setItem(finishedKey(unit), isFinished ? String(thisYear()) : "");
}

/** Returns the cached progress, or null if there is none that can be used. @type {(unit: Unit) => Progress | null} */
function readCache(unit) {
  /** @type {Progress | null} */
  const progress = JSON.parse(localStorage.getItem(progressKey(unit)) ?? "null");
  const isFresh = progress !== null && progress.until > today();
  if (!isFresh) return null;
  // Until there is a register, the overview shows every step, so all of them must be current.
  const lacksRegister = progress.steps.some(({ key, isDone }) => key === "register" && !isDone);
  return lacksRegister ? null : progress;
}

/** @type {(unit: Unit, steps: Step[], week: Mail["WeekResponse"]) => void} */
function writeCache(unit, steps, week) {
  const progress = {
    steps: steps.map(({ key, isDone, address }) => ({ key, isDone, address })),
    next: nextKey(steps, week.skipped),
    until: addDays(today(), CACHE_DAYS),
  };
  localStorage.setItem(progressKey(unit), JSON.stringify(progress));
}

/** @type {(context: Context) => Promise<Step[]>} */
const readSteps = async (context) => (await stepReaders()).readSteps(context);

/** @type {(key: Step["key"], context: Context) => Promise<Step>} */
const readStep = async (key, context) => (await stepReaders()).readStep(key, context);

/** Returns the steps, of which at least the next one is current. @param {Context} context */
async function readProgress(context) {
  const { unit } = context;
  const cached = readCache(unit);
  // The week says which steps any officer has skipped. This read shares the to-do list's request.
  const pendingWeek = get("/mail/week", { query: { unit: unit.code } });
  if (cached?.next) {
    const [week, step] = await Promise.all([pendingWeek, readStep(cached.next, context)]);
    const isStillNext = !step.isDone && step.key === nextKey(cached.steps, week.skipped);
    // Use the step that was just read, because its cached link may have been built for another role.
    if (isStillNext) return cached.steps.map((cachedStep) => (cachedStep.key === step.key ? step : cachedStep));
  }
  const [week, steps] = await Promise.all([pendingWeek, readSteps(context)]);
  writeCache(unit, steps, week);
  return steps;
}

/** Reads every step, for the page that lists them, and drops the cached ones. @param {Context} context */
export function readAllSteps(context) {
  localStorage.removeItem(progressKey(context.unit));
  return readSteps(context);
}

/** Starts to load the steps. Returns null if they are finished, or if the user does not set Samtal up. @param {Context} context */
export function loadFirstSteps(context) {
  const isFinished = localStorage.getItem(finishedKey(context.unit)) === String(thisYear());
  return context.session.scopes.includes("access:settings") && !isFinished ? load(() => readProgress(context)) : null;
}
