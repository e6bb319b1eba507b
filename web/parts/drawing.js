/** Draws the page. Screens change their own variables, and then call `redraw`. */

/** @import { Content } from "../types.js" */
import { nothing, render } from "./html.js";

/** @type {() => Content} */
let view = () => nothing;

/** @param {() => Content} newView */
export function show(newView) {
  view = newView;
  redraw();
}

export function redraw() {
  render(view(), document.body);
}

/**
 * Adds a screen's own style sheet: `await loadStyles(new URL("goals.css", import.meta.url))`.
 * @param {URL} address
 */
export function loadStyles(address) {
  const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: address.href });
  document.head.append(link);
  return new Promise((resolve) => {
    link.onload = resolve;
    link.onerror = resolve;
  });
}
