/**
 * The page on which a volunteer reports conversations during a *canvass* (an occasion of door-knocking), online or
 * offline. It shows the doors of the volunteer's *area*, or a form for conversations elsewhere. A *tap* is a press of a
 * button that makes a report, and only the last tap can be undone.
 *
 * The page has no app shell, and renders itself from two sources:
 *
 * - `status` is what the server last said. Its `session` is the phone's access to the canvass. Its `access` is "open",
 *   "closed" (the volunteer must sign in again) or "withdrawn" (an officer has shut the phone out).
 * - `shownLog` is what the phone has stored, as `canvass/changes.js` explains. `log` is the same plus the changes that
 *   are still being stored. Actions use `log`, and rendering `shownLog`.
 */

import { ApiError } from "../../api/requests.js";
import { countOn } from "../../canvass/changes.js";
import { refreshLogo } from "../../canvass/logo.js";
import {
  deleteStoredData,
  isOnlyInMemory,
  log,
  reloadIfDatabaseIsLost,
  shownLog,
  storageStatus,
  syncLog,
  updateLog,
} from "../../canvass/queue.js";
import { readState } from "../../canvass/storage.js";
import { dayOf } from "../../canvass/time.js";
import { html, nothing, render } from "../../lib/lit-html/lit-html.js";
import { t } from "../../texts/volunteer/index.js";
import { refreshCampaign, renderCanvassAdvice } from "./advice.js";
import {
  beginEveningIfDue,
  claimArea,
  confirmDone,
  releaseArea,
  renderAreaSummary,
  renderOutcomeButtons,
} from "./area.js";
import { refreshBoardAnswer, renderLatestBoardAnswer } from "./board_answer.js";
import { renderAfterConversation, renderReportForm } from "./conversations.js";
import { renderHeader } from "./menu.js";
import {
  renderFatalError,
  renderNotices,
  renderQueueState,
  renderRefusedReports,
  renderRemarkNotices,
  renderWithdrawn,
} from "./notices.js";
import { isProposing, renderProposalButton, renderProposalForm } from "./proposal.js";
import { noteFailure, startSending, status } from "./sender.js";
import { knownOutcomeOfSelectedDoor, renderEntrance, selectedDoor } from "./stairwell.js";
import {
  currentArea,
  forgetExpiredArea,
  reportConversations,
  reportCurrentDoor,
  reportDoors,
  serverNow,
  toggleTopic,
  undoLastTap,
} from "./today.js";

/** @import { Area, Arena, Outcome, RefusedReport, Session } from "../../canvass/types.js" */

const DOUBLE_TAP_MS = 400;
const FIRST_CONTACT_WAIT_MS = 2000;
const EXPIRY_CHECK_MS = 60_000;
const FORGET_AFTER_MS = 30 * 24 * 3600_000;

/**
 * The form for conversations elsewhere. The `arena` is where they took place, such as "workplace".
 * @type {{arena: Arena, count: number}}
 */
const form = { arena: "door", count: 1 };
/**
 * The end of the canvass in which the form was filled in.
 * @type {string | undefined}
 */
let formUntil;
/** Whether the volunteer has left their area's doors for the form. */
let isElsewhere = false;
let lastTapAt = 0;
/** The message from the latest action, such as "No area is free." */
let hint = "";
/**
 * On the first visit, the form is hidden until the server has answered. An area may be about to replace the form, and
 * the server's time is still unknown, so a phone with a wrong clock would misdate a report.
 */
let awaitsFirstContact = false;

/** @param {Session} session */
const hasCanvassEnded = (session) => serverNow() >= Date.parse(session.until);

/** Whether the browser lets the page store nothing, as on an iPhone in Lockdown Mode. */
const hasNoDatabase = () => storageStatus === "missing";

/** A tab that has stayed open since an earlier canvass must not keep the choices that the volunteer made then. */
function resetFormInNewCanvass() {
  const until = status.session?.until;
  if (until === formUntil) return;
  formUntil = until;
  Object.assign(form, { arena: log.arena ?? "door", count: 1 });
  isElsewhere = false;
}

function rerender() {
  resetFormInNewCanvass();
  if (!status.session && status.access === "closed") location.replace("/start");
  else render(renderPage(), document.body);
  // A reload would discard a proposal that is being written, and a hidden page may still be sending.
  if (!isProposing() && !document.hidden) reloadIfDatabaseIsLost();
}

/**
 * Runs an action, and shows the text that it returns, if any.
 * @param {() => unknown} action
 */
async function runAction(action) {
  hint = "";
  const result = await action();
  if (typeof result === "string") hint = result;
  rerender();
}

/**
 * Runs an action that needs the server now. Until it has finished, the buttons of all such actions are disabled.
 * @param {() => Promise<unknown>} request
 */
async function runOnline(request) {
  if (status.isWaiting) return;
  await runAction(async () => {
    status.isWaiting = true;
    rerender();
    const result = await request().catch(handleFailure);
    status.isWaiting = false;
    return result;
  });
}

/**
 * Updates `status` after a failed request, and returns a message for the volunteer.
 * @param {unknown} error
 */
async function handleFailure(error) {
  await noteFailure(error);
  if (!(error instanceof ApiError)) return t("page.no_coverage");
  if (error.path.endsWith("/hand-out") && status.session?.ended) return ""; // The page says that it has ended.
  if (error.code === "too_many_areas") return t("area.limit");
  return t(error.code === "no_free_area" ? "area.none_free" : "page.refused");
}

/**
 * Saves a report, unless this tap follows the last one so soon that the volunteer did not mean it.
 * @param {() => Promise<string>} saveReport
 */
async function handleTap(saveReport) {
  if (Date.now() - lastTapAt < DOUBLE_TAP_MS) return;
  lastTapAt = Date.now();
  await runAction(saveReport);
  // Keep the next door in view.
  document.querySelector("[aria-current=true]")?.scrollIntoView({ block: "nearest" });
}

/**
 * Puts a refused report back into the form.
 * @param {RefusedReport} report
 */
function correctReport(report) {
  isElsewhere = true;
  Object.assign(form, { arena: report.arena, count: report.count });
  dismissNotice(report.id);
}

/** @param {string} noticeId */
const dismissNotice = (noticeId) => runAction(() => updateLog({ type: "dismiss", noticeId }));

function toggleElsewhere() {
  isElsewhere = !isElsewhere;
  form.arena = log.arena ?? "door";
  if (isElsewhere && form.arena === "door") form.arena = "neighbourhood";
  rerender();
}

function saveForm() {
  const { arena, count } = form;
  form.count = 1;
  return reportConversations(arena, count);
}

function renderPage() {
  const { session, access } = status;
  if (access === "withdrawn") return renderWithdrawn();
  if (hasNoDatabase()) return renderFatalError(t("page.no_database"));
  if (!session) return status.isOnline ? nothing : renderFatalError(t("page.unreachable"));
  const { queue, refused, remarks } = shownLog;
  const count = countOn(shownLog, dayOf(serverNow()));
  const isEnded = hasCanvassEnded(session);
  const canUseForm = !isEnded && access !== "closed" && !isProposing();
  const isSignedIn = access !== "closed" && !status.isSigningOut;
  // A party board's latest answer to its members is something to tell voters, so it is unfolded at the day's start.
  const isBoardAnswerOpen = !count && !isProposing();
  return html`${renderHeader(session, isEnded, runOnline)}
    <main>
      <div class="row today"><h1>${t("page.today", { count })}</h1>${renderQueueState(queue)}</div>
      <p class="hint" role="status">${hint || (status.isWaiting ? t("page.waiting") : nothing)}</p>
      ${renderNotices(queue, isEnded)}
      ${renderRemarkNotices(remarks, dismissNotice)}
      ${renderRefusedReports(refused, canUseForm ? correctReport : null, dismissNotice)}
      ${isSignedIn ? [renderLatestBoardAnswer(isBoardAnswerOpen), renderWorkspace(session)] : nothing}
    </main>`;
}

/**
 * Renders the area's doors, the form for conversations elsewhere, or the form for passing on a voter's proposal.
 * @param {Session} session
 */
function renderWorkspace(session) {
  if (isProposing()) return renderProposalForm(session.unit, runOnline);
  if (hasCanvassEnded(session)) return renderProposalButton(runOnline);
  const area = currentArea(shownLog);
  if (area && !isElsewhere) return renderDoors(area, session);
  if (awaitsFirstContact) return nothing;
  const onClaim = () => runOnline(() => claimArea(session));
  const areaButton = area
    ? html`<button @click=${toggleElsewhere}>${t("area.back", { area: area.name })}</button>`
    : html`<button ?disabled=${status.isWaiting} @click=${onClaim}>${t("area.get")}</button>`;
  const reportForm = renderReportForm(form, renderLastTap(), () => handleTap(saveForm), rerender);
  return html`${areaButton}${renderProposalButton(runOnline)}${renderCanvassAdvice()}${reportForm}`;
}

/** @param {string} door */
const onSelectDoor = (door) => runAction(() => updateLog({ type: "select", door }));
/** @param {string[]} doors */
const onNoAnswerOnFloor = (doors) => handleTap(() => reportDoors(doors, "no_answer"));
/** @param {Outcome} outcome */
const onOutcome = (outcome) => handleTap(() => reportCurrentDoor(outcome));
/** @param {string} topic */
const onTopic = (topic) => runAction(() => toggleTopic(topic));

/**
 * Renders the area. In the mode "visits" the volunteer selects each door, and in "tally" doors are only counted.
 * @param {Area} area
 * @param {Session} session
 */
function renderDoors(area, { unit }) {
  const { mode, doors: knocked, door_count: total } = area;
  const entrance = mode === "visits" ? renderEntrance(area, onSelectDoor, onNoAnswerOnFloor) : nothing;
  const hasDoorToReport = mode === "tally" || selectedDoor(area);
  const isFinished = total && knocked >= total;
  const onDone = () => {
    if (confirmDone(area)) runOnline(() => releaseArea(area));
  };
  return html`<div class="card">${renderAreaSummary(area)} ${entrance}</div>
    ${isFinished ? renderProposalButton(runOnline) : nothing}
    <div class="row others">
      <button class="quiet" @click=${toggleElsewhere}>${t("area.elsewhere")}</button>
      <button class="quiet" ?disabled=${status.isWaiting} @click=${onDone}>${t("area.done")}</button>
    </div>
    <div class="thumb">
      ${renderAfterConversation({ lastTap: shownLog.last, area, unit }, onTopic, rerender)}
      <p class="last" role="status">${renderLastTap()}</p>
      ${hasDoorToReport ? renderOutcomeButtons(onOutcome, knownOutcomeOfSelectedDoor(area)) : nothing}
    </div>`;
}

/** Renders a line such as "Saved: Conversation – Floor 2, door 1", with the button that undoes the tap. */
function renderLastTap() {
  const { last } = shownLog;
  if (!last) return nothing;
  const [firstReportId] = last.ids;
  const state = isOnlyInMemory(firstReportId) ? "not_saved" : "saved";
  return html`<span>${t(`page.${state}`, { what: last.what.join(" – ") })}</span>
    <button type="button" class="quiet" @click=${() => runAction(undoLastTap)}>${t("page.undo")}</button>`;
}

function stopAwaitingFirstContact() {
  awaitsFirstContact = false;
  rerender();
}

async function prepareOffline() {
  const { installWorker, persistStorage } = await import("../../canvass/offline.js");
  await Promise.all([installWorker(), persistStorage()]);
}

/** Reloads when a new version arrives. Nothing is lost, since every report is stored. */
function reloadOnUpdate() {
  const workers = navigator.serviceWorker;
  if (!workers?.controller) return;
  workers.addEventListener("controllerchange", () => {
    // The event also fires when a withdrawn phone loses its worker, and must not reload while its storage is deleted.
    if (workers.controller) location.reload();
  });
}

/** Reads the stored session. If the server last confirmed it (`seen_at`) long ago, the stored data is deleted. */
async function restoreSession() {
  status.session = (await readState("session")) ?? null;
  const seenAt = status.session?.seen_at ?? Infinity;
  if (seenAt < Date.now() - FORGET_AFTER_MS) {
    await deleteStoredData();
    location.replace("/start");
  }
}

/** Asks for an evening's first area, so that the volunteer need not, and repeats a request that had no response. */
async function claimFirstArea() {
  const { session, access } = status;
  if (access !== "open" || !session || hasCanvassEnded(session)) return;
  const isFirstRequest = !log.hasAsked;
  const hasUnansweredRequest = Boolean(log.areaRequest);
  if (log.area || !(isFirstRequest || hasUnansweredRequest)) return;
  // The volunteer has pressed no button, so a failure shows no message.
  await runOnline(() => claimArea(session).catch(() => {}));
}

async function start() {
  // First, render what the phone has stored.
  await restoreSession();
  await forgetExpiredArea();
  if (status.session && !hasCanvassEnded(status.session)) await beginEveningIfDue();
  awaitsFirstContact = !status.session?.seen_at;
  // With poor coverage, the volunteer must still be able to report.
  setTimeout(stopAwaitingFirstContact, FIRST_CONTACT_WAIT_MS);
  rerender();
  // `renderAfterConversation` can open a dialog with a QR code, which the browser's Back button closes.
  addEventListener("popstate", rerender);
  // The canvass or the area's assignment may end while the page is open.
  setInterval(() => forgetExpiredArea().then(rerender), EXPIRY_CHECK_MS);

  // Then contact the server, which sends the queue and sets `status.access`.
  await startSending(rerender);
  await claimFirstArea();
  stopAwaitingFirstContact();
  // A phone whose access was withdrawn stores nothing.
  if (status.access !== "withdrawn") prepareOffline().catch(() => {});
  if (status.access !== "open") return;
  await Promise.all([refreshCampaign, refreshBoardAnswer, refreshLogo].map((refresh) => refresh().then(rerender)));
}

reloadOnUpdate();
document.title = `${t("page.title")} – Samtal`;
document.body.replaceChildren();
await syncLog();
if (hasNoDatabase()) rerender();
else await start();
