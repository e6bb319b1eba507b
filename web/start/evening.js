/** Opens an evening at the doors on this device, with a link or a code. */

/** @import { Notice } from "./shell.js" */
import { ApiError, send } from "../api/requests.js";
import { html, nothing } from "../lib/lit-html/lit-html.js";
import { readQueue, readState, saveState } from "../ute/queue.js";
import { formatEnd } from "../ute/time.js";
import { id, key, readLink } from "./link.js";
import { act, deadEnd, leave, notice, placeOf, show, showOffline } from "./shell.js";
import { t } from "./texts/index.js";

/** @typedef {Access["SessionResponse"] | null} Evening The session that this device has already. */

const CLOSED = /** @type {const} */ (["used", "ended", "revoked"]);

/** Shows what the link gives, or leads on if the device has that already. */
export async function showLink(answer = readLink()) {
  try {
    const [link, evening] = await answer;
    const offersMore = link?.state === "open" && (link.unit !== evening?.unit || link.until !== evening.until);
    if (evening && !offersMore) location.replace("/ute");
    else if (link) show({ view: () => linkView(link, evening), notice: null });
  } catch (error) {
    if (error instanceof ApiError) show({ view: () => deadEnd(t("problem.incomplete")) });
    else if (await readState("session")) location.replace("/ute");
    else showOffline(showLink);
  }
}

/** @type {(link: Access["LinkPreview"], evening: Evening) => unknown} */
function linkView(link, evening) {
  const closed = CLOSED.find((state) => state === link.state);
  if (closed) return deadEnd(t(`link.${closed}`));
  const begin = () =>
    openEvening(key ?? "", evening).catch((error) => {
      if (error instanceof ApiError) return showLink();
      throw error;
    });
  return html`${notice()}<section class="card">
    <p class="soft">${t("link.welcome")}</p>
    <h1>${t("link.gives", { unit: placeOf(link), end: formatEnd(link.until) })}</h1>
    ${evening ? html`<p>${t("link.replaces", { unit: placeOf(evening), next: placeOf(link) })}</p>` : nothing}
    <button class="primary" @click=${() => act(begin, () => t("problem.offline"))}>${t("link.begin")}</button>
  </section>`;
}

/**
 * @param {string} secret A link's key, or a code.
 * @param {Evening} evening
 */
export const openEvening = (secret, evening) =>
  enterEvening(() => send("/access/sessions", { key: secret, id }), evening);

/**
 * Opens a session on this device, and then `/ute`. Returns a notice if the last evening's reports are in the way.
 * @param {(deviceId: string) => Promise<Access["SessionResponse"]>} open
 * @param {Evening} evening
 * @returns {Promise<Notice>}
 */
export async function enterEvening(open, evening) {
  const count = evening ? await sendFirst() : 0;
  if (count) return { text: t("problem.send_first", { count, unit: evening?.unit_name ?? "" }) };
  await saveState("device", id);
  const before = await readState("session");
  const session = await open(id);
  await saveState("session", { ...session, difference: 0 });
  // It may name an area of the last unit.
  if (before?.unit !== session.unit) await saveState("today", null);
  return leave("/ute");
}

/** Sends the reports of the last session, which need its token. Returns how many are left. */
async function sendFirst() {
  const { sendQueue } = await import("../ute/deliveries.js");
  await sendQueue(() => {});
  return (await readQueue()).filter((entry) => !entry.problem).length;
}
