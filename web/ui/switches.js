/** Switches that save at once. */

/** @import { Content } from "../types.js" */
import { html } from "./html.js";

/**
 * Each switch shows what is saved, so it moves only after the server has answered.
 * @param {{id: string, label: Content, description: Content, isOn: boolean, onChange: () => unknown}[]} entries
 */
export const switches = (entries) => html`
  <div class="switches">
    ${entries.map(({ id, label, description, isOn, onChange }) => {
      const change = (/** @type {Event} */ event) => {
        event.preventDefault();
        onChange();
      };
      return html`<div class="ds-field">
        <input class="ds-input" id=${id} type="checkbox" role="switch" .checked=${isOn} @click=${change}
          aria-describedby="${id}-about">
        <label class="ds-label" for=${id}>${label}</label>
        <p class="soft" id="${id}-about">${description}</p></div>`;
    })}
  </div>`;
