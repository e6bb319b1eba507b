/** The search box with which an officer adds a member to an activity's attendance. */

import { limits } from "../../api/limits/membership.js";
import { describeError } from "../../ui/errors.js";
import { html } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";
import { findMembers } from "./people.js";
import { t } from "./texts/index.js";

/** @typedef {(member: {id: string, name: string}) => void} OnChoose */

const TYPING_PAUSE_MS = 200;
const MAX_HITS = 8;

/** Enter in a text field would save the form around it. */
function keepFormOpen(/** @type {KeyboardEvent} */ event) {
  if (event.key === "Enter") event.preventDefault();
}

export class MemberSearch {
  /**
   * The latest search's hits or error, or neither while there is no search.
   * @type {{hits?: Awaited<ReturnType<typeof findMembers>>, error?: unknown}}
   */
  #result = {};
  #timer = 0;

  /** @param {HTMLInputElement} input */
  async #find(input) {
    const text = input.value;
    const result = await findMembers(text.trim()).then(
      (hits) => ({ hits }),
      (error) => ({ error }),
    );
    const isStillCurrent = input.value === text;
    if (isStillCurrent) this.#result = result;
    rerender();
  }

  /**
   * Hands over the member, and empties the box for the next one.
   * @param {{id: string, name: string}} member
   * @param {OnChoose} onChoose
   */
  #choose(member, onChoose) {
    onChoose(member);
    this.#result = {};
    const input = /** @type {HTMLInputElement} */ (document.getElementById("add-member"));
    input.value = "";
    input.focus();
    rerender();
  }

  /** @param {OnChoose} onChoose */
  render(onChoose) {
    const { hits, error } = this.#result;
    const onInput = (/** @type {Event & {target: HTMLInputElement}} */ { target }) => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#find(target), TYPING_PAUSE_MS);
    };
    const found = hits && (hits.length > MAX_HITS ? t("picker.more") : t("picker.hits", { count: hits.length }));
    const buttons = hits?.slice(0, MAX_HITS).map(
      (hit) => html`<li><button type="button" @click=${() => this.#choose(hit, onChoose)}>
        <b>${hit.name}</b> <span class="soft">${hit.unit_name}</span></button></li>`,
    );
    return html`<div>
      <label class="ds-field"><span class="ds-label">${t("activities.add_member")}</span>
        <input class="ds-input" id="add-member" type="search" autocomplete="off" maxlength=${limits.SearchRequest.name.maxLength}
          @input=${onInput} @keydown=${keepFormOpen}></label>
      <p class="soft" role="status">${error ? describeError(error) : found}</p>
      <ul class="hits">${buttons}</ul></div>`;
  }
}
