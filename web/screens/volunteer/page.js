/**
 * The volunteer's page, which logs conversations online and offline. It shows an area's doors, or a form for
 * conversations elsewhere. It has no frame, so `redraw` and `act` are its own. It draws from three sources:
 *
 * - `status` is what the server last said. Its `access` is "open", "closed" (sign in again) or "withdrawn" (shut out).
 * - `today.js` has the day's count, the area and the last tap, and stores every change.
 * - The queue has the reports that are unsent, or were refused with a `problem`.
 */

import { ApiError } from "../../api/requests.js";
import { refreshLogo } from "../../canvass/logo.js";
import { deleteAll, isConversation, readQueue, readState } from "../../canvass/queue.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { areaProgress, confirmDone, outcomeButtons } from "./area.js";
import { boardAnswer, refreshBoardAnswer } from "./board_answer.js";
import { afterConversation, reportForm } from "./conversations.js";
import { header } from "./menu.js";
import { notices, queueState, refusedReports, unreachable, withdrawn } from "./notices.js";
import { isProposing, proposalButton, proposalForm } from "./proposal.js";
import { startSending, status } from "./sender.js";
import * as day from "./today.js";

/** @import { Area, Conversation, Entry, Queued, Session } from "../../canvass/types.js" */

const DOUBLE_TAP_MS = 400;
const AREA_WAIT_MS = 2000;
const FORGET_AFTER_MS = 30 * 24 * 3600_000;

const form = { arena: day.today.arena ?? "door", count: 1 };
/** Whether the volunteer has left their area's doors for the form. */
let isElsewhere = false;
let savedAt = 0;
/** The page's answer to the last tap. */
let hint = "";
/** On the first visit, the form for conversations elsewhere must not show before the area does. */
let awaitsArea = false;

/** @param {Session} session */
const hasCanvassEnded = (session) => day.now() >= Date.parse(session.until);

async function redraw() {
  const queue = await readQueue();
  if (!status.session && status.access === "closed") location.replace("/start");
  else render(page(queue), document.body);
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
async function saveTap(save) {
  if (Date.now() - savedAt < DOUBLE_TAP_MS) return;
  savedAt = Date.now();
  await act(save);
  // Keep the next door in view.
  document.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" });
}

/**
 * Puts a refused report back into the form.
 * @param {Queued<Conversation>} refused
 */
function correct(refused) {
  isElsewhere = true;
  Object.assign(form, { arena: refused.body.arena, count: refused.body.count });
  act(() => day.removeRefused(refused));
}

function toggleElsewhere() {
  isElsewhere = !isElsewhere;
  redraw();
}

/** @param {Entry[]} queue */
function page(queue) {
  const { session, access, refusal } = status;
  if (access === "withdrawn") return withdrawn();
  if (!session) return status.isOnline ? nothing : unreachable();
  const unsent = queue.filter((entry) => !entry.problem);
  const refused = queue.filter(isConversation).filter((entry) => entry.problem);
  const count = Math.max(0, day.countToday() - day.countRefused(refused));
  const unfoldsBoardAnswer = !day.countToday() && !isProposing();
  return html`${header(session, hasCanvassEnded(session), actOnline)}
    <main>
      <div class="row today"><h1>${t("page.today", { count })}</h1>${queueState(unsent)}</div>
      <p class="hint" role="status">${refusal ? t(`refusal.${refusal}`) : hint || nothing}</p>
      ${notices(unsent, hasCanvassEnded(session))}
      ${refusedReports(refused, correct, (entry) => act(() => day.removeRefused(entry)))}
      ${access === "closed" ? nothing : [boardAnswer(unfoldsBoardAnswer), workspace(session)]}
    </main>`;
}

/**
 * The doors of the area, or the form for conversations elsewhere, or the form for a proposal that a voter has made.
 * @param {Session} session
 */
function workspace(session) {
  if (isProposing()) return proposalForm(session.unit, actOnline);
  if (hasCanvassEnded(session)) return proposalButton(actOnline);
  const area = day.heldArea();
  if (area && !isElsewhere) return doors(area, session);
  if (awaitsArea) return nothing;
  const save = () => {
    const { arena, count } = form;
    form.count = 1;
    return day.saveElsewhere(session.unit, arena, count);
  };
  const toArea = area
    ? html`<button @click=${toggleElsewhere}>${t("area.back", { area: area.name })}</button>`
    : html`<button @click=${() => actOnline(() => day.beginArea(session))}>${t("area.get")}</button>`;
  return html`${toArea}${proposalButton(actOnline)}${reportForm(form, lastReport(), () => saveTap(save), redraw)}`;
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
      (floor) => saveTap(() => day.saveDoors(floor, "no_answer")),
    );
  // A "tally" counts doors without naming them, whereas "visits" reports the selected door.
  const hasDoor = area.mode === "tally" || day.stairwell.selectedDoor(area);
  const isFinished = area.door_count && area.doors >= area.door_count;
  return html`<div class="card">${areaProgress(area)} ${area.mode === "visits" ? entrance() : nothing}</div>
    ${isFinished ? proposalButton(actOnline) : nothing}
    <div class="row others">
      <button class="quiet" @click=${toggleElsewhere}>${t("area.elsewhere")}</button>
      <button class="quiet" @click=${() => confirmDone(area) && actOnline(() => day.endArea(area))}>${t("area.done")}</button>
    </div>
    <div class="thumb">
      ${afterConversation({ last: day.today.last, area, unit }, (topic) => act(() => day.chooseTopic(topic)), redraw)}
      <p class="last" role="status">${lastReport()}</p>
      ${hasDoor ? outcomeButtons((outcome) => saveTap(() => day.saveDoor(outcome))) : nothing}
    </div>`;
}

function lastReport() {
  const { last } = day.today;
  if (!last) return nothing;
  return html`<span>${t("page.saved", { what: last.what.join(" – ") })}</span>
    <button type="button" class="quiet" @click=${() => act(day.undo)}>${t("page.undo")}</button>`;
}

function stopAwaitingArea() {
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
setTimeout(stopAwaitingArea, AREA_WAIT_MS);
await redraw();
// "Back" closes the QR code.
addEventListener("popstate", redraw);
// The canvass may end while the page is open.
setInterval(redraw, 60_000);

// Then contact the server, which sends the queue and sets `status.access`.
await startSending(redraw);
if (status.access === "open" && status.session && !hasCanvassEnded(status.session))
  await day.beginFirstArea(status.session);
await stopAwaitingArea();
// A phone whose access was withdrawn stores nothing.
if (status.access !== "withdrawn") prepareOffline().catch(() => {});
if (status.access === "open") await Promise.all([refreshBoardAnswer().then(redraw), refreshLogo().then(redraw)]);
