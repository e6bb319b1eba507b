/** Who uses the page. A session is this device's, or that of a token in the address. */

/** @import { OfficerRoute, Session, Unit } from "./types.js" */
import { get } from "../api/client.js";
import { ApiError, isAboutSession, renewToken, send, useToken } from "../api/requests.js";

export const PARTY = "SE";

/** @param {string} code */
export const getUnit = (code) => get("/access/unit-tree/{code}", { path: { code } });

/**
 * Returns the token's claims. Only the services verify them.
 * @param {string} token
 * @returns {{scope: string, unit: string}}
 */
const claimsOf = (token) => JSON.parse(atob((token.split(".")[1] ?? "").replace(/-/g, "+").replace(/_/g, "/")));

/** Moves the token of `samtal goals --link` out of the address, so that it is not copied with it. */
function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token === null) return;
  history.replaceState(null, "", location.pathname + location.search);
  sessionStorage.setItem("token", token.replace(/[^\w-]+$/, ""));
}

/** @returns {Promise<Session | null>} */
async function readerSession() {
  const token = sessionStorage.getItem("token");
  if (!token) return null;
  try {
    useToken(token, Number.POSITIVE_INFINITY);
    return { role: "reader", unit: await getUnit(claimsOf(token).unit), scopes: ["metrics:read"], subject: "" };
  } catch (error) {
    if (!(error instanceof ApiError || error instanceof SyntaxError || error instanceof DOMException)) throw error;
    sessionStorage.removeItem("token");
    return null;
  }
}

/**
 * Returns the session, or null if there is none.
 * The device's own session comes first, since anybody can send a link with a token.
 * @returns {Promise<Session | null>}
 */
export async function openSession() {
  takeToken();
  try {
    const { role, unit, unit_name, unit_kind, subject, token } = await renewToken();
    return {
      role: /** @type {Session["role"]} */ (role),
      unit: { code: unit, name: unit_name, kind: /** @type {Unit["kind"]} */ (unit_kind) },
      scopes: claimsOf(token).scope.split(" "),
      subject,
    };
  } catch (error) {
    if (isAboutSession(error, 401)) return readerSession();
    throw error;
  }
}

/**
 * @param {Session} session
 * @param {OfficerRoute} route
 */
export const canOpen = (session, route) =>
  session.scopes.includes(route.scope) && (!route.isPartyWide || session.unit.code === PARTY);

/** Opens the page for signing in, which leads back here. */
export function goToStart() {
  const here = location.pathname + location.search;
  location.replace(`/start${here === "/" ? "" : `?next=${encodeURIComponent(here)}`}${location.hash}`);
}

/** The browser's other tabs have tokens of their own, and may show names. */
const signOuts = new BroadcastChannel("sign-out");
signOuts.onmessage = () => document.querySelector(".office") && location.replace("/start");

export async function signOut() {
  sessionStorage.removeItem("token");
  await send("/access/leave", {});
  signOuts.postMessage(null);
  location.replace("/start");
}
