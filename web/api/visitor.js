/** What the browser remembers about the visitor of the public pages, and how it forgets a person who is done. */

const HALF_HOUR_MS = 30 * 60_000;
const DAY_MS = 24 * 60 * 60_000;
const MONTH_MS = 30 * DAY_MS;

/** The key under which the browser counts its visitors. A tab cannot clear another's storage, so each checks this number. */
export const TURN = "visitor_turn";
const readTurn = () => Number(attempt(() => localStorage.getItem(TURN)) ?? 0);

/** A stored value that expires. If the browser blocks storage, it lasts as long as the page. @template Value */
export class Memory {
  /** @type {string | null} */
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

  /** @returns {Value | null} */
  read() {
    const json = attempt(() => window[this.storage].getItem(this.key), this.json);
    const { value = null, until = 0, turn = 0 } = JSON.parse(json ?? "{}");
    const isForgotten = this.storage === "sessionStorage" && turn !== readTurn();
    return Date.now() < until && !isForgotten ? value : this.write(null);
  }

  /** Stores a value and returns it. Null deletes what is stored. @param {Value | null} value */
  write(value) {
    const json =
      value === null ? null : JSON.stringify({ value, until: Date.now() + this.lifetimeMs, turn: readTurn() });
    this.json = json;
    attempt(() => (json ? window[this.storage].setItem(this.key, json) : window[this.storage].removeItem(this.key)));
    return value;
  }
}

/** Returns the result of using a storage, or `fallback` if it is blocked. @type {<T>(use: () => T, fallback?: T) => T | undefined} */
export function attempt(use, fallback) {
  try {
    return use();
  } catch {
    return fallback;
  }
}

/** @typedef {{name: string, email: string | null, phone?: string | null | undefined}} Person */
/** @typedef {Person & {proof: string, form: string, at: number}} Confirmed */

/** What was last typed in this tab. @type {Memory<Person>} */
export const typed = new Memory("sessionStorage", "visitor");

/** The address that this browser has confirmed. All tabs share it, since a mail's link opens a new one. @type {Memory<Confirmed>} */
export const confirmed = new Memory("localStorage", "confirmed");

/** The token of the member whose link brought the visitor, who may join days later. @type {Memory<string>} */
export const via = new Memory("localStorage", "via", MONTH_MS);

/** The id of the conversation at the door that brought the visitor. @type {Memory<string>} */
export const conversation = new Memory("sessionStorage", "conversation", MONTH_MS);

/** Whether joining has signed somebody in on this browser. @type {Memory<boolean>} */
export const isSignedIn = new Memory("localStorage", "joined", 3 * MONTH_MS);

/** @typedef {{token: string | null, unit: string, title: string, about: string, dates: string[], wantsMail: boolean}} Receipt */

/** What this tab has sent, the latest first. A receipt holds no name or number. @type {Memory<Receipt[]>} */
export const receipts = new Memory("sessionStorage", "receipts", DAY_MS);

export const visitor = () => typed.read() ?? confirmed.read();

/** Forgets what the visitor has typed and confirmed, in all the browser's tabs. */
export function forgetVisitor() {
  // The tab may also hold a reader's token, or the draft of a mailing.
  attempt(() => sessionStorage.clear());
  confirmed.write(null);
  via.write(null);
  attempt(() => localStorage.setItem(TURN, String(readTurn() + 1)));
}

/** The browser's other tabs have tokens of their own, and may show names. Safari before 15.4 has no channel, but also shows no such page. */
export const signOuts = attempt(() => window.BroadcastChannel && new BroadcastChannel("sign-out"));

/** Forgets the person whose session has ended, in all the browser's tabs. */
export function forgetPerson() {
  forgetVisitor();
  isSignedIn.write(null);
  // The next person must answer for themselves.
  attempt(() => localStorage.removeItem("own_device"));
  signOuts?.postMessage(null);
}
