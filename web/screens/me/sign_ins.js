/** A person's passkeys, and the browsers in which they are signed in. */

/** @import { Session } from "../../types.js" */
import { get, post } from "../../api/client.js";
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

/** @param {{device: string | null}} entry */
const deviceOf = ({ device }) => device ?? t("me.unknown_device");

async function addPasskey() {
  const { options } = await post("/access/me/passkeys/options", { body: {} });
  await post("/access/me/passkeys", { body: { credential: await createPasskey(options) } });
  return { successMessage: t("me.passkey_added") };
}

/** @type {(passkey: Access["OwnPasskey"], isLast: boolean) => Promise<void>} */
function removePasskey({ id }, isLast) {
  const message = t(isLast ? "me.remove_last_about" : "me.remove_about");
  const remove = async () => {
    await post("/access/me/passkeys/{passkey_id}/remove", { path: { passkey_id: id }, body: {} });
    // The passkey may have opened this very session.
    await renewGrant();
    return { successMessage: t("me.passkey_removed") };
  };
  return confirmAndMutate({ title: t("me.remove_title"), message, confirmLabel: t("me.remove") }, remove);
}

/**
 * Passkeys are for roles. Only a session that opens one can change them.
 * @param {Session} session
 */
export function createPasskeysCard(session) {
  if (!session.unit.code) return () => nothing;
  const passkeys = createResource(() => get("/access/me/passkeys", {}));
  /** @param {{items: Access["OwnPasskey"][]}} list */
  const view = ({ items }) => {
    const entries = items.map((passkey) => {
      const description = t("me.passkey_about", {
        created: formatDay(passkey.created_at),
        used: formatDay(passkey.used_at),
      });
      const remove = () => removePasskey(passkey, items.length === 1);
      const trailing = button(t("me.remove"), remove, {
        variant: "tertiary",
        ariaContext: `${deviceOf(passkey)}, ${description}`,
      });
      return { leading: icon("key-round"), title: deviceOf(passkey), description, trailing };
    });
    const advice = items.length === 1 ? html`<p class="soft">${t("me.one_passkey")}</p>` : nothing;
    return items.length ? html`${itemList(entries)}${advice}` : emptyState(t("me.no_passkeys"));
  };
  const actions = button(t("me.add_passkey"), () => runMutation(addPasskey), { icon: "plus" });
  return () => card({ title: t("me.passkeys"), actions }, renderResource(passkeys, view));
}

/** @param {Access["OwnSession"]} session */
function sessionRow(session) {
  const description = `${t(`me.method.${session.method}`)} · ${t("me.used", { when: formatInstant(session.used_at) })}`;
  const end = async () => {
    await post("/access/me/sessions/{session_id}/end", { path: { session_id: session.id }, body: {} });
    return { successMessage: t("me.session_ended") };
  };
  const question = { title: t("me.end_title"), message: t("me.end_about"), confirmLabel: t("me.end") };
  const look = /** @type {const} */ ({ variant: "tertiary", ariaContext: `${deviceOf(session)}, ${description}` });
  return {
    title: deviceOf(session),
    description,
    trailing: session.is_current
      ? tag(t("me.this_browser"))
      : button(t("me.end"), () => confirmAndMutate(question, end), look),
  };
}

export function createSessionsCard() {
  const sessions = createResource(() => get("/access/me/sessions", {}));
  return () =>
    renderFoldedCard(
      t("me.sessions"),
      renderResource(sessions, ({ items }) => itemList(items.map(sessionRow))),
    );
}
