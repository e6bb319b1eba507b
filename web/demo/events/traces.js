/** The list of the latest events, and the details of the selected one. */

import { t } from "../../texts/demo/index.js";
import { dayOf, formatDate } from "../../texts/formats.js";
import { html, nothing, repeat } from "../../ui/html.js";
import { button, card, emptyState, tag } from "../../ui/layout.js";
/** @import { Published, Trace } from "./state.js" */
import { rerender } from "../../ui/render.js";
import { sendAgain } from "./sending.js";
import { state } from "./state.js";
import { grant, serverDay } from "./token.js";

const TABS = /** @type {const} */ (["request", "event", "subscribe"]);
const COLOURS = /** @type {const} */ ({
  sending: "neutral",
  failed: "danger",
  stored: "neutral",
  published: "warning",
  counted: "success",
});

/** @type {typeof TABS[number]} */
let tab = "event";
let copied = "";

/** @param {string} time */
function timeOrDay(time) {
  const isToday = dayOf(Date.parse(time)) === serverDay();
  return formatDate(time, isToday ? { timeStyle: "medium" } : { day: "numeric", month: "short" });
}

/** @param {Published} trace */
function renderRow(trace) {
  const { event, lane, step, isKnownUnhandled } = trace;
  const uncounted = isKnownUnhandled ? t("events.uncounted") : nothing;
  const select = () => {
    state.selected = trace;
    rerender();
  };
  return html`<li><button class="entry" aria-pressed=${trace === state.selected} @click=${select}>
    <time class="soft" datetime=${event.time}>${timeOrDay(event.time)}</time>
    <code>${lane.event}</code>
    <span class="soft">${step === "counted" ? state.unitNames.get(event.data.unit) : uncounted}</span>
  </button></li>`;
}

function togglePause() {
  state.pausedList = state.pausedList ? null : [...state.latest];
  rerender();
}

export function renderLatestEvents() {
  const traces = state.pausedList ?? state.latest;
  const actions = button(t(state.pausedList ? "events.resume" : "events.pause"), togglePause, { variant: "tertiary" });
  const list = html`<ul class="latest">${repeat(traces, ({ event }) => event.id, renderRow)}</ul>`;
  return card({ title: t("events.latest"), actions }, traces.length ? list : emptyState(t("events.none")));
}

/**
 * The token comes last, because it is long and would hide the rest.
 * @type {(path: string, ...options: string[]) => string}
 */
const curl = (path, ...options) =>
  [`curl '${location.origin}${path}'`, ...options, `--header 'Authorization: Bearer ${grant.token}'`].join(" \\\n  ");

/** @param {string} text */
const renderListing = (text) => html`<pre tabindex="0" role="group" aria-label=${t(`events.tab.${tab}`)}>${text}</pre>`;

/** @type {(text: string, note: string) => unknown} */
function renderCommand(text, note) {
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      copied = text;
      rerender();
    } catch {
      // The browser refuses, so select the command for the user to copy.
      const shown = document.querySelector(".traces pre");
      if (shown) getSelection()?.selectAllChildren(shown);
    }
  };
  return html`${renderListing(text)}<div class="note"><p class="soft">${note}</p>
    ${button(t(copied === text ? "events.copied" : "events.copy"), copy, { icon: "copy", variant: "tertiary" })}</div>`;
}

/** @type {Record<typeof TABS[number], (trace: Trace) => unknown>} */
const PANELS = {
  request({ id, lane, request }) {
    const isCausedElsewhere = !id;
    if (!request) return emptyState(t(isCausedElsewhere ? "events.elsewhere" : "events.no_request"));
    const json = JSON.stringify(request.body, null, 2).replaceAll("\n", "\n  ");
    const text = curl(request.path, `--data '${json}'`, "--header 'Content-Type: application/json'");
    return renderCommand(text, t(lane.service === "training" ? "events.note.completion" : "events.note.request"));
  },
  event({ event }) {
    if (!event) return emptyState(t("events.no_event"));
    // The whole event is shown, but the fields that say what happened come first.
    const { type, source, data, ...envelope } = event;
    return renderListing(JSON.stringify({ type, source, data, ...envelope }, null, 2));
  },
  subscribe({ lane, event }) {
    const positionBefore = event ? event.position - 1 : 0;
    const text = curl(`/${lane.service}/events?names=${lane.event}&after=${positionBefore}`);
    return renderCommand(text, t("events.note.subscribe", { exchange: `${lane.service}.events`, key: lane.event }));
  },
};

/** @param {typeof TABS[number]} name */
function renderTabButton(name) {
  const open = () => {
    tab = name;
    rerender();
  };
  return html`<button aria-pressed=${tab === name} @click=${open}>${t(`events.tab.${name}`)}</button>`;
}

/** @param {Trace} trace */
function renderStepTag({ step, sentAt, countedAt }) {
  const text =
    sentAt && countedAt
      ? t("events.counted_after", { count: Math.round(countedAt - sentAt) })
      : t(`events.step.${step}`, { count: state.queued });
  return tag(text, COLOURS[step], step === "counted" ? "check" : undefined);
}

export function renderDetails() {
  const trace = state.selected;
  if (!trace)
    return card({ title: t("events.begin") }, html`<div class="panel">${emptyState(t("events.begin_about"))}</div>`);
  const isStored = trace.step !== "sending" && trace.step !== "failed";
  const title = t(isStored ? `events.done.${trace.lane.service}` : `events.action.${trace.lane.service}`);
  return card(
    { title, actions: html`<div class="segments">${TABS.map(renderTabButton)}</div>` },
    html`<div class="outcome">
        <p role="status">${renderStepTag(trace)}</p>
        ${trace.request ? button(t("events.repeat"), () => sendAgain(trace), { icon: "repeat" }) : nothing}
      </div>
      ${trace.isRepeated ? html`<p class="ds-alert" data-color="success" role="alert">${t("events.repeated")}</p>` : nothing}
      <div class="panel">${PANELS[tab](trace)}</div>`,
  );
}
