/** The form for conversations, and what can follow one at a door: its topics, and a code for the person. */

import { html, nothing } from "../lib/lit-html/lit-html.js";
import { text } from "./texts.js";

const ARENAS = ["door", "workplace", "neighbourhood", "own_network", "phone", "online", "member_activity"];
const MAX_COUNT = 300;

let isCodeShown = false;
export const hideCode = () => {
  isCodeShown = false;
};

/** For the last report, if it was a conversation: topics to choose, and the code to show. */
export function afterConversation({ last, area, unit }, { onTopic, redraw }) {
  if (!last?.count) return nothing;
  const showCode = () => {
    isCodeShown = !isCodeShown;
    redraw();
  };
  return html`<div class="more">
      <button @click=${showCode}>${text("wants_more")}</button>
      ${area.topics.length ? topicPicker(area.topics, last.topics, onTopic) : nothing}
    </div>
    ${isCodeShown ? code(`${location.origin}/mot-oss/${unit}#c=${last.ids[0]}`, showCode) : nothing}`;
}

/** Choosing a topic again takes it back. The first option shows what is chosen. */
function topicPicker(topics, chosen, onTopic) {
  const choose = ({ target }) => {
    const topic = target.value;
    target.value = "";
    onTopic(topic);
  };
  return html`<select aria-label=${text("topic")} @change=${choose}>
    <option value="">${chosen.join(", ") || text("topic")}</option>
    ${topics.map((topic) => html`<option value=${topic}>${chosen.includes(topic) ? "✓ " : ""}${topic}</option>`)}
  </select>`;
}

/** The code fills the screen. The phone draws it, so that it also works without coverage. */
function code(address, onClose) {
  drawCode(address);
  return html`<div class="cover" role="dialog" aria-modal="true" aria-label=${text("wants_more")}>
    <p>${text("scan")}</p>
    <canvas role="img" aria-label=${text("wants_more")}></canvas>
    <button @click=${onClose}>${text("close")}</button>
  </div>`;
}

/** Draws the code, if the reader has not closed it since. */
async function drawCode(address) {
  const { generate } = await import("../lib/lean-qr/nano.mjs");
  const canvas = document.querySelector("canvas");
  if (canvas) generate(address).toCanvas(canvas, { on: [0, 0, 0], off: [255, 255, 255, 255] });
}

/** `form` has the arena and the count, which the reader changes. `last` is the line about the last report. */
export function reportForm({ form, last, onSave, redraw }) {
  const { arena, count } = form;
  const setCount = (value) => {
    form.count = Math.min(Math.max(1, Math.trunc(value)), MAX_COUNT);
    redraw();
  };
  return html`<form @submit=${onSave}>
    <div class="field">
      <label for="arena">${text("where")}</label>
      <select id="arena" @change=${(event) => (form.arena = event.target.value)}>
        ${ARENAS.map((each) => html`<option value=${each} .selected=${each === arena}>${text(each)}</option>`)}
      </select>
    </div>
    <div class="field">
      <label for="count">${text("how_many")}</label>
      <div class="row">
        <button type="button" aria-label=${text("fewer")} ?disabled=${count <= 1} @click=${() => setCount(count - 1)}>−</button>
        <input id="count" type="number" inputmode="numeric" min="1" max=${MAX_COUNT} required .value=${String(count)}
          @change=${(event) => setCount(event.target.valueAsNumber || 1)}>
        <button type="button" aria-label=${text("more")} ?disabled=${count >= MAX_COUNT} @click=${() => setCount(count + 1)}>+</button>
      </div>
    </div>
    <div class="thumb">
      <p class="last" role="status">${last}</p>
      <button class="primary">${count === 1 ? text("save_one") : text("save", { count })}</button>
    </div>
  </form>`;
}
