/** What the page has observed. `sending.js` and `watching.js` change it, and the views render it. */

/** @import { Content } from "../../types.js" */

/** The three core events. `idField` is the field of the event's data that has the request's id. */
export const LANES = /** @type {const} */ ([
  { service: "membership", event: "member_joined", idField: "member_id", goal: "members_recruited", icon: "user-plus" },
  {
    service: "campaign",
    event: "conversation_logged",
    idField: "conversation_id",
    goal: "conversations",
    icon: "messages-square",
  },
  {
    service: "training",
    event: "course_completed",
    idField: "completion_id",
    goal: "courses_completed",
    icon: "graduation-cap",
  },
]);

/** @typedef {typeof LANES[number]} Lane */

/**
 * One event's way from the request to the counters. The times are values of `performance.now()`.
 * @typedef {object} Trace
 * @property {Lane} lane
 * @property {"sending" | "failed" | "stored" | "published" | "counted"} step The last step that was observed.
 * @property {string} [id] The request's id, which is missing if the event was caused elsewhere.
 * @property {{path: string, body: object}} [request]
 * @property {boolean} [isRepeated] Whether the service has recognised the request as a repetition.
 * @property {boolean} [isKnownUnhandled] Whether metrics has answered, and had not handled the event.
 * @property {Campaign["FeedEvent"]} [event]
 * @property {number} [sentAt]
 * @property {number} [publishedAt]
 * @property {number} [countedAt]
 */

/** @typedef {Trace & {event: Campaign["FeedEvent"], publishedAt: number}} Published */

export const state = {
  /**
   * This page's requests whose events have not been seen yet, by id.
   * @type {Map<unknown, Trace>}
   */
  expected: new Map(),
  /**
   * The latest events, with the newest first.
   * @type {Published[]}
   */
  latest: [],
  /**
   * The list as it was when the visitor paused it, or null while it is live.
   * @type {Published[] | null}
   */
  pausedList: null,
  /** @type {Trace | null} */
  selected: null,
  /**
   * The goal boards of the branch, the district and the party.
   * @type {Metrics["ScoreboardResponse"][]}
   */
  scoreboards: [],
  /**
   * The goal boards before the latest click, or before the latest event from elsewhere.
   * @type {Metrics["ScoreboardResponse"][]}
   */
  baselineScoreboards: [],
  /**
   * The goal boards when an event was last confirmed as counted.
   * @type {Metrics["ScoreboardResponse"][]}
   */
  scoreboardsAtLastCount: [],
  /** @type {Map<unknown, string>} */
  unitNames: new Map(),
  /**
   * The services that did not answer when they were last asked.
   * @type {Set<string>}
   */
  away: new Set(),
  /**
   * Why requests have failed since the page last had nothing to send.
   * @type {Content[]}
   */
  failures: [],
  /** The number of requests that are being sent, or are waiting for their turn. */
  queued: 0,
  /** False once the server has turned out not to be a local demo, which alone hands out tokens. */
  isLocal: true,
};
