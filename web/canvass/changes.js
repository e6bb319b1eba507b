/**
 * The rules for changing a phone's *log*: its queue of unsent items, the day's count, the area and the last tap.
 *
 * A *change* is plain data, such as `{type: "select", door: "1.2.1"}`. It can therefore be applied to whatever log is
 * stored by then, also after a reload. A tap or an undo says what the volunteer saw, and is ignored if another tab has
 * changed that.
 *
 * The queue is only added to, because the server may have an item whose response never came. For example, correcting a
 * conversation A to "no answer", and undoing the correction, queues these items:
 *
 *     correction   void A, and report B: no answer
 *     undo         void B, and report C: the same outcome as A, which only the server still knows
 *
 * The exception is the last tap. Until it `isSent`, it can get topics, and the tab that made it can delete it.
 */

/** @import { Area, Cause, Change, Changes, DoorState, Entry, Log, Remark, Result } from "./types.js" */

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

const REMEMBERED_CHANGES = 100;

/** @type {<Value>(value: Value) => Value} */
const copyOf = (value) => JSON.parse(JSON.stringify(value));

/**
 * Returns the log after a change. A write that seemed to fail may have succeeded, so a change can come twice.
 * @param {Log} log
 * @param {Change & {id: string}} change
 */
export function applyChange(log, change) {
  if (log.applied.includes(change.id)) return log;
  const changed = copyOf(log);
  changed.applied = [...log.applied, change.id].slice(-REMEMBERED_CHANGES);
  const rule = /** @type {(log: Log, change: Change) => void} */ (RULES[change.type]);
  rule(changed, copyOf(change));
  return changed;
}

/**
 * The conversations of a day: those that the server has confirmed, and those that wait.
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
 * @param {Area} area
 * @param {string} door
 * @returns {DoorState}
 */
export function doorState(area, door) {
  if (area.open.includes(door)) return "open";
  return area.later.includes(door) ? "later" : "done";
}

/**
 * `2.3.1` gives 20301.
 * @param {string} door
 */
const walkingOrder = (door) => door.split(".").reduce((sum, part) => sum * 100 + Number(part), 0);

/**
 * @param {Area} area
 * @param {string} door
 * @param {DoorState} state
 * @param {string} [reportId] this phone's report of the door, if it has one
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
 * @param {Log} log
 * @param {Changes["tap"]} change
 */
function tap(log, { entries, last }) {
  const { area } = log;
  if (last.assignment_id) {
    const isAsSeen =
      area?.assignment_id === last.assignment_id &&
      last.doors.every(
        ({ door, state, reportId }) => doorState(area, door) === state && area.reports[door] === reportId,
      );
    if (!isAsSeen) {
      log.ignoredId = last.ids[0];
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
  log.last = last;
}

/**
 * @param {Log} log
 * @param {Changes["undo"]} change
 */
function undo(log, { tapId, isOwnTap, voids, repeats }) {
  const { last, area } = log;
  if (last?.ids[0] !== tapId) {
    log.ignoredId = voids[0].body.id;
    return;
  }
  log.last = null;
  if (isOwnTap && !last.isSent) log.queue = log.queue.filter((entry) => !last.ids.includes(entry.body.id));
  else log.queue.push(...voids);
  log.queue.push(...repeats);
  if (!area || !last.assignment_id) return;
  if (area.mode === "tally") area.doors -= 1;
  for (const { door, state } of last.doors) {
    setDoor(area, door, state, repeats.find((entry) => entry.body.door === door)?.body.id);
  }
  area.selected = last.doors[0]?.door;
}

/**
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
 * Takes the items that the server has answered out of the queue. Another request may have done so already.
 * @param {Log} log
 * @param {Changes["settle"]} change
 */
function settle(log, { results }) {
  for (const result of results) {
    const entry = log.queue.find(({ body }) => body.id === result.id);
    if (!entry) continue;
    log.queue.splice(log.queue.indexOf(entry), 1);
    if (log.last?.ids.includes(entry.body.id)) log.last.isSent = true;
    addToCount(log, result);
    const cause = result.cause ?? (result.status === "rejected" ? "other" : null);
    const waitingVoid = log.queue.find(({ body }) => body.voids === result.id);
    // A report that the volunteer has taken back needs no explanation.
    if (waitingVoid) waitingVoid.conversations = -(result.conversations ?? 0);
    else if (cause && result.status === "rejected") noteRefusal(log, entry, cause);
    else if (cause) addRemark(log, "without_door", cause);
    if (cause === "taken_back" || cause === "unit_closed") endArea(log, { assignmentId: entry.body.assignment_id });
  }
}

/**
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
 * Records that an item has had no effect, and takes back what the page showed of it.
 * @param {Log} log
 * @param {Entry} entry
 * @param {Cause} cause
 */
function noteRefusal(log, { body, conversations, day }, cause) {
  if (body.voids) {
    addRemark(log, "not_undone", cause);
    return;
  }
  if (conversations) log.refused.push({ id: body.id, arena: body.arena ?? "door", count: conversations, day, cause });
  else addRemark(log, "door_lost", cause);
  if (log.last?.ids.includes(body.id)) log.last = null;
  const { area } = log;
  if (!area || area.assignment_id !== body.assignment_id) return;
  if (!body.door) area.doors -= 1;
  else if (area.reports[body.door] === body.id) setDoor(area, body.door, cause === "door_counted" ? "done" : "open");
}

/**
 * @param {Log} log
 * @param {Remark["effect"]} effect
 * @param {Cause} cause
 */
function addRemark(log, effect, cause) {
  const id = `${effect} ${cause}`;
  const remark = log.remarks.find((earlier) => earlier.id === id);
  if (remark) remark.count += 1;
  else log.remarks.push({ id, effect, cause, count: 1 });
}

/**
 * Forgets an area, with its reports' ids and the last tap at one of its doors.
 * @param {Log} log
 * @param {Changes["endArea"]} change
 */
function endArea(log, { assignmentId }) {
  if (!log.area || log.area.assignment_id !== assignmentId) return;
  log.area = null;
  if (log.last?.assignment_id) log.last = null;
}

/** @type {{[Type in keyof Changes]: (log: Log, change: Changes[Type]) => void}} */
const RULES = {
  tap,
  undo,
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
    log.areaRequest ??= request;
  },
  receiveArea(log, { area }) {
    log.areaRequest = undefined;
    log.hasAsked = true;
    // If another tab got the area first, it may have reported doors since.
    log.area ??= area;
  },
};
