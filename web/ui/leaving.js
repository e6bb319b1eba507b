/** Asks about unsaved input where the browser does not. See also `api/unsaved.js`. */

import { forgetUnsaved, hasUnsaved } from "../api/unsaved.js";
import { t } from "../texts/common/index.js";

/**
 * Asks if there is unsaved input in a dialog or on the page, and returns whether to go on.
 * @param {ParentNode | undefined} within
 */
export const mayDiscard = (within) => !hasUnsaved(within) || window.confirm(t("form.discard"));

/** As `mayDiscard`, just before another page is opened. The browser then does not ask again. */
export function mayLeave() {
  if (!mayDiscard(document)) return false;
  forgetUnsaved();
  return true;
}

/**
 * Safari on iPhone and iPad ignores `beforeunload`, so on a touch screen the links ask.
 * @param {MouseEvent} event
 */
function guardLink(event) {
  const link = event.target instanceof Element && event.target.closest("a[href^='/']:not([target], [download])");
  if (!link || event.defaultPrevented || !matchMedia("(pointer: coarse)").matches) return;
  if (!mayLeave()) event.preventDefault();
}

addEventListener("click", guardLink);
