/** The link with which this page was opened. The services are asked about it while the rest of the page loads. */

import { newId, renewToken, send } from "../api/requests.js";
import { readState } from "../ute/queue.js";

export const hash = new URLSearchParams(location.hash.slice(1));
export const key = hash.get("k");

/** By this id, the server knows the device again after its cookie was lost. */
export const id = (await readState("device")) ?? newId();

/** What the link gives, if there is one, and the session of this device. */
export const readLink = () => Promise.all([key && send("/access/links/preview", { key, id }), renewToken().catch(noSession)]);

/** None, if the server says so. Without an answer, the device may still have one. */
function noSession(error) {
  if (error.status === undefined) throw error;
  return null;
}

export const firstAnswer = readLink();
// The page handles the error, as soon as it has loaded.
firstAnswer.catch(() => {});
