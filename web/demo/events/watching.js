/**
 * Polls the services for the demo's page "Watch an event being counted", on which a visitor follows an event from its
 * request until it moves a counter. Each poll has its own loop, so a slow service delays none of the others.
 *
 * - A lane is one kind of event with the service that publishes it: membership, campaign or training.
 * - A feed is a service's list of events, numbered by `position`.
 * - A scoreboard has the values of one unit's goals. The service metrics computes it from the events, and the page's
 *   counters show it for three units, `demoAccess.units`: a local branch, its district and the whole party.
 * - A trace records the `step` that one event has reached. `sending.js` sets "sending", and then "stored" or "failed".
 *   This module sets "published" when the feed shows the event, and "counted" when metrics has handled it.
 * - A trace is the page's own if a click here caused the event. Only an own trace has an `id`, which is the request's.
 *
 * The page lists `state.latestTraces`, or the copy `state.pausedTraces` if the visitor has pressed "Pause". It shows the
 * steps of one trace, `state.selected`.
 */

/** @import { Lane, PublishedTrace } from "./state.js" */
import { get } from "../../api/client.js";
import { ApiError, hasErrorCode, ServiceUnavailableError } from "../../api/requests.js";
import { rerender } from "../../ui/render.js";
import { demo } from "../roles.js";
import { LANES, state } from "./state.js";
import { demoAccess, refreshToken, withToken } from "./token.js";

const POLL_MS = 1000;
const SCOREBOARD_POLL_MS = 4000;
const SHORTEST_POLL_MS = 25;
/** While the demo is being filled, the pauses are this many times longer, because every request slows the filling. */
const FILLING_FACTOR = 3;
const LISTED_EVENTS = 9;
const OLD_EVENTS_PER_LANE = LISTED_EVENTS / LANES.length;
/** A newly opened page looks this far back in each feed. */
const HISTORY_POSITIONS = 1000;

/** After it starts, the demo fills itself with invented data. That causes a flood of events. */
const isDemoFilling = () => demo.progress < 1;

// The loops

/**
 * For each loop's name, the function that ends its pause.
 *
 * @type {Map<string, () => void>}
 */
const wakers = new Map();

/**
 * Makes a loop poll at once, because news is expected. Its pauses then start short, and double up to their usual length.
 *
 * @param {Lane["service"] | "counting"} loopName
 */
export const pollNow = (loopName) => wakers.get(loopName)?.();

/**
 * Calls `fetchNews` again and again while the page is visible.
 *
 * @param {string} loopName
 * @param {() => Promise<unknown>} fetchNews
 * @param {number} usualPauseMs
 */
async function poll(loopName, fetchNews, usualPauseMs = POLL_MS) {
  let pauseMs = usualPauseMs;
  let endPause = () => {};
  wakers.set(loopName, () => {
    pauseMs = SHORTEST_POLL_MS;
    endPause();
  });
  while (state.isLocal) {
    if (!document.hidden) await fetchNews().then(rerender);
    const slowdown = isDemoFilling() ? FILLING_FACTOR : 1;
    await new Promise((resolve) => {
      endPause = () => resolve(null);
      setTimeout(resolve, pauseMs * slowdown);
    });
    pauseMs = Math.min(2 * pauseMs, usualPauseMs);
  }
}

/**
 * Waits for a poll, and records whether the service answered it.
 *
 * @param {string} service
 * @param {Promise<unknown>} request
 */
async function trackAvailability(service, request) {
  try {
    await request;
    state.unavailableServices.delete(service);
  } catch (error) {
    const isServiceError = error instanceof ServiceUnavailableError || error instanceof ApiError;
    if (isServiceError) state.unavailableServices.add(service);
    else reportError(error);
  }
}

export function startPolling() {
  poll("access", () => trackAvailability("access", refreshTokenAndUnitNames()));
  poll("scoreboards", () => trackAvailability("metrics", fetchScoreboards()), SCOREBOARD_POLL_MS);
  poll("counting", async () => {
    if (uncountedTraces().length) await trackAvailability("metrics", markCountedTraces());
  });
  for (const lane of LANES) poll(lane.service, () => trackAvailability(lane.service, fetchNewEvents(lane)));
}

/** The service access hands out the page's token, and knows the units' names. */
async function refreshTokenAndUnitNames() {
  await refreshToken().catch((error) => {
    // Only a demo on the visitor's own computer hands out tokens. Anywhere else, this stops all loops.
    if (hasErrorCode(error, "not_found")) state.isLocal = false;
    throw error;
  });
  const unitsOfEvents = state.latestTraces.map(({ event }) => String(event.data.unit));
  for (const code of [...demoAccess.units, ...unitsOfEvents]) {
    if (state.unitNames.has(code)) continue;
    const unit = await withToken((token) => get("/access/unit-tree/{code}", { path: { code }, token }));
    state.unitNames.set(code, unit.name);
  }
}

// Published: reading the feeds

/**
 * @typedef {object} Cursor
 * @property {number} readUntil The position up to which the page has read the feed.
 * @property {number} endAtOpening The feed's last position when the page opened.
 * @property {string} epoch Identifies the feed's history. It changes when a new demo replaces this one.
 */

/** @type {Map<Lane, Cursor>} */
const cursors = new Map();

/**
 * @param {Lane} lane
 * @param {number} after A position in the lane's feed.
 * @returns {Promise<Campaign["FeedPage"]>} All services' feeds have this type.
 */
export const fetchEvents = (lane, after) =>
  withToken((token) => get(`/${lane.service}/events`, { query: { after }, token }));

/** @param {Lane} lane */
async function fetchNewEvents(lane) {
  let cursor = cursors.get(lane);
  if (!cursor) {
    // Reading past the end returns no events, but tells the last position.
    const { head: lastPosition, epoch } = await fetchEvents(lane, Number.MAX_SAFE_INTEGER);
    cursor = { readUntil: Math.max(0, lastPosition - HISTORY_POSITIONS), endAtOpening: lastPosition, epoch };
    cursors.set(lane, cursor);
  }
  const page = await fetchEvents(lane, cursor.readUntil);
  if (page.epoch !== cursor.epoch) return location.reload();
  cursor.readUntil = page.next;
  for (const event of page.items) addEvent(lane, event, event.position > cursor.endAtOpening);
  trimList(lane, cursor.endAtOpening);
}

/**
 * Keeps the newest events, but only a few of those that the lane had before the page opened. The demo is filled one
 * kind of event at a time, so its last kind would otherwise fill the whole list.
 *
 * @param {Lane} lane
 * @param {number} endAtOpening
 */
function trimList(lane, endAtOpening) {
  state.latestTraces.sort((first, second) => Date.parse(second.event.time) - Date.parse(first.event.time));
  const old = state.latestTraces.filter((trace) => trace.lane === lane && trace.event.position <= endAtOpening);
  const surplus = old.slice(OLD_EVENTS_PER_LANE);
  state.latestTraces = state.latestTraces.filter((trace) => !surplus.includes(trace)).slice(0, LISTED_EVENTS);
}

/**
 * @param {Lane} lane
 * @param {Campaign["FeedEvent"]} event
 * @param {boolean} isNew Whether it was published after the page opened.
 */
function addEvent(lane, event, isNew) {
  const requestId = event.data[lane.idField];
  const ownTrace = state.awaitedTraces.get(requestId);
  state.awaitedTraces.delete(requestId);
  const published = { step: /** @type {const} */ ("published"), event, seenAt: performance.now() };
  // An own trace is updated in place, because `state.selected` may be the same object.
  const trace = ownTrace ? Object.assign(ownTrace, published) : { lane, ...published };
  state.latestTraces.unshift(trace);
  const isFromElsewhere = !ownTrace;
  // The flood of events must neither take over the page, nor make it poll so often that the filling slows down.
  if (isFromElsewhere && isDemoFilling()) return;
  if (isFromElsewhere && isNew && !isVisitorBusy()) {
    state.selected = trace;
    // The counters show their rise since the baseline. The latest scoreboards may include this event already, and would
    // show no rise, so the baseline is the scoreboards from when the previous event was counted.
    state.baselineScoreboards = state.scoreboardsAtLastCount;
  }
  pollNow("counting");
}

/** Whether the visitor has paused the list, or is watching an own trace that has not finished. */
function isVisitorBusy() {
  if (state.pausedTraces) return true;
  const trace = state.selected;
  const isOwn = trace?.id !== undefined;
  return isOwn && trace.step !== "counted" && trace.step !== "failed";
}

// Counted: asking metrics

let scoreboardsAskedAt = 0;

async function fetchScoreboards() {
  const askedAt = performance.now();
  // Fetching one at a time keeps a slow service from using up the browser's six connections.
  const scoreboards = await withToken(async (token) => {
    const fetched = [];
    for (const unit of demoAccess.units) fetched.push(await get("/metrics/goals", { query: { unit }, token }));
    return fetched;
  });
  // Two loops call this function, and a slow response must not replace a newer one.
  if (askedAt < scoreboardsAskedAt) return;
  scoreboardsAskedAt = askedAt;
  state.scoreboards = scoreboards;
}

function uncountedTraces() {
  const shown = [state.selected, ...state.latestTraces, ...(state.pausedTraces ?? [])];
  return /** @type {PublishedTrace[]} */ (shown.filter((trace) => trace?.step === "published"));
}

/** Asks metrics how far it lags behind the feeds. A moving counter proves nothing, since another event may have moved it. */
async function markCountedTraces() {
  const traces = uncountedTraces();
  const askedAt = performance.now();
  const lag = await withToken((token) => get("/metrics/freshness", { token }));
  const counted = traces.filter((trace) => isCounted(trace, lag, askedAt));
  // The list says "not yet counted" only after this check, and not as soon as an event is published.
  for (const trace of traces) trace.isKnownUncounted = !counted.includes(trace);
  if (!counted.length) return;
  await fetchScoreboards();
  state.scoreboardsAtLastCount = state.scoreboards;
  for (const trace of counted) {
    trace.step = "counted";
    trace.countedAt = performance.now();
  }
}

/**
 * Whether metrics has certainly handled the trace's event.
 *
 * @param {PublishedTrace} trace
 * @param {Metrics["Lag"]} lag
 * @param {number} askedAt When the page asked for `lag`.
 */
function isCounted({ lane, event, seenAt }, lag, askedAt) {
  // A dead letter is an event whose handling failed. `lag` gives only their number, so this event may be one of them.
  if (lag.dead_letters) return false;
  // `position` is how far metrics has come in the feed.
  const feedLag = lag.sources.find(({ source }) => source === lane.service);
  if (!feedLag?.position || feedLag.position < event.position) return false;
  // `behind_seconds` is the age of the oldest unhandled event. It is 0 if there is none, and null if it is unknown.
  if (typeof feedLag.behind_seconds !== "number") return false;
  // The event existed before the page saw it. So if the page saw it 3 s ago, and no unhandled event is older than 2 s,
  // it is not among the unhandled events.
  const oldestUnhandledAgeMs = feedLag.behind_seconds * 1000;
  const minimumEventAgeMs = askedAt - seenAt;
  return oldestUnhandledAgeMs <= minimumEventAgeMs;
}
