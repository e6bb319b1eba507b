/**
 * Moves what a volunteer's phone stored under format 1 into the *log*, which has the unsent reports and the day's state.
 * Format 1 had its reports in an object store of their own, "queue", and the rest in the state "today".
 */

import { newId } from "../api/requests.js";
import { dayOf } from "./time.js";

/**
 * @import { IDBPDatabase } from "idb"
 * @import { Entry, Item, Log, Outcome, Session } from "./types.js"
 */

/**
 * A report of conversations, of a door or of a tally's door, or else a void, which has no `body`.
 * @typedef {object} OldEntry
 * @property {number} made_at By the phone's clock.
 * @property {string} [voids]
 * @property {string} [unit]
 * @property {string} [area_id]
 * @property {Record<string, any>} [body]
 */

/** @type {Outcome[]} */
const OUTCOMES = ["conversation", "no_answer", "return_later", "declined"];

/**
 * Moves everything in one transaction. The database keeps its version, which format 2's pages ask for after a rollback.
 * @param {IDBPDatabase} database
 */
export async function moveIntoLog(database) {
  const transaction = database.transaction(["queue", "state"], "readwrite", { durability: "strict" });
  const queue = transaction.objectStore("queue");
  const state = transaction.objectStore("state");
  const move = async () => {
    /** @type {OldEntry[]} */
    const waiting = await queue.getAll();
    const [today, session, log] = await Promise.all(["today", "session", "log"].map((name) => state.get(name)));
    if (!waiting.length && !today) return;
    waiting.sort((one, other) => one.made_at - other.made_at);
    const entries = waiting.map((entry) => convert(entry, session));
    const moved = { ...(today && stateOf(today, entries)), ...log, queue: [...entries, ...(log?.queue ?? [])] };
    await Promise.all([state.put(moved, "log"), state.delete("today"), queue.clear()]);
  };
  await Promise.all([move(), transaction.done]);
}

/**
 * @param {Pick<Log, "day" | "count" | "area" | "arena" | "hasAsked">} today Its `count` includes the unsent reports.
 * @param {Entry[]} entries
 * @returns {Partial<Log>}
 */
function stateOf({ day, count, area, arena, hasAsked }, entries) {
  const voided = entries.map(({ body }) => body.voids);
  const counted = entries.filter((entry) => entry.day === day && !voided.includes(entry.body.id));
  const unsent = counted.reduce((sum, entry) => sum + (entry.conversations ?? 0), 0);
  return { day, count: count - unsent, area: area && { ...area, reports: {} }, arena, hasAsked };
}

/**
 * A report keeps its id, so the server counts it once even if it had arrived.
 * @param {OldEntry} entry
 * @param {Session | null | undefined} session
 * @returns {Entry}
 */
function convert({ made_at, voids, unit, area_id, body }, session) {
  const tappedAt = body?.visited_at ? Date.parse(body.visited_at) : made_at + (session?.difference ?? 0);
  const day = body?.held_on ?? body?.on ?? dayOf(tappedAt);
  // The server takes the day from this instant, and the phone's clock may have been corrected since the tap.
  const instant = dayOf(tappedAt) === day ? new Date(tappedAt).toISOString() : `${day}T12:00:00Z`;
  /** @type {Item} */
  const item = { id: body?.id ?? newId(), unit: body?.unit ?? unit ?? session?.unit, made_at: instant };
  if (!body) return { body: { ...item, voids }, conversations: null, day };

  const { arena, count = 1, assignment_id, door, topics } = body;
  if (!area_id) return { body: { ...item, arena, count, topics }, conversations: count, day };
  const outcome = body.outcome ?? OUTCOMES.find((name) => body[name]);
  const conversations = outcome === "conversation" ? 1 : 0;
  return { body: { ...item, area_id, assignment_id, door, outcome, topics }, conversations, day };
}
