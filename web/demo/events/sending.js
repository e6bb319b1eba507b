/**
 * Sends the requests of the demo's page "Watch an event being counted". Its three buttons register a member, log a
 * conversation and complete a course, so that the visitor can watch the resulting event move a counter.
 *
 * A lane is one button, with the service that it calls. A trace records how far one request has come. This module moves
 * a trace from the step "sending" to "stored" or "failed". `watching.js` takes it further when it finds the event in the
 * service's feed, which is the list of the events that the service has published.
 *
 * Every request has an id. A service that gets the same id again changes nothing, and responds with 200 instead of 201.
 */

/** @import { Lane, Trace } from "./state.js" */
import { get, post } from "../../api/client.js";
import { ApiError, hasErrorCode, newId, request, ServiceUnavailableError } from "../../api/requests.js";
import { t } from "../../texts/demo/index.js";
import { describeFailedChange } from "../../ui/errors.js";
import { rerender } from "../../ui/render.js";
import { COURSE } from "../course.js";
import { demo } from "../roles.js";
import { state } from "./state.js";
import { demoAccess, refreshToken, serverDay, withToken } from "./token.js";
import { fetchEvents, pollNow } from "./watching.js";

const MAX_ATTEMPTS = 4;
const STATUS_REPEATED = 200;
const FIRST_NAMES = ["Alva", "Bashir", "Cornelia", "Dag", "Esra", "Folke", "Greta", "Hugo", "Iris", "Jamal"];
const LAST_NAMES = ["Almgren", "Bergkvist", "Cederlund", "Demir", "Ekdahl", "Forsell", "Granat", "Haddad"];

const SENDER_BY_SERVICE = { membership: registerMember, campaign: logConversation, training: completeCourse };

/** The page cannot make the request, and the message tells the visitor why. */
class CannotSendError extends Error {}

/**
 * The last request in each lane's queue. A lane sends one request at a time, so that quick clicks don't flood a service.
 *
 * @type {Map<Lane, Promise<void>>}
 */
const lastInQueue = new Map();

/** `demoAccess.units` has the codes of the demo's local branch, of its district and of the whole party, in that order. */
const branchCode = () => demoAccess.units[0];

/** @param {unknown[]} items */
const randomIndex = (items) => Math.floor(Math.random() * items.length);

/**
 * Handles a click on a lane's button.
 *
 * @param {Lane} lane
 */
export function causeEvent(lane) {
  /** @type {Trace} */
  const trace = { lane, step: "sending", id: newId() };
  // The event will repeat the request's id, by which `watching.js` then finds this trace.
  state.awaitedTraces.set(trace.id, trace);
  state.selected = trace;
  enqueue(trace, async () => {
    // The demo fills itself with invented data after it starts. `progress` is the share that is done.
    const hasNoDataYet = demo.progress === 0;
    if (hasNoDataYet) throw new CannotSendError(t("events.starting"));
    if (!demoAccess.token) await refreshToken();
    await SENDER_BY_SERVICE[lane.service](trace);
  });
}

/**
 * Sends the trace's request once more, to show that nothing is counted twice, or to retry after a failure.
 *
 * @param {Trace} trace
 */
export function sendAgain(trace) {
  const sent = trace.request;
  if (!sent) return;
  if (trace.step === "failed") trace.step = "sending";
  trace.isRepeated = false;
  enqueue(trace, async () => {
    const status = await send(trace, sent.path, sent.body);
    trace.isRepeated = status === STATUS_REPEATED;
  });
}

/**
 * @param {Trace} trace
 * @param {() => Promise<void>} sendRequest Is called when the lane's earlier requests have finished.
 */
function enqueue(trace, sendRequest) {
  // Quick clicks form one round. The page shows that round's failures, and how much it has raised each counter.
  const startsNewRound = state.unfinishedRequests === 0;
  if (startsNewRound) {
    state.failures = [];
    state.baselineScoreboards = state.scoreboards; // The counters' values before the round.
  }
  state.unfinishedRequests += 1;
  const run = async () => {
    await sendRequest().catch((error) => {
      if (trace.step === "sending") trace.step = "failed";
      state.failures.push(error instanceof CannotSendError ? error.message : describeFailedChange(error));
    });
    state.unfinishedRequests -= 1;
    rerender();
  };
  const previous = lastInQueue.get(trace.lane) ?? Promise.resolve();
  lastInQueue.set(trace.lane, previous.then(run));
  rerender();
}

/**
 * Makes a call with the page's access token, and retries while the service is busy. The request's id makes that safe.
 *
 * @template T
 * @param {(token: string) => Promise<T>} call
 */
async function withRetries(call) {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await withToken(call);
    } catch (error) {
      if (!(error instanceof ServiceUnavailableError) || attempt === MAX_ATTEMPTS) throw error;
      const waitSeconds = error.seconds || 1;
      await new Promise((resume) => setTimeout(resume, waitSeconds * 1000));
    }
  }
}

/**
 * Sends a request with the trace's id.
 *
 * @param {Trace} trace
 * @param {string} path
 * @param {object} fields
 * @returns {Promise<number>} The response's HTTP status.
 */
async function send(trace, path, fields) {
  const body = { id: trace.id, ...fields };
  trace.request = { path, body };
  if (trace.step === "sending") trace.sentAt = performance.now();
  const response = await withRetries((token) => request(path, body, { Authorization: `Bearer ${token}` }));
  // The feed may have shown the event before the response arrived, and the trace must not go back a step.
  if (trace.step === "sending") trace.step = "stored";
  pollNow(trace.lane.service); // Look for the event in the service's feed.
  return response.status;
}

/** @param {Trace} trace */
function registerMember(trace) {
  const name = `${FIRST_NAMES[randomIndex(FIRST_NAMES)]} ${LAST_NAMES[randomIndex(LAST_NAMES)]}`;
  return send(trace, "/membership/members", { unit: branchCode(), name, joined_on: serverDay(), source: "digital" });
}

/** @param {Trace} trace */
function logConversation(trace) {
  return send(trace, "/campaign/conversations", { unit: branchCode(), arena: "door", held_on: serverDay(), count: 1 });
}

// Completing a course
//
// The demo has one course for this purpose, `COURSE`. A member can complete it only once a year, so each click needs
// another member.

/**
 * The ids of members who had not completed the course when the page last looked.
 *
 * @type {string[]}
 */
let candidateIds = [];
/**
 * The ids of members whom the training service has refused, for example because they have just left the party.
 *
 * @type {Set<unknown>}
 */
const refusedIds = new Set();

/**
 * Whether the training service has refused this member, so that another member may work.
 *
 * @param {unknown} error
 */
function isMemberRefused(error) {
  const isMemberInvalid = error instanceof ApiError && Boolean(error.errors.member_id);
  return isMemberInvalid || hasErrorCode(error, "course_completed");
}

/** @param {Trace} trace */
async function completeCourse(trace) {
  // The course is self-paced, and such a course has a single session, with the course's own id.
  const path = `/training/sessions/${COURSE.id}/completions`;
  while (true) {
    if (!candidateIds.length) {
      await createCourse();
      candidateIds = await findCandidateIds(trace.lane);
    }
    // A random choice keeps two tabs from competing for every member.
    const [member_id] = candidateIds.splice(randomIndex(candidateIds), 1);
    try {
      return await send(trace, path, { member_id, completed_on: serverDay() });
    } catch (error) {
      if (!isMemberRefused(error)) throw error;
      refusedIds.add(member_id);
      // The page must neither show the refused request, nor offer to send it again.
      delete trace.request;
    }
  }
}

/** Creates the course unless it exists. The branch holds it, so every completion counts for the branch. */
async function createCourse() {
  const body = { ...COURSE, title: t("events.course"), unit: branchCode() };
  await withRetries((token) => post("/training/courses", { body, token })).catch((error) => {
    // "id_in_use" means that a page in another language has created the course, with another title.
    if (!hasErrorCode(error, "id_in_use")) throw error;
  });
}

/**
 * Finds some members who can complete the course: in the branch if possible, else in the district, else in the party.
 *
 * @param {Lane} lane
 */
async function findCandidateIds(lane) {
  const completedIds = await fetchCompletedMemberIds(lane);
  for (const unit of demoAccess.units) {
    const query = { unit, status: /** @type {const} */ ("member"), limit: 100, cursor: "" };
    do {
      const page = await withRetries((token) => get("/membership/members", { query, token }));
      const memberIds = page.items.map(({ id }) => id);
      const usableIds = memberIds.filter((id) => !completedIds.has(id) && !refusedIds.has(id));
      if (usableIds.length) return usableIds;
      query.cursor = page.next ?? "";
    } while (query.cursor);
  }
  throw new CannotSendError(t("events.no_member"));
}

/**
 * Reads the whole feed to learn who has completed the course this year, also in another tab or before a reload.
 *
 * @param {Lane} lane
 */
async function fetchCompletedMemberIds(lane) {
  const memberIds = new Set();
  const year = serverDay().slice(0, 4);
  let position = 0;
  while (true) {
    const page = await withRetries(() => fetchEvents(lane, position));
    for (const { data } of page.items) {
      const isThisYear = String(data.completed_on).startsWith(year);
      if (data.course_id === COURSE.id && isThisYear) memberIds.add(data.member_id);
    }
    // `next` is the position that this page has reached, and `head` is the feed's last position.
    if (page.next >= page.head) return memberIds;
    position = page.next;
  }
}
