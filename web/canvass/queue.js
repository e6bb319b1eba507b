/**
 * What a volunteer's phone stores in IndexedDB: the queue of reports that wait to be sent, and the page's state.
 * The phone chooses a report's id, so the server counts the report once, however often it arrives.
 *
 * The state "today" has the day's count, the current area, and the last tap with what undoing it restores. It is
 * written in the same transaction as the tap's reports, so that the screen agrees with the queue after a reload.
 */

import { newId } from "../api/requests.js";
import { deleteDB, openDB } from "../lib/idb/index.js";

/** @import { Entry, Last, Queued, Report, State, Today } from "./types.js" */

const NAME = "samtal";

/** Set by signing out. The page still draws for a moment, so `saveState` and `readQueue` then skip the database. */
let isDeleted = false;

const database = openDB(NAME, 1, {
  upgrade(db) {
    db.createObjectStore("state");
    db.createObjectStore("queue", { keyPath: "id" });
  },
  // Another tab deletes the database.
  blocking: (_current, _next, event) => /** @type {IDBDatabase} */ (event.target).close(),
});

/**
 * Entries that the phone had no room for. They last until the page is closed.
 * @type {Map<string, Entry>}
 */
const unstored = new Map();
export const isStorageFull = () => unstored.size > 0;

/** @type {<Name extends keyof State>(name: Name) => Promise<State[Name] | undefined>} */
export const readState = async (name) => (await database).get("state", name);

/** @type {<Name extends keyof State>(name: Name, value: State[Name]) => Promise<unknown>} */
export const saveState = async (name, value) => isDeleted || (await database).put("state", value, name);

/** Deletes everything that this device stores. */
export async function deleteAll() {
  isDeleted = true;
  (await database).close();
  await deleteDB(NAME);
  // Only pages with TLS have caches.
  if (!globalThis.caches) return;
  for (const name of await caches.keys()) await caches.delete(name);
}

/**
 * Changes the queue in one transaction. Entries that the phone has no room for stay in memory.
 * @param {(waiting: Entry[]) => {entries?: Entry[], ids?: string[]}} decide returns what to write and to delete
 * @param {Today} [today] is saved together with the change
 */
export async function changeQueue(decide, today) {
  const transaction = (await database).transaction(["queue", "state"], "readwrite", { durability: "strict" });
  const queue = transaction.objectStore("queue");
  const { entries = [], ids = [] } = decide(inOrder(await queue.getAll()));
  try {
    const requests = [...entries.map((entry) => queue.put(entry)), ...ids.map((id) => queue.delete(id))];
    if (today) requests.push(transaction.objectStore("state").put(today, "today"));
    await Promise.all([...requests, transaction.done]);
    for (const { id } of entries) unstored.delete(id);
  } catch {
    // The usual cause is a full storage. Nothing was written, so keep the new entries where they can still be sent.
    for (const entry of entries) unstored.set(entry.id, entry);
  }
  for (const id of ids) unstored.delete(id);
}

/**
 * Everything that waits, the oldest first.
 * @param {Entry[]} stored
 */
function inOrder(stored) {
  const entries = [...stored.filter((entry) => !unstored.has(entry.id)), ...unstored.values()];
  return entries.sort((one, other) => one.made_at - other.made_at);
}

export const readQueue = async () => (isDeleted ? [] : inOrder(await (await database).getAll("queue")));

/**
 * Queues the reports of one tap, and records the tap in `today.last`, so that it can be undone. Returns the new `today`.
 * @param {Report[]} reports
 * @param {Today} today
 * @param {Omit<Last, "ids">} last
 */
export async function addReports(reports, today, last) {
  const entries = reports.map((report) => {
    const id = newId();
    const entry = { ...report, id, made_at: Date.now() };
    // The queue's key is also the id that the server gets.
    return withBodyFields(entry, { id });
  });
  const changed = { ...today, last: { ...last, ids: entries.map((entry) => entry.id) } };
  await changeQueue(() => ({ entries }), changed);
  return changed;
}

/** @type {<Kind extends Queued<Report>>(entry: Kind, fields: Partial<Report["body"]>) => Kind} */
const withBodyFields = (entry, fields) => ({ ...entry, body: { ...entry.body, ...fields } });

/**
 * Sets the topics of a report. Returns false if it was sent already: then it never changes.
 * @param {string} id
 * @param {string[]} topics
 */
export async function setTopics(id, topics) {
  let isChanged = false;
  await changeQueue((waiting) => {
    const entry = waiting.find((waitingEntry) => waitingEntry.id === id && !waitingEntry.sent);
    if (!entry || "voids" in entry) return {};
    isChanged = true;
    return { entries: [withBodyFields(entry, { topics })] };
  });
  return isChanged;
}

/**
 * Deletes reports that were never sent. For each other one, a request to void it waits to be sent.
 * @param {string[]} ids
 * @param {Today} today
 */
export async function undoReports(ids, today) {
  await changeQueue((waiting) => {
    const unsent = ids.filter((id) => waiting.some((entry) => entry.id === id && !entry.sent));
    const sent = ids.filter((id) => !unsent.includes(id));
    return { entries: sent.map((id) => ({ id: `void ${id}`, made_at: Date.now(), voids: id })), ids: unsent };
  }, today);
}

/** @type {(entry: Entry) => entry is Queued<import("./types.js").Conversation>} */
export const isConversation = (entry) => "body" in entry && !("area_id" in entry);
