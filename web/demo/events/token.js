/** The page's own token, which has nothing to do with the browser's sessions. */

import { post } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { dayOf } from "../../texts/formats.js";

/** The token is renewed long before it expires, so that a copied command works for most of an hour. */
const RENEW_AFTER_MS = 10 * 60_000;

/** `units` has the codes of the branch, the district and the party. */
export const demoAccess = { token: "", units: /** @type {string[]} */ ([]) };

let renewAt = 0;
let serverAheadMs = 0;
/** @type {Promise<void> | null} */
let renewal = null;

async function renew() {
  const { token, units, now } = await post("/access/demo-token", { body: {}, token: null });
  Object.assign(demoAccess, { token, units });
  serverAheadMs = Date.parse(now) - Date.now();
  renewAt = Date.now() + RENEW_AFTER_MS;
}

/** Gets a new token if one is due. Parallel calls share one request. */
export async function refreshToken() {
  if (Date.now() < renewAt) return;
  renewal ??= renew().finally(() => {
    renewal = null;
  });
  await renewal;
}

/**
 * Makes a call with the token, and once more with a new token if the service refuses the first.
 * @template T
 * @param {(token: string) => Promise<T>} call
 */
export async function withToken(call) {
  if (!demoAccess.token) await refreshToken();
  try {
    return await call(demoAccess.token);
  } catch (error) {
    if (!hasErrorCode(error, "unauthorized")) throw error;
    renewAt = 0;
    await refreshToken();
    return call(demoAccess.token);
  }
}

/** Returns today's date by the server's clock, because the services refuse a date in the future. */
export const serverDay = () => dayOf(Date.now() + serverAheadMs);
