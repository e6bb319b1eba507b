/**
 * What the buttons on the volunteer's page do: report doors and conversations, undo, and choose topics. Each action
 * updates the `log`, which is the state that the phone stores, and resolves to a message for the volunteer, or to "".
 *
 * `canvass/changes.js` explains the log, its entries and taps.
 *
 * A door's *outcome* is "conversation", "no_answer", "return_later" or "declined". For privacy, the phone keeps only
 * the id of a door's report once the server has it. Correcting such a door, and undoing the correction, queues this:
 *
 *     the volunteer taps                  entries
 *     "No answer", at a door with A       a void of A, and report B with the outcome "no_answer"
 *     "Undo"                              a void of B, and report C with `repeats: A`, so the server copies A's outcome
 */

import { randomId } from "../../api/requests.js";
import { doorState } from "../../canvass/changes.js";
import { isOwnTap, log, updateLog } from "../../canvass/queue.js";
import { dayOf } from "../../canvass/time.js";
import { t } from "../../texts/volunteer/index.js";
import { sendAll, sendDue, sendLater, status, TOPICS_WAIT_MS } from "./sender.js";
import { describePlace, selectedDoor } from "./stairwell.js";

/** @import { Area, Arena, DoorBeforeTap, Entry, Item, Log, Outcome, Tap } from "../../canvass/types.js" */

/** Returns the server's time, since the phone's clock may be wrong. `difference` is the offset between the two. */
export const serverNow = () => Date.now() + (status.session?.difference ?? 0);

/**
 * Returns a log's area, or null if it has none or the assignment has expired.
 * @param {Log} log
 */
export const currentArea = ({ area }) => (area && serverNow() < Date.parse(area.until) ? area : null);

export async function forgetExpiredArea() {
  if (log.area && !currentArea(log)) await updateLog({ type: "endArea", assignmentId: log.area.assignment_id });
}

/**
 * Returns whether the log has ignored a tap or an undo, because another tab had changed what it was based on.
 * @param {string} firstId The id of the tap's first report, or of the undo's first void.
 */
const wasIgnored = (firstId) => log.ignoredId === firstId;

/**
 * @param {Partial<Item>} fields
 * @param {number | null} conversations
 * @param {string} day The day whose count the entry changes.
 * @returns {Entry}
 */
function createEntry(fields, conversations, day = dayOf(serverNow())) {
  const madeAt = new Date(serverNow()).toISOString();
  // The id is stored for years, and must not tell when the door was opened.
  const body = { id: randomId(), unit: status.session?.unit ?? "", made_at: madeAt, ...fields };
  return { body, conversations, day };
}

/**
 * Returns the fields that tie a report to its area.
 * @param {Area} area
 */
const areaFields = ({ area_id, assignment_id, unit }) => ({ area_id, assignment_id, unit });

/**
 * Returns what a report has added to which day's count. That is known only for the last tap and for unsent reports.
 * @param {string} reportId
 * @returns {Pick<Entry, "conversations" | "day"> | undefined}
 */
function findAddedCount(reportId) {
  const { last, queue } = log;
  if (last?.ids.includes(reportId)) return { conversations: last.count, day: last.day };
  return queue.find(({ body }) => body.id === reportId);
}

/**
 * Returns a report's topics as a field for its void or its repeat, if the phone still knows them. The server does not.
 * @param {string} reportId
 */
function topicsField(reportId) {
  const { last, queue } = log;
  const topics = last?.ids.includes(reportId)
    ? last.topics
    : queue.find(({ body }) => body.id === reportId)?.body.topics;
  return topics?.length ? { topics } : {};
}

/** @param {string} reportId */
function createVoid(reportId) {
  const added = findAddedCount(reportId);
  if (!added || added.conversations === null) return createEntry({ voids: reportId, ...topicsField(reportId) }, null);
  return createEntry({ voids: reportId, ...topicsField(reportId) }, -added.conversations, added.day);
}

/**
 * Returns the report that gives a corrected door its earlier outcome again: C in the example above.
 * @param {Area} area
 * @param {DoorBeforeTap} doorBeforeTap
 */
function createRepeat(area, { door, reportId: earlierReportId, restores }) {
  const fields = { ...areaFields(area), door, ...restores };
  if (restores?.outcome) return createEntry(fields, restores.outcome === "conversation" ? 1 : 0);
  // The outcome is unknown here. But if the earlier report's void is queued with -1, this report adds 1 back.
  const queuedVoid = log.queue.find(({ body }) => body.voids === earlierReportId);
  const voidConversations = queuedVoid?.conversations ?? null;
  return createEntry(fields, voidConversations === null ? null : -voidConversations);
}

/**
 * Returns what an undo needs to know about a door. If the phone has reported the door before, `restores` has the
 * fields with which a new report gives it the same outcome.
 * @param {Area} area
 * @param {string} door
 * @returns {DoorBeforeTap}
 */
function snapshotDoor(area, door) {
  const state = doorState(area, door);
  const reportId = area.reports[door];
  if (!reportId) return { door, state };
  const unsentReport = log.queue.find(({ body }) => body.id === reportId)?.body;
  if (!unsentReport) return { door, state, reportId, restores: { repeats: reportId, ...topicsField(reportId) } };
  // The server may yet refuse an unsent report, so copy it instead of referring to it. It has one of these two fields.
  const { outcome, repeats } = unsentReport;
  return { door, state, reportId, restores: { outcome, repeats, ...topicsField(reportId) } };
}

/**
 * Queues a tap's reports, after the voids of the reports that they replace, and schedules the sending.
 * @param {Entry[]} reports
 * @param {Pick<Tap, "what" | "doors" | "assignment_id" | "topicsUntil">} details `what` describes the tap on the page.
 */
async function saveTap(reports, details) {
  const ids = reports.map(({ body }) => body.id);
  const [{ conversations, day }] = reports;
  const tap = { ...details, ids, count: conversations ?? 0, day, topics: [] };
  const voids = tap.doors.flatMap(({ reportId }) => (reportId ? [createVoid(reportId)] : []));
  await updateLog({ type: "tap", entries: [...voids, ...reports], last: tap });
  if (wasIgnored(ids[0])) return t("page.changed_elsewhere");
  sendLater(tap);
  // After a correction, the day's count may be wrong until the server has said what the void removed.
  if (voids.length) sendDue();
  // The volunteer may have left while the tap was being stored.
  if (document.hidden) sendAll();
  return "";
}

/**
 * Reports conversations that belong to no area.
 * @param {Arena} arena Where they took place, such as "workplace".
 * @param {number} count
 */
export function reportConversations(arena, count) {
  const report = createEntry({ arena, count }, count);
  const description = `${count} × ${t(`arena.${arena}`)}`;
  return saveTap([report], { what: [description], doors: [] });
}

/**
 * Reports the door that the volunteer stands at: the selected door, or an unnamed one in the mode "tally".
 * @param {Outcome} outcome
 */
export async function reportCurrentDoor(outcome) {
  const { area } = log;
  if (area?.mode === "tally") return reportDoors([], outcome);
  const door = area && selectedDoor(area);
  return door ? reportDoors([door], outcome) : "";
}

/**
 * Reports one door, or a whole floor where nobody answered. An earlier report of a door from this phone is replaced.
 * @param {string[]} doors Empty in the mode "tally", where one unnamed door is reported.
 * @param {Outcome} outcome
 */
export async function reportDoors(doors, outcome) {
  const { area } = log;
  if (!area) return t("page.changed_elsewhere");
  const conversations = outcome === "conversation" ? 1 : 0;
  /** @param {string} [door] */
  const createReport = (door) => createEntry({ ...areaFields(area), door, outcome }, conversations);
  const reports = doors.length ? doors.map(createReport) : [createReport()];
  return saveTap(reports, {
    what: [t(`outcome.${outcome}`), ...doors.slice(-1).map((door) => describePlace(area, door))],
    doors: doors.map((door) => snapshotDoor(area, door)),
    assignment_id: area.assignment_id,
    // A conversation is held back while the volunteer chooses its topics. That wait is timed by the phone's own clock.
    topicsUntil: conversations ? Date.now() + TOPICS_WAIT_MS : undefined,
  });
}

export async function undoLastTap() {
  const { last, area } = log;
  if (!last) return "";
  const voids = last.ids.map(createVoid);
  const correctedDoors = last.doors.filter(({ reportId }) => reportId);
  const repeats = area ? correctedDoors.map((door) => createRepeat(area, door)) : [];
  // An unsent tap that was made in this browser tab (`isOwnTap`) is simply deleted, and then the voids are not used.
  await updateLog({ type: "undo", tapId: last.ids[0], isOwnTap: isOwnTap(log), voids, repeats });
  if (wasIgnored(voids[0].body.id)) return t("page.changed_elsewhere");
  sendDue();
  return "";
}

/**
 * Adds a topic to the last conversation, or removes it. The log ignores this once the conversation has been sent.
 * @param {string} topic
 */
export async function toggleTopic(topic) {
  const { last } = log;
  if (!last) return "";
  const shouldAdd = !last.topics.includes(topic);
  const topics = shouldAdd ? [...last.topics, topic] : last.topics.filter((otherTopic) => otherTopic !== topic);
  await updateLog({ type: "setTopics", tapId: last.ids[0], topics });
  const tookEffect = log.last?.topics.includes(topic) === shouldAdd;
  return tookEffect ? "" : t("after.too_late");
}
