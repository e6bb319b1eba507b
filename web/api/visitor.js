/** What the browser remembers about the visitor of the public pages, and how it forgets a person who is done. */

const MINUTE_MS = 60_000;
const HALF_HOUR_MS = 30 * MINUTE_MS;
const DAY_MS = 24 * 60 * MINUTE_MS;
const MONTH_MS = 30 * DAY_MS;

/**
 * The key of a number that rises each time that a visitor is forgotten. A tab cannot clear another tab's
 * `sessionStorage`, so each value there is stored with this generation (as `turn`), and is invalid once it has risen.
 */
export const GENERATION_KEY = "visitor_turn";
const readGeneration = () => Number(attempt(() => localStorage.getItem(GENERATION_KEY)) ?? 0);

/**
 * A value that expires. Without a storage, or if the browser blocks it, the value lasts as long as the page.
 * @template Value
 */
export class Memory {
  /**
   * The copy that is used without a storage.
   * @type {string | null}
   */
  json = null;

  /**
   * @param {"localStorage" | "sessionStorage" | null} storage
   * @param {string} key
   */
  constructor(storage, key, lifetimeMs = HALF_HOUR_MS) {
    this.storage = storage;
    this.key = key;
    this.lifetimeMs = lifetimeMs;
  }

  /**
   * Returns the value, or null. An expired or forgotten value is deleted.
   * @returns {Value | null}
   */
  read() {
    const { storage, key } = this;
    const json = storage ? attempt(() => window[storage].getItem(key), this.json) : this.json;
    const { value = null, until = 0, turn = 0 } = JSON.parse(json ?? "{}");
    const isForgotten = storage !== "localStorage" && turn !== readGeneration();
    if (Date.now() < until && !isForgotten) return value;
    this.write(null);
    return null;
  }

  /**
   * Stores a value and returns it. Null deletes what is stored.
   * @param {Value | null} value
   */
  write(value) {
    const json =
      value === null ? null : JSON.stringify({ value, until: Date.now() + this.lifetimeMs, turn: readGeneration() });
    this.json = json;
    const { storage, key } = this;
    if (storage) attempt(() => (json ? window[storage].setItem(key, json) : window[storage].removeItem(key)));
    return value;
  }
}

/**
 * Returns the result of using a storage, or `fallback` if it is blocked.
 * @type {<T>(use: () => T, fallback?: T) => T | undefined}
 */
export function attempt(use, fallback) {
  try {
    return use();
  } catch {
    return fallback;
  }
}

/** @typedef {{name: string, email: string | null, phone?: string | null | undefined}} Person */
/**
 * A person who has entered a mailed code. `proof` is the server's token that spares their next form a new code.
 * `form` is the petition's id or "joining".
 * @typedef {Person & {proof: string, form: string}} Confirmed
 */

/**
 * What was last typed. Only this page has it, because the next visitor may use the same browser and tab.
 * @type {Memory<Person>}
 */
export const typed = new Memory(null, "visitor");

/**
 * The e-mail address that the visitor has confirmed. Only this page has it too.
 * @type {Memory<Confirmed>}
 */
export const confirmed = new Memory(null, "confirmed");

/**
 * The token of the visitor's latest sign-up or request for a call, which links that request to them if they join.
 * @type {Memory<string>}
 */
export const requestToken = new Memory(null, "request_token", DAY_MS);

/**
 * `typed`, `confirmed` and `requestToken` on their way to the next page.
 * @type {Memory<[Person | null, Confirmed | null, string | null]>}
 */
const carried = new Memory("sessionStorage", "carried", MINUTE_MS);

/** Lets the next page use the visitor's details. Call it when they follow a link that a thank-you offers. */
export function carryVisitor() {
  carried.write([typed.read(), confirmed.read(), requestToken.read()]);
}

/** Takes over the details that the previous page has carried here, and deletes them from the storage. */
export function receiveVisitor() {
  const [person = null, confirmation = null, token = null] = carried.read() ?? [];
  carried.write(null);
  typed.write(person);
  confirmed.write(confirmation);
  requestToken.write(token);
}

export const CONFIRMED_KEY = "confirmed";

/**
 * Tells the other open tabs of a confirmation, by a `storage` event. Nothing stays in the storage.
 * @param {Confirmed} confirmation
 */
export function announceConfirmed(confirmation) {
  attempt(() => localStorage.setItem(CONFIRMED_KEY, JSON.stringify(confirmation)));
  attempt(() => localStorage.removeItem(CONFIRMED_KEY));
}

/**
 * The token of the member whose link brought the visitor, who may join days later.
 * @type {Memory<string>}
 */
export const via = new Memory("localStorage", "via", MONTH_MS);

/**
 * The id of the conversation at the door that brought the visitor.
 * @type {Memory<string>}
 */
export const conversation = new Memory("sessionStorage", "conversation", MONTH_MS);

/**
 * Whether joining has signed somebody in on this browser.
 * @type {Memory<boolean>}
 */
export const isSignedIn = new Memory("localStorage", "joined", 3 * MONTH_MS);

export const visitor = () => typed.read() ?? confirmed.read();

/** Forgets what the visitor has typed and confirmed, in all the browser's tabs. */
export function forgetVisitor() {
  // The tab may also hold a user's token, or the draft of a mailing.
  attempt(() => sessionStorage.clear());
  via.write(null);
  attempt(() => localStorage.setItem(GENERATION_KEY, String(readGeneration() + 1)));
}

/**
 * Tells the browser's other tabs of a sign-out, because they have tokens of their own and may show names.
 * Safari before 15.4 has no channel, but it cannot run the screens that show names either.
 */
export const signOutChannel = attempt(() => window.BroadcastChannel && new BroadcastChannel("sign-out"));

/** Forgets the person whose session has ended, in all the browser's tabs. */
export function forgetPerson() {
  forgetVisitor();
  isSignedIn.write(null);
  // The next person must answer for themselves.
  attempt(() => localStorage.removeItem("own_device"));
  signOutChannel?.postMessage(null);
}
