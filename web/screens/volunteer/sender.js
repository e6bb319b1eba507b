/**
 * Decides when a volunteer's phone sends the door-knocking reports that it has stored in `log.queue`, and tracks
 * whether the phone is online and signed in.
 *
 * A tap is normally sent after 5 seconds. A conversation at a door waits for 30 seconds, until its `topicsUntil`, so
 * that the volunteer can add what it was about, because a report cannot change once it is sent. Only the last tap is
 * ever held back.
 *
 * The phone's *session* is its access to one canvass (an occasion of door-knocking), for a `unit` such as a branch, and
 * `until` a certain time. Requests need a token, which is valid for ten minutes.
 */

import { ApiError, isTokenDue, isTokenRefusal, renewToken, ServiceUnavailableError } from "../../api/requests.js";
import { checkLog, onResponse, sendBeforeLeaving, sendQueue } from "../../canvass/deliveries.js";
import { deleteStoredData, log, onChangeInOtherTab, syncLog, updateLog } from "../../canvass/queue.js";
import { readState, saveState } from "../../canvass/storage.js";

/** @import { Session, Tap } from "../../canvass/types.js" */

const AFTER_TAP_MS = 5000;
export const TOPICS_WAIT_MS = 30_000;
const MAX_RETRY_SECONDS = 30;
const TOKEN_CHECK_MS = 60_000;

/**
 * @typedef {object} Status
 * @property {Session | null} session
 * @property {"unknown" | "open" | "closed" | "withdrawn"} access "unknown" until the server has answered. "closed"
 *   means signed out: the reports are kept until the volunteer signs in again. "withdrawn" means that an officer has
 *   shut the phone out: the reports are deleted.
 * @property {boolean} isOnline
 * @property {boolean} isWaiting Whether a button waits for the server's response.
 * @property {boolean} isSigningOut Whether the stored data is about to be deleted, so that a new tap would be lost.
 */

/** @type {Status} */
export const status = { session: null, access: "unknown", isOnline: true, isWaiting: false, isSigningOut: false };

/** Renders the page again. The page provides it through `startSending`. */
export let rerender = () => {};
let retryTimer = 0;
let failuresInARow = 0;
/** Whether the server has confirmed the area and the count since the volunteer opened the page, or came back to it. */
let isLogChecked = false;

/** @param {Tap} tap */
const waitsForTopics = (tap) => Date.now() < (tap.topicsUntil ?? 0);

/**
 * Sends now, and again when the volunteer leaves the page or comes back, and when coverage returns.
 * @param {() => void} rerenderPage
 */
export function startSending(rerenderPage) {
  rerender = rerenderPage;
  onResponse(() => {
    isLogChecked = true;
    rerender();
  });
  addEventListener("online", sendDue);
  addEventListener("pagehide", sendOnLeaving);
  addEventListener("click", ({ target }) => {
    const isOnLink = target instanceof Element && target.closest("a[href]");
    if (isOnLink) sendOnLeaving();
  });
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) return sendOnLeaving();
    isLogChecked = false;
    return catchUpWithOtherTabs().then(sendAll);
  });
  onChangeInOtherTab(catchUpWithOtherTabs);
  // Sending renews the token. Keep it fresh, because a page that is closing has no time to renew it.
  setInterval(() => {
    if (!document.hidden && isTokenDue()) sendDue();
  }, TOKEN_CHECK_MS);
  return sendAll();
}

/**
 * Sends a tap when its wait is over. Each tap has its own timer, so later taps never postpone it.
 * @param {Tap} tap
 */
export function sendLater(tap) {
  /**
   * @param {Tap} lastTap The last tap when the timer fires. A newer conversation keeps its own time for topics.
   */
  function mustWait(lastTap) {
    const isNewer = lastTap.ids[0] !== tap.ids[0];
    return isNewer && waitsForTopics(lastTap);
  }
  setTimeout(() => trySending(mustWait), tap.topicsUntil ? TOPICS_WAIT_MS : AFTER_TAP_MS);
  if (isTokenDue()) sendDue();
}

/** Sends everything but a conversation that may still get topics. */
export const sendDue = () => trySending(waitsForTopics);

export const sendAll = () => trySending(() => false);

async function sendOnLeaving() {
  if (status.access === "withdrawn") return;
  // This request outlives the page, but it cannot renew the token, and browsers limit its size to 64 KiB.
  await sendBeforeLeaving().catch(() => {});
  // A page that is only hidden may get the time to send the rest in the normal way.
  await sendDue();
}

/** Reads what other tabs have stored. One of them may have joined another canvass, which needs another token. */
async function catchUpWithOtherTabs() {
  await syncLog();
  const storedSession = await readState("session");
  const { session } = status;
  const isSameCanvass = storedSession?.unit === session?.unit && storedSession?.until === session?.until;
  if (storedSession && !isSameCanvass && status.access !== "withdrawn") {
    // The line may be slow, so the new canvass is shown at once. Nothing is sent in the normal way with the old token.
    status.session = { ...storedSession, difference: session?.difference ?? storedSession.difference };
    status.access = "unknown";
    rerender();
    await renewToken().then(storeSession).catch(noteFailure);
  }
  rerender();
}

/**
 * Sends the queue, and schedules another attempt if anything is left in it.
 * @param {(lastTap: Tap) => boolean} mustWait Says whether to hold the last tap back.
 */
async function trySending(mustWait) {
  if (status.access === "withdrawn") return;
  let retrySeconds = MAX_RETRY_SECONDS;
  try {
    if (status.access !== "open" || isTokenDue()) await storeSession(await renewToken());
    await sendQueue(storeSession, mustWait);
    if (!isLogChecked) await checkLog(storeSession);
    isLogChecked = true;
    // A response can ask for a new token, which says if the canvass or the access has ended.
    if (isTokenDue()) await storeSession(await renewToken());
    if (status.session?.ended) await forgetArea();
    failuresInARow = 0;
    status.isOnline = true;
  } catch (error) {
    failuresInARow += 1;
    const backoffSeconds = Math.min(2 ** failuresInARow, MAX_RETRY_SECONDS);
    const retryAfterSeconds = error instanceof ServiceUnavailableError ? error.seconds : 0;
    retrySeconds = Math.max(retryAfterSeconds, backoffSeconds);
    await noteFailure(error);
  }
  clearTimeout(retryTimer);
  if (log.queue.length) retryTimer = setTimeout(sendDue, retrySeconds * 1000);
  rerender();
}

/** An area ends with its canvass. If that ended early, the area was taken back too, which is then no news. */
async function forgetArea() {
  if (log.area) await updateLog({ type: "endArea", assignmentId: log.area.assignment_id });
  const remark = log.remarks.find(({ effect, cause }) => effect === "area_lost" && cause === "taken_back");
  if (remark) await updateLog({ type: "dismiss", noticeId: remark.id });
}

/**
 * Stores the session that came with a new token, but not the token. `seen_at` is when the server last confirmed it.
 * @param {Access["TokenResponse"]} response
 */
export async function storeSession({ token, now: serverTime, ...session }) {
  status.access = "open";
  const clockOffsetMs = Date.parse(serverTime) - Date.now();
  status.session = { ...session, difference: clockOffsetMs, seen_at: Date.now() };
  await saveState("session", status.session);
}

/**
 * Records what a failed request says about the coverage and the phone's access.
 * @param {unknown} error
 */
export async function noteFailure(error) {
  status.isOnline = error instanceof ApiError; // Even a refusal shows that the server was reached.
  if (isTokenRefusal(error, "unauthorized")) status.access = "closed";
  if (isTokenRefusal(error, "access_ended")) {
    status.access = "withdrawn";
    // This can fail, because the server's response also asks the browser to delete the same data.
    await deleteStoredData().catch(() => {});
  }
}
