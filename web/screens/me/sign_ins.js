/**
 * Two cards on a member's own pages: their passkeys, and their sessions.
 *
 * A passkey is the credential with which an officer signs in, by fingerprint, face or screen lock. Only officers have
 * passkeys. Other members sign in by another method, such as a mailed code.
 *
 * A session is one browser in which the member is signed in. They can end any session but the current one.
 */

/** @import { Session } from "../../types.js" */
import { get, post, remove } from "../../api/client.js";
import { createPasskey } from "../../api/passkeys.js";
import { renewGrant } from "../../api/token.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { icon } from "../../ui/icon.js";
import { button, card, emptyState, itemList, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { renderFoldedCard } from "./cards.js";
import { t } from "./texts/index.js";

/** @typedef {Access["OwnPasskey"]} Passkey */

/** @param {{device: string | null}} passkeyOrSession */
const deviceOf = ({ device }) => device ?? t("me.unknown_device");

async function addPasskey() {
  const { options } = await post("/access/me/passkeys/options", { body: {} });
  const credential = await createPasskey(options);
  await post("/access/me/passkeys", { body: { credential } });
  return { successMessage: t("me.passkey_added") };
}

/**
 * @param {Passkey} passkey
 * @param {boolean} isOnlyPasskey
 */
function removePasskey({ id }, isOnlyPasskey) {
  const message = t(isOnlyPasskey ? "me.remove_last_about" : "me.remove_about");
  const question = { title: t("me.remove_title"), message, confirmLabel: t("me.remove") };
  return confirmAndMutate(question, async () => {
    await remove("/access/me/passkeys/{passkey_id}", { path: { passkey_id: id } });
    // The server also ends the sessions that were started with this passkey, which may include the current one.
    // `renewGrant` asks for a new access token, so that the page finds out at once if it is signed out.
    await renewGrant();
    return { successMessage: t("me.passkey_removed") };
  });
}

/**
 * @param {Passkey} passkey
 * @param {boolean} isOnlyPasskey
 */
function passkeyRow(passkey, isOnlyPasskey) {
  const device = deviceOf(passkey);
  const description = t("me.passkey_about", {
    created: formatDay(passkey.created_at),
    used: formatDay(passkey.used_at),
  });
  const removeButton = button(t("me.remove"), () => removePasskey(passkey, isOnlyPasskey), {
    variant: "tertiary",
    ariaContext: `${device}, ${description}`,
  });
  return { leading: icon("key-round"), title: device, description, trailing: removeButton };
}

/** @param {{items: Passkey[]}} response */
function renderPasskeys({ items: passkeys }) {
  if (!passkeys.length) return emptyState(t("me.no_passkeys"));
  const hasOnlyOne = passkeys.length === 1;
  const rows = passkeys.map((passkey) => passkeyRow(passkey, hasOnlyOne));
  const advice = hasOnlyOne ? html`<p class="soft">${t("me.one_passkey")}</p>` : nothing;
  return html`${itemList(rows)}${advice}`;
}

/**
 * Only somebody who is signed in as an officer may manage passkeys, so others get no card.
 *
 * @param {Session} currentSession Its unit is where the officer may act. For anybody else, the unit's code is empty.
 */
export function createPasskeysCard(currentSession) {
  const isSignedInAsOfficer = Boolean(currentSession.unit.code);
  if (!isSignedInAsOfficer) return () => nothing;
  const passkeys = createResource(() => get("/access/me/passkeys", {}));
  const addButton = button(t("me.add_passkey"), () => runMutation(addPasskey), { icon: "plus" });
  return () => card({ title: t("me.passkeys"), actions: addButton }, renderResource(passkeys, renderPasskeys));
}

/** @param {Access["OwnSession"]} listedSession */
function endSession({ id }) {
  const question = { title: t("me.end_title"), message: t("me.end_about"), confirmLabel: t("me.end") };
  return confirmAndMutate(question, async () => {
    await remove("/access/me/sessions/{session_id}", { path: { session_id: id } });
    return { successMessage: t("me.session_ended") };
  });
}

/** @param {Access["OwnSession"]} listedSession */
function sessionRow(listedSession) {
  const device = deviceOf(listedSession);
  const signInMethod = t(`me.method.${listedSession.method}`);
  const lastUse = t("me.used", { when: formatInstant(listedSession.used_at) });
  const description = `${signInMethod} · ${lastUse}`;
  if (listedSession.is_current) return { title: device, description, trailing: tag(t("me.this_browser")) };
  const endButton = button(t("me.end"), () => endSession(listedSession), {
    variant: "tertiary",
    ariaContext: `${device}, ${description}`,
  });
  return { title: device, description, trailing: endButton };
}

export function createSessionsCard() {
  const sessions = createResource(() => get("/access/me/sessions", {}));
  return () => {
    const list = renderResource(sessions, ({ items }) => itemList(items.map(sessionRow)));
    return renderFoldedCard(t("me.sessions"), list);
  };
}
