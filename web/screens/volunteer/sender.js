/** Decides when the queue is sent, and knows what hinders it. */

import { ApiError, isAboutSession, isTokenDue, renewToken, ServiceUnavailableError } from "../../api/requests.js";
import { sendBeforeLeaving, sendQueue } from "../../canvass/deliveries.js";
import { deleteStoredData, log, onChangeInOtherTab, syncLog } from "../../canvass/queue.js";
import { readState, saveState } from "../../canvass/storage.js";

/** @import { Last, Session } from "../../canvass/types.js" */

const AFTER_TAP_MS = 5000;
/** After a conversation, the volunteer may add topics. A report that was sent never changes. */
export const TOPICS_WAIT_MS = 30_000;
const MAX_RETRY_SECONDS = 30;
const TOKEN_CHECK_MS = 60_000;

/**
 * @typedef {object} Status
 * @property {Session | null} session
 * @property {"unknown" | "open" | "closed" | "withdrawn"} access unknown until the server has answered
 * @property {boolean} isOnline
 * @property {boolean} isWaiting whether a button waits for the server's response
 * @property {boolean} isSigningOut whether the phone is about to be emptied, which would delete a new tap
 */

/** @type {Status} */
export const status = { session: null, access: "unknown", isOnline: true, isWaiting: false, isSigningOut: false };

export let rerender = () => {};
let retryTimer = 0;
let failures = 0;

/** @param {Last} last */
const waitsForTopics = (last) => Date.now() < (last.topicsUntil ?? 0);

/**
 * Sends now, and again when the volunteer leaves the page or comes back, and when coverage returns.
 * @param {() => void} onChange
 */
export function startSending(onChange) {
  rerender = onChange;
  addEventListener("online", sendDue);
  addEventListener("pagehide", leave);
  addEventListener("click", ({ target }) => target instanceof Element && target.closest("a[href]") && leave());
  document.addEventListener("visibilitychange", () => (document.hidden ? leave() : catchUp().then(sendAll)));
  onChangeInOtherTab(catchUp);
  // A page that is closing has no time to renew its token.
  setInterval(() => !document.hidden && isTokenDue() && sendDue(), TOKEN_CHECK_MS);
  return sendAll();
}

/**
 * Sends a tap when its time has come. Each tap has its own timer, so later taps never postpone it.
 * @param {Last} tap
 */
export function sendLater(tap) {
  /** @param {Last} last */
  const mustWait = (last) => last.ids[0] !== tap.ids[0] && waitsForTopics(last);
  setTimeout(() => trySending(mustWait), tap.topicsUntil ? TOPICS_WAIT_MS : AFTER_TAP_MS);
  if (isTokenDue()) sendDue();
}

/** Sends everything but a conversation that may still get topics. */
export const sendDue = () => trySending(waitsForTopics);

export const sendAll = () => trySending(() => false);

async function leave() {
  if (status.access === "withdrawn") return;
  // A page that is only hidden may get the time to renew its token, and to send what did not fit.
  await sendBeforeLeaving().catch(() => {});
  await sendDue();
}

/** Reads what other tabs have done. One of them may have opened another canvass, which needs another token. */
async function catchUp() {
  await syncLog();
  const stored = await readState("session");
  const { session } = status;
  const isSameSession = stored?.unit === session?.unit && stored?.until === session?.until;
  if (stored && !isSameSession && status.access !== "withdrawn") {
    await renewToken().then(keepSession).catch(noteFailure);
  }
  rerender();
}

/** @param {(last: Last) => boolean} mustWait */
async function trySending(mustWait) {
  if (status.access === "withdrawn") return;
  let retrySeconds = MAX_RETRY_SECONDS;
  try {
    if (status.access !== "open" || isTokenDue()) await keepSession(await renewToken());
    await sendQueue(keepSession, mustWait);
    failures = 0;
    status.isOnline = true;
  } catch (error) {
    failures += 1;
    const askedSeconds = error instanceof ServiceUnavailableError ? error.seconds : 0;
    retrySeconds = Math.max(askedSeconds, Math.min(2 ** failures, MAX_RETRY_SECONDS));
    await noteFailure(error);
  }
  clearTimeout(retryTimer);
  if (log.queue.length) retryTimer = setTimeout(sendDue, retrySeconds * 1000);
  rerender();
}

/**
 * Keeps what the server says about this device's session.
 * @param {Access["TokenResponse"]} response
 */
export async function keepSession({ token, now, ...session }) {
  status.access = "open";
  status.session = { ...session, difference: Date.parse(now) - Date.now(), seen_at: Date.now() };
  await saveState("session", status.session);
}

/**
 * Records what a failed request says about the coverage and the phone's access.
 * @param {unknown} error
 */
export async function noteFailure(error) {
  status.isOnline = error instanceof ApiError;
  if (isAboutSession(error, "unauthorized")) status.access = "closed";
  if (isAboutSession(error, "access_ended")) {
    status.access = "withdrawn";
    // The browser may be deleting the same: the server asks it to.
    await deleteStoredData().catch(() => {});
  }
}
