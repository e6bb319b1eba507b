/**
 * What happens when a write gets no answer. The page then cannot know whether the request or only its response was lost,
 * and it cannot find out by reading, because the read could overtake the write. So it repeats the request unchanged.
 * Every route answers a repetition as it answered the first request, and has its effect only once.
 *
 * An action is a function that a form, a button or an undo runs, and an `Attempt` is one run of it. An action needs no
 * code for a lost answer, because its attempt pauses it inside the write:
 *
 *     const attempt = new Attempt(async () => (await post("/campaign/campaigns", { body })).name, { onSettled });
 *     await attempt.proceed(); // No answer comes. This throws, while `post` goes on waiting.
 *     await attempt.proceed(); // The request is sent again, `post` returns, and this returns the name.
 *
 * A paused attempt is settled before its service gets another write from this page, so that writes keep their order.
 */

import { hasErrorCode, ServiceUnavailableError } from "./requests.js";

/**
 * @typedef {object} Write
 * @property {string} method
 * @property {string} url
 * @property {unknown} body
 * @property {() => Promise<unknown>} send Sends the same request each time.
 */

/**
 * @template T
 * @typedef {object} AttemptOptions
 * @property {(outcome: PromiseSettledResult<T>) => void} onSettled Tells the user what became of the attempt, if it was
 *   settled on behalf of something else.
 * @property {boolean} [isButton] A button that is pressed again asks for the same thing. A form that is begun again asks
 *   for another, even with the same values.
 */

/**
 * The attempts that are running, the latest last. A write belongs to the latest.
 * @type {Attempt<any>[]}
 */
let running = [];

/**
 * The write that each service has not answered, by the service's name. `meaning` is what `meaningOf` returns.
 * @type {Map<string, {attempt: Attempt<any>, meaning: string}>}
 */
const unanswered = new Map();

export const hasUnansweredWrite = () => unanswered.size > 0;

/**
 * Describes a request without its new ids, in which two presses of one button differ.
 * @param {Write} write
 */
const meaningOf = ({ method, url, body }) =>
  JSON.stringify([method, url, body], (key, value) => (key === "id" ? undefined : value));

/**
 * Whether it is still unknown, after this error, if the write is stored.
 * @param {unknown} error
 * @param {boolean} isRepetition
 */
function leavesOutcomeUnknown(error, isRepetition) {
  const isUnavailable = error instanceof ServiceUnavailableError;
  if (!isRepetition) return isUnavailable && !error.isRateLimited;
  // A request that always crashes its route is given up, or it would hold up the service's other writes for ever.
  if (isUnavailable) return !error.isCrash;
  return hasErrorCode(error, "unauthorized", "confirmation_needed");
}

/** @template T */
export class Attempt {
  /**
   * Starts the action or, if it is paused, sends its request again.
   * @type {(() => void) | null}
   */
  #resume;
  /** @type {Promise<T>} */
  #result;
  /**
   * Rejects the latest call of `proceed`.
   * @type {(error: unknown) => void}
   */
  #interrupt = () => {};
  /** @type {Promise<T> | null} */
  #progress = null;
  #options;

  /**
   * @param {() => Promise<T>} action
   * @param {AttemptOptions<T>} options
   */
  constructor(action, options) {
    this.#options = options;
    this.#resume = null;
    this.#result = this.#untilResumed().then(action);
  }

  /** Whether it waits for `proceed`. */
  get isPaused() {
    return this.#resume !== null;
  }

  /**
   * Runs the action until it ends or pauses. Returns its result, or throws its error or the cause of the pause.
   * @returns {Promise<T>}
   */
  proceed() {
    const resume = this.#resume;
    if (!resume) return this.#progress ?? this.#result;
    this.#resume = null;
    running.push(this);
    /** @type {Promise<never>} */
    const paused = new Promise((_, reject) => (this.#interrupt = reject));
    this.#progress = Promise.race([this.#result, paused]).finally(() => {
      running = running.filter((attempt) => attempt !== this);
    });
    resume();
    return this.#progress;
  }

  /** As `proceed`, on behalf of something else. It throws only if there is still no answer. */
  async settle() {
    const isAlreadyProceeding = !this.isPaused;
    const [outcome] = await Promise.allSettled([this.proceed()]);
    if (outcome.status === "rejected" && this.isPaused) throw outcome.reason;
    if (!isAlreadyProceeding) this.#options.onSettled(outcome);
  }

  /** @returns {Promise<void>} */
  #untilResumed() {
    return new Promise((resolve) => (this.#resume = resolve));
  }

  /** @param {unknown} cause */
  #pause(cause) {
    this.#interrupt(cause);
    return this.#untilResumed();
  }

  /**
   * Sends one of the action's writes, and returns its answer, however many repetitions that takes.
   * @param {Write} write
   */
  async send(write) {
    const [, service = ""] = write.url.split("/");
    const meaning = meaningOf(write);
    const earlier = unanswered.get(service);
    const isAskedAgain = earlier?.meaning === meaning;
    if (isAskedAgain && this.#options.isButton && earlier.attempt.#options.isButton)
      throw new PressedAgain(earlier.attempt);
    await earlier?.attempt.settle();

    for (let isRepetition = false; ; isRepetition = true) {
      const [outcome] = await Promise.allSettled([write.send()]);
      if (outcome.status === "rejected" && leavesOutcomeUnknown(outcome.reason, isRepetition)) {
        unanswered.set(service, { attempt: this, meaning });
        await this.#pause(outcome.reason);
        continue;
      }
      if (unanswered.get(service)?.attempt === this) unanswered.delete(service);
      if (outcome.status === "fulfilled") return outcome.value;
      const wasDeletedByFirst = isRepetition && write.method === "DELETE" && hasErrorCode(outcome.reason, "not_found");
      if (wasDeletedByFirst) return null;
      throw outcome.reason;
    }
  }
}

/** Ends a button's action whose write is the unanswered write of an `earlier` press. That attempt goes on instead. */
export class PressedAgain extends Error {
  /** @param {Attempt<any>} earlier */
  constructor(earlier) {
    super("pressed again");
    this.earlier = earlier;
  }
}

/**
 * Sends a write as part of the running action. Outside an action, it throws like a read if there is no answer.
 * @param {Write} write
 */
export const sendWrite = (write) => running.at(-1)?.send(write) ?? write.send();

/** Repeats the unanswered writes. One that still gets no answer stays paused. */
export const settleAttempts = () => Promise.allSettled([...unanswered.values()].map(({ attempt }) => attempt.settle()));
