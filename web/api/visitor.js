/** What the browser remembers about the visitor of the public pages, and how it forgets a person who is done. */

const HALF_HOUR_MS = 30 * 60_000;
const DAY_MS = 24 * 60 * 60_000;
const MONTH_MS = 30 * DAY_MS;

/**
 * The key of a number that rises each time that a visitor is forgotten. A tab cannot clear another tab's
 * `sessionStorage`, so each value there is stored with this generation (as `turn`), and is invalid once it has risen.
 */
export const GENERATION_KEY = "visitor_turn";
const readGeneration = () => Number(attempt(() => localStorage.getItem(GENERATION_KEY)) ?? 0);

/**
 * A stored value that expires. If the browser blocks storage, it lasts as long as the page.
 * @template Value
 */
export class Memory {
  /**
   * The copy that is used if storage is blocked.
   * @type {string | null}
   */
  json = null;

  /**
   * @param {"localStorage" | "sessionStorage"} storage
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
    const json = attempt(() => window[this.storage].getItem(this.key), this.json);
    const { value = null, until = 0, turn = 0 } = JSON.parse(json ?? "{}");
    const isForgotten = this.storage === "sessionStorage" && turn !== readGeneration();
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
    attempt(() => (json ? window[this.storage].setItem(this.key, json) : window[this.storage].removeItem(this.key)));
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
 * `form` is the petition's id or "joining", and `at` is when that form was confirmed.
 * @typedef {Person & {proof: string, form: string, at: number}} Confirmed
 */

/**
 * What was last typed in this tab.
 * @type {Memory<Person>}
 */
export const typed = new Memory("sessionStorage", "visitor");

/**
 * The e-mail address that this browser has confirmed. All tabs share it, since a mail's link opens a new one.
 * @type {Memory<Confirmed>}
 */
export const confirmed = new Memory("localStorage", "confirmed");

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

/**
 * `isSignedUp` is true if the page knows that a sign-up counts, and `awaitsMail` if a mail will tell.
 * @typedef {{token: string | null, unit: string, title: string, about: string, dates: string[], wantsMail: boolean, isSignedUp?: boolean, awaitsMail?: boolean}} Receipt
 */

/**
 * What this tab has sent, the latest first. A receipt holds no name or number.
 * @type {Memory<Receipt[]>}
 */
export const receipts = new Memory("sessionStorage", "receipts", DAY_MS);

export const visitor = () => typed.read() ?? confirmed.read();

/** Forgets what the visitor has typed and confirmed, in all the browser's tabs. */
export function forgetVisitor() {
  // The tab may also hold a user's token, or the draft of a mailing.
  attempt(() => sessionStorage.clear());
  confirmed.write(null);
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
