/** Renders the page. Screens change their own variables, and then call `rerender`. */

/** @import { Content } from "../types.js" */
import { nothing, render } from "./html.js";

/** @type {() => Content} */
let view = () => nothing;

/** @param {() => Content} newView */
export function mount(newView) {
  view = newView;
  rerender();
}

export function rerender() {
  render(view(), document.body);
}

/**
 * Adds a screen's own style sheet: `await loadStyles(new URL("goals.css", import.meta.url))`.
 * @param {URL} url
 */
export function loadStyles(url) {
  const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: url.href });
  document.head.append(link);
  return new Promise((resolve) => {
    link.onload = resolve;
    link.onerror = resolve;
  });
}
