/**
 * The access token that this page sends with its requests. It is valid for 45 seconds, so that permissions end soon
 * after their role does, and `getToken` renews it when it is 30 seconds old. A page gets its first token in one of
 * three ways:
 *
 * - `renewGrant` asks the access service, which recognises the person by the session's cookie.
 * - `continueGrant` borrows the previous page's token while it asks, which saves a round trip.
 * - `useShareLinkToken` takes the token of a shared link to the goals.
 *
 * `session.js` then pins the grant for which it renders the page. If a renewal has other permissions, the page reloads.
 */

import { hasErrorCode, request, send } from "./requests.js";
import { forgetUnsaved } from "./unsaved.js";

const RENEW_MS = 30_000;

/**
 * A token, with the roles of its holder.
 * @typedef {Access["PersonToken"]} Grant
 */

/** The token in use, which is pending during a renewal, and the time from which it must be renewed. */
let current = { token: Promise.resolve(""), renewAt: 0 };
/**
 * The grant for which the page was rendered. Null while the page starts, and for a share-link user.
 * @type {Grant | null}
 */
export let pinned = null;
/** @type {Grant | null} */
let latest = null;
/**
 * Whether the user has opened or touched the page since the last renewal. Only such a renewal extends the session,
 * so that polling cannot keep an idle session open.
 */
let isTouched = true;

/** By this device's clock: when the session ends unless it is used, and when it was last used. */
export const sessionTimes = { endsAt: 0, activeAt: 0 };

for (const type of ["pointerdown", "keydown", "wheel", "click"]) {
  addEventListener(type, () => (isTouched = true), { capture: true, passive: true });
}

/**
 * Returns the token's claims. Only the services verify them.
 * @param {string} value
 * @returns {{scope: string, unit: string}}
 */
export const claimsOf = (value) => JSON.parse(atob((value.split(".")[1] ?? "").replace(/-/g, "+").replace(/_/g, "/")));

/** @param {Grant} grant */
const rightsOf = (grant) => [grant.member_id, grant.unit, claimsOf(grant.token).scope].join();

/**
 * From now on, the page reloads if a renewal is for another person or has other rights.
 * @param {Grant} grant
 */
export function pinGrant(grant) {
  pinned = grant;
}

/** @param {string | null} unit */
async function fetchGrant(unit) {
  const isActive = isTouched;
  isTouched = false;
  /** @type {Grant} */
  const grant = await send("/access/me/token", { unit: unit || null, is_active: isActive }).catch((error) => {
    isTouched ||= isActive;
    throw error;
  });
  sessionTimes.endsAt = Date.now() + Date.parse(grant.ends_at) - Date.parse(grant.now);
  if (isActive) sessionTimes.activeAt = Date.now();
  if (pinned && rightsOf(grant) !== rightsOf(pinned)) {
    forgetUnsaved();
    location.reload();
    // Never return, so that nothing is sent or rendered with the other permissions.
    await new Promise(() => {});
  }
  latest = grant;
  return grant;
}

/** Returns the last grant that this page got from the access service, or null. */
export const latestGrant = () => latest;

/**
 * Uses the previous page's token until a new grant has arrived, and returns the new grant.
 * @param {Grant} previous
 */
export async function continueGrant(previous) {
  current = { token: Promise.resolve(previous.token), renewAt: Date.now() + RENEW_MS };
  const grant = await fetchGrant(previous.unit);
  current = { ...current, token: Promise.resolve(grant.token) };
  return grant;
}

/**
 * Gets a grant for the person's roles in a unit, and uses its token for all later requests.
 * Without an open role there, the server chooses the unit.
 * @param {string | null} unit
 */
export function renewGrant(unit = pinned?.unit ?? null) {
  const grant = fetchGrant(unit);
  const token = grant.then((newGrant) => newGrant.token);
  current = { token, renewAt: Date.now() + RENEW_MS };
  token.catch(() => discard(token));
  return grant;
}

/**
 * Makes the next request renew the token, unless another token has replaced it already.
 * @param {Promise<string>} token
 */
function discard(token) {
  if (current.token === token) current.renewAt = 0;
}

/** Returns a current token. Parallel requests share one renewal. */
export function getToken() {
  if (Date.now() >= current.renewAt) renewGrant().catch(() => {});
  return current.token;
}

/**
 * Uses a share-link user's token, which is never renewed.
 * @param {string} value
 */
export function useShareLinkToken(value) {
  current = { token: Promise.resolve(value), renewAt: Number.POSITIVE_INFINITY };
}

/**
 * As `request`, with the person's token. It tries once more if the token ran out on the way.
 * @param {Parameters<typeof request>} parts
 */
export async function requestAsPerson(...[path, body, headers, method, timeoutMs]) {
  /** @param {string} value */
  const attempt = (value) => request(path, body, { Authorization: `Bearer ${value}`, ...headers }, method, timeoutMs);
  const used = getToken();
  const value = await used;
  try {
    return await attempt(value);
  } catch (error) {
    if (!(pinned && hasErrorCode(error, "unauthorized"))) throw error;
    discard(used);
    return attempt(await getToken());
  }
}
