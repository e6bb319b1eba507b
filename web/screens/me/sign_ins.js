/** A person's passkeys, and the browsers in which they are signed in. */

/** @import { Session } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { createPasskey } from "../../api/passkeys.js";
import { renewGrant } from "../../api/token.js";
import { html, nothing } from "../../parts/html.js";
import { icon } from "../../parts/icon.js";
import { button, card, empty, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { foldedCard } from "./cards.js";
import { t } from "./texts/index.js";

/** @param {{device: string | null}} entry */
const deviceOf = ({ device }) => device ?? t("me.unknown_device");

async function addPasskey() {
  const { options } = await post("/access/me/passkeys/options", { body: {} });
  await post("/access/me/passkeys", { body: { credential: await createPasskey(options) } });
  return { done: t("me.passkey_added") };
}

/** @type {(passkey: Access["OwnPasskey"], isLast: boolean) => Promise<void>} */
function removePasskey({ id }, isLast) {
  const consequence = t(isLast ? "me.remove_last_about" : "me.remove_about");
  const remove = async () => {
    await post("/access/me/passkeys/{passkey_id}/remove", { path: { passkey_id: id }, body: {} });
    // The passkey may have opened this very session.
    await renewGrant();
    return { done: t("me.passkey_removed") };
  };
  return askAndAct({ title: t("me.remove_title"), consequence, action: t("me.remove") }, remove);
}

/** Passkeys are for roles. Only a session that opens one can change them. @param {Session} session */
export function passkeysCard(session) {
  if (!session.unit.code) return () => nothing;
  const passkeys = load(() => get("/access/me/passkeys", {}));
  /** @param {{items: Access["OwnPasskey"][]}} list */
  const view = ({ items }) => {
    const entries = items.map((passkey) => {
      const about = t("me.passkey_about", { created: formatDay(passkey.created_at), used: formatDay(passkey.used_at) });
      const remove = () => removePasskey(passkey, items.length === 1);
      const end = button(t("me.remove"), remove, { variant: "tertiary", about: `${deviceOf(passkey)}, ${about}` });
      return { lead: icon("key-round"), title: deviceOf(passkey), about, end };
    });
    const advice = items.length === 1 ? html`<p class="soft">${t("me.one_passkey")}</p>` : nothing;
    return items.length ? html`${rows(entries)}${advice}` : empty(t("me.no_passkeys"));
  };
  const actions = button(t("me.add_passkey"), () => act(addPasskey), { icon: "plus" });
  return () => card({ title: t("me.passkeys"), actions }, part(passkeys, view));
}

/** @param {Access["OwnSession"]} session */
function sessionRow(session) {
  const about = `${t(`me.method.${session.method}`)} · ${t("me.used", { when: formatInstant(session.used_at) })}`;
  const end = async () => {
    await post("/access/me/sessions/{session_id}/end", { path: { session_id: session.id }, body: {} });
    return { done: t("me.session_ended") };
  };
  const question = { title: t("me.end_title"), consequence: t("me.end_about"), action: t("me.end") };
  const look = /** @type {const} */ ({ variant: "tertiary", about: `${deviceOf(session)}, ${about}` });
  return {
    title: deviceOf(session),
    about,
    end: session.is_current ? tag(t("me.this_browser")) : button(t("me.end"), () => askAndAct(question, end), look),
  };
}

export function sessionsCard() {
  const sessions = load(() => get("/access/me/sessions", {}));
  return () =>
    foldedCard(
      t("me.sessions"),
      part(sessions, ({ items }) => rows(items.map(sessionRow))),
    );
}
