/** Opens a canvass on this device, with a link or a code. */

import { ApiError, send } from "../../api/requests.js";
import { enterCanvass } from "../../canvass/entry.js";
import { readLink, token } from "../../canvass/link.js";
import { readState } from "../../canvass/storage.js";
import { formatEnd } from "../../canvass/time.js";
import { html, nothing } from "../../lib/lit-html/lit-html.js";
import { addresses } from "../../texts/programme.js";
import { t } from "../../texts/start/index.js";
import { act, deadEnd, notice, placeOf, show, showOffline } from "./shell.js";

/** @typedef {Access["SessionResponse"] | null} Canvass The session that this device has already. */

const CLOSED = /** @type {const} */ (["used", "ended", "revoked"]);

/** Shows what the link gives, or leads on if the device has that already. */
export async function showLink(answer = readLink()) {
  try {
    const [link, canvass] = await answer;
    const offersMore = link?.state === "open" && (link.unit !== canvass?.unit || link.until !== canvass.until);
    if (canvass && !offersMore) location.replace(addresses.volunteer);
    else if (link) show({ view: () => linkView(link, canvass), notice: null });
  } catch (error) {
    if (error instanceof ApiError) show({ view: () => deadEnd(t("problem.incomplete")) });
    else if (await readState("session")) location.replace(addresses.volunteer);
    else showOffline(showLink);
  }
}

/** @type {(link: Access["CanvassLinkPreview"], canvass: Canvass) => unknown} */
function linkView(link, canvass) {
  const closed = CLOSED.find((state) => state === link.state);
  if (closed) return deadEnd(t(`link.${closed}`));
  const begin = () =>
    openCanvass(token ?? "", canvass).catch((error) => {
      if (error instanceof ApiError) return showLink();
      throw error;
    });
  return html`${notice()}<section class="card">
    <p class="soft">${t("link.welcome")}</p>
    <h1>${t("link.gives", { unit: placeOf(link), end: formatEnd(link.until) })}</h1>
    ${canvass ? html`<p>${t("link.replaces", { unit: placeOf(canvass), next: placeOf(link) })}</p>` : nothing}
    <button class="primary" @click=${() => act(begin, () => t("problem.offline"))}>${t("link.begin")}</button>
  </section>`;
}

/**
 * @param {string} secret A link's token, or a code.
 * @param {Canvass} canvass
 */
export const openCanvass = (secret, canvass) =>
  enterCanvass((id) => send("/access/sessions", { token: secret, id }), canvass);
