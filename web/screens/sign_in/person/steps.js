/** What the steps of a person's sign-in share. */

import { PasskeyError, supportsPasskeys } from "../../../api/passkeys.js";
import { ApiError, ServiceUnavailableError } from "../../../api/requests.js";
import { html } from "../../../lib/lit-html/lit-html.js";
import { t as common } from "../../../texts/common/index.js";
import { t } from "../../../texts/sign_in/index.js";
import { act, leave, updatePage } from "../shell.js";

/** @import { Notice } from "../shell.js" */

/** Where the person was heading, if that is on this site, or else `home`. */
export function nextUrl(home = "/") {
  const next = new URLSearchParams(location.search).get("next");
  // The link that confirms a new e-mail address may have led here, since it needs a session.
  const fragment = location.hash.startsWith("#address_code") ? location.hash : "";
  // After the origin, a path cannot name another site, whatever it contains.
  return location.origin + (next && /^\/(?![/\\])/.test(next) ? next + fragment : home);
}

export const goOn = () => leave(nextUrl());

/**
 * As `act`. `explain` can give a refusal a sentence that fits the step better than its code's own text.
 * @param {() => Promise<Notice | void>} action
 * @param {(error: ApiError) => string | undefined} [explain]
 */
export const run = (action, explain) =>
  act(action, (error) => {
    if (error instanceof ApiError)
      return explain?.(error) ?? (error.code === "invalid" ? t("problem.refused") : common(`refusal.${error.code}`));
    if (error instanceof PasskeyError) return t(`passkey.${error.reason}`);
    return t(
      error instanceof ServiceUnavailableError && error.isRateLimited ? "problem.too_often" : "problem.no_answer",
    );
  });

/**
 * Shows another step, and moves the focus to it.
 * @param {() => unknown} view
 */
export function showStep(view) {
  updatePage({ view, notice: null });
  /** @type {HTMLElement | null} */ (document.querySelector("[autofocus]") ?? document.querySelector("h1"))?.focus();
}

/**
 * Returns the listener of a form with one field.
 * @param {(value: string) => unknown} use
 */
export const onSubmit = (use) => (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
  event.preventDefault();
  use(event.target.querySelector("input")?.value.trim() ?? "");
};

/** @type {(entries: {title: string, about?: string, choose: () => unknown}[]) => unknown} */
export const renderChoices = (entries) => html`<ul class="roles">
  ${entries.map(
    ({ title, about, choose }) =>
      html`<li><button @click=${choose}><strong>${title}</strong><small>${about}</small></button></li>`,
  )}
</ul>`;

export const isOwnDevice = () => localStorage.getItem("own_device") === "true";

export function renderOwnDeviceBox() {
  const store = (/** @type {Event & {target: HTMLInputElement}} */ event) =>
    localStorage.setItem("own_device", String(event.target.checked));
  return html`<label class="tick">
    <input type="checkbox" .checked=${isOwnDevice()} @change=${store}>
    <span>${t("device.own")}<small>${t("device.about")}</small></span>
  </label>`;
}

/**
 * A passkey works only at the site's own address. Returns the way there, or null if this is it.
 * @param {string} url
 */
export function renderWayToSite(url, look = "primary") {
  if (location.origin === url) return null;
  const { host } = new URL(url);
  return html`<p>${t("site.elsewhere", { host })}</p>
    <a class=${look} href="${url}/start${location.search}${location.hash}">${t("site.go", { host })}</a>`;
}

/**
 * The button, or the reason why this browser has none.
 * @type {(label: string, use: () => unknown, look?: string) => unknown}
 */
export const renderPasskeyButton = (label, use, look = "primary") =>
  supportsPasskeys()
    ? html`<button class=${look} @click=${use}>${label}</button>`
    : html`<p class="notice">${t("passkey.unsupported")}</p>`;
