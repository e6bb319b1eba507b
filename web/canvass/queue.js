/**
 * Stores the *log* of a volunteer's phone, which `changes.js` explains, in IndexedDB, where all tabs share it.
 *
 * The log is modified only by *changes*, which are plain objects. This tab has two copies of it:
 *
 * - `log` gets a change at once, because a page that is closing must send without waiting for the database.
 * - `shownLog`, which the page renders, normally gets the change only when it has been stored. While storing fails,
 *   it is the same as `log`, so that the volunteer can go on.
 *
 * A change that cannot be stored is tried again with the next one, and `sessionStorage` carries it over a reload.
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
 *     missing   the database has not worked yet on this page
 *     working   its latest write or read succeeded
 *     full      it can be read but not written, which is taken to mean that the phone is full
 *     lost      it has worked, but now cannot even be read
 *     deleted   this tab has deleted it, and stores nothing more
 *
 * @type {"missing" | "working" | "full" | "lost" | "deleted"}
 */
export let storageStatus = "missing";

/** @returns {(Change & {id: string})[]} */
function readBackUp() {
  try {
    return JSON.parse(sessionStorage.getItem(UNSTORED_KEY) ?? "[]");
  } catch {
    return []; // The browser blocks storage.
  }
}

const unstoredChanges = readBackUp();
let unstoredChangesSurviveReload = true;
let latestSync = Promise.resolve();
/** The id of the latest tap that was made in this tab. */
let ownTapId = "";

const otherTabs = globalThis.BroadcastChannel && new globalThis.BroadcastChannel("samtal-log");

/** @param {() => void} listener */
export const onChangeInOtherTab = (listener) => otherTabs?.addEventListener("message", listener);

/**
 * Returns whether the last tap was made in this tab. Only then can the tab be sure whether the tap has been sent.
 * @param {Log} logCopy `log` or `shownLog`.
 */
export const isOwnTap = (logCopy) => logCopy.last?.ids[0] === ownTapId;

/**
 * Returns whether a report would be lost if the tab were closed now.
 * @param {string} reportId
 */
export function isOnlyInMemory(reportId) {
  const isUnsent = shownLog.queue.some(({ body }) => body.id === reportId);
  return isUnsent && unstoredChanges.some((change) => change.type === "tap" && change.last.ids.includes(reportId));
}

/**
 * Applies a change to the log. Resolves when the change is stored, or has failed to be, as `storageStatus` then says.
 * @param {Change} change
 */
export function updateLog(change) {
  const changeWithId = { ...change, id: newId() };
  if (change.type === "tap") ownTapId = change.last.ids[0];
  log = applyChange(log, changeWithId);
  unstoredChanges.push(changeWithId);
  return syncLog();
}

/** Stores this tab's changes, and reads those of other tabs. Each call waits for the one before it. */
export function syncLog() {
  latestSync = latestSync.then(syncNow);
  return latestSync;
}

async function syncNow() {
  if (storageStatus === "deleted") return;
  const changes = [...unstoredChanges];
  if (changes.length === 0) {
    await readStoredLog("working");
  } else {
    const isStored = await storeChanges(changes);
    if (!isStored) await readStoredLog("full");
  }
  backUpUnstoredChanges();
}

/**
 * Applies changes to the stored log, in one transaction. Returns whether that succeeded.
 * @param {typeof unstoredChanges} changes
 */
async function storeChanges(changes) {
  /** @param {Partial<Log>} [storedLog] */
  const applyAll = (storedLog) => changes.reduce(applyChange, { ...EMPTY_LOG, ...storedLog });
  const writtenLog = await updateState("log", applyAll).catch(() => null);
  if (!writtenLog) return false;
  unstoredChanges.splice(0, changes.length);
  adoptStoredLog(writtenLog, "working");
  otherTabs?.postMessage("changed");
  return true;
}

/** @param {"working" | "full"} statusIfReadable */
async function readStoredLog(statusIfReadable) {
  try {
    const storedLog = await readStateOrFail("log");
    adoptStoredLog({ ...EMPTY_LOG, ...storedLog }, statusIfReadable);
  } catch {
    if (storageStatus === "working" || storageStatus === "full") storageStatus = "lost";
    shownLog = log;
  }
}

/**
 * Rebuilds this tab's two copies from the stored log.
 * @param {Log} storedLog
 * @param {"working" | "full"} newStatus
 */
function adoptStoredLog(storedLog, newStatus) {
  if (storageStatus === "deleted") return;
  storageStatus = newStatus;
  log = unstoredChanges.reduce(applyChange, storedLog);
  shownLog = storageStatus === "working" ? storedLog : log;
}

/** Copies the unstored changes to `sessionStorage` while the database fails, and otherwise removes that copy. */
function backUpUnstoredChanges() {
  try {
    if (storageStatus === "working" || storageStatus === "deleted") sessionStorage.removeItem(UNSTORED_KEY);
    else sessionStorage.setItem(UNSTORED_KEY, JSON.stringify(unstoredChanges));
    unstoredChangesSurviveReload = true;
  } catch {
    unstoredChangesSurviveReload = false;
  }
}

/** Whether the volunteer has used the page or come back to it. A reload after that cannot be part of a reload loop. */
let hasBeenUsed = false;
function noteUse() {
  hasBeenUsed = true;
}
for (const type of ["click", "change", "visibilitychange"]) {
  document.addEventListener(type, noteUse, { capture: true });
}

/** Reloads the page if it has lost its database, because WebKit gives the same page no new connection. */
export function reloadIfDatabaseIsLost() {
  if (storageStatus !== "lost") return;
  backUpUnstoredChanges();
  if (!unstoredChangesSurviveReload) return;
  const reloadedAt = Number(sessionStorage.getItem(RELOADED_AT_KEY));
  const mayBeLoop = !hasBeenUsed && Date.now() - reloadedAt < MIN_MS_BETWEEN_RELOADS;
  if (mayBeLoop) return;
  sessionStorage.setItem(RELOADED_AT_KEY, String(Date.now()));
  location.reload();
}

/** Deletes the database and the cached files. Other tabs lose their connection to the database. */
export async function deleteStoredData() {
  storageStatus = "deleted";
  log = EMPTY_LOG;
  shownLog = EMPTY_LOG;
  backUpUnstoredChanges();
  await deleteStorage();
  otherTabs?.postMessage("deleted");
}
