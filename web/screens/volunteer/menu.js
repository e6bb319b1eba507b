/** The page's header, with a menu for what a volunteer seldom needs. */

import { IS_DEMO } from "../../api/demo.js";
import { send } from "../../api/requests.js";
import { renderLogoImage } from "../../canvass/logo.js";
import { phoneCode } from "../../canvass/phone_code.js";
import { deleteStoredData, log } from "../../canvass/queue.js";
import { formatEnd } from "../../canvass/time.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { nextLanguage, switchLanguage } from "../../texts/language.js";
import { publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/volunteer/index.js";
import { isProposing, renderProposalButton } from "./proposal.js";
import { rerender, sendAll, status } from "./sender.js";

/** @import { Session } from "../../canvass/types.js" */

async function signOut() {
  await sendAll();
  const count = log.queue.length;
  if (count && !confirm(t("menu.sign_out_anyway", { count }))) return;
  status.isSigningOut = true;
  rerender();
  try {
    await send("/access/leave", {});
  } catch (error) {
    status.isSigningOut = false;
    throw error;
  }
  await deleteStoredData();
  location.replace("/start");
}

async function fetchCodeMessage() {
  // The volunteer is about to put this phone away.
  await sendAll();
  /** @type {Access["CodeResponse"]} */
  const { code } = await send("/access/codes", {});
  return t("menu.code", { address: location.host, code: code.replace(/^(.{4})/, "$1 ") });
}

/**
 * The menu's button toggles it, and any other click or Escape closes it. Safari before 17 lacks `popover`.
 * @param {Event} event
 */
function toggleMenu({ type, target }) {
  const button = document.getElementById("menu-button");
  button?.setAttribute(
    "aria-expanded",
    String(type === "click" && target === button && button.getAttribute("aria-expanded") !== "true"),
  );
}
addEventListener("click", toggleMenu);
addEventListener("keydown", (event) => event.key === "Escape" && toggleMenu(event));

/** @param {(request: () => Promise<unknown>) => void} runOnline */
const renderOtherDeviceButton = (runOnline) =>
  html`<button ?disabled=${status.isWaiting} @click=${() => runOnline(fetchCodeMessage)}>${t("menu.other_device")}</button>`;

const renderDemoBar = () => html`<p class="demo"><b>Demo</b><a href="/start?again">${t("menu.switch_role")}</a></p>`;

/**
 * @param {Session} session
 * @param {boolean} isEnded
 * @param {(request: () => Promise<unknown>) => void} runOnline Runs a request, and shows the text that it returns.
 */
export const renderHeader = (session, isEnded, runOnline) => html`<header>${IS_DEMO ? renderDemoBar() : nothing}<div>
  ${renderLogoImage()}
  <p><strong>${session.unit_name}</strong>
    <small>${isEnded ? t("page.ended") : t("page.until", { end: formatEnd(session.until) })}</small></p>
  <button class="quiet" id="menu-button" aria-controls="menu" aria-expanded="false">${t("menu.title")}</button>
  <div id="menu" class="card">
    <p>${t("menu.phone", { code: phoneCode(session.subject) })}</p>
    ${status.access === "closed" || isProposing() ? nothing : renderProposalButton(runOnline)}
    ${nextLanguage && html`<button lang=${nextLanguage.code} @click=${switchLanguage}>${nextLanguage.name}</button>`}
    ${status.access === "closed" || isEnded ? nothing : renderOtherDeviceButton(runOnline)}
    <button ?disabled=${status.isWaiting} @click=${() => runOnline(signOut)}>${t("menu.sign_out")}</button>
    <a href=${publicPaths.privacy} target="_blank">${t("menu.privacy")}</a>
  </div>
</div></header>`;
