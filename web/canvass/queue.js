/**
 * This tab's copy of the phone's log, which all tabs share through IndexedDB. `changes.js` says what the log holds.
 *
 * A change takes effect in `log` at once, because a page that is closing must send without waiting for the database.
 * It is then applied to the stored log, in a transaction, and only after that does the page show it, from `shownLog`.
 *
 * A change that cannot be stored is tried again with the next one. Meanwhile its reports are sent from memory, and
 * `sessionStorage` carries it over a reload.
 */

import { newId } from "../api/requests.js";
import { applyChange, EMPTY_LOG } from "./changes.js";
import { deleteStorage, readStateOrFail, updateState } from "./storage.js";

/** @import { Change, Log } from "./types.js" */

const UNSTORED_KEY = "unstored_changes";
const RELOADED_AT_KEY = "reloaded_for_database_at";
const MIN_MS_BETWEEN_RELOADS = 30_000;

export let log = EMPTY_LOG;
export let shownLog = EMPTY_LOG;

/**
 * "full" can be read but not written. "lost" has worked before, whereas "missing" never has.
 * @type {"missing" | "working" | "full" | "lost" | "deleted"}
 */
export let storage = "missing";

/** @type {(Change & {id: string})[]} */
const unstored = JSON.parse(sessionStorage.getItem(UNSTORED_KEY) ?? "[]");
let survivesReload = true;
let lastWrite = Promise.resolve();
/** The last tap that this tab has made. */
let ownTapId = "";

const otherTabs = globalThis.BroadcastChannel && new globalThis.BroadcastChannel("samtal-log");

/** @param {() => void} listener */
export const onChangeInOtherTab = (listener) => otherTabs?.addEventListener("message", listener);

/**
 * Whether this tab made the last tap. Another tab may have sent its tap while closing, too late to store `isSent`.
 * @param {Log} anyLog
 */
export const isOwnTap = ({ last }) => last?.ids[0] === ownTapId;

/**
 * Whether the report would be lost if the tab were closed now.
 * @param {string} id
 */
export const isOnlyInMemory = (id) =>
  shownLog.queue.some(({ body }) => body.id === id) &&
  unstored.some((waiting) => waiting.type === "tap" && waiting.last.ids.includes(id));

/**
 * Changes the log. Resolves when the change is stored, or has failed to be, which `storage` then says.
 * @param {Change} content
 */
export function changeLog(content) {
  const identified = { ...content, id: newId() };
  if (content.type === "tap") ownTapId = content.last.ids[0];
  log = applyChange(log, identified);
  unstored.push(identified);
  return syncLog();
}

/** Stores this tab's changes, and reads those of other tabs. */
export function syncLog() {
  lastWrite = lastWrite.then(syncNow);
  return lastWrite;
}

async function syncNow() {
  if (storage === "deleted") return;
  const changes = [...unstored];
  const isWritten = changes.length > 0 && (await write(changes));
  if (!isWritten) await read(changes.length ? "full" : "working");
  carryOverReload();
}

/**
 * Returns whether the changes were stored.
 * @param {typeof unstored} changes
 */
async function write(changes) {
  /** @param {Partial<Log>} [stored] */
  const update = (stored) => changes.reduce(applyChange, { ...EMPTY_LOG, ...stored });
  const written = await updateState("log", update).catch(() => null);
  if (!written) return false;
  unstored.splice(0, changes.length);
  adopt(written, "working");
  otherTabs?.postMessage("changed");
  return true;
}

/** @param {"working" | "full"} storageIfReadable */
async function read(storageIfReadable) {
  try {
    adopt({ ...EMPTY_LOG, ...(await readStateOrFail("log")) }, storageIfReadable);
  } catch {
    if (storage === "working" || storage === "full") storage = "lost";
    shownLog = log;
  }
}

/**
 * @param {Log} stored
 * @param {"working" | "full"} newStorage
 */
function adopt(stored, newStorage) {
  if (storage === "deleted") return;
  storage = newStorage;
  log = unstored.reduce(applyChange, stored);
  shownLog = storage === "working" ? stored : log;
}

function carryOverReload() {
  try {
    if (storage === "working" || storage === "deleted") sessionStorage.removeItem(UNSTORED_KEY);
    else sessionStorage.setItem(UNSTORED_KEY, JSON.stringify(unstored));
    survivesReload = true;
  } catch {
    survivesReload = false;
  }
}

/** Whether the volunteer has used the page or come back to it. A reload that follows that cannot be part of a loop. */
let hasBeenUsed = false;
function noteUse() {
  hasBeenUsed = true;
}
for (const type of ["click", "change", "visibilitychange"]) {
  document.addEventListener(type, noteUse, { capture: true });
}

/** Reloads the page if it has lost its database, because WebKit gives the same page no new connection. */
export function reloadIfDatabaseIsLost() {
  if (storage !== "lost") return;
  carryOverReload();
  const reloadedAt = Number(sessionStorage.getItem(RELOADED_AT_KEY));
  const mayBeLoop = !hasBeenUsed && Date.now() - reloadedAt < MIN_MS_BETWEEN_RELOADS;
  if (!survivesReload || mayBeLoop) return;
  sessionStorage.setItem(RELOADED_AT_KEY, String(Date.now()));
  location.reload();
}

/** Deletes everything that this device stores. */
export async function deleteStoredData() {
  storage = "deleted";
  log = EMPTY_LOG;
  shownLog = EMPTY_LOG;
  carryOverReload();
  await deleteStorage();
  otherTabs?.postMessage("deleted");
}
