/** The organisation's name, logo and colour. */

import { get } from "../api/client.js";
import { applyColour } from "../canvass/colours.js";
import { t } from "../texts/common/index.js";
import { html } from "./html.js";
import { icon } from "./icon.js";

/**
 * `place` is the branch that a public page is about.
 * @type {{name: string | null, logo: string | null, colour: string, place?: string | undefined}}
 */
export const organisation = { name: null, logo: null, colour: "#0d6b7a" };

export async function loadOrganisation() {
  // A page is usable without its brand.
  const settings = await get("/access/organisation", { token: null }).catch(() => null);
  if (settings) applyOrganisation(settings);
}

/** @param {Access["OrganisationResponse"]} settings */
export function applyOrganisation({ name, logo, colour }) {
  Object.assign(organisation, { name, logo, colour });
  applyColour(colour);
  document.querySelector("link[rel=icon]")?.setAttribute("href", logo ?? "/web/shell/icon.svg");
}

/**
 * `Partiet i Malmö`, with the organisation's name if it has one.
 * @param {string} place
 */
export const nameIn = (place, name = organisation.name) =>
  t("shell.name_in", { name: name ?? t("shell.party"), place });

export const logoImage = (logo = organisation.logo) =>
  logo ? html`<img class="logo" src=${logo} alt="">` : html`<span class="logo plain">${icon("messages-square")}</span>`;
