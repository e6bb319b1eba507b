/**
 * The volunteer's page, which logs conversations online and offline. It shows an area's doors, or a form for
 * conversations elsewhere. `status.access` is "closed" if the phone must sign in again, and "withdrawn" if it is shut out.
 */

import { ApiError } from "../../api/requests.js";
import { refreshLogo } from "../../canvass/logo.js";
import { deleteAll, isConversation, readQueue, readState } from "../../canvass/queue.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { areaProgress, isDone, outcomeButtons } from "./area.js";
import { boardAnswer, refreshBoardAnswer } from "./board_answer.js";
import { afterConversation, reportForm } from "./conversations.js";
import { header } from "./menu.js";
import { notices, queueState, refusedReports, unreachable, withdrawn } from "./notices.js";
import { isProposing, proposalButton, proposalForm } from "./proposal.js";
import { start, status } from "./sender.js";
import * as day from "./today.js";

/** @import { Area, Conversation, Entry, Queued, Session } from "../../canvass/types.js" */

const DOUBLE_TAP_MS = 400;
const AREA_WAIT_MS = 2000;
const FORGET_AFTER_MS = 30 * 24 * 3600_000;

const form = { arena: day.today.arena ?? "door", count: 1, isElsewhere: false };
/** @type {Entry[]} */
let queue = [];
let savedAt = 0;
/** The page's answer to the last tap. */
let hint = "";
/** On the first visit, the form for conversations elsewhere must not show before the area does. */
let awaitsArea = false;

/** @param {Session} session */
const isEnded = (session) => day.now() >= Date.parse(session.until);

async function redraw() {
  queue = await readQueue();
  if (!status.session && status.access === "closed") location.replace("/start");
  else render(page(), document.body);
}

/**
 * Runs an action, and shows the text that it returns, if any.
 * @param {() => unknown} action
 */
async function act(action) {
  hint = "";
  const result = await action();
  if (typeof result === "string") hint = result;
  await redraw();
}

/**
 * As `act`, for a request that cannot wait in the queue.
 * @param {() => Promise<unknown>} request
 */
const actOnline = (request) => act(() => request().catch(explain));

/** @param {unknown} error */
function explain(error) {
  if (!(error instanceof ApiError)) return t("page.no_coverage");
  if (error.code === "too_many_areas") return t("area.limit");
  return t(error.code === "no_free_area" ? "area.none_free" : "page.refused");
}

/**
 * Saves a report, unless this tap follows the last one so soon that the volunteer did not mean it.
 * @param {() => Promise<void>} save
 */
async function report(save) {
  if (Date.now() - savedAt < DOUBLE_TAP_MS) return;
  savedAt = Date.now();
  await act(save);
  document.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" });
}

/**
 * Puts a refused report back into the form.
 * @param {Queued<Conversation>} refused
 */
function correct(refused) {
  Object.assign(form, { isElsewhere: true, arena: refused.body.arena, count: refused.body.count });
  act(() => day.removeRefused(refused));
}

function switchPlace() {
  form.isElsewhere = !form.isElsewhere;
  redraw();
}

function page() {
  const { session, access, refusal } = status;
  if (access === "withdrawn") return withdrawn();
  if (!session) return status.isOnline ? nothing : unreachable();
  const unsent = queue.filter((entry) => !entry.problem);
  const refused = queue.filter(isConversation).filter((entry) => entry.problem);
  const count = Math.max(0, day.countToday() - day.countRefused(refused));
  return html`${header(session, isEnded(session), actOnline)}
    <main>
      <div class="row today"><h1>${t("page.today", { count })}</h1>${queueState(unsent)}</div>
      <p class="hint" role="status">${refusal ? t(`refusal.${refusal}`) : hint || nothing}</p>
      ${notices(unsent, isEnded(session))}
      ${refusedReports(refused, correct, (entry) => act(() => day.removeRefused(entry)))}
      ${access === "closed" ? nothing : [boardAnswer(!day.countToday() && !isProposing()), reports(session)]}
    </main>`;
}

/**
 * The doors of the area, or the form for conversations elsewhere. Afterwards, the volunteer can say what they heard.
 * @param {Session} session
 */
function reports(session) {
  if (isProposing()) return proposalForm(session.unit, actOnline);
  if (isEnded(session)) return proposalButton(actOnline);
  const area = day.heldArea();
  if (area && !form.isElsewhere) return doors(area, session);
  if (awaitsArea) return nothing;
  const save = () => {
    const { arena, count } = form;
    form.count = 1;
    return day.saveElsewhere(session.unit, arena, count);
  };
  const toArea = area
    ? html`<button @click=${switchPlace}>${t("area.back", { area: area.name })}</button>`
    : html`<button @click=${() => actOnline(() => day.beginArea(session))}>${t("area.get")}</button>`;
  return html`${toArea}${proposalButton(actOnline)}${reportForm(form, lastReport(), () => report(save), redraw)}`;
}

/**
 * @param {Area} area
 * @param {Session} session
 */
function doors(area, { unit }) {
  const entrance = () =>
    day.stairwell.entrance(
      area,
      (door) => day.selectDoor(door).then(redraw),
      (floor) => report(() => day.saveDoors(floor, "no_answer")),
    );
  const hasDoor = area.mode === "tally" || day.stairwell.selectedDoor(area);
  const isFinished = area.door_count && area.doors >= area.door_count;
  return html`<div class="card">${areaProgress(area)} ${area.mode === "visits" ? entrance() : nothing}</div>
    ${isFinished ? proposalButton(actOnline) : nothing}
    <div class="row others">
      <button class="quiet" @click=${switchPlace}>${t("area.elsewhere")}</button>
      <button class="quiet" @click=${() => isDone(area) && actOnline(() => day.endArea(area))}>${t("area.done")}</button>
    </div>
    <div class="thumb">
      ${afterConversation({ last: day.today.last, area, unit }, (topic) => act(() => day.chooseTopic(topic)), redraw)}
      <p class="last" role="status">${lastReport()}</p>
      ${hasDoor ? outcomeButtons((outcome) => report(() => day.saveDoor(outcome))) : nothing}
    </div>`;
}

function lastReport() {
  const { last } = day.today;
  if (!last) return nothing;
  return html`<span>${t("page.saved", { what: last.what.join(" – ") })}</span>
    <button type="button" class="quiet" @click=${() => act(day.undo)}>${t("page.undo")}</button>`;
}

function stopWaiting() {
  awaitsArea = false;
  return redraw();
}

async function prepareOffline() {
  const { installWorker, persistStorage } = await import("../../canvass/offline.js");
  await Promise.all([installWorker(), persistStorage()]);
}

/** Reloads when a new version arrives. Nothing is lost, since every report is stored. */
function reloadOnUpdate() {
  const workers = navigator.serviceWorker;
  // The event also fires when a withdrawn phone loses its worker, and must not reload while its storage is deleted.
  if (workers?.controller) workers.addEventListener("controllerchange", () => workers.controller && location.reload());
}

/** Reads the stored session, and empties a phone that has not been used for long. */
async function restoreSession() {
  status.session = (await readState("session")) ?? null;
  const seenAt = status.session?.seen_at ?? Infinity;
  if (seenAt < Date.now() - FORGET_AFTER_MS) {
    await deleteAll();
    location.replace("/start");
  }
}

// First, draw what the phone has stored.
reloadOnUpdate();
document.title = `${t("page.title")} – Samtal`;
document.body.replaceChildren();
await restoreSession();
awaitsArea = !status.session;
// With poor coverage, reporting must not wait for an area.
setTimeout(stopWaiting, AREA_WAIT_MS);
await redraw();
addEventListener("popstate", redraw);
// The canvass may end while the page is open.
setInterval(redraw, 60_000);

// Then contact the server, which sends the queue and sets `status.access`.
await start(redraw);
if (status.access === "open" && status.session && !isEnded(status.session)) await day.beginFirstArea(status.session);
await stopWaiting();
// A phone whose access was withdrawn stores nothing.
if (status.access !== "withdrawn") prepareOffline().catch(() => {});
if (status.access === "open") await Promise.all([refreshBoardAnswer().then(redraw), refreshLogo().then(redraw)]);
