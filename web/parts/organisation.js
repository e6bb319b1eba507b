/** The organisation's name, logo and colour. */

import { get } from "../api/client.js";
import { t } from "../texts/common/index.js";
import { html } from "./html.js";
import { icon } from "./icon.js";

/** `place` is the branch that a public page is about. @type {{name: string | null, logo: string | null, place?: string | undefined}} */
export const organisation = { name: null, logo: null };

export async function loadOrganisation() {
  // A page is usable without its brand.
  const settings = await get("/access/organisation", { token: null }).catch(() => null);
  if (settings) applyOrganisation(settings);
}

/** @param {Access["OrganisationResponse"]} settings */
export function applyOrganisation({ name, logo, colour }) {
  Object.assign(organisation, { name, logo });
  document.documentElement.style.setProperty("--brand", colour);
  document.documentElement.style.setProperty("--on-brand", textColourOn(colour));
  document.querySelector("link[rel=icon]")?.setAttribute("href", logo ?? "/web/frame/icon.svg");
}

/** Returns black or white. One of them has a contrast of at least 4.5 to any colour. @param {string} colour */
export function textColourOn(colour) {
  const luminance = [0.2126, 0.7152, 0.0722].reduce((sum, weight, index) => {
    const value = Number.parseInt(colour.slice(1 + 2 * index, 3 + 2 * index), 16) / 255;
    return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  }, 0);
  return luminance > 0.18 ? "#000" : "#fff";
}

/** `Partiet i Malmö`, with the organisation's name if it has one. @param {string} place */
export const nameIn = (place, name = organisation.name) =>
  t("frame.name_in", { name: name ?? t("frame.party"), place });

export const mark = (logo = organisation.logo) =>
  logo ? html`<img class="mark" src=${logo} alt="">` : html`<span class="mark plain">${icon("messages-square")}</span>`;
