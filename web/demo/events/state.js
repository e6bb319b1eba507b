/**
 * The state of the demo's page "Watch an event being counted". A visitor presses a button, and watches the steps by which
 * one request comes to move a counter:
 *
 *     sending      the request is on its way to a service, such as membership
 *     stored       the service has saved it, and has responded (otherwise the step is "failed")
 *     published    the resulting event is in the service's feed, which is the list of its events that others read
 *     counted      the service metrics has handled the event, and so has counted it towards a goal
 *
 * The page draws one row, or lane, for each of three kinds of event. A trace records how far one event has come.
 * A scoreboard has the values of one unit's goals, and the counters show these values.
 *
 * `sending.js` and `watching.js` change the state, and the views render it.
 */

/** @import { Content } from "../../types.js" */

/** `idField` is the field of the event's data that repeats the request's id. `goal` is the key of the goal that it moves. */
export const LANES = /** @type {const} */ ([
  {
    service: "membership",
    eventName: "member_joined",
    idField: "member_id",
    goal: "members_recruited",
    icon: "user-plus",
  },
  {
    service: "campaign",
    eventName: "conversation_logged",
    idField: "conversation_id",
    goal: "conversations",
    icon: "messages-square",
  },
  {
    service: "training",
    eventName: "course_completed",
    idField: "completion_id",
    goal: "courses_completed",
    icon: "graduation-cap",
  },
]);

/** @typedef {typeof LANES[number]} Lane */
/** @typedef {Metrics["ScoreboardResponse"]} Scoreboard */

/**
 * The times are values of `performance.now()`.
 *
 * @typedef {object} Trace
 * @property {Lane} lane
 * @property {"sending" | "failed" | "stored" | "published" | "counted"} step The last step that the page has observed.
 * @property {string} [id] The request's id. It is missing if the event was caused elsewhere, such as in a terminal.
 * @property {{path: string, body: object}} [request] What was sent. The visitor can read it, and send it again.
 * @property {boolean} [isRepeated] Whether it was sent again, and the service recognised its id and changed nothing.
 * @property {boolean} [isKnownUncounted] Whether the page has asked metrics about the event, and found it not yet
 *   counted. Only then does the list say so, since otherwise every new event would flash that note.
 * @property {Campaign["FeedEvent"]} [event] The event as the feed has it. All services' feeds have this type.
 * @property {number} [sentAt]
 * @property {number} [seenAt] When the page saw the event in the feed.
 * @property {number} [countedAt] When the page learnt that the event was counted.
 */

/** @typedef {Trace & {event: Campaign["FeedEvent"], seenAt: number}} PublishedTrace */

export const state = {
  /**
   * The traces of this page's requests whose events have not been seen yet, by the request's id.
   *
   * @type {Map<unknown, Trace>}
   */
  awaitedTraces: new Map(),
  /**
   * The list "Latest events", with the newest first.
   *
   * @type {PublishedTrace[]}
   */
  latestTraces: [],
  /**
   * That list as it was when the visitor pressed "Pause", or null while it is live.
   *
   * @type {PublishedTrace[] | null}
   */
  pausedTraces: null,
  /**
   * The trace whose steps and details the page shows.
   *
   * @type {Trace | null}
   */
  selected: null,
  /**
   * The latest scoreboards of three units: a local branch, its district and the whole party.
   *
   * @type {Scoreboard[]}
   */
  scoreboards: [],
  /**
   * Earlier scoreboards, with which each counter compares to show its rise, such as "+1". After a click, they are the
   * scoreboards from just before it. After an event from elsewhere, they are `scoreboardsAtLastCount`.
   *
   * @type {Scoreboard[]}
   */
  baselineScoreboards: [],
  /**
   * The scoreboards from when a trace last reached "counted". By the time that the page sees an event from elsewhere,
   * `scoreboards` may include it already, so only these older ones can show the rise.
   *
   * @type {Scoreboard[]}
   */
  scoreboardsAtLastCount: [],
  /**
   * The units' names, by their codes.
   *
   * @type {Map<unknown, string>}
   */
  unitNames: new Map(),
  /**
   * The services whose latest poll failed.
   *
   * @type {Set<string>}
   */
  unavailableServices: new Set(),
  /**
   * Why requests have failed since the page last had nothing to send.
   *
   * @type {Content[]}
   */
  failures: [],
  /** The number of requests that are being sent, or are waiting for their turn. */
  unfinishedRequests: 0,
  /** The page needs a token that only a demo on the visitor's own computer hands out. False once that is refused. */
  isLocal: true,
};
