/** Buttons that open a short list of links or other buttons. */

import { t } from "../texts/common/index.js";
import { formatNumber } from "../texts/formats.js";
/** @import { Content } from "../types.js" */
import { html, keyed, nothing, repeat } from "./html.js";
import { icon } from "./icon.js";

const MARGIN_PX = 8;

const findOpenMenuButton = () =>
  /** @type {HTMLElement | null} */ (document.querySelector(".dropdown > [aria-expanded=true]"));

/** The list has a fixed position, so that a table's edge does not cut it. */
function positionList() {
  const opener = findOpenMenuButton();
  const list = opener?.nextElementSibling;
  if (!opener || !(list instanceof HTMLElement)) return;
  const { left, top, bottom } = opener.getBoundingClientRect();
  const { clientWidth, clientHeight } = document.documentElement;
  const above = top - 2 * MARGIN_PX;
  const below = clientHeight - bottom - 2 * MARGIN_PX;
  const isAbove = list.scrollHeight > below && above > below;
  list.style.maxHeight = `${isAbove ? above : below}px`;
  list.style.top = `${isAbove ? top - MARGIN_PX / 2 - list.offsetHeight : bottom + MARGIN_PX / 2}px`;
  list.style.left = `${Math.max(MARGIN_PX, Math.min(left, clientWidth - list.offsetWidth - MARGIN_PX))}px`;
}

/**
 * Runs before the clicked entry's action, so that its dialog returns the focus to the menu's button.
 * @param {Event} event
 */
function toggleOnClick({ target }) {
  const opener = findOpenMenuButton();
  const clicked = target instanceof Element ? target.closest(".dropdown > button") : null;
  if (target instanceof Node && opener?.parentElement?.contains(target)) opener.focus();
  opener?.setAttribute("aria-expanded", "false");
  if (clicked !== opener) clicked?.setAttribute("aria-expanded", "true");
  positionList();
}

/** @param {KeyboardEvent} event */
function closeOnEscape(event) {
  const opener = findOpenMenuButton();
  if (event.key !== "Escape" || !opener) return;
  event.preventDefault();
  opener.setAttribute("aria-expanded", "false");
  opener.focus();
}

/** @param {FocusEvent} event */
function closeOnLeaving({ target }) {
  const opener = findOpenMenuButton();
  // Safari gives a clicked button no focus, and passes it to the element around the menu.
  if (!(target instanceof Node) || target.contains(opener) || opener?.parentElement?.contains(target)) return;
  opener?.setAttribute("aria-expanded", "false");
}

document.addEventListener("click", toggleOnClick, { capture: true });
document.addEventListener("keydown", closeOnEscape);
document.addEventListener("focusin", closeOnLeaving);
document.addEventListener("scroll", positionList, { capture: true });
addEventListener("resize", positionList);

/**
 * Rare actions, as `button`s. Falsy entries are left out. Put a destructive action last.
 * @param {Content[]} entries
 * @param {string} [ariaContext] Tells a screen reader which row's menu it is.
 */
export function moreMenu(entries, ariaContext) {
  if (!entries.some((entry) => entry && entry !== nothing)) return nothing;
  const label = t("shell.more_options");
  return keyed(
    ariaContext,
    html`<div class="dropdown more">
      <button class="ds-button" type="button" data-variant="secondary" aria-expanded="false"
        aria-label=${ariaContext ? `${label}: ${ariaContext}` : label}>${icon("ellipsis")}<span>${label}</span></button>
      <div>${entries.map((entry) => entry || nothing)}</div>
    </div>`,
  );
}

/**
 * Chooses one list among several. The links are keyed, because counts that arrive later can add entries to an open menu.
 * @param {string} label
 * @param {{label: string, href: string, isCurrent: boolean, count?: number | undefined}[]} entries
 */
export function listMenu(label, entries) {
  const current = entries.find((entry) => entry.isCurrent);
  const count = current?.count === undefined ? "" : ` (${formatNumber(current.count)})`;
  const text = current ? current.label + count : label;
  return html`<div class="dropdown lists">
    <button class="ds-button" type="button" data-variant="secondary" aria-expanded="false"
      aria-label=${current ? `${label}: ${text}` : nothing}>${text}${icon("chevron-down")}</button>
    <div>${repeat(
      entries,
      (entry) => entry.href,
      (entry) => html`<a class="entry" href=${entry.href} aria-current=${entry.isCurrent ? "page" : nothing}
        data-count=${entry.count ?? nothing}><span>${entry.label}</span>
        ${entry.count === undefined ? nothing : html`<span class="count">${formatNumber(entry.count)}</span>`}</a>`,
    )}</div>
  </div>`;
}
