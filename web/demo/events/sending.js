/** The requests that the buttons send. */

/** @import { Lane, Trace } from "./state.js" */
import { get, post } from "../../api/client.js";
import { ApiError, hasErrorCode, newId, request, ServiceUnavailableError } from "../../api/requests.js";
import { t } from "../../texts/demo/index.js";
import { describeFailedChange } from "../../ui/errors.js";
import { rerender } from "../../ui/render.js";
import { COURSE } from "../course.js";
import { demo } from "../roles.js";
import { state } from "./state.js";
import { grant, refreshToken, serverDay, withToken } from "./token.js";
import { fetchEvents, wake } from "./watching.js";

const ATTEMPTS = 4;
const FIRST_NAMES = ["Alva", "Bashir", "Cornelia", "Dag", "Esra", "Folke", "Greta", "Hugo", "Iris", "Jamal"];
const LAST_NAMES = ["Almgren", "Bergkvist", "Cederlund", "Demir", "Ekdahl", "Forsell", "Granat", "Haddad"];

/** The page cannot make the request, and the message tells the visitor why. */
class NotPossible extends Error {}

/**
 * Each lane sends one request at a time, so that quick clicks don't flood a service.
 * @type {Map<Lane, Promise<void>>}
 */
const queues = new Map();

/**
 * Sends a new request that causes the lane's event.
 * @param {Lane} lane
 */
export function cause(lane) {
  /** @type {Trace} */
  const trace = { lane, step: "sending", id: newId() };
  state.expected.set(trace.id, trace);
  state.selected = trace;
  enqueue(trace, async () => {
    if (demo.progress === 0) throw new NotPossible(t("events.starting"));
    if (!grant.token) await refreshToken();
    await SENDERS[lane.service](trace);
  });
}

/**
 * Sends the trace's request once more.
 * @param {Trace} trace
 */
export function sendAgain(trace) {
  const sent = trace.request;
  if (!sent) return;
  if (trace.step === "failed") trace.step = "sending";
  trace.isRepeated = false;
  enqueue(trace, async () => {
    trace.isRepeated = (await send(trace, sent.path, sent.body)) === 200;
  });
}

/** @type {(trace: Trace, work: () => Promise<void>) => void} */
function enqueue(trace, work) {
  if (!state.queued) Object.assign(state, { failures: [], baselineScoreboards: state.scoreboards });
  state.queued += 1;
  const run = async () => {
    await work().catch((error) => {
      if (trace.step === "sending") trace.step = "failed";
      state.failures.push(error instanceof NotPossible ? error.message : describeFailedChange(error));
    });
    state.queued -= 1;
    rerender();
  };
  queues.set(trace.lane, Promise.resolve(queues.get(trace.lane)).then(run));
  rerender();
}

/**
 * Makes a call with the token, and retries while the service is busy. That is safe, because every request has an id.
 * @template T
 * @param {(token: string) => Promise<T>} call
 */
async function withRetries(call) {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await withToken(call);
    } catch (error) {
      if (!(error instanceof ServiceUnavailableError) || attempt === ATTEMPTS) throw error;
      const { seconds } = error;
      await new Promise((resume) => setTimeout(resume, (seconds || 1) * 1000));
    }
  }
}

/**
 * Sends a request with the trace's id, and returns the status.
 * @type {(trace: Trace, path: string, fields: object) => Promise<number>}
 */
async function send(trace, path, fields) {
  const body = { id: trace.id, ...fields };
  trace.request = { path, body };
  if (trace.step === "sending") trace.sentAt = performance.now();
  const response = await withRetries((token) => request(path, body, { Authorization: `Bearer ${token}` }));
  // The feed may have shown the event before the response arrived.
  if (trace.step === "sending") trace.step = "stored";
  wake(trace.lane.service);
  return response.status;
}

/** @param {Trace} trace */
function registerMember(trace) {
  const name = [FIRST_NAMES, LAST_NAMES].map((names) => names[Math.floor(Math.random() * names.length)]).join(" ");
  return send(trace, "/membership/members", { unit: grant.units[0], name, joined_on: serverDay(), source: "digital" });
}

/** @param {Trace} trace */
const logConversation = (trace) =>
  send(trace, "/campaign/conversations", { unit: grant.units[0], arena: "door", held_on: serverDay(), count: 1 });

/**
 * The ids of members who had not completed the course when the page last looked.
 * @type {string[]}
 */
let candidates = [];
/**
 * The ids of members whom training has refused, for example because they have just left.
 * @type {Set<unknown>}
 */
const refused = new Set();

/** @param {Trace} trace */
async function completeCourse(trace) {
  while (true) {
    if (!candidates.length) {
      await createCourse();
      candidates = await findCandidates(trace.lane);
    }
    // A random choice keeps two tabs from competing for every member.
    const [member_id] = candidates.splice(Math.floor(Math.random() * candidates.length), 1);
    try {
      return await send(trace, `/training/sessions/${COURSE.id}/completions`, { member_id, completed_on: serverDay() });
    } catch (error) {
      if (!(hasErrorCode(error, "course_completed") || (error instanceof ApiError && error.errors.member_id)))
        throw error;
      refused.add(member_id);
      delete trace.request;
    }
  }
}

/** Creates the course unless it exists. The branch holds it, so every completion counts for the branch. */
async function createCourse() {
  const body = { ...COURSE, title: t("events.course"), unit: grant.units[0] };
  await withRetries((token) => post("/training/courses", { body, token })).catch((error) => {
    // A page in the other language has created the course with another title.
    if (!hasErrorCode(error, "id_in_use")) throw error;
  });
}

/**
 * Returns some members who can complete the course: the branch's first, then the district's and the party's.
 * @param {Lane} lane
 */
async function findCandidates(lane) {
  const completed = await listCompleted(lane);
  for (const unit of grant.units) {
    const query = { unit, status: /** @type {const} */ ("member"), limit: 100, cursor: "" };
    do {
      const page = await withRetries((token) => get("/membership/members", { query, token }));
      const ids = page.items.map(({ id }) => id).filter((id) => !completed.has(id) && !refused.has(id));
      if (ids.length) return ids;
      query.cursor = page.next ?? "";
    } while (query.cursor);
  }
  throw new NotPossible(t("events.no_member"));
}

/**
 * Reads from the feed who has completed the course this year, also in another tab or before a reload.
 * @param {Lane} lane
 */
async function listCompleted(lane) {
  const members = new Set();
  const year = serverDay().slice(0, 4);
  for (let after = 0; ; ) {
    const page = await withRetries(() => fetchEvents(lane, after));
    for (const { data } of page.items) {
      if (data.course_id === COURSE.id && String(data.completed_on).startsWith(year)) members.add(data.member_id);
    }
    if (page.next >= page.head) return members;
    after = page.next;
  }
}

const SENDERS = { membership: registerMember, campaign: logConversation, training: completeCourse };
