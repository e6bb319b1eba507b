/**
 * Follows the three feeds and the counters. Each has its own loop, so a slow service delays none of the others.
 *
 * A lane is one of the three core events, with its service. A trace follows one event: it is "published" when the feed
 * shows it, and "counted" when metrics has handled it. The page shows the steps of one trace, `state.selected`.
 * A trace is the page's "own" if a click here caused the event. It then exists, with the request's id, from the click on.
 *
 * The counters show `state.scoreboards`, the latest goal boards, and how much they have risen since `state.baselineScoreboards`.
 */

/** @import { Lane, Published } from "./state.js" */
import { get } from "../../api/client.js";
import { ApiError, hasErrorCode, ServiceUnavailableError } from "../../api/requests.js";
import { rerender } from "../../ui/render.js";
import { demo } from "../roles.js";
import { LANES, state } from "./state.js";
import { grant, refreshToken, withToken } from "./token.js";

const POLL_MS = 1000;
const SCOREBOARD_POLL_MS = 4000;
const FIRST_POLL_MS = 25;
/** While the demo is being filled, the pauses are this many times longer, because every request slows the filling. */
const FILLING_FACTOR = 3;
const LISTED_EVENTS = 9;
const OLD_EVENTS_PER_LANE = LISTED_EVENTS / LANES.length;
/** A newly opened page looks this far back in each feed. */
const HISTORY_POSITIONS = 1000;

/**
 * The functions that make a loop read at once, by the loop's name.
 * @type {Map<string, () => void>}
 */
const wakers = new Map();

/** @param {Lane["service"] | "lag"} name */
export const wake = (name) => wakers.get(name)?.();

/**
 * Calls `read` for as long as the page is open and visible. After `wake`, the pauses start short and double.
 * All loops stop if `fetchAccess` finds that the server is not a local demo.
 * @param {string} name
 * @param {() => Promise<unknown>} read
 */
async function poll(name, read, longestPauseMs = POLL_MS) {
  let pauseMs = longestPauseMs;
  let resume = () => {};
  wakers.set(name, () => {
    pauseMs = FIRST_POLL_MS;
    resume();
  });
  while (state.isLocal) {
    if (!document.hidden) await read().then(rerender);
    await new Promise((resolve) => {
      resume = () => resolve(null);
      setTimeout(resolve, pauseMs * (demo.progress < 1 ? FILLING_FACTOR : 1));
    });
    pauseMs = Math.min(2 * pauseMs, longestPauseMs);
  }
}

/**
 * Keeps the service in `state.away` while it does not answer.
 * @type {(service: string, reading: Promise<unknown>) => Promise<void>}
 */
async function noteOutage(service, reading) {
  try {
    await reading;
    state.away.delete(service);
  } catch (error) {
    if (error instanceof ServiceUnavailableError || error instanceof ApiError) state.away.add(service);
    else reportError(error);
  }
}

export function watch() {
  poll("access", () => noteOutage("access", fetchAccess()));
  poll("scoreboards", () => noteOutage("metrics", fetchScoreboards()), SCOREBOARD_POLL_MS);
  poll("lag", async () => uncounted().length && noteOutage("metrics", confirmCounted()));
  for (const lane of LANES) poll(lane.service, () => noteOutage(lane.service, fetchFeed(lane)));
}

/** Keeps the token fresh, and looks up the names of the units in the list. */
async function fetchAccess() {
  await refreshToken().catch((error) => {
    // Only a local demo hands out tokens. Anywhere else, this stops all loops.
    if (hasErrorCode(error, "not_found")) state.isLocal = false;
    throw error;
  });
  for (const code of [...grant.units, ...state.latest.map(({ event }) => String(event.data.unit))]) {
    if (state.unitNames.has(code)) continue;
    const unit = await withToken((token) => get("/access/unit-tree/{code}", { path: { code }, token }));
    state.unitNames.set(code, unit.name);
  }
}

/**
 * How far each feed has been read, and where it ended at first.
 * @type {Map<Lane, {after: number, epoch: string, start: number}>}
 */
const cursors = new Map();

/** @type {(lane: Lane, after: number) => Promise<Campaign["FeedPage"]>} */
export const fetchEvents = (lane, after) =>
  withToken((token) => get(`/${lane.service}/events`, { query: { after }, token }));

/** @param {Lane} lane */
async function fetchFeed(lane) {
  let cursor = cursors.get(lane);
  if (!cursor) {
    // Reading past the end returns no events, but tells the last position.
    const { head, epoch } = await fetchEvents(lane, Number.MAX_SAFE_INTEGER);
    cursor = { after: Math.max(0, head - HISTORY_POSITIONS), epoch, start: head };
    cursors.set(lane, cursor);
  }
  const page = await fetchEvents(lane, cursor.after);
  // Another epoch means that a new demo has replaced the one whose events the page shows.
  if (page.epoch !== cursor.epoch) return location.reload();
  cursor.after = page.next;
  for (const event of page.items) addEvent(lane, event, event.position > cursor.start);
  trimList(lane, cursor.start);
}

/**
 * Keeps the newest events, but only a few of those that the lane had before the page opened. The demo is filled one
 * kind of event at a time, so its last kind would otherwise fill the whole list.
 * @param {Lane} lane
 * @param {number} start The feed's last position when the page opened.
 */
function trimList(lane, start) {
  state.latest.sort((first, second) => Date.parse(second.event.time) - Date.parse(first.event.time));
  const old = state.latest.filter((trace) => trace.lane === lane && trace.event.position <= start);
  const surplus = old.slice(OLD_EVENTS_PER_LANE);
  state.latest = state.latest.filter((trace) => !surplus.includes(trace)).slice(0, LISTED_EVENTS);
}

/** @type {(lane: Lane, event: Campaign["FeedEvent"], isNew: boolean) => void} */
function addEvent(lane, event, isNew) {
  const ownTrace = takeOwnTrace(event.data[lane.idField]);
  const published = { step: /** @type {const} */ ("published"), event, publishedAt: performance.now() };
  // An own trace is updated in place, because `state.selected` may be the same object.
  const trace = ownTrace ? Object.assign(ownTrace, published) : { lane, ...published };
  state.latest.unshift(trace);
  // The demo's own flood of events must neither take over the page, nor make it ask so often that the demo slows down.
  if (!ownTrace && demo.progress < 1) return;
  const isListPaused = state.pausedList !== null;
  if (isNew && !ownTrace && !isListPaused && !isAwaitingOwn()) {
    state.selected = trace;
    // `state.scoreboards` may include this event already, and would then show no rise. So compare with older scoreboards.
    state.baselineScoreboards = state.scoreboardsAtLastCount;
  }
  wake("lag");
}

/**
 * Returns the trace of this page's request with the id, if any, and stops expecting its event.
 * @param {unknown} requestId
 */
function takeOwnTrace(requestId) {
  const trace = state.expected.get(requestId);
  state.expected.delete(requestId);
  return trace;
}

/** Whether the visitor is watching a request of their own that is still on its way. */
function isAwaitingOwn() {
  const trace = state.selected;
  const isOwn = trace?.id !== undefined;
  return isOwn && !["counted", "failed"].includes(trace.step);
}

let scoreboardsAskedAt = 0;

async function fetchScoreboards() {
  const askedAt = performance.now();
  // Reading one scoreboard at a time keeps a slow metrics from using up the browser's six connections.
  const scoreboards = await withToken(async (token) => {
    const read = [];
    for (const unit of grant.units) read.push(await get("/metrics/goals", { query: { unit }, token }));
    return read;
  });
  // A slow answer must not replace a newer one.
  if (askedAt < scoreboardsAskedAt) return;
  scoreboardsAskedAt = askedAt;
  state.scoreboards = scoreboards;
}

function uncounted() {
  const shown = [state.selected, ...state.latest, ...(state.pausedList ?? [])];
  return /** @type {Published[]} */ (shown.filter((trace) => trace?.step === "published"));
}

/** Asks metrics which events it has handled. A moving counter proves nothing, since another event may have moved it. */
async function confirmCounted() {
  const traces = uncounted();
  const askedAt = performance.now();
  const lag = await withToken((token) => get("/metrics/freshness", { token }));
  const counted = traces.filter((trace) => isHandled(trace, lag, askedAt));
  // The list calls an event uncounted only after metrics has said so, and not as soon as it is published.
  for (const trace of traces) trace.isKnownUnhandled = !counted.includes(trace);
  if (!counted.length) return;
  await fetchScoreboards();
  state.scoreboardsAtLastCount = state.scoreboards;
  for (const trace of counted) Object.assign(trace, { step: "counted", countedAt: performance.now() });
}

/**
 * Whether metrics has handled the event. Passing its position is not enough, because events can fail or arrive out of
 * order. So there must be no dead letter, and the oldest unhandled event, if there is any, must be younger than this one.
 * @type {(trace: Published, lag: Metrics["Lag"], askedAt: number) => boolean}
 */
function isHandled({ lane, event, publishedAt }, lag, askedAt) {
  const source = lag.sources.find((sourceLag) => sourceLag.source === lane.service);
  if (lag.dead_letters || !source?.position || source.position < event.position) return false;
  // `behind_seconds` is the age of the oldest unhandled event. It is 0 if there is none, and null if it is unknown.
  if (typeof source.behind_seconds !== "number") return false;
  const oldestUnhandledMs = source.behind_seconds * 1000;
  const eventAgeMs = askedAt - publishedAt;
  return oldestUnhandledMs <= eventAgeMs;
}
