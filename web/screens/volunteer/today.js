/**
 * Turns the volunteer's taps into changes of the phone's log, and has them sent.
 * A function that returns a text wants the page to show it.
 */

import { newId } from "../../api/requests.js";
import { doorState } from "../../canvass/changes.js";
import { changeLog, isOwnTap, log } from "../../canvass/queue.js";
import { dayOf } from "../../canvass/time.js";
import { t } from "../../texts/volunteer/index.js";
import { sendAll, sendDue, sendLater, status, TOPICS_WAIT_MS } from "./sender.js";
import { describeDoor, selectedDoor } from "./stairwell.js";

/** @import { Area, Arena, Entry, Item, Last, Log, Outcome } from "../../canvass/types.js" */

/** The server's time, since the phone's clock may be wrong. */
export const now = () => Date.now() + (status.session?.difference ?? 0);

/**
 * The log's area, unless its time is up.
 * @param {Log} anyLog
 */
export const heldArea = ({ area }) => (area && now() < Date.parse(area.until) ? area : null);

/** Forgets the area, with its reports' ids, if its time is up. */
export async function forgetExpiredArea() {
  if (log.area && !heldArea(log)) await changeLog({ type: "endArea", assignmentId: log.area.assignment_id });
}

/**
 * @param {Partial<Item>} fields
 * @param {number | null} conversations
 * @returns {Entry}
 */
function newEntry(fields, conversations, day = dayOf(now())) {
  const body = { id: newId(), unit: status.session?.unit ?? "", made_at: new Date(now()).toISOString(), ...fields };
  return { body, conversations, day };
}

/** @param {Area} area */
const placeOf = ({ area_id, assignment_id, unit }) => ({ area_id, assignment_id, unit });

/**
 * The entry that voids a report. The phone knows the report's conversations only if it waits, or is the last tap's.
 * @param {string} reportId
 */
function voidOf(reportId) {
  const { last, queue } = log;
  const known = last?.ids.includes(reportId)
    ? { conversations: last.count, day: last.day }
    : queue.find(({ body }) => body.id === reportId);
  if (!known || known.conversations === null) return newEntry({ voids: reportId }, null);
  return newEntry({ voids: reportId }, -known.conversations, known.day);
}

/**
 * The entry that gives a door the outcome of the report that a correction voided.
 * @param {Area} area
 * @param {Last["doors"][number]} before the door before the correction
 */
function repeatOf(area, { door, reportId, restores }) {
  const fields = { ...placeOf(area), door, ...restores };
  if (restores?.outcome) return newEntry(fields, restores.outcome === "conversation" ? 1 : 0);
  const removed = log.queue.find(({ body }) => body.voids === reportId)?.conversations ?? null;
  return newEntry(fields, removed === null ? null : -removed);
}

/**
 * What undoing a tap at the door must restore. The server knows the outcome of a report that it has accepted, but a
 * report that still waits may yet be refused, so its outcome is copied.
 * @param {Area} area
 * @param {string} door
 * @returns {Last["doors"][number]}
 */
function doorBeforeTap(area, door) {
  const state = doorState(area, door);
  const reportId = area.reports[door];
  if (!reportId) return { door, state };
  const waiting = log.queue.find(({ body }) => body.id === reportId)?.body;
  const restores = waiting ? { outcome: waiting.outcome, repeats: waiting.repeats } : { repeats: reportId };
  return { door, state, reportId, restores };
}

/**
 * Queues one tap's reports, after the voids of those that they replace, and makes it the tap that can be undone.
 * @param {Entry[]} reports
 * @param {Pick<Last, "what" | "doors" | "assignment_id" | "topicsUntil">} description
 */
async function save(reports, description) {
  const ids = reports.map(({ body }) => body.id);
  const [{ conversations, day }] = reports;
  const last = { ...description, ids, count: conversations ?? 0, day, topics: [] };
  const voids = last.doors.flatMap(({ reportId }) => (reportId ? [voidOf(reportId)] : []));
  await changeLog({ type: "tap", entries: [...voids, ...reports], last });
  if (log.ignoredId === ids[0]) return t("page.changed_elsewhere");
  sendLater(last);
  // The day's count needs the server's response to a correction.
  if (voids.length) sendDue();
  // The volunteer may have left while the tap was being stored.
  if (document.hidden) sendAll();
  return "";
}

/**
 * @param {Arena} arena
 * @param {number} count
 */
export function saveElsewhere(arena, count) {
  return save([newEntry({ arena, count }, count)], { what: [`${count} × ${t(`arena.${arena}`)}`], doors: [] });
}

/**
 * Reports a door. In the mode "tally" that only adds to a total, and in the mode "visits" it is the selected door.
 * @param {Outcome} outcome
 */
export async function saveDoor(outcome) {
  const { area } = log;
  if (area?.mode === "tally") return saveDoors([], outcome);
  const door = area && selectedDoor(area);
  return door ? saveDoors([door], outcome) : "";
}

/**
 * Reports one door, or a whole floor where nobody answered. An earlier report of a door from this phone is replaced.
 * @param {string[]} doors empty in the mode "tally", which names no doors
 * @param {Outcome} outcome
 */
export async function saveDoors(doors, outcome) {
  const { area } = log;
  if (!area) return t("page.changed_elsewhere");
  const conversations = outcome === "conversation" ? 1 : 0;
  /** @param {string} [door] */
  const report = (door) => newEntry({ ...placeOf(area), door, outcome }, conversations);
  return save(doors.length ? doors.map(report) : [report()], {
    what: [t(`outcome.${outcome}`), ...doors.slice(-1).map(describeDoor)],
    doors: doors.map((door) => doorBeforeTap(area, door)),
    assignment_id: area.assignment_id,
    topicsUntil: conversations ? Date.now() + TOPICS_WAIT_MS : undefined,
  });
}

export async function undo() {
  const { last, area } = log;
  if (!last) return "";
  const voids = last.ids.map(voidOf);
  const repeats = last.doors.flatMap((before) => (area && before.reportId ? [repeatOf(area, before)] : []));
  await changeLog({ type: "undo", tapId: last.ids[0], isOwnTap: isOwnTap(log), voids, repeats });
  if (log.ignoredId === voids[0].body.id) return t("page.changed_elsewhere");
  sendDue();
  return "";
}

/**
 * Adds a topic to the last conversation, or takes it back.
 * @param {string} topic
 */
export async function toggleTopic(topic) {
  const { last } = log;
  if (!last) return "";
  const isAdded = !last.topics.includes(topic);
  const topics = isAdded ? [...last.topics, topic] : last.topics.filter((otherTopic) => otherTopic !== topic);
  await changeLog({ type: "setTopics", tapId: last.ids[0], topics });
  return log.last?.topics.includes(topic) === isAdded ? "" : t("after.too_late");
}
