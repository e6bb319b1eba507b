/** Sends the reports that wait. */

import { ApiError, sendSigned, Unreachable } from "../api/requests.js";
import { changeQueue, isConversation, readQueue } from "./queue.js";
import { dayOf } from "./time.js";

/**
 * @import { Conversation, Entry, Queued, Refusal, Report, Tally, Visit } from "./types.js"
 * @typedef {(session: Access["TokenResponse"]) => void | Promise<void>} OnSession
 * @typedef {(refusal: Refusal, returned?: string | null) => void} OnRefused
 */

const BATCH_SIZE = 100;
/** The fields for which the server refuses a door when the phone has reached a daily limit. */
const LIMIT_FIELDS = ["outcome", "conversation", "no_answer", "return_later", "declined"];

/**
 * Sends what waits, in one tab at a time. After an error, everything that was not answered still waits.
 * @param {OnSession} onSession gets the session whenever the token is renewed
 * @param {OnRefused} onRefused gets why a door was refused, and the assignment of an area that was taken back
 */
export async function sendQueue(onSession, onRefused = () => {}) {
  const send = () => sendAll(onSession, onRefused);
  // Only pages with TLS have locks. Without them two tabs may send the same report, which does no harm.
  await (navigator.locks?.request("samtal-queue", { ifAvailable: true }, (lock) => lock && send()) ?? send());
}

/** @type {(entry: Entry) => entry is Queued<Visit>} */
const isVisit = (entry) => "body" in entry && "door" in entry.body;
/** @type {(entry: Entry) => entry is Queued<Tally>} */
const isTally = (entry) => "area_id" in entry && !("door" in entry.body);

/** @type {(error: unknown, path: string) => error is ApiError} */
const isRefused = (error, path) => error instanceof ApiError && error.path === path && error.code !== "unauthorized";

/**
 * @param {OnSession} onSession
 * @param {OnRefused} onRefused
 */
async function sendAll(onSession, onRefused) {
  do {
    for await (const [door] of batches(1, isTally)) await sendTally(door, onSession, onRefused);
    await sendBatches("/campaign/visits/batch", isVisit, onSession, (refused) => {
      const returned = refused.filter((entry) => entry.problem !== "door");
      if (returned.length < refused.length) onRefused("doubled");
      for (const entry of returned) refuseDoor(entry, onRefused);
      return returned.flatMap(withoutArea);
    });
    await sendBatches("/campaign/conversations/batch", isConversation, onSession, (refused) => refused);
  } while (await sendFirstUndo(onSession));
}

/**
 * Returns whether there was one.
 * @param {OnSession} onSession
 */
async function sendFirstUndo(onSession) {
  const waiting = await readQueue();
  const undo = waiting.find((entry) => "voids" in entry);
  if (!undo) return false;
  // A refused report is not on the server, so there is nothing to void.
  if (!waiting.some((entry) => entry.id === undo.voids)) await voidReport(undo.voids, onSession);
  await changeQueue(() => ({ ids: [undo.id, undo.voids] }));
  return true;
}

/**
 * Sends reports together.
 * @template {Queued<Report>} Kind
 * @param {string} path
 * @param {(entry: Entry) => entry is Kind} isIncluded
 * @param {OnSession} onSession
 * @param {(refused: Kind[]) => Entry[]} replace returns what stays of those that the server refuses
 */
async function sendBatches(path, isIncluded, onSession, replace) {
  for await (const batch of batches(BATCH_SIZE, isIncluded)) {
    /** @type {Campaign["ConversationReportsResponse"]} */
    const { results } = await sendSigned(onSession, path, { items: batch.map((entry) => entry.body) });
    if (results?.length !== batch.length) throw new Unreachable();
    const answered = batch.map((entry, index) => ({ ...entry, problem: Object.keys(results[index].errors ?? {})[0] }));
    const entries = replace(answered.filter((entry) => entry.problem));
    const kept = new Set(entries.map((entry) => entry.id));
    await changeQueue(() => ({ entries, ids: batch.map((entry) => entry.id).filter((id) => !kept.has(id)) }));
  }
}

/**
 * @param {Queued<Tally>} entry
 * @param {OnSession} onSession
 * @param {OnRefused} onRefused
 */
async function sendTally(entry, onSession, onRefused) {
  const path = `/campaign/areas/${entry.area_id}/tallies`;
  /** @type {Entry[]} */
  let entries = [];
  try {
    await sendSigned(onSession, path, entry.body);
  } catch (error) {
    if (!isRefused(error, path)) throw error;
    refuseDoor({ ...entry, problem: Object.keys(error.errors)[0] }, onRefused);
    entries = withoutArea(entry);
  }
  await changeQueue(() => ({ entries, ids: entries.length ? [] : [entry.id] }));
}

/**
 * @param {Queued<Tally | Visit>} entry
 * @param {OnRefused} onRefused
 */
function refuseDoor({ body, problem = "" }, onRefused) {
  if (LIMIT_FIELDS.includes(problem)) onRefused("door_limit");
  else onRefused("returned", body.assignment_id);
}

/**
 * If the area was taken back, a conversation there counts without it, under the same id.
 * @param {Queued<Tally | Visit>} entry
 * @returns {Queued<Conversation>[]}
 */
function withoutArea({ id, made_at, unit, body }) {
  if ("on" in body ? !body.conversation : body.outcome !== "conversation") return [];
  const held_on = "on" in body ? body.on : dayOf(Date.parse(body.visited_at));
  return [{ id, made_at, body: { id, unit, arena: "door", count: 1, held_on } }];
}

/**
 * Yields the oldest reports that wait, marked as sent: from now on, the server may have them.
 * @template {Entry} Kind
 * @param {number} size
 * @param {(entry: Entry) => entry is Kind} isIncluded
 */
async function* batches(size, isIncluded) {
  while (true) {
    /** @type {Kind[]} */
    let batch = [];
    await changeQueue((waiting) => {
      const sendable = untilFirstUndo(waiting).filter((entry) => !entry.problem);
      batch = sendable.filter(isIncluded).slice(0, size);
      const unsent = batch.filter((entry) => !entry.sent);
      for (const entry of unsent) entry.sent = true;
      return { entries: unsent };
    });
    if (!batch.length) return;
    yield batch;
  }
}

/**
 * A door counts one conversation. So the one that was undone must be void before the next one arrives.
 * @param {Entry[]} waiting
 */
function untilFirstUndo(waiting) {
  const undo = waiting.find((entry) => "voids" in entry);
  return undo ? waiting.filter((entry) => entry.made_at <= undo.made_at || entry.id === undo.voids) : waiting;
}

/**
 * Voids a report, whichever kind it has become.
 * @param {string} id
 * @param {OnSession} onSession
 */
async function voidReport(id, onSession) {
  for (const kind of ["tallies", "visits", "conversations"]) {
    const path = `/campaign/${kind}/${id}/void`;
    try {
      await sendSigned(onSession, path, { reason: "mistake" });
    } catch (error) {
      // The server has none of this kind, or it is void already. Nothing may hold up later reports.
      if (!isRefused(error, path)) throw error;
    }
  }
}
