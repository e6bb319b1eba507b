/** The organisation's name, logo and colour. */

import { get } from "../api/client.js";
import { html } from "../parts/html.js";
import { icon } from "../parts/icon.js";

/** @type {{name: string | null, logo: string | null}} */
export const organisation = { name: null, logo: null };

export async function loadOrganisation() {
  // A page is usable without its brand.
  const settings = await get("/access/organisation", { token: null }).catch(() => null);
  if (!settings) return;
  Object.assign(organisation, settings);
  document.documentElement.style.setProperty("--brand", settings.colour);
}

export const mark = () =>
  organisation.logo
    ? html`<img class="mark" src=${organisation.logo} alt="">`
    : html`<span class="mark plain">${icon("messages-square")}</span>`;
