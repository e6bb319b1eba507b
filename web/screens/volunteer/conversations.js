/**
 * Two parts of the page on which a volunteer reports conversations with voters:
 *
 * - What follows a conversation at a door: a picker for the topics that came up, and a QR code for a voter who wants to
 *   know more. The code opens the local unit's public page, and carries the report's id, so that a sign-up there can be
 *   credited to the conversation.
 * - The form for conversations away from an area's doors. Their *arena* is where they took place.
 */

import { isOwnTap, shownLog } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { translate } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/volunteer/index.js";

/** @import { Area, Arena, Tap } from "../../canvass/types.js" */

/** @type {Arena[]} */
const ARENAS = ["door", "workplace", "neighbourhood", "own_network", "phone", "online", "member_activity"];
const MAX_COUNT = 300;

/**
 * Returns whether the last tap's topics can still change, which a sent report's cannot. Only a conversation at a door
 * has `topicsUntil`, until which it is held back. A tap from another tab may have been sent without `isSent`.
 * @param {Tap} lastTap
 */
function canEditTopics(lastTap) {
  const isConversationAtDoor = Boolean(lastTap.topicsUntil);
  return isConversationAtDoor && !lastTap.isSent && isOwnTap(shownLog);
}

/**
 * Renders the topic picker and the QR code's button, if the last tap reported a conversation.
 * @param {{lastTap: Tap | null, area: Area, unit: string}} state
 * @param {(topic: string) => void} onTopic
 * @param {() => void} rerender
 */
export function renderAfterConversation({ lastTap, area, unit }, onTopic, rerender) {
  const hasConversation = lastTap?.count;
  if (!hasConversation) return nothing;
  const [reportId] = lastTap.ids; // A tap with a conversation has exactly one report.
  // The open QR code is an entry in the browser's history, so that Back closes it.
  const isQrCodeOpen = () => history.state === reportId;
  const openQrCode = () => {
    if (!isQrCodeOpen()) history.pushState(reportId, "");
    rerender();
  };
  const publicPageUrl = `${location.origin}${publicPaths.meet}/${unit}#c=${reportId}`;
  const onTopicIfEditable = canEditTopics(lastTap) ? onTopic : null;
  return html`<div class="more">
      <button @click=${openQrCode}>${t("after.wants_more")}</button>
      ${area.topics.length ? renderTopicPicker(area.topics, lastTap.topics, onTopicIfEditable) : nothing}
    </div>
    ${isQrCodeOpen() ? renderQrDialog(publicPageUrl) : nothing}`;
}

/**
 * Returns a topic's name from the organisation's configuration.
 * @param {string} topic
 */
const topicName = (topic) => translate(programme.topics[topic]) || topic;

/**
 * Renders a `select` in which choosing a topic toggles it. It shows its first option, which lists the chosen topics.
 * @param {string[]} topics
 * @param {string[]} chosen
 * @param {((topic: string) => void) | null} onTopic Null once the topics cannot change.
 */
function renderTopicPicker(topics, chosen, onTopic) {
  /** @param {{target: HTMLSelectElement}} event */
  const onChange = ({ target }) => {
    const topic = target.value;
    target.value = "";
    onTopic?.(topic);
  };
  // The first use of a locale is slow on a phone, so the names are sorted without one.
  const sorted = [...topics].sort((a, b) => (topicName(a).toLowerCase() < topicName(b).toLowerCase() ? -1 : 1));
  const options = sorted.map(
    (topic) => html`<option value=${topic}>${chosen.includes(topic) ? "✓ " : ""}${topicName(topic)}</option>`,
  );
  return html`<select aria-label=${t("after.topic")} ?disabled=${!onTopic} @change=${onChange}>
    <option value="">${chosen.map(topicName).join(", ") || t("after.topic")}</option>
    ${options}
  </select>`;
}

/**
 * Renders a dialog with a QR code. The phone generates the code itself, so that this also works offline.
 * @param {string} url
 */
function renderQrDialog(url) {
  paintAndOpenAfterRender(url);
  // The Close button removes the dialog's history entry, unless Back has already done so.
  const onClose = () => history.state && history.back();
  return html`<dialog aria-label=${t("after.wants_more")} @close=${onClose}>
    <form method="dialog">
      <p>${t("after.scan")}</p>
      <canvas role="img" aria-label=${t("after.wants_more")}></canvas>
      <button>${t("after.close")}</button>
    </form>
  </dialog>`;
}

/**
 * Paints the QR code on the page's only canvas, and opens its dialog. Both exist by the time the `await` is over,
 * unless the volunteer has gone back since.
 * @param {string} url
 */
async function paintAndOpenAfterRender(url) {
  const { generate } = await import("../../lib/lean-qr/nano.mjs");
  const canvas = document.querySelector("canvas");
  if (!canvas) return;
  generate(url).toCanvas(canvas, { on: [0, 0, 0], off: [255, 255, 255, 255] });
  const dialog = canvas.closest("dialog");
  if (!dialog?.open) dialog?.showModal();
}

/**
 * @param {{arena: Arena, count: number}} form What the volunteer has chosen. The fields write to this object.
 * @param {unknown} lastTapLine The rendered line that says what was saved last.
 * @param {() => void} onSave
 * @param {() => void} rerender
 */
export function renderReportForm(form, lastTapLine, onSave, rerender) {
  const { arena: chosenArena, count } = form;
  /** @param {number} value */
  const setCount = (value) => {
    form.count = Math.min(Math.max(1, Math.trunc(value)), MAX_COUNT);
    rerender();
  };
  /** @param {{target: HTMLSelectElement}} event */
  const setArena = ({ target }) => {
    form.arena = ARENAS[target.selectedIndex];
  };
  /** @param {SubmitEvent} event */
  const submit = (event) => {
    event.preventDefault();
    onSave();
  };
  const options = ARENAS.map(
    (arena) => html`<option value=${arena} .selected=${arena === chosenArena}>${t(`arena.${arena}`)}</option>`,
  );
  return html`<form @submit=${submit}>
    <div class="card">
      <div class="field">
        <label for="arena">${t("form.where")}</label>
        <select id="arena" @change=${setArena}>
          ${options}
        </select>
      </div>
      ${renderCountField(count, setCount)}
    </div>
    <div class="thumb">
      <p class="last" role="status">${lastTapLine}</p>
      <button class="primary">${t("form.save", { count })}</button>
    </div>
  </form>`;
}

/**
 * @param {number} count
 * @param {(count: number) => void} setCount
 */
function renderCountField(count, setCount) {
  /** @param {{target: HTMLInputElement}} event */
  const onChange = ({ target }) => setCount(target.valueAsNumber || 1);
  return html`<div class="field">
  <label for="count">${t("form.how_many")}</label>
  <div class="row">
    <button type="button" aria-label=${t("form.fewer")} ?disabled=${count <= 1}
      @click=${() => setCount(count - 1)}>−</button>
    <input id="count" type="number" inputmode="numeric" min="1" max=${MAX_COUNT} required .value=${String(count)}
      @change=${onChange}>
    <button type="button" aria-label=${t("form.more")} ?disabled=${count >= MAX_COUNT}
      @click=${() => setCount(count + 1)}>+</button>
  </div>
</div>`;
}
