/** The page of volunteers who are out: it logs conversations, with and without coverage. */

import { html, nothing, render } from "../lib/lit-html/lit-html.js";
import { send } from "../api/requests.js";
import { formatEnd, switchLanguage } from "../ute/words.js";
import { areaProgress, doorReport, getArea, isDone, outcomeButtons, releaseArea } from "./area.js";
import { afterConversation, hideCode, reportForm } from "./conversations.js";
import { notices, queueState, refusedReports, unreachable } from "./notices.js";
import { addReports, changeQueue, dayOf, deleteAll, ownDay, readQueue, readState, saveState, setTopics, undoReports } from "./queue.js";
import { sendSoon, start, status } from "./sender.js";
import { text } from "./texts.js";

const DOUBLE_TAP_MS = 400;
const FORGET_AFTER_MS = 30 * 24 * 3600_000;

const form = { arena: "door", count: 1, isElsewhere: false };
/** What was reported on a day, the last report, and the area that the volunteer has. */
let today = { day: "", count: 0, last: null, area: null };
let stairwell;
let waiting = [];
let savedAt = 0;
/** The answer to the last button that needs coverage. */
let hint = "";

const now = () => Date.now() + (status.session?.difference ?? 0);
const isEnded = () => now() >= Date.parse(status.session.until);

async function redraw() {
  if (status.access !== "withdrawn") waiting = await readQueue();
  if (!status.session && status.access === "closed") location.replace("/");
  else render(page(), document.body);
}

const isHeld = ({ assignment_id, until }) => assignment_id !== status.returned && now() < Date.parse(until);
const heldArea = () => (today.area && isHeld(today.area) ? today.area : null);

/** Whether this tap follows the last one so soon that the volunteer did not mean it. */
function isDoubleTap() {
  const isDouble = Date.now() - savedAt < DOUBLE_TAP_MS;
  if (!isDouble) savedAt = Date.now();
  return isDouble;
}

/** Stores reports, with `what` the page says of them, the conversations, and the area after them. */
async function save(reports, what, count, area = today.area) {
  const before = { area: today.area, count: countToday() };
  hint = "";
  status.refusal = null;
  hideCode();
  today = await addReports(reports, { ...today, area, day: ownDay(now()), count: before.count + count, last: { what, count, before, topics: [] } });
  sendSoon(count > 0 && area !== before.area);
  await redraw();
  document.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" });
}

async function saveElsewhere(event) {
  event.preventDefault();
  if (isDoubleTap()) return;
  const { arena, count } = form;
  const body = { unit: status.session.unit, arena, count, held_on: dayOf(now()) };
  today.arena = arena;
  form.count = 1;
  await save([{ body }], [count, text(arena)], count);
}

/** Reports the selected door, or only that there was one more. */
async function saveDoor(outcome) {
  if (isDoubleTap()) return;
  const { area } = today;
  if (area.mode === "visits") return saveDoors([stairwell.selectedDoor(area)], outcome);
  const report = doorReport(area, outcome, { on: dayOf(now()) });
  await save([report], [text(outcome)], Number(outcome === "conversation"), { ...area, doors: area.doors + 1 });
}

async function saveDoors(doors, outcome) {
  const { area } = today;
  const at = new Date(now()).toISOString();
  const reports = doors.map((door) => doorReport(area, outcome, { at, door }));
  await save(reports, [text(outcome), stairwell.describeDoor(doors.at(-1))], Number(outcome === "conversation"), stairwell.leaveDoors(area, doors, outcome));
}

async function selectDoor(selected) {
  today = { ...today, area: { ...today.area, selected } };
  await saveState("today", today);
  await redraw();
}

async function undo() {
  if (!today.last) return;
  hint = "";
  const { ids, before } = today.last;
  today = { ...today, ...before, last: null };
  await undoReports(ids, today);
  sendSoon();
  await redraw();
}

/** Adds a topic to the last conversation, or takes it back. A report that was sent never changes. */
async function chooseTopic(topic) {
  const { last } = today;
  const topics = last.topics.includes(topic) ? last.topics.filter((each) => each !== topic) : [...last.topics, topic];
  if (await setTopics(last.ids[0], topics)) {
    today = { ...today, last: { ...last, topics } };
    await saveState("today", today);
  } else hint = text("too_late");
  sendSoon(true);
  await redraw();
}

/** Deletes a refused report, and takes it out of the day's count. */
async function remove(id) {
  today = { ...today, count: today.count - countRefused(waiting.filter((entry) => entry.id === id)), last: null };
  await changeQueue(() => ({ ids: [id] }), today);
  await redraw();
}

/** Puts a refused report back into the form. */
function correct({ id, body }) {
  Object.assign(form, { isElsewhere: true, arena: body.arena, count: body.count });
  return remove(id);
}

/** Does what needs coverage, and shows what came of it. */
async function ask(request) {
  hint = "";
  try {
    await request();
  } catch (error) {
    hint = text(error.errors?.assignee ? "area_limit" : error.status === 409 ? "no_area" : "no_coverage");
  }
  await redraw();
}

async function showCode() {
  const { code } = await send("/access/codes", {});
  hint = text("code", { address: location.host, code: code.replace(/^(.{4})/, "$1 ") });
}

async function loadStairwell(area) {
  if (area?.mode === "visits") stairwell ??= await import("./stairwell.js");
}

/** The last report can still be undone, which no longer brings back the area of then. */
async function changeArea(area) {
  await loadStairwell(area);
  Object.assign(status, { refusal: null, returned: null });
  today = { ...today, area, last: today.last && { ...today.last, before: { ...today.last.before, area } } };
  await saveState("today", today);
}

/** Whoever opens a link begins at a door, if an area is free. The volunteer need not ask for one. */
async function getFirstArea() {
  if (today.hasAsked || heldArea() || status.access !== "open" || isEnded()) return;
  const area = await getArea(status.session).catch(() => null);
  today = { ...today, hasAsked: true };
  await changeArea(area);
  await redraw();
}

const endArea = () => releaseArea(today.area).then(() => changeArea(null));

async function signOut() {
  const count = unsent().length;
  if (count && !confirm(text("sign_out_anyway", { count }))) return;
  await send("/access/leave", {});
  await deleteAll();
  location.replace("/");
}

const countToday = () => (today.day === ownDay(now()) ? today.count : 0);
const countRefused = (entries) =>
  entries.filter((entry) => entry.problem && ownDay(entry.made_at) === today.day).reduce((sum, entry) => sum + entry.body.count, 0);
const unsent = () => waiting.filter((entry) => !entry.problem);

function page() {
  const { session, access } = status;
  if (access === "withdrawn") return html`<main><h1>${text("title")}</h1><p class="notice bad" role="alert">${text("withdrawn")}</p></main>`;
  if (!session) return status.isOnline ? nothing : unreachable();
  const count = Math.max(0, countToday() - countRefused(waiting));
  return html`
    <header>
      <div><strong>${session.unit_name}</strong>
        <small>${isEnded() ? text("ended") : text("until", { end: formatEnd(session.until) })}</small></div>
      <button class="quiet" lang=${text("language") === "English" ? "en" : "sv"} @click=${changeLanguage}>${text("language")}</button>
    </header>
    <main>
      <div class="row today">
        <h1>${text(count === 1 ? "today_one" : "today", { count })}</h1>
        <span role="status">${queueState(unsent())}</span>
      </div>
      <p class="hint" role="status">${status.refusal ? text(status.refusal) : hint}</p>
      ${notices(unsent(), isEnded())} ${refusedReports(waiting.filter((entry) => entry.problem), { onCorrect: correct, onRemove: remove })}
      ${isEnded() || access === "closed" ? nothing : reports()}
      <nav class="row">
        <button class="quiet" @click=${() => ask(signOut)}>${text("sign_out")}</button>
        <button class="quiet" @click=${() => ask(showCode)}>${text("other_device")}</button>
      </nav>
    </main>`;
}

/** The doors of the area, or the form for conversations elsewhere. */
function reports() {
  const area = heldArea();
  const elsewhere = () => reportForm({ form, last: lastReport(), onSave: saveElsewhere, redraw });
  if (!area) return html`<button @click=${() => ask(async () => changeArea(await getArea(status.session)))}>${text("get_area")}</button>${elsewhere()}`;
  if (form.isElsewhere) return html`<button @click=${switchPlace}>${text("back_to_area", { area: area.name })}</button>${elsewhere()}`;
  return html`${areaProgress(area)}
    ${area.mode === "visits" ? stairwell.entrance(area, { onSelect: selectDoor, onFloorDone: (doors) => isDoubleTap() || saveDoors(doors, "no_answer") }) : nothing}
    <div class="row">
      <button @click=${switchPlace}>${text("elsewhere")}</button>
      <button @click=${() => isDone(area) && ask(endArea)}>${text("area_done")}</button>
    </div>
    <div class="thumb">${afterConversation({ last: today.last, area, unit: status.session.unit }, { onTopic: chooseTopic, redraw })}
      <p class="last" role="status">${lastReport()}</p>
      ${area.mode === "tally" || stairwell.selectedDoor(area) ? outcomeButtons(saveDoor) : nothing}</div>`;
}

function lastReport() {
  const { last } = today;
  if (!last) return nothing;
  return html`<span>${text("saved", { what: last.what.join(" · ") })}</span>
    <button type="button" class="quiet" @click=${undo}>${text("undo")}</button>`;
}

function switchPlace() {
  form.isElsewhere = !form.isElsewhere;
  redraw();
}

function changeLanguage() {
  switchLanguage();
  redraw();
}

// A new version of the page begins at once: nothing is lost, since every report is stored.
// A withdrawn phone loses its worker too, but must not load while the browser deletes its storage.
const workers = navigator.serviceWorker;
if (workers?.controller) workers.addEventListener("controllerchange", () => workers.controller && location.reload());
document.body.replaceChildren();
const [stored, session] = await Promise.all([readState("today"), readState("session")]);
today = stored ?? today;
form.arena = today.arena ?? form.arena;
await loadStairwell(today.area);
if (session?.seen_at < Date.now() - FORGET_AFTER_MS) {
  await deleteAll();
  location.replace("/");
}
status.session = session;
await redraw();
// The time may end while the page is open.
setInterval(redraw, 60_000);
// Everything else can wait until the page is usable. The first tap would wait for the time zone.
setTimeout(dayOf, 100, now());
await start(redraw);
await getFirstArea();
// A phone whose access was withdrawn stores nothing.
if (status.access !== "withdrawn") import("../ute/offline.js").then(({ installWorker }) => installWorker()).catch(() => {});
