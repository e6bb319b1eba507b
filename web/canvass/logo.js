/** The organisation's logo and colour. The device keeps them, so that they show at once and offline. */

import { send } from "../api/requests.js";
import { html } from "../lib/lit-html/lit-html.js";
import { applyColour, textColourOn } from "./colours.js";
import { readState, saveState } from "./storage.js";

export let organisation = await readState("organisation");
if (organisation) applyColour(organisation.colour);

/** Asks the server for the current logo. Call it when the page is usable, since a logo can be large. */
export async function refreshLogo() {
  try {
    /** @type {import("./types.js").State["organisation"]} */
    const current = await send("/access/organisation");
    organisation = current;
    if (current) applyColour(current.colour);
    await saveState("organisation", current);
  } catch {
    // The stored logo will do.
  }
}

export function renderLogoImage() {
  if (organisation?.logo) return html`<img class="logo" alt="" src=${organisation.logo}>`;
  const colour = organisation?.colour ?? "#0d6b7a";
  return html`<svg class="logo" viewBox="-6 -6 36 36" aria-hidden="true">
    <path d="M-6 12a18 18 0 1 1 18 18H-1a5 5 0 0 1-5-5z" fill=${colour} />
    <path fill="none" stroke=${textColourOn(colour)} stroke-width="2" stroke-linejoin="round"
      d="M16 10a2 2 0 0 1-2 2H6l-4 3V4a2 2 0 0 1 2-2h10a2 2 0 0 1 2 2z
        M20 9a2 2 0 0 1 2 2v11l-4-3h-8a2 2 0 0 1-2-2v-1" />
  </svg>`;
}
