/**
 * Untyped requests to the services. Screens use `client.js`, which builds on them, and a volunteer's phone `sendSigned`.
 *
 * The server stores the programme's built-in texts, such as a template's title, in the programme's first language.
 * `readJson` translates them for the user, and `request` translates them back, so that saving a form leaves them as
 * they were. `toEnglish` and `toStored` do the same for the demo's invented data.
 */

/** @import { ErrorCode } from "./types.js" */
import { fillNames, language } from "../texts/language.js";
import { programme } from "../texts/programme.js";
import { toEnglish, toStored } from "./demo.js";

const TIMEOUT_MS = 15_000;
/** A large body gets the time that a slow uplink needs. */
const UPLOAD_BYTES_PER_MS = 50;
const PAGE_SIZE = 500;

/**
 * A service refused the request at `path`, for the cause that `code` names. The status is left out, because it does not
 * tell the cause. `errors` has the problem's English messages by field, and `more` its other members.
 */
export class ApiError extends Error {
  /**
   * @param {string} path
   * @param {{type: ErrorCode, status: number, title?: string, detail?: string, errors?: Record<string, string[]>}} problem
   * @param {string | null} requestId
   */
  constructor(path, { type, status: _, title, detail, errors = {}, ...more }, requestId) {
    super(detail ?? title);
    this.path = path;
    this.code = type;
    this.errors = errors;
    /** @type {Record<string, unknown>} */
    this.more = more;
    this.requestId = requestId;
  }
}

/** The service did not respond, or is busy. `seconds` is the wait that it asks for. */
export class ServiceUnavailableError extends Error {
  constructor(seconds = 0, isRateLimited = false) {
    super("unreachable");
    this.seconds = seconds;
    this.isRateLimited = isRateLimited;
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
export async function request(path, body, headers = {}, method = body ? "POST" : "GET") {
  const json = body ? JSON.stringify(await toStored(body), restoreBuiltIn) : null;
  return fetchOrFail(path, json, headers, { method });
}

/**
 * @param {string} path
 * @param {string | null} json
 * @param {Record<string, string>} headers
 * @param {RequestInit} options
 */
async function fetchOrFail(path, json, headers, options) {
  const response = await fetch(path, {
    ...options,
    headers: { "Content-Type": "application/json", ...headers },
    body: json,
    signal: abortAfter(TIMEOUT_MS + Math.floor((json?.length ?? 0) / UPLOAD_BYTES_PER_MS)),
    redirect: "error",
  }).catch(unreachable);
  if (response.ok) return response;
  const problem = await response.json().catch(unreachable);
  const isBusy = response.status >= 500 || response.status === 429;
  // Without a problem document, the response is from something else, such as a Wi-Fi's sign-in page.
  if (isBusy || problem?.status !== response.status) {
    throw new ServiceUnavailableError(Number(response.headers.get("Retry-After")), response.status === 429);
  }
  throw new ApiError(path, problem, response.headers.get("X-Request-Id"));
}

/** @returns {never} */
export function unreachable() {
  throw new ServiceUnavailableError();
}

/** A programme may name its top unit just "the party". Unlike a proper name, that is translated. */
const GENERIC_NAME = fillNames("{Party.the}", programme.languages[0]);

const BUILT_IN_FIELD = /^(title|description|purpose)$/;

/**
 * Translates a built-in text. Any other text, such as one that somebody has edited, stays as it is.
 * In a built-in text, `{year}` stands for "2026", or for "2026, Skåne" in the title of a district's annual plan.
 * @param {string} text
 * @param {string} from
 * @param {string} to
 */
function translateBuiltIn(text, from, to) {
  const yearAndUnit = text.match(/\d{4}(, .+$)?/)?.[0] ?? "";
  const fill = (/** @type {string | undefined} */ template) => template?.replace("{year}", yearAndUnit);
  const translations = programme.built_in?.find((byLanguage) => fill(byLanguage[from]) === text);
  return fill(translations?.[to]) ?? text;
}

/**
 * The replacer for `JSON.stringify`, which undoes `translateField`.
 * @type {(key: string, value: unknown) => unknown}
 */
const restoreBuiltIn = (key, value) =>
  typeof value === "string" && BUILT_IN_FIELD.test(key)
    ? translateBuiltIn(value, language, programme.languages[0])
    : value;

/**
 * The reviver for `JSON.parse`, which translates built-in texts and the top unit's generic name.
 * @this {Record<string, unknown>} The object that has the field.
 * @param {string} key
 * @param {unknown} value
 */
function translateField(key, value) {
  if (!value || typeof value !== "string") return value;
  if (BUILT_IN_FIELD.test(key)) return translateBuiltIn(value, programme.languages[0], language);
  if (value !== GENERIC_NAME) return value;
  const describesRoot = [this.code, this.unit].includes(programme.root);
  const isUnitName = key === "name" ? describesRoot : /(unit|parent)_name$/.test(key);
  return isUnitName ? fillNames("{Party.the}") : value;
}

/**
 * Parses a JSON response, and translates its built-in texts unless they are already in the user's language.
 * @param {Response} response
 */
export const parseJsonBody = (response) =>
  response
    .text()
    .then((text) => JSON.parse(text, language === programme.languages[0] ? undefined : translateField))
    .then(toEnglish, unreachable);

/**
 * As `request`, but returns the parsed body.
 * @param {Parameters<typeof request>} parts
 */
export const send = async (...parts) => parseJsonBody(await request(...parts));

/**
 * Returns a list with the `items` of all its pages.
 * @param {string} path
 * @param {(path: string) => Promise<any>} read
 */
export async function readAll(path, read = send) {
  const first = `${path}${path.includes("?") ? "&" : "?"}limit=${PAGE_SIZE}`;
  const list = await read(first);
  while (list.next) {
    const page = await read(`${first}&cursor=${encodeURIComponent(list.next)}`);
    list.items.push(...page.items);
    list.next = page.next;
  }
  return list;
}

/**
 * Whether the error is a refusal with one of the codes.
 * @param {unknown} error
 * @param {ErrorCode[]} codes
 */
export const hasErrorCode = (error, ...codes) => error instanceof ApiError && codes.includes(error.code);

/**
 * Whether the error means that this device has no session, or has lost its access.
 * @param {unknown} error
 * @param {"unauthorized" | "access_ended"} code
 */
export const isAboutSession = (error, code) =>
  error instanceof ApiError && error.path.endsWith("/token") && error.code === code;

/** A phone's token is valid for ten minutes. */
const RENEW_AFTER_MS = 8 * 60_000;

/** The access token of a phone that has joined a canvass. A person's token is in `token.js`. */
const phone = { token: "", renewAt: 0 };

export const isTokenDue = () => Date.now() >= phone.renewAt;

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
  // Access always sends a token, so something else has answered.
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
export async function sendSigned(onSession, ...[path, body, headers, method]) {
  if (isTokenDue()) await onSession(await renewToken());
  try {
    return await send(path, body, { Authorization: `Bearer ${phone.token}`, ...headers }, method);
  } catch (error) {
    // The token can expire before `renewAt` if the phone's clock is set back, so let the next request renew it.
    if (hasErrorCode(error, "unauthorized")) phone.renewAt = 0;
    throw error;
  }
}

/**
 * Posts from a page that may be closing. The request starts at once, with the token that the phone has, and outlives the page.
 * @param {string} path
 * @param {unknown} body
 */
export async function sendSignedAtOnce(path, body) {
  if (!phone.token) throw new ServiceUnavailableError();
  const headers = { Authorization: `Bearer ${phone.token}` };
  return parseJsonBody(await fetchOrFail(path, JSON.stringify(body), headers, { method: "POST", keepalive: true }));
}

/** Returns a random UUID. Pages without TLS lack `crypto.randomUUID`. */
export function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = ((bytes[6] ?? 0) & 15) | 64;
  bytes[8] = ((bytes[8] ?? 0) & 63) | 128;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
