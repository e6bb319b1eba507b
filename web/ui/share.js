/** A link to give to somebody: as a code for their camera, and as text to copy. */

import { generate } from "../lib/lean-qr/nano.mjs";
import { t } from "../texts/common/index.js";
import { openDialog } from "./dialog.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { rerender } from "./render.js";
import { showErrorToast } from "./toast.js";

const isLocal = ["localhost", "127.0.0.1"].includes(location.hostname);

/** @type {Map<string, string>} */
const pictures = new Map();
let copied = "";

/** @param {string} url */
function pictureOf(url) {
  if (!pictures.has(url)) {
    const canvas = document.createElement("canvas");
    generate(url).toCanvas(canvas, { on: [0, 0, 0], off: [255, 255, 255, 255] });
    pictures.set(url, canvas.toDataURL());
  }
  return pictures.get(url);
}

/** @param {string} url */
async function copy(url) {
  await navigator.clipboard.writeText(url);
  copied = url;
  rerender();
}

/**
 * @param {string} text
 * @param {string} label
 * @param {string} action The button's text.
 */
export function copyable(text, label, action) {
  const select = (/** @type {Event & {target: HTMLInputElement}} */ event) => event.target.select();
  const copyOrExplain = () => copy(text).catch(() => showErrorToast(t("share.copy_refused")));
  return html`<div class="copy">
    <input class="ds-input" readonly aria-label=${label} .value=${text} @focus=${select}>
    ${navigator.clipboard ? button(copied === text ? t("action.copied") : action, copyOrExplain, { icon: "copy" }) : nothing}</div>`;
}

/**
 * Opens the phone's share sheet. Without one, it copies.
 * @type {(label: string, content: ShareData) => Promise<unknown>}
 */
async function share(label, content) {
  const text = [content.text, content.url].filter(Boolean).join(" ");
  try {
    return await (navigator.share ? navigator.share(content) : copy(text));
  } catch (error) {
    if (error instanceof DOMException && error.name === "AbortError") return undefined;
    return openDialog(label, () => copyable(text, label, t("action.copy")));
  }
}

/** @type {(label: string, content: ShareData, variant?: "primary" | "secondary") => unknown} */
export function shareButton(label, content, variant = "secondary") {
  const isCopied = copied === [content.text, content.url].filter(Boolean).join(" ");
  const options = { icon: /** @type {const} */ ("share-2"), ariaContext: content.title, variant };
  return button(isCopied ? t("share.copied") : label, () => share(label, content), options);
}

/** @param {string} url */
export const copyableLink = (url) => copyable(url, t("share.link"), t("action.copy"));

/** @param {string} url */
export const codePicture = (url) => html`<img class="code" src=${pictureOf(url)} alt=${t("share.code")}>`;

export const localWarning = () => (isLocal ? html`<p class="soft">${t("share.local")}</p>` : nothing);

/** @param {string} url */
export const sharedLink = (url) => html`
  ${codePicture(url)}
  ${copyableLink(url)}
  ${localWarning()}`;
