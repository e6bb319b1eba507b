/**
 * The reports that wait to be sent, in IndexedDB. The phone chooses a report's id, and its body never
 * changes. So the server counts it once, however often it arrives.
 */

import { deleteDB, openDB } from "../lib/idb/index.js";
import { newId } from "../api/requests.js";

const NAME = "samtal";

const database = openDB(NAME, 1, {
  upgrade(db) {
    db.createObjectStore("state");
    db.createObjectStore("queue", { keyPath: "id" });
  },
  // Another tab deletes the database.
  blocking: (_current, _next, event) => event.target.close(),
});

/** Entries that the phone had no room for. They last until the page is closed. */
const unstored = new Map();
export const isStorageFull = () => unstored.size > 0;

/** `session`, as the server described it last, or `today`: what was reported today. */
export async function readState(name) {
  return (await database).get("state", name);
}

export async function saveState(name, value) {
  await (await database).put("state", value, name);
}

/** Deletes everything that this device stores. */
export async function deleteAll() {
  (await database).close();
  await deleteDB(NAME);
  for (const name of await caches.keys()) await caches.delete(name);
}

/**
 * Changes the queue in one transaction. `decide` gets all entries, and returns those to write and the
 * ids to delete. Entries that the phone has no room for stay in memory.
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
    for (const entry of entries) unstored.set(entry.id, entry);
  }
  for (const id of ids) unstored.delete(id);
}

/** Everything that waits, the oldest first. */
function inOrder(stored) {
  const entries = [...stored.filter((entry) => !unstored.has(entry.id)), ...unstored.values()];
  return entries.sort((one, other) => one.made_at - other.made_at);
}

export const readQueue = async () => inOrder(await (await database).getAll("queue"));

export const removeReports = (...ids) => changeQueue(() => ({ ids }));

/**
 * Adds reports: of conversations, or with an `area_id` of doors there. Returns `today` with their `ids` in
 * its last one, when all is stored.
 */
export async function addReports(reports, today) {
  const entries = reports.map((report) => {
    const id = newId();
    return { ...report, id, made_at: Date.now(), body: { id, ...report.body } };
  });
  const changed = { ...today, last: { ...today.last, ids: entries.map((entry) => entry.id) } };
  await changeQueue(() => ({ entries }), changed);
  return changed;
}

/** Sets the topics of a report. Returns false if it was sent already: then it never changes. */
export async function setTopics(id, topics) {
  let isChanged = false;
  await changeQueue((waiting) => {
    const entries = waiting.filter((entry) => entry.id === id && !entry.sent);
    isChanged = entries.length > 0;
    return { entries: entries.map((entry) => ({ ...entry, body: { ...entry.body, topics } })) };
  });
  return isChanged;
}

/** A day as the services write it: `2026-12-21`. */
export function dayOf(milliseconds) {
  return new Date(milliseconds).toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
}

/** The day on the phone's own clock, for what it only shows. The first use of a time zone takes a slow phone long. */
export function ownDay(milliseconds) {
  const date = new Date(milliseconds);
  return new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
}

/** Deletes reports that were never sent. For each other one, a request to void it waits to be sent. */
export async function undoReports(ids, today) {
  await changeQueue((waiting) => {
    const isUnsent = (id) => waiting.some((entry) => entry.id === id && !entry.sent);
    const sent = ids.filter((id) => !isUnsent(id));
    const requests = sent.map((id) => ({ id: `void ${id}`, made_at: Date.now(), voids: id }));
    return { entries: requests, ids: ids.filter(isUnsent) };
  }, today);
}
