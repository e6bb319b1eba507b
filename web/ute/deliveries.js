/** Sends the reports that wait. */

import { NoCoverage, sendSigned } from "../api/requests.js";
import { changeQueue, dayOf, readQueue, removeReports } from "./queue.js";

const BATCH_SIZE = 100;
/** The fields for which the server refuses a door when the phone has reached a daily limit. */
const LIMIT_FIELDS = ["outcome", "conversation", "no_answer", "return_later", "declined"];

/**
 * Sends what waits, in one tab at a time. After an error, everything that was not answered still waits.
 * `onSession` gets the session whenever the token is renewed. `onRefused` gets `doubled` if somebody else
 * had a conversation at the same door, `door_limit`, or `returned` and the assignment of an area that was taken back.
 */
export async function sendQueue(onSession, onRefused = () => {}) {
  const send = () => sendAll(onSession, onRefused);
  // Only pages with TLS have locks. Without them two tabs may send the same report, which does no harm.
  await (navigator.locks?.request("samtal-queue", { ifAvailable: true }, (lock) => lock && send()) ?? send());
}

const isVisit = (entry) => entry.body.household !== undefined;
const isTally = (entry) => entry.area_id !== undefined && !isVisit(entry);
const isElsewhere = (entry) => entry.area_id === undefined;

async function sendAll(onSession, onRefused) {
  do {
    for (let [door] = await nextBatch(1, isTally); door; [door] = await nextBatch(1, isTally)) await sendTally(door, onSession, onRefused);
    await sendBatches("/campaign/visits/batch", isVisit, onSession, (refused) => {
      const returned = refused.filter((entry) => entry.problem !== "household");
      if (returned.length < refused.length) onRefused("doubled");
      for (const { body, problem } of returned) refuseDoor(body, problem, onRefused);
      return returned.flatMap(withoutArea);
    });
    await sendBatches("/campaign/conversations/batch", isElsewhere, onSession, (refused) => refused);
  } while (await sendFirstUndo(onSession));
}

/** Returns whether there was one. */
async function sendFirstUndo(onSession) {
  const waiting = await readQueue();
  const undo = waiting.find((entry) => entry.voids);
  if (!undo) return false;
  // A refused report is not on the server, so there is nothing to void.
  if (!waiting.some((entry) => entry.id === undo.voids)) await voidReport(undo.voids, onSession);
  await removeReports(undo.id, undo.voids);
  return true;
}

/** Sends reports together. `replace` returns what stays of those that the server refuses. */
async function sendBatches(path, isIncluded, onSession, replace) {
  for (let batch = await nextBatch(BATCH_SIZE, isIncluded); batch.length; batch = await nextBatch(BATCH_SIZE, isIncluded)) {
    const items = batch.map((entry) => entry.body);
    const { results } = await sendSigned(onSession, path, { items });
    if (results?.length !== items.length) throw new NoCoverage();
    const answered = batch.map((entry, index) => ({ ...entry, problem: Object.keys(results[index].errors ?? {})[0] }));
    const entries = replace(answered.filter((entry) => entry.problem));
    const kept = new Set(entries.map((entry) => entry.id));
    await changeQueue(() => ({ entries, ids: batch.map((entry) => entry.id).filter((id) => !kept.has(id)) }));
  }
}

async function sendTally(entry, onSession, onRefused) {
  const path = `/campaign/areas/${entry.area_id}/tallies`;
  let entries = [];
  try {
    await sendSigned(onSession, path, entry.body);
  } catch (error) {
    if (error.path !== path || error.status === 401) throw error;
    refuseDoor(entry.body, Object.keys(error.errors)[0], onRefused);
    entries = withoutArea(entry);
  }
  await changeQueue(() => ({ entries, ids: entries.length ? [] : [entry.id] }));
}

function refuseDoor({ assignment_id }, field, onRefused) {
  if (LIMIT_FIELDS.includes(field)) onRefused("door_limit");
  else onRefused("returned", assignment_id);
}

/** If the area was taken back, a conversation there counts without it, under the same id. */
function withoutArea({ id, made_at, unit, body }) {
  if (!body.conversation && body.outcome !== "conversation") return [];
  const held_on = body.on ?? dayOf(Date.parse(body.visited_at));
  return [{ id, made_at, body: { id, unit, arena: "door", count: 1, held_on } }];
}

/** The oldest reports that wait, marked as sent: from now on, the server may have them. */
async function nextBatch(size, isIncluded) {
  let batch = [];
  await changeQueue((waiting) => {
    batch = untilFirstUndo(waiting).filter((entry) => entry.body && !entry.problem && isIncluded(entry)).slice(0, size);
    const unsent = batch.filter((entry) => !entry.sent);
    for (const entry of unsent) entry.sent = true;
    return { entries: unsent };
  });
  return batch;
}

/** A door counts one conversation. So the one that was undone must be void before the next one arrives. */
function untilFirstUndo(waiting) {
  const undo = waiting.find((entry) => entry.voids);
  return undo ? waiting.filter((entry) => entry.made_at <= undo.made_at || entry.id === undo.voids) : waiting;
}

/** Voids a report, whichever kind it has become. */
async function voidReport(id, onSession) {
  for (const kind of ["tallies", "visits", "conversations"]) {
    const path = `/campaign/${kind}/${id}/void`;
    try {
      await sendSigned(onSession, path, { reason: "mistake" });
    } catch (error) {
      // The server has none of this kind, or it is void already. Nothing may hold up later reports.
      if (error.path !== path || error.status === 401) throw error;
    }
  }
}
