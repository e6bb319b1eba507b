/**
 * The reducer for the *log*, which is all that a volunteer's phone stores about their door-knocking:
 *
 *     queue              entries that the server has not answered yet. An entry's `body` is a *report* (of one door, or
 *                        of conversations away from doors) or a *void*, which cancels an earlier report. Its
 *                        `conversations` is what it adds to the count of its `day`.
 *     day, count         the number of conversations that the server has confirmed for that day
 *     area               the doors that are assigned to the volunteer. `area.doors` is how many have been knocked on.
 *                        In the mode "visits" a report names its door. In the mode "tally" doors are only counted.
 *     last               the last *tap*: a press of a button that made one or more reports. Only this tap can be
 *                        undone. `ids` are its reports, and the first of them also identifies the tap.
 *     arena              where the volunteer last talked to people, such as "workplace", for the form to preselect
 *     voided             by day, how many conversations an officer had voided when the server last said
 *     refused, remarks   notices about entries that the server rejected. See `noteRejection`.
 *
 * A *change* is plain data, such as `{type: "select", door: "1.2.1"}`, so it can be applied to whatever log is stored
 * by then. If another tab has meanwhile changed what a tap or an undo was based on, the change is ignored. The id of
 * its report or void is then put in `log.ignoredId`, by which the caller knows to tell the volunteer.
 *
 * The server may have received an entry whose response was lost, so an undo cannot just delete it, but queues a void.
 * The exception is the last tap: until it `isSent`, it has not left the phone, and can be edited or deleted.
 */

/** @import { Area, Cause, Change, Changes, DoorState, Entry, Log, Remark, Result, Tap } from "./types.js" */

/** @type {Log} */
export const EMPTY_LOG = {
  queue: [],
  day: "",
  count: 0,
  last: null,
  area: null,
  refused: [],
  remarks: [],
  applied: [],
};

/** The fields that make a log forget the volunteer's choices, and make the page ask for an area by itself again. */
export const NEW_EVENING = {
  last: null,
  arena: undefined,
  areaRequest: undefined,
  hasAsked: false,
  askedAt: undefined,
};

const REMEMBERED_CHANGES = 100;

/**
 * @template Value
 * @param {Value} value
 * @returns {Value}
 */
const deepCopy = (value) => JSON.parse(JSON.stringify(value));

/**
 * Returns the log after a change. A write that seemed to fail may have succeeded, so a change can come twice.
 * `log.applied` has the ids of the latest changes, so that it takes effect only once.
 * @param {Log} log
 * @param {Change & {id: string}} change
 */
export function applyChange(log, change) {
  if (log.applied.includes(change.id)) return log;
  const newLog = deepCopy(log);
  newLog.applied = [...log.applied, change.id].slice(-REMEMBERED_CHANGES);
  const rule = /** @type {(log: Log, change: Change) => void} */ (RULES[change.type]);
  rule(newLog, deepCopy(change));
  return newLog;
}

/**
 * Returns the conversations of a day: those that the server has confirmed, plus those in the queue.
 * @param {Log} log
 * @param {string} day
 */
export function countOn(log, day) {
  let count = log.day === day ? log.count : 0;
  for (const entry of log.queue) {
    if (entry.day === day) count += entry.conversations ?? 0;
  }
  return Math.max(0, count);
}

/**
 * Returns "open" (not knocked on yet), "later" (to come back to) or "done".
 * @param {Area} area
 * @param {string} door
 * @returns {DoorState}
 */
export function doorState(area, door) {
  if (area.open.includes(door)) return "open";
  return area.later.includes(door) ? "later" : "done";
}

/**
 * Returns a door's sort key. The door "2.3.1" (entrance 2, floor 3, door 1) gives 20301.
 * @param {string} door
 */
const walkingOrder = (door) => door.split(".").reduce((sum, part) => sum * 100 + Number(part), 0);

/**
 * @param {Area} area
 * @param {string} door
 * @param {DoorState} state
 * @param {string} [reportId] This phone's report of the door, if it has one.
 */
function setDoor(area, door, state, reportId) {
  area.open = area.open.filter((otherDoor) => otherDoor !== door);
  area.later = area.later.filter((otherDoor) => otherDoor !== door);
  if (state !== "done") area[state].push(door);
  area.open.sort((one, other) => walkingOrder(one) - walkingOrder(other));
  area.doors = (area.door_count ?? 0) - area.open.length;
  delete area.reports[door];
  if (reportId) area.reports[door] = reportId;
}

/**
 * Returns whether the area is still as the volunteer saw it. `tap.doors` has the doors as they were before the tap.
 * @param {Area} area
 * @param {Tap} tap
 */
function isAsSeen(area, tap) {
  if (area.assignment_id !== tap.assignment_id) return false;
  return tap.doors.every(
    ({ door, state, reportId }) => doorState(area, door) === state && area.reports[door] === reportId,
  );
}

/**
 * Queues a new tap's entries, and makes it the last tap. After a tap at a door, the next open door is selected.
 * @param {Log} log
 * @param {Changes["tap"]} change
 */
function addTap(log, { entries, last: newTap }) {
  const { area } = log;
  const isAtDoor = Boolean(newTap.assignment_id);
  if (isAtDoor) {
    if (!area || !isAsSeen(area, newTap)) {
      log.ignoredId = newTap.ids[0];
      return;
    }
    if (area.mode === "tally") area.doors += 1;
    for (const { body } of entries) {
      const { door } = body;
      if (!door) continue;
      setDoor(area, door, body.outcome === "return_later" ? "later" : "done", body.id);
      area.selected = area.open.find((openDoor) => walkingOrder(openDoor) > walkingOrder(door));
    }
  }
  log.arena = entries[0].body.arena ?? log.arena;
  log.queue.push(...entries);
  log.last = newTap;
}

/**
 * Undoes the last tap. `voids` cancel its reports. If the tap had replaced a door's earlier report, `repeats` has a
 * new report with the earlier outcome, because a void cannot itself be cancelled.
 * @param {Log} log
 * @param {Changes["undo"]} change
 */
function undoTap(log, { tapId, isOwnTap, voids, repeats }) {
  const { last, area } = log;
  if (last?.ids[0] !== tapId) {
    log.ignoredId = voids[0].body.id;
    return;
  }
  log.last = null;
  // A tap from another tab may have been sent as that tab closed, too late to store `isSent`.
  const isSurelyUnsent = isOwnTap && !last.isSent;
  if (isSurelyUnsent) log.queue = log.queue.filter((entry) => !last.ids.includes(entry.body.id));
  else log.queue.push(...voids);
  log.queue.push(...repeats);

  if (!area || !last.assignment_id) return;
  if (area.mode === "tally") area.doors -= 1;
  for (const { door, state: stateBeforeTap } of last.doors) {
    const repeat = repeats.find((entry) => entry.body.door === door);
    setDoor(area, door, stateBeforeTap, repeat?.body.id);
  }
  area.selected = last.doors[0]?.door;
}

/**
 * Records what the last tap's conversation was about, unless it has been sent.
 * @param {Log} log
 * @param {Changes["setTopics"]} change
 */
function setTopics({ last, queue }, { tapId, topics }) {
  const entry = queue.find(({ body }) => body.id === tapId);
  if (!entry || last?.ids[0] !== tapId || last.isSent) return;
  entry.body.topics = topics;
  last.topics = topics;
}

/**
 * Takes the entries that the server has answered out of the queue. Another request may have done so already.
 * @param {Log} log
 * @param {Changes["settle"]} change
 */
function settle(log, { results, voided = [], ended_assignments: ended = [] }) {
  const hasCounted = Boolean(log.day);
  for (const result of results) {
    const entry = log.queue.find(({ body }) => body.id === result.id);
    if (!entry) continue;
    log.queue.splice(log.queue.indexOf(entry), 1);
    if (log.last?.ids.includes(entry.body.id)) log.last.isSent = true;
    addToCount(log, result);

    const isRejected = result.status === "rejected";
    const cause = result.cause ?? (isRejected ? "other" : null);
    const queuedVoid = log.queue.find(({ body }) => body.voids === result.id);
    if (queuedVoid) {
      // The volunteer has cancelled the report, and needs no notice. The void will remove what the report really added.
      queuedVoid.conversations = -(result.conversations ?? 0);
    } else if (cause && isRejected) {
      noteRejection(log, entry, cause);
    } else if (cause) {
      // Accepted, but with a cause: the server has refused the door, and counted only its conversation.
      addRemark(log, "without_door", cause);
    }

    // An officer has taken the area back, or its unit (such as a branch) has been closed.
    const hasLostArea = cause === "taken_back" || cause === "unit_closed";
    if (hasLostArea) endArea(log, { assignmentId: entry.body.assignment_id });
  }
  const voidedCount = subtractVoided(log, voided, hasCounted ? null : results);
  if (voidedCount) {
    addRemark(log, "not_counted", "voided", voidedCount);
    // A tap that arrived earlier may be among the voided ones, and there is then nothing to undo.
    const arrivedNow = results.some(({ id }) => id === log.last?.ids[0]);
    if (log.last?.isSent && !arrivedNow) log.last = null;
  }
  const lost = ended.find(({ id }) => id === log.area?.assignment_id);
  if (!lost) return;
  endArea(log, { assignmentId: lost.id });
  // With any other reason, the volunteer has given the area back.
  if (!lost.release_reason) addRemark(log, "area_lost", "taken_back");
  if (lost.release_reason === "mistake") addRemark(log, "area_lost", voidedCount ? "taken_back" : "voided");
}

/**
 * Takes the conversations that an officer has voided since the last response out of the count, and returns their number.
 * @param {Log} log
 * @param {NonNullable<Changes["settle"]["voided"]>} sums They only grow, so a lower one is from an overtaken response.
 * @param {Result[] | null} firstResults Set for a log's first response. That log has not counted what was voided before
 *   it began, so only its reports that the server had already can be among the voided ones.
 */
function subtractVoided(log, sums, firstResults) {
  let total = 0;
  for (const { day, conversations } of sums) {
    const added = conversations - (log.voided?.[day] ?? 0);
    if (added <= 0) continue;
    log.voided = { ...log.voided, [day]: conversations };
    const own = firstResults ? Math.min(added, sumRepeated(firstResults, day)) : added;
    total += own;
    if (day === log.day) log.count = Math.max(0, log.count - own);
  }
  return total;
}

/** @type {(results: Result[], day: string) => number} */
function sumRepeated(results, day) {
  const repeated = results.filter((result) => result.status === "exists" && result.day === day);
  const sum = repeated.reduce((total, { conversations = 0 }) => total + conversations, 0);
  return Math.max(0, sum);
}

/**
 * Adds a result to the confirmed count, which is kept for the latest day only.
 * @param {Log} log
 * @param {Result} result
 */
function addToCount(log, { day, conversations = 0 }) {
  if (!day || day < log.day) return;
  if (day > log.day) log.count = 0;
  log.day = day;
  log.count += conversations;
}

/**
 * Adds a notice about a rejected entry, and reverts what a rejected report did to the area.
 *
 *     the entry                      the notice
 *     a void                         the remark "not_undone"
 *     a report with conversations    an item in `log.refused`, which the volunteer may be able to correct
 *     any other report of a door     the remark "door_lost"
 *
 * @param {Log} log
 * @param {Entry} entry
 * @param {Cause} cause
 */
function noteRejection(log, { body, conversations, day }, cause) {
  if (body.voids) {
    addRemark(log, "not_undone", cause);
    return;
  }
  if (conversations) log.refused.push({ id: body.id, arena: body.arena ?? "door", count: conversations, day, cause });
  else addRemark(log, "door_lost", cause);
  if (log.last?.ids.includes(body.id)) log.last = null;

  const { area } = log;
  if (!area || area.assignment_id !== body.assignment_id) return;
  if (!body.door) {
    area.doors -= 1; // Only a tally's reports have an area but no door.
  } else if (area.reports[body.door] === body.id) {
    const wasAlreadyVisited = cause === "door_counted";
    setDoor(area, body.door, wasAlreadyVisited ? "done" : "open");
  }
}

/**
 * Adds a remark, which is a notice with a counter, such as "The area had been taken back. 3 doors were not recorded."
 * @param {Log} log
 * @param {Remark["effect"]} effect
 * @param {Remark["cause"]} cause
 */
function addRemark(log, effect, cause, count = 1) {
  const id = `${effect} ${cause}`;
  const remark = log.remarks.find((earlier) => earlier.id === id);
  if (remark) remark.count += count;
  else log.remarks.push({ id, effect, cause, count });
}

/**
 * Forgets the area, and the last tap if that was at one of its doors.
 * @param {Log} log
 * @param {Changes["endArea"]} change
 */
function endArea(log, { assignmentId }) {
  if (!log.area || log.area.assignment_id !== assignmentId) return;
  log.area = null;
  if (log.last?.assignment_id) log.last = null;
}

/**
 * For each type of change, the function that applies it by mutating the log.
 * @type {{[Type in keyof Changes]: (log: Log, change: Changes[Type]) => void}}
 */
const RULES = {
  tap: addTap,
  undo: undoTap,
  setTopics,
  settle,
  endArea,
  markSent({ last }, { tapId }) {
    if (last?.ids[0] === tapId) last.isSent = true;
  },
  select({ area }, { door }) {
    if (area) area.selected = door;
  },
  dismiss(log, { noticeId }) {
    log.refused = log.refused.filter(({ id }) => id !== noticeId);
    log.remarks = log.remarks.filter(({ id }) => id !== noticeId);
  },
  askForArea(log, { request }) {
    // An unanswered request is kept and repeated, so that the phone is not given two areas.
    log.areaRequest ??= request;
  },
  beginEvening(log) {
    Object.assign(log, NEW_EVENING);
  },
  receiveArea(log, { area, at }) {
    log.areaRequest = undefined;
    log.hasAsked = true; // The page asks for an area by itself only once an evening.
    log.askedAt = at;
    // If another tab got the area first, it may have reported doors since.
    log.area ??= area;
    // Above a new area, "Do not knock on more doors in the area" would seem to be about that one.
    if (area) log.remarks = log.remarks.filter(({ effect }) => effect !== "area_lost");
  },
};
