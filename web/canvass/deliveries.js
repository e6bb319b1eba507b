/**
 * Sends the entries in the phone's queue to the campaign service, and removes those that it accepts. There are four kinds:
 *
 * - A tally or a visit reports doors in an area. If the server refuses it, the volunteer is told why. A conversation
 *   at that door still counts, as a conversation without an area, unless the door had been reported already.
 * - A conversation has no area. If it is refused, it stays in the queue with its `problem`, and is not sent again.
 * - An undo voids a report that was sent earlier. Later reports wait for it: see `untilFirstUndo`.
 */

import { ApiError, sendSigned, Unreachable } from "../api/requests.js";
import { changeQueue, isConversation, readQueue } from "./queue.js";
import { dayOf } from "./time.js";

/**
 * @import { Conversation, Entry, Queued, Refusal, Report, Tally, Visit } from "./types.js"
 * @typedef {(session: Access["TokenResponse"]) => void | Promise<void>} OnSession
 * @typedef {(refusal: Refusal, assignmentId?: string | null) => void} OnRefused
 */

const BATCH_SIZE = 100;
/** The field for which the server refuses a visit when somebody has reported that door already. */
const DOUBLED_FIELD = "door";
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
  if (!navigator.locks) return send();
  await navigator.locks.request("samtal-queue", { ifAvailable: true }, (lock) => lock && send());
}

/** @type {(entry: Entry) => entry is Queued<Visit>} */
const isVisit = (entry) => "body" in entry && "door" in entry.body;
/** @type {(entry: Entry) => entry is Queued<Tally>} */
const isTally = (entry) => "area_id" in entry && !("door" in entry.body);

/** Whether the report itself was refused, and not the token or its renewal. @type {(error: unknown, path: string) => error is ApiError} */
const isRefused = (error, path) => error instanceof ApiError && error.path === path && error.code !== "unauthorized";

/**
 * @param {OnSession} onSession
 * @param {OnRefused} onRefused
 */
async function sendAll(onSession, onRefused) {
  do {
    for await (const [tally] of batches(1, isTally)) await sendTally(tally, onSession, onRefused);
    await sendBatches("/campaign/visits/batch", isVisit, onSession, (refused) => replaceVisits(refused, onRefused));
    await sendBatches("/campaign/conversations/batch", isConversation, onSession, (refused) => refused);
  } while (await sendFirstUndo(onSession));
}

/**
 * Tells the volunteer why visits were refused, and returns the conversations that take their place in the queue.
 * @param {Queued<Visit>[]} refused
 * @param {OnRefused} onRefused
 */
function replaceVisits(refused, onRefused) {
  if (refused.some((visit) => visit.problem === DOUBLED_FIELD)) onRefused("doubled");
  const others = refused.filter((visit) => visit.problem !== DOUBLED_FIELD);
  for (const visit of others) tellVolunteer(visit, onRefused);
  return others.flatMap(withoutArea);
}

/**
 * Sends the oldest undo. Returns false if none waits.
 * @param {OnSession} onSession
 */
async function sendFirstUndo(onSession) {
  const waiting = await readQueue();
  const undo = waiting.find((entry) => "voids" in entry);
  if (!undo) return false;
  // Everything before the undo has been sent. So a report that is still here was refused, and there is nothing to void.
  const wasRefused = waiting.some((entry) => entry.id === undo.voids);
  if (!wasRefused) await voidReport(undo.voids, onSession);
  await changeQueue(() => ({ ids: [undo.id, undo.voids] }));
  return true;
}

/**
 * Sends the reports of one kind in batches. A refused report gets the name of the faulty field as its `problem`.
 * @template {Queued<Report>} Kind
 * @param {string} path
 * @param {(entry: Entry) => entry is Kind} isIncluded
 * @param {OnSession} onSession
 * @param {(refused: Kind[]) => Entry[]} replace returns the entries to keep in place of the refused reports
 */
async function sendBatches(path, isIncluded, onSession, replace) {
  for await (const batch of batches(BATCH_SIZE, isIncluded)) {
    /** @type {Campaign["ConversationReportsResponse"]} */
    const { results } = await sendSigned(onSession, path, { items: batch.map((entry) => entry.body) });
    if (results?.length !== batch.length) throw new Unreachable();
    const answered = batch.map((entry, index) => ({ ...entry, problem: Object.keys(results[index].errors ?? {})[0] }));
    const entries = replace(answered.filter((entry) => entry.problem));
    const keptIds = new Set(entries.map((entry) => entry.id));
    const deletedIds = batch.map((entry) => entry.id).filter((id) => !keptIds.has(id));
    await changeQueue(() => ({ entries, ids: deletedIds }));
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
    tellVolunteer({ ...entry, problem: Object.keys(error.errors)[0] }, onRefused);
    entries = withoutArea(entry);
  }
  // A replacement overwrites the tally, since it has the same id. Without one, the tally is deleted.
  await changeQueue(() => ({ entries, ids: entries.length ? [] : [entry.id] }));
}

/**
 * Tells the volunteer that the phone has reached its daily limit, or else that the area was taken back ("returned").
 * @param {Queued<Tally | Visit>} entry
 * @param {OnRefused} onRefused
 */
function tellVolunteer({ body, problem = "" }, onRefused) {
  if (LIMIT_FIELDS.includes(problem)) onRefused("door_limit");
  else onRefused("returned", body.assignment_id);
}

/**
 * Turns a refused door into a conversation without an area, under the same id. Returns none if nobody talked there.
 * @param {Queued<Tally | Visit>} entry
 * @returns {Queued<Conversation>[]}
 */
function withoutArea({ id, made_at, unit, body }) {
  const isTallyBody = "on" in body;
  const hadConversation = isTallyBody ? body.conversation : body.outcome === "conversation";
  if (!hadConversation) return [];
  const held_on = isTallyBody ? body.on : dayOf(Date.parse(body.visited_at));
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
 * Leaves out the entries that were made after the first undo. For example, a volunteer reports a conversation at door 3,
 * undoes it, and reports it again. A door counts only one conversation, so the server would refuse the second report
 * if it arrived before the first was void.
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
