/** Opens a canvass on this device, with a link or a code. */

import { ApiError, send } from "../../api/requests.js";
import { enterCanvass } from "../../canvass/entry.js";
import { fetchLink, token } from "../../canvass/link.js";
import { readState } from "../../canvass/storage.js";
import { formatEnd } from "../../canvass/time.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { publicPaths } from "../../texts/programme.js";
import { t } from "../../texts/start/index.js";
import { renderNotice, renderUnusableLink, runAction, showOffline, unitNameAsPlace, updatePage } from "./shell.js";

/**
 * The session that this device has already.
 * @typedef {Access["SessionResponse"] | null} CanvassSession
 */

const CLOSED = /** @type {const} */ (["used", "ended", "revoked"]);

/** Shows what the link gives, or leads on if the device has that already. */
export async function showLink(linkFetch = fetchLink()) {
  try {
    const [link, canvass] = await linkFetch;
    const offersMore = link?.state === "open" && (link.unit !== canvass?.unit || link.until !== canvass.until);
    if (canvass && !offersMore) location.replace(publicPaths.volunteer);
    else if (link) updatePage({ view: () => renderLinkView(link, canvass), notice: null });
  } catch (error) {
    if (error instanceof ApiError) updatePage({ view: () => renderUnusableLink(t("problem.incomplete")) });
    else if (await readState("session")) location.replace(publicPaths.volunteer);
    else showOffline(showLink);
  }
}

/** @type {(link: Access["CanvassLinkPreview"], canvass: CanvassSession) => unknown} */
function renderLinkView(link, canvass) {
  const closed = CLOSED.find((state) => state === link.state);
  if (closed) return renderUnusableLink(t(`link.${closed}`));
  const begin = () =>
    openCanvass(token ?? "", canvass).catch((error) => {
      if (error instanceof ApiError) return showLink();
      throw error;
    });
  const switchesUnit = canvass && canvass.unit !== link.unit;
  return html`${renderNotice()}<section class="card">
    <p class="soft">${t("link.welcome")}</p>
    <h1>${t("link.gives", { unit: unitNameAsPlace(link), end: formatEnd(link.until) })}</h1>
    ${switchesUnit ? html`<p>${t("link.replaces", { unit: unitNameAsPlace(canvass), next: unitNameAsPlace(link) })}</p>` : nothing}
    <button class="primary" @click=${() => runAction(begin, () => t("problem.offline"))}>${t("link.begin")}</button>
  </section>`;
}

/**
 * @param {string} secret A link's token, or a code.
 * @param {CanvassSession} canvass
 */
export const openCanvass = (secret, canvass) =>
  enterCanvass((id) => send("/access/sessions", { token: secret, id }), canvass);
