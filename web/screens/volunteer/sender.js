/** Sends the queue whenever that may succeed, and knows what hinders it. */

import { ApiError, isAboutSession, renewToken, Unreachable } from "../../api/requests.js";
import { sendQueue } from "../../canvass/deliveries.js";
import { deleteAll, readQueue, saveState } from "../../canvass/queue.js";

/** @import { Refusal, Session } from "../../canvass/types.js" */

const AFTER_TAP_SECONDS = 5;
/** After a conversation, the volunteer may add topics. A report that was sent never changes. */
const AFTER_CONVERSATION_SECONDS = 30;
const MAX_WAIT_SECONDS = 60;

/**
 * @typedef {object} Status
 * @property {Session | null} session
 * @property {"unknown" | "open" | "closed" | "withdrawn"} access unknown until the server has answered
 * @property {boolean} isOnline
 * @property {Refusal | null} refusal why the last report at a door was refused
 * @property {string | null} endedAssignment the id of the area's assignment, if it had ended then
 */

/** @type {Status} */
export const status = { session: null, access: "unknown", isOnline: true, refusal: null, endedAssignment: null };

let onChange = () => {};
let timer = 0;
let failures = 0;

/**
 * Sends now, and again after taps, with coverage, when the page comes to the front, and every minute.
 * @param {() => void} redraw
 */
export function startSending(redraw) {
  onChange = redraw;
  addEventListener("online", sendNow);
  document.addEventListener("visibilitychange", () => document.hidden || sendNow());
  return sendNow();
}

export const sendSoon = ({ mayGetTopics = false } = {}) =>
  schedule(mayGetTopics ? AFTER_CONVERSATION_SECONDS : AFTER_TAP_SECONDS);

/** @param {number} seconds */
function schedule(seconds) {
  clearTimeout(timer);
  timer = setTimeout(sendNow, seconds * 1000);
}

export async function sendNow() {
  clearTimeout(timer);
  let wait = MAX_WAIT_SECONDS;
  try {
    if (status.access === "unknown") await keepSession(await renewToken());
    await sendQueue(keepSession, (refusal, endedAssignment = status.endedAssignment) =>
      Object.assign(status, { refusal, endedAssignment }),
    );
    failures = 0;
    status.isOnline = true;
  } catch (error) {
    failures += 1;
    wait = Math.max(error instanceof Unreachable ? error.seconds : 0, Math.min(2 ** failures, MAX_WAIT_SECONDS));
    await handle(error);
  }
  if ((await readQueue()).some((entry) => !entry.problem)) schedule(wait);
  onChange();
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

/** @param {unknown} error */
async function handle(error) {
  status.isOnline = error instanceof ApiError;
  if (isAboutSession(error, "unauthorized")) status.access = "closed";
  if (isAboutSession(error, "access_ended")) {
    status.access = "withdrawn";
    // The browser may be deleting the same: the server asks it to.
    await deleteAll().catch(() => {});
  }
}
