/** Covers and speech bubbles. They belong on overviews and members' pages, while lists and forms stay plain. */

/** @import { Content, IconName } from "../types.js" */
import { coverUrl } from "./cover_url.js";
import { html, nothing } from "./html.js";
import { currentSectionTabs, helpButton } from "./layout.js";

/**
 * What a cover shows: an uploaded `picture`, or else the pattern that `seed` chooses, with the `icon` in it.
 * @typedef {{seed: string, icon: IconName, picture?: {url: string, alt: string} | null | undefined}} Motif
 */

/** @typedef {"banner" | "card" | "stage"} Shape */

const FACE_TINTS = ["violet", "blue", "green"];

/**
 * A phone has no room for a pattern beside the bubble, so its banner has the pattern above.
 * @type {(motif: Motif, shape: Shape) => Content}
 */
function background({ seed, icon, picture }, shape) {
  if (picture) return html`<img src=${picture.url} alt=${picture.alt}>`;
  return html`<picture>
    ${shape === "banner" ? html`<source media="(max-width: 40rem)" srcset=${coverUrl(seed, icon, "poster")}>` : nothing}
    <img src=${coverUrl(seed, icon, shape)} alt="">
  </picture>`;
}

/**
 * A cover with `content` in a speech bubble, so that the text is readable on any picture. A banner at the top of a
 * page, and a card's cover at the top of its card, reach the edges. With `overlap`, the next cards begin on the banner.
 * @param {Motif & {shape?: Shape, overlap?: boolean}} options
 * @param {Content} content
 */
export const cover = ({ shape = "banner", overlap = false, ...motif }, content) => html`
  <div class="cover" data-shape=${shape} ?data-overlap=${overlap}>
    ${background(motif, shape)}
    <div class="bubble">${content}</div>
  </div>`;

/**
 * A screen whose title is on a banner, between the lines `above` and `below`. `tabTitle` is as for `page`.
 * @param {Motif & {title: string, tabTitle?: string, above?: Content, below?: Content, overlap?: boolean}} heading
 * @param {Content} content
 */
export function coverPage({ title, tabTitle = title, above, below, ...options }, content) {
  document.title = `${tabTitle} – Samtal`;
  const heading = html`
    ${above ? html`<p class="soft">${above}</p>` : nothing}
    <div class="cover-title"><h1>${title}</h1>${helpButton({ isIconOnly: true })}</div>
    ${below ? html`<p>${below}</p>` : nothing}`;
  return html`${cover(options, heading)}${currentSectionTabs()}${content}`;
}

/**
 * A small cover without text, such as the `leading` of a row.
 * @param {string} seed
 * @param {IconName} icon
 * @param {"small" | "large"} size
 */
export const coverTile = (seed, icon, size = "small") =>
  html`<img class="cover-tile ${size}" src=${coverUrl(seed, icon, "thumb")} alt="">`;

/**
 * A person's initials, as a decoration beside their name.
 * @param {string} name
 */
export function face(name) {
  const initials = name.split(/\s+/).flatMap((word) => [...word].slice(0, 1));
  const shown = initials.length > 2 ? [initials[0], initials.at(-1)] : initials;
  const tint = FACE_TINTS[name.length % FACE_TINTS.length];
  return html`<span class="face" data-tint=${tint} data-initials=${shown.join("")} aria-hidden="true"></span>`;
}

/**
 * What somebody has said, in a speech bubble.
 * @param {Content} content
 * @param {"sand" | "good"} tone
 */
export const bubble = (content, tone = "sand") => html`<div class="bubble" data-tone=${tone}>${content}</div>`;
