/** Lucide's icons. To use another one, add its name to `scripts/vendor`. */

/** @import { IconName } from "../types.js" */
import icons from "../lib/lucide/icons.js";
import { html } from "./html.js";

/**
 * Renders a decorative icon in the text's colour. It is inline, because the browser builds a whole document for each SVG image.
 * @param {IconName} name
 */
export const icon = (name) => html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true">${icons[name]}</svg>`;
