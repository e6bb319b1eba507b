/**
 * Helpers that the steps on the sign-in page share. A *step* is one view of that page, such as the choice of sign-in
 * method, or the form for a mailed code. A *notice* is the message that a step shows after an action.
 */

import { PasskeyError, supportsPasskeys } from "../../../api/passkeys.js";
import { ApiError, ServiceUnavailableError } from "../../../api/requests.js";
import { browserStorage } from "../../../api/storage.js";
import { html } from "../../../lib/lit-html/lit-html.js";
import { t as commonText } from "../../../texts/common/index.js";
import { t } from "../../../texts/sign_in/index.js";
import { leaveFor, runAction, updatePage } from "../shell.js";

/** @import { Notice } from "../shell.js" */

/** Matches "/members", but not "//other.example" or "/\other.example", which browsers read as other sites. */
const LOCAL_PATH = /^\/(?![/\\])/;

/**
 * Returns the URL to open after signing in: the path in `?next=`, where the person was heading, or else `defaultPath`.
 * The result begins with this site's origin and a slash, so that `?next=` can never lead to another site.
 */
export function nextUrl(defaultPath = "/") {
  const next = new URLSearchParams(location.search).get("next");
  if (!next || !LOCAL_PATH.test(next)) return location.origin + defaultPath;
  // The mailed link that confirms a new e-mail address needs a session, so it may have led here. Pass its code on.
  const fragment = location.hash.startsWith("#address_code") ? location.hash : "";
  return location.origin + next + fragment;
}

export const leaveForNextUrl = () => leaveFor(nextUrl());

/**
 * Runs a button's action while the page is marked as busy, and then shows the notice that it returns, or its error.
 * @param {() => Promise<Notice | void>} action
 * @param {(error: ApiError) => string | undefined} [describeApiError] Can replace the standard text for an error.
 */
export const runStepAction = (action, describeApiError) =>
  runAction(action, (error) => {
    if (error instanceof ApiError) return describeApiError?.(error) ?? standardText(error);
    if (error instanceof PasskeyError) return t(`passkey.${error.reason}`);
    const isRateLimited = error instanceof ServiceUnavailableError && error.isRateLimited;
    return t(isRateLimited ? "problem.too_often" : "problem.no_answer");
  });

/** @param {ApiError} error */
const standardText = ({ code }) => (code === "invalid" ? t("problem.refused") : commonText(`refusal.${code}`));

/**
 * Shows another step, and moves the focus to it.
 * @param {() => unknown} renderStep
 */
export function showStep(renderStep) {
  updatePage({ view: renderStep, notice: null });
  /** @type {HTMLElement | null} */
  const focusTarget = document.querySelector("[autofocus]") ?? document.querySelector("h1");
  focusTarget?.focus();
}

/**
 * Returns the submit listener for a form with one field.
 * @param {(value: string) => unknown} onValue
 * @returns {(event: SubmitEvent & {target: HTMLFormElement}) => void}
 */
export const createSubmitListener = (onValue) => (event) => {
  event.preventDefault();
  onValue(event.target.querySelector("input")?.value.trim() ?? "");
};

/**
 * Renders a list of large buttons, such as the demo's roles, or the members who share an e-mail address.
 * @param {{title: string, description?: string, choose: () => unknown}[]} choices
 */
export const renderChoices = (choices) => html`<ul class="roles">
  ${choices.map(
    ({ title, description, choose }) =>
      html`<li><button @click=${choose}><strong>${title}</strong><small>${description}</small></button></li>`,
  )}
</ul>`;

/** Whether "This is my own device" is ticked. On any other device, an officer is signed out after 30 idle minutes. */
export const isOwnDevice = () => browserStorage.getItem("own_device") === "true";

export function renderOwnDeviceBox() {
  /** @param {Event & {target: HTMLInputElement}} event */
  const store = (event) => browserStorage.setItem("own_device", String(event.target.checked));
  return html`<label class="tick">
    <input type="checkbox" .checked=${isOwnDevice()} @change=${store}>
    <span>${t("device.own")}<small>${t("device.about")}</small></span>
  </label>`;
}

/**
 * A server may be reachable under several names, such as its IP address, but passkeys work only at its configured
 * origin. Renders a link to the sign-in page at that origin, or returns null if the browser is already there.
 * @param {string} siteOrigin Such as "https://samtal.example.org".
 * @param {string} className
 */
export function renderLinkToSiteOrigin(siteOrigin, className = "primary") {
  if (location.origin === siteOrigin) return null;
  const { host } = new URL(siteOrigin);
  return html`<p>${t("site.elsewhere", { host })}</p>
    <a class=${className} href="${siteOrigin}/start${location.search}${location.hash}">${t("site.go", { host })}</a>`;
}

/**
 * Renders a button that uses a passkey, or a message if this browser does not support passkeys.
 * @param {string} label
 * @param {() => unknown} onClick
 * @param {string} className
 */
export function renderPasskeyButton(label, onClick, className = "primary") {
  if (!supportsPasskeys()) return html`<p class="notice">${t("passkey.unsupported")}</p>`;
  return html`<button class=${className} @click=${onClick}>${label}</button>`;
}
