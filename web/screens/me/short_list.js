/** A list that shows its first entries, and the rest on request. */

import { newId } from "../../api/requests.js";
import { html, nothing } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { rerender } from "../../ui/render.js";
import { t } from "./texts/index.js";

/**
 * Returns the function that renders the entries.
 * @param {number} length
 */
export function createShortList(length) {
  const id = newId();
  let isWhole = false;
  function showAll() {
    isWhole = true;
    rerender();
    const firstNew = document.getElementById(id)?.querySelectorAll("li")[length];
    firstNew?.setAttribute("tabindex", "-1");
    firstNew?.focus();
  }
  /** @param {Parameters<typeof itemList>[0]} entries */
  return (entries) => {
    const shown = isWhole ? entries : entries.slice(0, length);
    const all = button(t("own_list.all", { count: entries.length }), showAll, { variant: "tertiary" });
    return html`<div id=${id}>${itemList(shown)}</div>${shown.length < entries.length ? all : nothing}`;
  };
}
