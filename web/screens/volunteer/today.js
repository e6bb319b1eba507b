/** What the volunteer has reported today, and the taps that change it. Each change is stored before it returns. */

import { addReports, changeQueue, readState, saveState, setTopics, undoReports } from "../../canvass/queue.js";
import { dayOf } from "../../canvass/time.js";
import { t } from "../../texts/volunteer/index.js";
import { getArea, releaseArea, tallyReport, visitReport } from "./area.js";
import { sendSoon, status } from "./sender.js";

/** @import { Area, Arena, Conversation, Outcome, Queued, Report, Session, Today } from "../../canvass/types.js" */

/**
 * `count` is the number of conversations on `day`. `last` is the last tap, with its reports' `ids` and the state `before` it.
 * @type {Today}
 */
export let today = (await readState("today")) ?? { day: "", count: 0, last: null, area: null };

/**
 * Loaded only for areas where each door is reported.
 * @type {typeof import("./stairwell.js")}
 */
export let stairwell;
await loadStairwell(today.area);

/** The server's time, since the phone's clock may be wrong. */
export const now = () => Date.now() + (status.session?.difference ?? 0);

/** The current area, unless its time is up or an officer has taken it back. */
export function heldArea() {
  const { area } = today;
  return area && area.assignment_id !== status.endedAssignment && now() < Date.parse(area.until) ? area : null;
}

export const countToday = () => (today.day === dayOf(now()) ? today.count : 0);

/** @param {Queued<Conversation>[]} refused */
export const countRefused = (refused) =>
  refused.filter((entry) => dayOf(entry.made_at) === today.day).reduce((sum, { body }) => sum + (body.count ?? 1), 0);

/**
 * Queues one tap's reports, and makes it the tap that can be undone. `what` is how the page describes it.
 * @param {Report[]} reports
 * @param {{what: string[], conversations: number, areaAfter?: Area}} tap Only a tap at a door has `areaAfter`.
 */
async function save(reports, { what, conversations, areaAfter }) {
  const before = { area: today.area, count: countToday() };
  status.refusal = null;
  const after = { ...today, area: areaAfter ?? today.area, day: dayOf(now()), count: before.count + conversations };
  today = await addReports(reports, after, { what, count: conversations, before, topics: [] });
  // A conversation at a door waits longer before it is sent, so that topics can be added.
  sendSoon({ mayGetTopics: conversations > 0 && Boolean(areaAfter) });
}

/**
 * @param {string} unit
 * @param {Arena} arena
 * @param {number} count
 */
export function saveElsewhere(unit, arena, count) {
  today.arena = arena;
  const body = { unit, arena, count, held_on: dayOf(now()) };
  return save([{ body }], { what: [`${count} × ${t(`arena.${arena}`)}`], conversations: count });
}

/**
 * Reports a door. In the mode "tally" that only adds to a total, and in the mode "visits" it is the selected door.
 * @param {Outcome} outcome
 */
export async function saveDoor(outcome) {
  const { area } = today;
  if (area?.mode === "tally") {
    const report = tallyReport(area, outcome, dayOf(now()));
    const conversations = outcome === "conversation" ? 1 : 0;
    const areaAfter = { ...area, doors: area.doors + 1 };
    await save([report], { what: [t(`outcome.${outcome}`)], conversations, areaAfter });
  } else {
    const door = area && stairwell.selectedDoor(area);
    if (door) await saveDoors([door], outcome);
  }
}

/**
 * Reports one door, or a whole floor where nobody answered.
 * @param {string[]} doors
 * @param {Outcome} outcome
 */
export async function saveDoors(doors, outcome) {
  const { area } = today;
  if (!area) return;
  const at = new Date(now()).toISOString();
  const reports = doors.map((door) => visitReport(area, outcome, door, at));
  const what = [t(`outcome.${outcome}`), stairwell.describeDoor(doors[doors.length - 1])];
  const conversations = outcome === "conversation" ? 1 : 0;
  await save(reports, { what, conversations, areaAfter: stairwell.areaAfter(area, doors, outcome) });
}

/** @param {Partial<Today>} fields */
async function change(fields) {
  today = { ...today, ...fields };
  await saveState("today", today);
}

/** @param {string} selected */
export const selectDoor = (selected) => change({ area: today.area && { ...today.area, selected } });

export async function undo() {
  if (!today.last) return;
  const { ids, before } = today.last;
  today = { ...today, ...before, last: null };
  await undoReports(ids, today);
  sendSoon();
}

/**
 * Adds a topic to the last conversation, or takes it back. Returns a message if the report was sent already.
 * @param {string} topic
 */
export async function chooseTopic(topic) {
  const { last } = today;
  if (!last) return "";
  const topics = last.topics.includes(topic)
    ? last.topics.filter((otherTopic) => otherTopic !== topic)
    : [...last.topics, topic];
  const isChanged = await setTopics(last.ids[0], topics);
  if (isChanged) await change({ last: { ...last, topics } });
  sendSoon({ mayGetTopics: true });
  return isChanged ? "" : t("after.too_late");
}

/**
 * Deletes a refused report, and takes it out of the day's count.
 * @param {Queued<Conversation>} report
 */
export async function removeRefused(report) {
  today = { ...today, count: today.count - countRefused([report]), last: null };
  await changeQueue(() => ({ ids: [report.id] }), today);
}

/** @param {Area | null} area */
async function loadStairwell(area) {
  if (area?.mode === "visits") stairwell ??= await import("./stairwell.js");
}

/**
 * Switches to another area, or to none. Undoing the last report restores `last.before`, so that gets the new area too.
 * @param {Area | null} area
 */
async function changeArea(area) {
  await loadStairwell(area);
  Object.assign(status, { refusal: null, endedAssignment: null });
  await change({ area, last: today.last && { ...today.last, before: { ...today.last.before, area } } });
}

/** @param {Session} session */
export const beginArea = async (session) => changeArea(await getArea(session));

/** @param {Area} area */
export const endArea = (area) => releaseArea(area).then(() => changeArea(null));

/**
 * Asks for an area on the first visit, so that the volunteer need not. `hasAsked` keeps a reload from asking again.
 * @param {Session} session
 */
export async function beginFirstArea(session) {
  if (today.hasAsked || heldArea()) return;
  const area = await getArea(session).catch(() => null);
  today = { ...today, hasAsked: true };
  await changeArea(area);
}
