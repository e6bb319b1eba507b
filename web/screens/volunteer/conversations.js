/** The form for conversations, and what can follow one at a door: its topics, and a QR code to scan. */

import { isOwnTap, shownLog } from "../../canvass/queue.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { translate } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/volunteer/index.js";

/** @import { Area, Arena, Last } from "../../canvass/types.js" */

/** @type {Arena[]} */
const ARENAS = ["door", "workplace", "neighbourhood", "own_network", "phone", "online", "member_activity"];
const MAX_COUNT = 300;

/**
 * After a conversation: topics to choose, and the QR code. Showing it adds a history entry, so that Back closes it.
 * @param {{last: Last | null, area: Area, unit: string}} shown
 * @param {(topic: string) => void} onTopic
 * @param {() => void} rerender
 */
export function renderAfterConversation({ last, area, unit }, onTopic, rerender) {
  if (!last?.count) return nothing;
  const [id] = last.ids;
  const showCode = () => {
    if (history.state !== id) history.pushState(id, "");
    rerender();
  };
  const canGetTopics = Boolean(last.topicsUntil) && !last.isSent && isOwnTap(shownLog);
  return html`<div class="more">
      <button @click=${showCode}>${t("after.wants_more")}</button>
      ${area.topics.length ? renderTopicPicker(area.topics, last.topics, canGetTopics ? onTopic : null) : nothing}
    </div>
    ${history.state === id ? renderCode(`${location.origin}${publicPaths.meet}/${unit}#c=${id}`) : nothing}`;
}

/**
 * Choosing a topic again takes it back. The first option shows what is chosen.
 * @param {string[]} topics
 * @param {string[]} chosen
 * @param {((topic: string) => void) | null} onTopic null once the topics cannot change
 */
function renderTopicPicker(topics, chosen, onTopic) {
  /** @param {{target: HTMLSelectElement}} event */
  const choose = ({ target }) => {
    const topic = target.value;
    target.value = "";
    onTopic?.(topic);
  };
  /** @param {string} topic */
  const name = (topic) => translate(programme.topics[topic]) || topic;
  // The first use of a locale is slow on a phone, so the names are sorted without one.
  const sorted = [...topics].sort((a, b) => (name(a).toLowerCase() < name(b).toLowerCase() ? -1 : 1));
  return html`<select aria-label=${t("after.topic")} ?disabled=${!onTopic} @change=${choose}>
    <option value="">${chosen.map(name).join(", ") || t("after.topic")}</option>
    ${sorted.map((topic) => html`<option value=${topic}>${chosen.includes(topic) ? "✓ " : ""}${name(topic)}</option>`)}
  </select>`;
}

/**
 * The code fills the screen. The phone renders it, so that it also works offline.
 * @param {string} url
 */
function renderCode(url) {
  drawCode(url);
  return html`<dialog aria-label=${t("after.wants_more")} @close=${() => history.state && history.back()}>
    <form method="dialog">
      <p>${t("after.scan")}</p>
      <canvas role="img" aria-label=${t("after.wants_more")}></canvas>
      <button>${t("after.close")}</button>
    </form>
  </dialog>`;
}

/**
 * Renders the code and opens its dialog, unless the user has gone back since.
 * @param {string} url
 */
async function drawCode(url) {
  const { generate } = await import("../../lib/lean-qr/nano.mjs");
  const canvas = document.querySelector("canvas");
  if (!canvas) return;
  generate(url).toCanvas(canvas, { on: [0, 0, 0], off: [255, 255, 255, 255] });
  const dialog = canvas.closest("dialog");
  if (!dialog?.open) dialog?.showModal();
}

/**
 * @param {{arena: Arena, count: number}} form what the user has chosen, which this changes
 * @param {unknown} last the line about the last report
 * @param {() => void} onSave
 * @param {() => void} rerender
 */
export function renderReportForm(form, last, onSave, rerender) {
  const { arena, count } = form;
  /** @param {number} value */
  const setCount = (value) => {
    form.count = Math.min(Math.max(1, Math.trunc(value)), MAX_COUNT);
    rerender();
  };
  /** @param {{target: HTMLSelectElement}} event */
  const setArena = ({ target }) => Object.assign(form, { arena: ARENAS[target.selectedIndex] });
  /** @param {SubmitEvent} event */
  const submit = (event) => {
    event.preventDefault();
    onSave();
  };
  return html`<form @submit=${submit}>
    <div class="card">
      <div class="field">
        <label for="arena">${t("form.where")}</label>
        <select id="arena" @change=${setArena}>
          ${ARENAS.map((listedArena) => html`<option value=${listedArena} .selected=${listedArena === arena}>${t(`arena.${listedArena}`)}</option>`)}
        </select>
      </div>
      ${renderCountField(count, setCount)}
    </div>
    <div class="thumb">
      <p class="last" role="status">${last}</p>
      <button class="primary">${t("form.save", { count })}</button>
    </div>
  </form>`;
}

/**
 * @param {number} count
 * @param {(count: number) => void} setCount
 */
const renderCountField = (count, setCount) => html`<div class="field">
  <label for="count">${t("form.how_many")}</label>
  <div class="row">
    <button type="button" aria-label=${t("form.fewer")} ?disabled=${count <= 1}
      @click=${() => setCount(count - 1)}>−</button>
    <input id="count" type="number" inputmode="numeric" min="1" max=${MAX_COUNT} required .value=${String(count)}
      @change=${(/** @type {{target: HTMLInputElement}} */ event) => setCount(event.target.valueAsNumber || 1)}>
    <button type="button" aria-label=${t("form.more")} ?disabled=${count >= MAX_COUNT}
      @click=${() => setCount(count + 1)}>+</button>
  </div>
</div>`;
