/** Lucide's icons. To use another one, add its name to `scripts/vendor`. */

/** @import { IconName } from "../types.js" */
import icons from "../lib/lucide/icons.js";
import { html } from "./html.js";

/** @param {IconName} name */
export function icon(name) {
  const mask = `mask-image: url("data:image/svg+xml,${encodeURIComponent(icons[name])}")`;
  return html`<span class="icon" .style=${`-webkit-${mask}; ${mask}`}></span>`;
}
