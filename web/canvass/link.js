/** The link with which this page was opened. The services are asked about it while the rest of the page loads. */

import { ApiError, hasErrorCode, randomId, renewToken, send } from "../api/requests.js";
import { readState } from "./storage.js";

// Chat apps and mail programs escape `=`, and take punctuation after a link as a part of it.
export const token = location.hash.match(/^#k(?:=|%3D)([\w-]*)/i)?.[1];

/**
 * By this id, the server knows the device again after its cookie was lost. It is a promise, because two scripts import
 * this module at once, and Safari lets the second one run on before a top-level `await` has finished.
 */
export const deviceId = readState("device").then((stored) => stored ?? randomId());

/** Whether this device's access was withdrawn. The server has then had the browser delete its database. */
export let wasWithdrawn = false;

/**
 * What the link gives, if there is one, and the session of this device.
 * @returns {Promise<[Access["CanvassLinkPreview"] | null, Access["SessionResponse"] | null]>}
 */
export const fetchLink = () =>
  Promise.all([
    token === undefined ? null : deviceId.then((id) => send("/access/canvass-links/preview", { token, id })),
    renewToken().catch(noSession),
  ]);

/**
 * Returns null if the server has refused the session. Other errors are raised, since the device may still have one.
 * @param {unknown} error
 */
function noSession(error) {
  if (hasErrorCode(error, "access_ended")) wasWithdrawn = true;
  if (error instanceof ApiError) return null;
  throw error;
}

export const initialLinkFetch = fetchLink();
// The page handles the error, as soon as it has loaded.
initialLinkFetch.catch(() => {});
