/**
 * What a volunteer's phone stores in IndexedDB: a few values, each under its name in `State`.
 *
 * The database can fail in three ways. A browser may have none, as an iPhone in Lockdown Mode. The storage may be full.
 * And an iPhone may drop the connection of a page in the background, which only a reload restores. `readState` and
 * `saveState` ignore all three, since they are for values that a page can do without.
 * `readStateOrFail` and `updateState` throw.
 */

import { deleteDB, openDB } from "../lib/idb/index.js";

/**
 * @import { IDBPDatabase } from "idb"
 * @import { State } from "./types.js"
 */

const NAME = "samtal";
/** A connection that was dropped may never respond, instead of raising an error. */
const TIMEOUT_MS = 10_000;

async function openDatabase() {
  const opened = await openDB(NAME, 1, {
    upgrade: (created) => created.createObjectStore("state"),
    // Another tab deletes the database.
    blocking: (_current, _next, event) => /** @type {IDBDatabase} */ (event.target).close(),
  });
  if (opened.objectStoreNames.contains("queue")) {
    // If this fails, as on a full phone, nothing is changed, and the next page tries again.
    await import("./format_1.js").then(({ moveIntoLog }) => moveIntoLog(opened)).catch(() => {});
  }
  return opened;
}

let database = openDatabase();
// Whoever uses the database gets the error.
database.catch(() => {});

/** Connects to a new database, after the browser has deleted the old one. */
export async function reopenDatabase() {
  (await database.catch(() => null))?.close();
  database = openDatabase();
  await database.catch(() => {});
}

/**
 * @template Result
 * @param {Promise<Result>} result
 * @returns {Promise<Result>}
 */
function withTimeout(result) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("The database does not respond.")), TIMEOUT_MS);
    result.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * @template Result
 * @param {(connection: IDBPDatabase) => Promise<Result>} use
 */
const withDatabase = (use) => withTimeout(database.then(use));

/** @type {<Name extends keyof State>(name: Name) => Promise<State[Name] | undefined>} */
export const readStateOrFail = (name) => withDatabase((connection) => connection.get("state", name));

/** @type {typeof readStateOrFail} */
export const readState = (name) => readStateOrFail(name).catch(() => undefined);

/** @type {<Name extends keyof State>(name: Name, value: State[Name]) => Promise<unknown>} */
export const saveState = (name, value) => updateState(name, () => value).catch(() => {});

/**
 * Changes a value in one transaction, so that no other tab comes in between. Returns the new value once it is on disk.
 * @template {keyof State} Name
 * @template {State[Name]} Value
 * @param {Name} name
 * @param {(stored: State[Name] | undefined) => Value} update
 */
export function updateState(name, update) {
  return withDatabase(async (connection) => {
    const transaction = connection.transaction("state", "readwrite", { durability: "strict" });
    const write = async () => {
      const value = update(await transaction.store.get(name));
      await transaction.store.put(value, name);
      return value;
    };
    const [value] = await Promise.all([write(), transaction.done]);
    return value;
  });
}

/** Removes every value, and returns whether that worked. */
async function clearState() {
  try {
    await withDatabase((connection) => connection.clear("state"));
    return true;
  } catch {
    return false;
  }
}

/** Deletes the database and the page's files. */
export async function deleteStorage() {
  // Deleting waits until every tab has closed its connection, which a frozen tab cannot do. Clearing does not wait for that.
  const isCleared = await clearState();
  const connection = await database.catch(() => null);
  connection?.close();
  try {
    // A database that failed to open may still hold what an earlier visit stored.
    await withTimeout(deleteDB(NAME));
  } catch (error) {
    // Without a connection, the browser may have no database at all. Its volunteer must still be able to sign out.
    if (connection && !isCleared) throw error;
  }
  // Only pages with TLS have caches.
  if (!globalThis.caches) return;
  for (const name of await caches.keys()) await caches.delete(name);
}
