/**
 * The volunteer's page, which logs conversations online and offline. It shows an area's doors, or a form for
 * conversations elsewhere. It has no app shell, so `rerender` and `act` are its own. It renders from two sources:
 *
 * - `status` is what the server last said. Its `access` is "open", "closed" (sign in again) or "withdrawn" (shut out).
 * - `shownLog` is what the phone has stored: the unsent reports, the day's count, the area and the last tap.
 */

import { ApiError } from "../../api/requests.js";
import { countOn } from "../../canvass/changes.js";
import { refreshLogo } from "../../canvass/logo.js";
import {
  changeLog,
  deleteStoredData,
  isOnlyInMemory,
  log,
  reloadIfDatabaseIsLost,
  shownLog,
  storage,
  syncLog,
} from "../../canvass/queue.js";
import { readState } from "../../canvass/storage.js";
import { dayOf } from "../../canvass/time.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { confirmDone, getArea, releaseArea, renderAreaProgress, renderOutcomeButtons } from "./area.js";
import { refreshBoardAnswer, renderLatestBoardAnswer } from "./board_answer.js";
import { renderAfterConversation, renderReportForm } from "./conversations.js";
import { renderHeader } from "./menu.js";
import {
  renderNotices,
  renderObstacle,
  renderQueueState,
  renderRefusedReports,
  renderRemarkNotices,
  renderWithdrawn,
} from "./notices.js";
import { isProposing, renderProposalButton, renderProposalForm } from "./proposal.js";
import { noteFailure, startSending, status } from "./sender.js";
import * as stairwell from "./stairwell.js";
import * as day from "./today.js";

/** @import { Area, Arena, Refused, Session } from "../../canvass/types.js" */

const DOUBLE_TAP_MS = 400;
const AREA_WAIT_MS = 2000;
const FORGET_AFTER_MS = 30 * 24 * 3600_000;

/** @type {{arena: Arena, count: number}} */
const form = { arena: "door", count: 1 };
/** Whether the volunteer has left their area's doors for the form. */
let isElsewhere = false;
let savedAt = 0;
/** The page's answer to the last tap. */
let hint = "";
/** On the first visit, the form for conversations elsewhere must not show before the area does. */
let awaitsArea = false;

/** @param {Session} session */
const hasCanvassEnded = (session) => day.now() >= Date.parse(session.until);

function rerender() {
  if (!status.session && status.access === "closed") location.replace("/start");
  else render(renderPage(), document.body);
  // A reload would discard a proposal, and a hidden page may still be sending.
  if (!isProposing() && !document.hidden) reloadIfDatabaseIsLost();
}

/**
 * Runs an action, and shows the text that it returns, if any.
 * @param {() => unknown} action
 */
async function act(action) {
  hint = "";
  const result = await action();
  if (typeof result === "string") hint = result;
  rerender();
}

/**
 * As `act`, for a request that cannot wait in the queue. Until its response, all buttons for such requests are off.
 * @param {() => Promise<unknown>} request
 */
async function actOnline(request) {
  if (status.isWaiting) return;
  await act(async () => {
    status.isWaiting = true;
    rerender();
    const result = await request().catch(explain);
    status.isWaiting = false;
    return result;
  });
}

/** @param {unknown} error */
async function explain(error) {
  await noteFailure(error);
  if (!(error instanceof ApiError)) return t("page.no_coverage");
  if (error.code === "too_many_areas") return t("area.limit");
  return t(error.code === "no_free_area" ? "area.none_free" : "page.refused");
}

/**
 * Saves a report, unless this tap follows the last one so soon that the volunteer did not mean it.
 * @param {() => Promise<string>} save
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
 * @param {Refused} refused
 */
function correct(refused) {
  isElsewhere = true;
  Object.assign(form, { arena: refused.arena, count: refused.count });
  dismiss(refused.id);
}

/** @param {string} noticeId */
const dismiss = (noticeId) => act(() => changeLog({ type: "dismiss", noticeId }));

function toggleElsewhere() {
  isElsewhere = !isElsewhere;
  rerender();
}

function renderPage() {
  const { session, access } = status;
  if (access === "withdrawn") return renderWithdrawn();
  if (storage === "missing") return renderObstacle(t("page.no_database"));
  if (!session) return status.isOnline ? nothing : renderObstacle(t("page.unreachable"));
  const { queue, refused, remarks } = shownLog;
  const count = countOn(shownLog, dayOf(day.now()));
  const isEnded = hasCanvassEnded(session);
  const hasForm = !isEnded && access !== "closed" && !isProposing();
  const unfoldsBoardAnswer = !count && !isProposing();
  return html`${renderHeader(session, isEnded, actOnline)}
    <main>
      <div class="row today"><h1>${t("page.today", { count })}</h1>${renderQueueState(queue)}</div>
      <p class="hint" role="status">${hint || (status.isWaiting ? t("page.waiting") : nothing)}</p>
      ${renderNotices(queue, isEnded)}
      ${renderRemarkNotices(remarks, dismiss)}
      ${renderRefusedReports(refused, hasForm ? correct : null, dismiss)}
      ${access === "closed" || status.isSigningOut ? nothing : [renderLatestBoardAnswer(unfoldsBoardAnswer), renderWorkspace(session)]}
    </main>`;
}

/**
 * The doors of the area, or the form for conversations elsewhere, or the form for a proposal that a voter has made.
 * @param {Session} session
 */
function renderWorkspace(session) {
  if (isProposing()) return renderProposalForm(session.unit, actOnline);
  if (hasCanvassEnded(session)) return renderProposalButton(actOnline);
  const area = day.heldArea(shownLog);
  if (area && !isElsewhere) return renderDoors(area, session);
  if (awaitsArea) return nothing;
  const save = () => {
    const { arena, count } = form;
    form.count = 1;
    return day.saveElsewhere(arena, count);
  };
  const toArea = area
    ? html`<button @click=${toggleElsewhere}>${t("area.back", { area: area.name })}</button>`
    : html`<button ?disabled=${status.isWaiting} @click=${() => actOnline(() => getArea(session))}>${t("area.get")}</button>`;
  return html`${toArea}${renderProposalButton(actOnline)}${renderReportForm(form, renderLastReport(), () => saveTap(save), rerender)}`;
}

/**
 * @param {Area} area
 * @param {Session} session
 */
function renderDoors(area, { unit }) {
  const entrance = () =>
    stairwell.entrance(
      area,
      (door) => act(() => changeLog({ type: "select", door })),
      (floor) => saveTap(() => day.saveDoors(floor, "no_answer")),
    );
  // A "tally" counts doors without naming them, whereas "visits" reports the selected door.
  const hasDoor = area.mode === "tally" || stairwell.selectedDoor(area);
  const isFinished = area.door_count && area.doors >= area.door_count;
  return html`<div class="card">${renderAreaProgress(area)} ${area.mode === "visits" ? entrance() : nothing}</div>
    ${isFinished ? renderProposalButton(actOnline) : nothing}
    <div class="row others">
      <button class="quiet" @click=${toggleElsewhere}>${t("area.elsewhere")}</button>
      <button class="quiet" ?disabled=${status.isWaiting}
        @click=${() => confirmDone(area) && actOnline(() => releaseArea(area))}>${t("area.done")}</button>
    </div>
    <div class="thumb">
      ${renderAfterConversation({ last: shownLog.last, area, unit }, (topic) => act(() => day.toggleTopic(topic)), rerender)}
      <p class="last" role="status">${renderLastReport()}</p>
      ${hasDoor ? renderOutcomeButtons((outcome) => saveTap(() => day.saveDoor(outcome)), stairwell.ownOutcome(area)) : nothing}
    </div>`;
}

function renderLastReport() {
  const { last } = shownLog;
  if (!last) return nothing;
  const state = isOnlyInMemory(last.ids[0]) ? "not_saved" : "saved";
  return html`<span>${t(`page.${state}`, { what: last.what.join(" – ") })}</span>
    <button type="button" class="quiet" @click=${() => act(day.undo)}>${t("page.undo")}</button>`;
}

function stopAwaitingArea() {
  awaitsArea = false;
  rerender();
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
    await deleteStoredData();
    location.replace("/start");
  }
}

/** Asks for an area on the first visit, so that the volunteer need not, and repeats a request that had no response. */
async function getFirstArea() {
  const { session, access } = status;
  if (access !== "open" || !session || hasCanvassEnded(session)) return;
  if (log.area || (log.hasAsked && !log.areaRequest)) return;
  await actOnline(() => getArea(session).catch(() => {}));
}

async function start() {
  // First, render what the phone has stored.
  await restoreSession();
  await day.forgetExpiredArea();
  form.arena = log.arena ?? form.arena;
  // Until the first token has come, the server's time is unknown too, and a wrong clock would misdate a tap.
  awaitsArea = !status.session?.seen_at;
  // With poor coverage, reporting must not wait for an area.
  setTimeout(stopAwaitingArea, AREA_WAIT_MS);
  rerender();
  // "Back" closes the QR code.
  addEventListener("popstate", rerender);
  // The canvass or the assignment may end while the page is open.
  setInterval(() => day.forgetExpiredArea().then(rerender), 60_000);

  // Then contact the server, which sends the queue and sets `status.access`.
  await startSending(rerender);
  await getFirstArea();
  stopAwaitingArea();
  // A phone whose access was withdrawn stores nothing.
  if (status.access !== "withdrawn") prepareOffline().catch(() => {});
  if (status.access === "open") await Promise.all([refreshBoardAnswer().then(rerender), refreshLogo().then(rerender)]);
}

reloadOnUpdate();
document.title = `${t("page.title")} – Samtal`;
document.body.replaceChildren();
await syncLog();
if (storage === "missing") rerender();
else await start();
