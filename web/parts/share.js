/** A link to give to somebody: as a code for their camera, and as text to copy. */

import { generate } from "../lib/lean-qr/nano.mjs";
import { t } from "../texts/common/index.js";
import { openDialog } from "./dialog.js";
import { redraw } from "./drawing.js";
import { html, nothing } from "./html.js";
import { button } from "./layout.js";
import { reportFailure } from "./notice.js";

const isLocal = ["localhost", "127.0.0.1"].includes(location.hostname);

/** @type {Map<string, string>} */
const pictures = new Map();
let copied = "";

/** @param {string} address */
function pictureOf(address) {
  if (!pictures.has(address)) {
    const canvas = document.createElement("canvas");
    generate(address).toCanvas(canvas, { on: [0, 0, 0], off: [255, 255, 255, 255] });
    pictures.set(address, canvas.toDataURL());
  }
  return pictures.get(address);
}

/** @param {string} address */
async function copy(address) {
  await navigator.clipboard.writeText(address);
  copied = address;
  redraw();
}

/**
 * @param {string} text
 * @param {string} label
 * @param {string} action The button's text.
 */
export function copyable(text, label, action) {
  const select = (/** @type {Event & {target: HTMLInputElement}} */ event) => event.target.select();
  const copyOrExplain = () => copy(text).catch(() => reportFailure(t("share.copy_refused")));
  return html`<div class="copy">
    <input class="ds-input" readonly aria-label=${label} .value=${text} @focus=${select}>
    ${navigator.clipboard ? button(copied === text ? t("action.copied") : action, copyOrExplain, { icon: "copy" }) : nothing}</div>`;
}

/** Opens the phone's share sheet. Without one, it copies. @type {(label: string, content: ShareData) => Promise<unknown>} */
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
  const look = { icon: /** @type {const} */ ("share-2"), about: content.title, variant };
  return button(isCopied ? t("share.copied") : label, () => share(label, content), look);
}

/** @param {string} address */
export const copyableLink = (address) => copyable(address, t("share.link"), t("action.copy"));

/** @param {string} address */
export const codePicture = (address) => html`<img class="code" src=${pictureOf(address)} alt=${t("share.code")}>`;

export const localWarning = () => (isLocal ? html`<p class="soft">${t("share.local")}</p>` : nothing);

/** @param {string} address */
export const sharedLink = (address) => html`
  ${codePicture(address)}
  ${copyableLink(address)}
  ${localWarning()}`;
