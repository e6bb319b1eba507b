/**
 * The lowest layer of the API client: untyped JSON requests to the services, and the errors that they throw. Most
 * screens use the typed `client.js`, which builds on it. The volunteer's page must stay small, so it uses this module
 * directly, and therefore the access token of a volunteer's phone is kept here too.
 */

/** @import { ErrorCode } from "./types.js" */
import { fillNames, language } from "../texts/language.js";
import { programme } from "../texts/programme.js";
import { restoreDemoTexts, translateDemoTexts } from "./demo.js";

const TIMEOUT_MS = 15_000;
/** A large body gets the time that a slow uplink needs. */
const UPLOAD_BYTES_PER_MS = 50;
export const STORED_LANGUAGE = programme.languages[0];

/**
 * The body of a service's refusal, a "problem document" (RFC 9457).
 * @typedef {object} Problem
 * @property {ErrorCode} type The cause, such as "not_found".
 * @property {number} status
 * @property {string} [title]
 * @property {Record<string, {reason: string, start: number, end: number}>} [parts] Where each refused text is at fault.
 * @property {string} [detail]
 * @property {Record<string, string[]>} [errors] English messages, by the name of the invalid field.
 */

/**
 * A service refused the request at `path`, for the cause that `code` names. The status is left out, because it does not
 * tell the cause. `more` has whatever else this kind of problem document contains.
 */
export class ApiError extends Error {
  /**
   * @param {string} path
   * @param {Problem} problem
   * @param {string | null} requestId
   * @param {string | null} [sentJson] The request's body.
   */
  constructor(path, { type, status: _, title, detail, errors = {}, parts = {}, ...more }, requestId, sentJson = null) {
    super(detail ?? title);
    this.path = path;
    this.code = type;
    this.errors = errors;
    this.quotes = quoteParts(parts, sentJson);
    /** @type {Record<string, unknown>} */
    this.more = more;
    this.requestId = requestId;
  }
}

/**
 * Returns the part of each refused text that is at fault, by the API's name for the text, such as `seats.2.title`. The
 * server says only where the part is, because an error must hold no personal data.
 * @param {NonNullable<Problem["parts"]>} parts
 * @param {string | null} sentJson
 */
function quoteParts(parts, sentJson) {
  /** @type {Map<string, {reason: string, quote: string}>} */
  const quotes = new Map();
  for (const [name, { reason, start, end }] of Object.entries(parts)) {
    const text = name.split(".").reduce((value, key) => value?.[key], JSON.parse(sentJson ?? "null"));
    if (typeof text !== "string") continue;
    // The server counts characters, whereas a string's `slice` counts an emoji as two.
    const part = [...text].slice(start, end).join("");
    quotes.set(name, { reason, quote: part.replace(/\s/g, " ").replace(/\p{Cc}/gu, "\ufffd") });
  }
  return quotes;
}

/** The service did not respond, is busy, or crashed on this request. `seconds` is the wait that it asks for. */
export class ServiceUnavailableError extends Error {
  constructor(seconds = 0, isRateLimited = false, isCrash = false) {
    super("unreachable");
    this.seconds = seconds;
    this.isRateLimited = isRateLimited;
    this.isCrash = isCrash;
  }
}

/**
 * Safari 15 lacks `AbortSignal.timeout`.
 * @param {number} ms
 */
function abortAfter(ms) {
  if (AbortSignal.timeout) return AbortSignal.timeout(ms);
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}

/**
 * Returns the successful response, or throws ApiError or ServiceUnavailableError.
 * @param {string} path
 * @param {unknown} [body]
 * @param {Record<string, string>} [headers]
 */
export async function request(path, body, headers = {}, method = body ? "POST" : "GET", timeoutMs = TIMEOUT_MS) {
  const json = body ? JSON.stringify(await restoreDemoTexts(body)) : null;
  return fetchOrFail(path, json, headers, { method }, timeoutMs);
}

/**
 * @param {string} path
 * @param {string | null} json
 * @param {Record<string, string>} headers
 * @param {RequestInit} options
 */
async function fetchOrFail(path, json, headers, options, timeoutMs = TIMEOUT_MS) {
  const uploadMs = Math.floor((json?.length ?? 0) / UPLOAD_BYTES_PER_MS);
  const response = await fetch(path, {
    ...options,
    headers: { "Content-Type": "application/json", ...headers },
    body: json,
    signal: abortAfter(timeoutMs + uploadMs),
    redirect: "error",
  }).catch(throwUnavailable);
  if (response.ok) return response;
  const problem = await response.json().catch(throwUnavailable);
  const isRateLimited = response.status === 429;
  // Without a problem document, the response is from something else, such as a Wi-Fi's sign-in page.
  const isProblemDocument = problem?.status === response.status;
  if (response.status >= 500 || isRateLimited || !isProblemDocument) {
    const waitSeconds = Number(response.headers.get("Retry-After"));
    throw new ServiceUnavailableError(waitSeconds, isRateLimited, isProblemDocument && response.status === 500);
  }
  throw new ApiError(path, problem, response.headers.get("X-Request-Id"), json);
}

/** @returns {never} */
export function throwUnavailable() {
  throw new ServiceUnavailableError();
}

/**
 * Returns the words "The party", or whatever the programme calls its highest level, in a language.
 * The organisation is a tree of units, and its root unit may have these words as its name. Unlike a proper name such
 * as "Skåne", that name is translated.
 * @param {string} nameLanguage
 */
const genericRootName = (nameLanguage) => fillNames("{Party.the}", nameLanguage);

const STORED_ROOT_NAME = genericRootName(STORED_LANGUAGE);

/**
 * Whether a field of a response can hold the root unit's name. That is so for any `unit_name` or `parent_name`, but a
 * plain `name` could be a person's. It counts only beside the root's code, as in `{ code: "SE", name: … }` or
 * `{ unit: "SE", name: … }`.
 * @param {Record<string, unknown>} object
 * @param {string} key
 */
function canHoldRootName(object, key) {
  if (key === "name") return object.code === programme.root || object.unit === programme.root;
  return /(unit|parent)_name$/.test(key);
}

/**
 * A reviver for `JSON.parse`, which translates the root unit's generic name.
 * @this {Record<string, unknown>} The object that has the field.
 * @param {string} key
 * @param {unknown} value
 */
export function translateRootName(key, value) {
  return value === STORED_ROOT_NAME && canHoldRootName(this, key) ? genericRootName(language) : value;
}

/**
 * Parses a JSON response. The reviver runs only if the user's language is not the stored one.
 * @param {Response} response
 * @returns {Promise<any>}
 */
export function parseJsonBody(response, reviver = translateRootName) {
  const parsed = response.text().then((text) => JSON.parse(text, language === STORED_LANGUAGE ? undefined : reviver));
  return parsed.then(translateDemoTexts, throwUnavailable);
}

/**
 * As `request`, but returns the parsed body.
 * @param {Parameters<typeof request>} parts
 */
export const send = async (...parts) => parseJsonBody(await request(...parts));

/**
 * Whether the error is a refusal with one of the codes.
 * @param {unknown} error
 * @param {ErrorCode[]} codes
 */
export const hasErrorCode = (error, ...codes) => error instanceof ApiError && codes.includes(error.code);

/**
 * Whether the access service, which issues the tokens, refused to issue one. The code says why:
 *
 * - "unauthorized": this device has no session.
 * - "access_ended": its access has been withdrawn.
 *
 * The same code from another path proves less, since that request's token may merely have expired.
 * @param {unknown} error
 * @param {"unauthorized" | "access_ended"} code
 */
export const isTokenRefusal = (error, code) =>
  error instanceof ApiError && error.path.endsWith("/token") && error.code === code;

/** A phone's token is valid for ten minutes. */
const RENEW_AFTER_MS = 8 * 60_000;

/**
 * The access token of a volunteer's phone. A volunteer who knocks on doors does not sign in, but opens a link that gives
 * the phone a session. The token of a person who has signed in is in `token.js`.
 */
const phone = { token: "", renewAt: 0 };

export const isTokenDue = () => Date.now() >= phone.renewAt;

export function makeTokenDue() {
  phone.renewAt = 0;
}

/**
 * The renewal that is under way.
 * @type {Promise<Access["TokenResponse"]> | null}
 */
let renewal = null;

/** Returns this phone's session, with a new token. Parallel requests share one renewal. */
export function renewToken() {
  renewal ??= fetchToken().finally(() => {
    renewal = null;
  });
  return renewal;
}

async function fetchToken() {
  const session = await send("/access/token", {});
  // The access service always sends a token, so a response without one is from something else.
  if (!session.token) throw new ServiceUnavailableError();
  phone.token = session.token;
  phone.renewAt = Date.now() + RENEW_AFTER_MS;
  return session;
}

/**
 * As `send`, with the phone's token. `onSession` gets the session whenever the token is renewed.
 * @param {(session: Access["TokenResponse"]) => unknown} onSession
 * @param {Parameters<typeof request>} parts
 */
export async function sendAsPhone(onSession, ...[path, body, headers, method]) {
  if (isTokenDue()) await onSession(await renewToken());
  try {
    return await send(path, body, { Authorization: `Bearer ${phone.token}`, ...headers }, method);
  } catch (error) {
    // The token can expire before `renewAt` if the phone's clock is set back, so let the next request renew it.
    if (hasErrorCode(error, "unauthorized")) makeTokenDue();
    throw error;
  }
}

/**
 * Posts from a page that may be closing. The request outlives the page, but must start at once. So nothing is awaited
 * first: the phone's token is not renewed, and the body is not translated.
 * @param {string} path
 * @param {unknown} body
 */
export async function sendAsPhoneAtOnce(path, body) {
  if (!phone.token) throw new ServiceUnavailableError();
  const headers = { Authorization: `Bearer ${phone.token}` };
  const response = await fetchOrFail(path, JSON.stringify(body), headers, { method: "POST", keepalive: true });
  return parseJsonBody(response);
}

/**
 * Returns a random UUID (version 4), for an id that must not tell when it was made, such as that of something anonymous.
 * Pages without TLS lack `crypto.randomUUID`.
 */
export function randomId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40; // Version 4.
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80; // The standard variant.
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

let lastIdTime = 0;

/**
 * Returns the id of something that a request creates. Like the server's own ids, it begins with the time (version 7),
 * so a list that is sorted by day and then by id shows a day's records in the order in which they were made.
 */
export function newId() {
  lastIdTime = Math.max(Date.now(), lastIdTime + 1);
  const time = lastIdTime.toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomId().slice(15)}`;
}
