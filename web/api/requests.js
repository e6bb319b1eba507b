/** Requests to the services. No answer, and one that is not theirs, count as no coverage. */

const TIMEOUT_MS = 15_000;
const PAGE_SIZE = 500;
const TOKEN_LIFE_MS = 8 * 60_000;

/** A service refused the request at `path`. `more` has what else its answer says. */
export class Refusal extends Error {
  constructor(path, { status, title, detail, errors = {}, ...more }, requestId) {
    super(detail ?? title);
    Object.assign(this, { path, status, errors, more, requestId });
  }
}

/** Nobody answered, or the service is busy. `seconds` is the time that it asks to wait. */
export class NoCoverage extends Error {
  constructor(seconds = 0, isOften = false) {
    super("no coverage");
    Object.assign(this, { seconds, isOften });
  }
}

const TOKEN_PATH = "/access/token";

let token = null;
let renewAt = 0;

/** The answer to a GET, or with a body to a POST or another method; raises Refusal or NoCoverage. */
export async function send(path, body, headers = {}, method = body ? "POST" : "GET") {
  let response, answer;
  try {
    response = await fetch(path, {
      method,
      headers: { "Content-Type": "application/json", ...headers },
      body: body && JSON.stringify(body),
      signal: AbortSignal.timeout(TIMEOUT_MS),
      redirect: "error",
    });
    answer = await response.json();
  } catch {
    throw new NoCoverage();
  }
  if (response.ok) return answer;
  const isBusy = response.status >= 500 || response.status === 429;
  // Not a problem document, so not from the services: the Wi-Fi wants a sign-in.
  if (isBusy || answer?.status !== response.status) throw new NoCoverage(Number(response.headers.get("Retry-After")), response.status === 429);
  throw new Refusal(path, answer, response.headers.get("X-Request-Id"));
}

/** A list with the `items` of all its pages. `read` is `send`, or another function that gets a path. */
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

/** The session of this device, with a new token. It stays in memory. */
export async function renewToken() {
  const session = await send(TOKEN_PATH, {});
  if (!session.token) throw new NoCoverage();
  token = session.token;
  renewAt = Date.now() + TOKEN_LIFE_MS;
  return session;
}

/** Whether the error means that this device has no session (401), or lost its access (403). */
export const isAboutSession = (error, status) => error.path === TOKEN_PATH && error.status === status;

/** As `send`, with a token. `onSession` gets the session whenever the token is renewed. */
export async function sendSigned(onSession, path, body, headers = {}, method = undefined) {
  if (Date.now() >= renewAt) await onSession(await renewToken());
  try {
    return await send(path, body, { Authorization: `Bearer ${token}`, ...headers }, method);
  } catch (error) {
    // The phone's clock may have been set since.
    if (error.status === 401) renewAt = 0;
    throw error;
  }
}

/** A random UUID, also where `crypto.randomUUID` is missing: on pages without TLS. */
export function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 15) | 64;
  bytes[8] = (bytes[8] & 63) | 128;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
