/**
 * Two cards on the demo's page "Watch an event being counted": the latest events, and the details of the selected one.
 *
 * Each of the page's three buttons sends a request to a service. A trace records how far such a request has come:
 *
 *     sending      it is on its way
 *     stored       the service has saved it (otherwise the step is "failed")
 *     published    the resulting `event` is in the service's feed, which is the list of its events that others read
 *     counted      the service metrics has counted the event towards a goal
 *
 * A trace's `lane` names the service and the kind of event. An event that was caused elsewhere, such as in a terminal,
 * gets a trace too, but that trace has neither a `request` nor the request's `id`.
 */

/** @import { PublishedTrace, Trace } from "./state.js" */
import { t } from "../../texts/demo/index.js";
import { dayOf, formatDate } from "../../texts/formats.js";
import { html, nothing, repeat } from "../../ui/html.js";
import { button, card, emptyState, tag } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { sendAgain } from "./sending.js";
import { state } from "./state.js";
import { demoAccess, serverDay } from "./token.js";

const STEP_COLOURS = /** @type {const} */ ({
  sending: "neutral",
  failed: "danger",
  stored: "neutral",
  published: "warning", // The counters do not show the event yet.
  counted: "success",
});

const TABS = /** @type {const} */ (["request", "event", "subscribe"]);
/** @typedef {typeof TABS[number]} Tab */

/** @type {Tab} */
let currentTab = "event";
let copiedCommand = "";

// The latest events

/** @param {string} time */
function formatTimeOrDay(time) {
  const isToday = dayOf(Date.parse(time)) === serverDay();
  return formatDate(time, isToday ? { timeStyle: "medium" } : { day: "numeric", month: "short" });
}

/**
 * Returns the name of the unit, such as a branch, for which the event was counted. Before that, the row says "not yet
 * counted", but only once the page has asked metrics. Otherwise every new event would flash that note.
 *
 * @param {PublishedTrace} trace
 */
function rowNote({ step, event, isKnownUncounted }) {
  if (step === "counted") return state.unitNames.get(event.data.unit);
  return isKnownUncounted ? t("events.uncounted") : nothing;
}

/** @param {PublishedTrace} trace */
function renderRow(trace) {
  const { event, lane } = trace;
  const select = () => {
    state.selected = trace;
    rerender();
  };
  return html`<li><button class="entry" aria-pressed=${trace === state.selected} @click=${select}>
    <time class="soft" datetime=${event.time}>${formatTimeOrDay(event.time)}</time>
    <code>${lane.eventName}</code>
    <span class="soft">${rowNote(trace)}</span>
  </button></li>`;
}

function togglePause() {
  state.pausedTraces = state.pausedTraces ? null : [...state.latestTraces];
  rerender();
}

export function renderLatestEvents() {
  const traces = state.pausedTraces ?? state.latestTraces;
  const pauseLabel = t(state.pausedTraces ? "events.resume" : "events.pause");
  const pauseButton = button(pauseLabel, togglePause, { variant: "tertiary" });
  const list = html`<ul class="latest">${repeat(traces, ({ event }) => event.id, renderRow)}</ul>`;
  const content = traces.length ? list : emptyState(t("events.none"));
  return card({ title: t("events.latest"), actions: pauseButton }, content);
}

// The selected trace's details

/**
 * @param {string} path
 * @param {...string} options
 */
function buildCurlCommand(path, ...options) {
  // The page's access token comes last, because it is long and would hide the rest.
  const authorization = `--header 'Authorization: Bearer ${demoAccess.token}'`;
  const lines = [`curl '${location.origin}${path}'`, ...options, authorization];
  return lines.join(" \\\n  ");
}

/** @param {string} code */
const renderCode = (code) =>
  html`<pre tabindex="0" role="group" aria-label=${t(`events.tab.${currentTab}`)}>${code}</pre>`;

/** @param {string} command */
async function copyCommand(command) {
  try {
    await navigator.clipboard.writeText(command);
    copiedCommand = command;
    rerender();
  } catch {
    // The browser refuses, so select the command for the visitor to copy.
    const codeElement = document.querySelector(".traces pre");
    if (codeElement) getSelection()?.selectAllChildren(codeElement);
  }
}

/**
 * @param {string} command
 * @param {string} note
 */
function renderCommand(command, note) {
  const copyLabel = t(copiedCommand === command ? "events.copied" : "events.copy");
  return html`${renderCode(command)}<div class="note"><p class="soft">${note}</p>
    ${button(copyLabel, () => copyCommand(command), { icon: "copy", variant: "tertiary" })}</div>`;
}

/**
 * Shows the command that repeats the request.
 *
 * @param {Trace} trace
 */
function renderRequestPanel({ id, lane, request }) {
  const isCausedElsewhere = !id;
  // One of this page's own traces lacks a request while it waits for its turn, or if it failed before anything was sent.
  if (!request) return emptyState(t(isCausedElsewhere ? "events.elsewhere" : "events.no_request"));
  const indentedJson = JSON.stringify(request.body, null, 2).replaceAll("\n", "\n  ");
  const command = buildCurlCommand(
    request.path,
    `--data '${indentedJson}'`,
    "--header 'Content-Type: application/json'",
  );
  // The note says how to cause a new event. That takes a new id, and to complete a course also another member.
  const completesCourse = lane.service === "training";
  return renderCommand(command, t(completesCourse ? "events.note.completion" : "events.note.request"));
}

/** @param {Trace} trace */
function renderEventPanel({ event }) {
  if (!event) return emptyState(t("events.no_event"));
  // The whole event is shown, but the fields that say what happened come first.
  const { type, source, data, ...otherFields } = event;
  return renderCode(JSON.stringify({ type, source, data, ...otherFields }, null, 2));
}

/**
 * Shows the command that reads the feed from this event on, and says how to get such events from RabbitMQ instead.
 *
 * @param {Trace} trace
 */
function renderSubscribePanel({ lane, event }) {
  const positionBefore = event ? event.position - 1 : 0;
  const command = buildCurlCommand(`/${lane.service}/events?names=${lane.eventName}&after=${positionBefore}`);
  const note = t("events.note.subscribe", { exchange: `${lane.service}.events`, key: lane.eventName });
  return renderCommand(command, note);
}

const PANEL_BY_TAB = { request: renderRequestPanel, event: renderEventPanel, subscribe: renderSubscribePanel };

/** @param {Tab} tab */
function renderTabButton(tab) {
  const openTab = () => {
    currentTab = tab;
    rerender();
  };
  return html`<button aria-pressed=${currentTab === tab} @click=${openTab}>${t(`events.tab.${tab}`)}</button>`;
}

/** @param {Trace} trace */
function describeStep({ step, sentAt, countedAt }) {
  if (sentAt && countedAt) {
    const elapsedMs = Math.round(countedAt - sentAt);
    return t("events.counted_after", { count: elapsedMs });
  }
  // Only the text for "sending" uses the count, as in "Sending 3 requests".
  return t(`events.step.${step}`, { count: state.unfinishedRequests });
}

/** @param {Trace} trace */
function renderStepTag(trace) {
  const iconName = trace.step === "counted" ? "check" : undefined;
  return tag(describeStep(trace), STEP_COLOURS[trace.step], iconName);
}

export function renderDetails() {
  const trace = state.selected;
  if (!trace) {
    return card({ title: t("events.begin") }, html`<div class="panel">${emptyState(t("events.begin_about"))}</div>`);
  }
  // The title changes from "Register a member" to "A member joined".
  const isStored = trace.step !== "sending" && trace.step !== "failed";
  const title = t(isStored ? `events.done.${trace.lane.service}` : `events.action.${trace.lane.service}`);
  const tabButtons = html`<div class="segments">${TABS.map(renderTabButton)}</div>`;
  const repeatButton = button(t("events.repeat"), () => sendAgain(trace), { icon: "repeat" });
  const nothingCountedTwice = html`<p class="ds-alert" data-color="success" role="alert">${t("events.repeated")}</p>`;
  return card(
    { title, actions: tabButtons },
    html`<div class="outcome">
        <p role="status">${renderStepTag(trace)}</p>
        ${trace.request ? repeatButton : nothing}
      </div>
      ${trace.isRepeated ? nothingCountedTwice : nothing}
      <div class="panel">${PANEL_BY_TAB[currentTab](trace)}</div>`,
  );
}
