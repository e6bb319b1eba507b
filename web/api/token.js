/** The token of the person who has signed in. It lives 45 seconds, so rights end soon after their role. */

import { hasCode, request, send } from "./requests.js";
import { forgetUnsaved } from "./unsaved.js";

const RENEW_MS = 30_000;

/** @typedef {Access["PersonToken"]} Grant A token, with the roles of its holder. */

/** @type {Promise<string>} */
let token = Promise.resolve("");
let renewAt = 0;
/** The grant for which the page was drawn. @type {Grant | null} */
let pinned = null;
/** @type {Grant | null} */
let latest = null;
/** Opening a page counts as a touch. Polling does not, so it cannot keep an idle session open. */
let isTouched = true;

/** By this device's clock: when the session ends unless it is used, and when it was last used. */
export const times = { endsAt: 0, activeAt: 0 };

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

/** From now on, the page reloads if a renewal is for another person or has other rights. @param {Grant} grant */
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
  times.endsAt = Date.now() + Date.parse(grant.ends_at) - Date.parse(grant.now);
  if (isActive) times.activeAt = Date.now();
  if (pinned && rightsOf(grant) !== rightsOf(pinned)) {
    forgetUnsaved();
    location.reload();
    await new Promise(() => {});
  }
  latest = grant;
  return grant;
}

/** Returns the last grant that this page got from access, or null. */
export const latestGrant = () => latest;

/** Signs requests with the previous page's token until a new grant has arrived, and returns the new grant. @param {Grant} previous */
export async function continueGrant(previous) {
  token = Promise.resolve(previous.token);
  renewAt = Date.now() + RENEW_MS;
  const grant = await fetchGrant(previous.unit);
  token = Promise.resolve(grant.token);
  return grant;
}

/**
 * Gets a new token, for the roles in a unit. Without an open role there, the server chooses the unit.
 * @param {string | null} unit
 */
export function renewGrant(unit = pinned?.unit ?? null) {
  const grant = fetchGrant(unit);
  const renewed = grant.then((newGrant) => newGrant.token);
  token = renewed;
  renewAt = Date.now() + RENEW_MS;
  renewed.catch(() => {
    // A reader's token may have taken its place.
    if (token === renewed) renewAt = 0;
  });
  return grant;
}

/** Returns a current token. Parallel requests share one renewal. */
export function getToken() {
  if (Date.now() >= renewAt) renewGrant().catch(() => {});
  return token;
}

/** Signs requests with a token that is never renewed. @param {string} value */
export function useToken(value) {
  token = Promise.resolve(value);
  renewAt = Number.POSITIVE_INFINITY;
}

/**
 * As `request`, with the person's token. It tries once more if the token ran out on the way.
 * @param {Parameters<typeof request>} parts
 */
export async function requestAsPerson(...[path, body, headers, method]) {
  /** @param {string} value */
  const attempt = (value) => request(path, body, { Authorization: `Bearer ${value}`, ...headers }, method);
  const used = getToken();
  const value = await used;
  try {
    return await attempt(value);
  } catch (error) {
    if (!(pinned && hasCode(error, "unauthorized"))) throw error;
    if (used === token) renewAt = 0;
    return attempt(await getToken());
  }
}
