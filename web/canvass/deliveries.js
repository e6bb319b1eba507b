/**
 * Sends the phone's queue to the campaign service, and records the results in the log.
 *
 * Every request begins with the oldest item, and the server stores the items in order and each only once. A request
 * therefore never waits for an earlier one, from this tab or another.
 */

import { makeTokenDue, ServiceUnavailableError, sendAsPhone, sendAsPhoneAtOnce } from "../api/requests.js";
import { isOwnTap, log, syncLog, updateLog } from "./queue.js";

/** @import { Item, Tap } from "./types.js" */

const PATH = "/campaign/phone-reports";
const BATCH_SIZE = 50;
/** Browsers refuse a request with `keepalive` if all such requests on their way would exceed 64 KiB. */
const MAX_KEEPALIVE_BYTES = 60_000;

let keepaliveBytes = 0;
let afterResponse = () => {};

/**
 * A response can end the area, and the page must show that at once, even if the next request hangs.
 * @param {() => void} listener
 */
export function onResponse(listener) {
  afterResponse = listener;
}

/** The items that may leave the phone. The last tap's may not until they are marked, since they can still change. */
function sendableItems() {
  const { queue, last } = log;
  const heldIds = last && !last.isSent ? last.ids : [];
  return queue.map((entry) => entry.body).filter((item) => !heldIds.includes(item.id));
}

/**
 * Sends what waits. After an error, everything that was not answered still waits.
 * @param {(session: Access["TokenResponse"]) => unknown} onSession gets the session whenever the token is renewed
 * @param {(last: Tap) => boolean} mustWait says whether to keep the last tap on the phone
 */
export async function sendQueue(onSession, mustWait = () => false) {
  await syncLog();
  const { last } = log;
  if (last && !last.isSent && !mustWait(last)) await updateLog({ type: "markSent", tapId: last.ids[0] });
  while (true) {
    const items = sendableItems().slice(0, BATCH_SIZE);
    if (!items.length) return;
    await settle(items, await sendAsPhone(onSession, PATH, { items }));
  }
}

/**
 * Sends no items, because the response also says what an officer has voided or taken back since the last one.
 * @param {(session: Access["TokenResponse"]) => unknown} onSession
 */
export async function checkLog(onSession) {
  if (log.area || log.count) await settle([], await sendAsPhone(onSession, PATH, { items: [] }));
}

/** Sends as much as a request that outlives the page can take. The request starts before this function returns. */
export async function sendBeforeLeaving() {
  const { last } = log;
  // Another tab's last tap is left to that tab, which could otherwise delete a report that is on its way.
  if (last && !last.isSent && isOwnTap(log)) updateLog({ type: "markSent", tapId: last.ids[0] });
  const items = [];
  let bytes = 0;
  for (const item of sendableItems()) {
    const itemBytes = new Blob([JSON.stringify(item), ","]).size;
    if (keepaliveBytes + bytes + itemBytes > MAX_KEEPALIVE_BYTES) break;
    items.push(item);
    bytes += itemBytes;
  }
  if (!items.length) return;
  keepaliveBytes += bytes;
  try {
    await settle(items, await sendAsPhoneAtOnce(PATH, { items }));
  } finally {
    keepaliveBytes -= bytes;
  }
}

/**
 * @param {Item[]} items
 * @param {Campaign["PhoneReportsResponse"]} response
 */
async function settle(items, { results, voided, ended_assignments, needs_new_token }) {
  // Something else may have responded, such as a Wi-Fi's sign-in page.
  if (!results || !items.every((item, index) => results[index]?.id === item.id)) throw new ServiceUnavailableError();
  if (needs_new_token) makeTokenDue();
  await updateLog({ type: "settle", results, voided, ended_assignments });
  afterResponse();
}
