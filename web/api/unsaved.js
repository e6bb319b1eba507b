/**
 * Makes the browser ask before it leaves a page with unsaved input, which is any element with `data-unsaved`.
 * The shared form sets that attribute itself. An editor that is no form renders it, as in `?data-unsaved=${isChanged}`.
 */

const ATTRIBUTE = "data-unsaved";

/** @type {(form: Element | null | undefined, isUnsaved: boolean) => void} */
export const setUnsaved = (form, isUnsaved) => void form?.toggleAttribute(ATTRIBUTE, isUnsaved);

/**
 * A form's listener for `input`.
 * @param {Event} event
 */
export const noteInput = ({ target }) => setUnsaved(/** @type {Element} */ (target).closest("form"), true);

/** @param {ParentNode | undefined} within */
export const hasUnsaved = (within) => Boolean(within?.querySelector(`[${ATTRIBUTE}]`));

/**
 * Lets the page be left without a question. Call it after a save, and whenever a session ends, because somebody who
 * answered "Stay" would keep personal data on the screen.
 */
export function forgetUnsaved() {
  for (const element of document.querySelectorAll(`[${ATTRIBUTE}]`)) setUnsaved(element, false);
}

addEventListener("beforeunload", (event) => {
  if (!hasUnsaved(document)) return;
  event.preventDefault();
  // Chrome before version 119 needs this too.
  event.returnValue = true;
});
// A page that "Back" restores reloads itself, and must not ask a second time.
addEventListener("pagehide", forgetUnsaved);
