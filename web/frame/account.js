/** The person in the menu: their name and roles, and the way to other roles. */

import { get } from "../api/client.js";
import { IS_DEMO, isLinkReader, openUnits, PARTY, rememberRole, signOut } from "../api/session.js";
import { face } from "../parts/cover.js";
import { openDialog } from "../parts/dialog.js";
import { html, nothing } from "../parts/html.js";
import { icon } from "../parts/icon.js";
import { button, rows, tag } from "../parts/layout.js";
import { mayDiscard, mayLeave } from "../parts/leaving.js";
import { load } from "../parts/loading.js";
import { act } from "../parts/notice.js";
/** @import { Content, IconName, HeldRole, Session } from "../types.js" */
import { roleName } from "../subjects/roles/own_roles.js";
import { t } from "../texts/common/index.js";
import { nextLanguage, switchLanguage } from "../texts/language.js";

/** @typedef {() => Promise<unknown>} Close Closes the dialog that holds a button. Left open, it would cover a failure's notice. */

export const languageButton = () =>
  nextLanguage &&
  html`<button class="entry" lang=${nextLanguage.code} @click=${() => mayLeave() && switchLanguage()}>
    ${icon("languages")}<span>${nextLanguage.name}</span>
  </button>`;

/** @param {Close} close */
export const signOutButton = (close = async () => {}) => html`
  <button class="entry" @click=${() => mayDiscard(document) && close().then(() => act(signOut))}>${icon("log-out")}${t("frame.sign_out")}</button>`;

/** @type {(session: Session, unit: string) => HeldRole[]} */
const rolesIn = ({ roles }, unit) => roles.filter((role) => role.is_open && role.unit === unit);

/** @param {HeldRole[]} roles */
const roleNames = (roles) => roles.map((role) => roleName(role.role)).join(", ");

/** Opens the first page of the roles in a unit. @param {string} unit */
export function switchRole(unit) {
  if (!mayLeave()) return;
  rememberRole(unit);
  location.assign("/");
}

/** @param {Session} session */
function chooseRole(session) {
  const entries = openUnits(session).map((unit) => {
    const roles = rolesIn(session, unit);
    const about = roles[0]?.unit_name ?? unit;
    const choose = button(t("frame.choose_role"), () => switchRole(unit), { about });
    return { title: roleNames(roles), about, end: unit === session.unit.code ? tag(t("frame.current_role")) : choose };
  });
  return openDialog(t("frame.switch_role"), () => rows(entries));
}

/** @type {(path: string, name: IconName, label: string) => Content} */
const link = (path, name, label) => html`
  <a class="entry" href=${path} aria-current=${location.pathname === path ? "page" : nothing}>${icon(name)}${label}</a>`;

/**
 * Returns the function that draws the foot of the menu. It lacks the person's name while the membership service is down.
 * @param {Session} session
 * @returns {(close?: Close) => Content}
 */
export function accountMenu(session) {
  const me = isLinkReader(session) ? null : load(() => get("/membership/me", {}));
  const locked = session.roles.filter((role) => !role.is_open).length;
  const person = () => html`
    <a class="entry person" href="/me" aria-current=${/^\/me(\/|$)/.test(location.pathname) ? "page" : nothing}>
      ${me?.value?.name ? face(me.value.name) : icon("circle-user")}
      <span><b>${me?.value?.name ?? t("me.title")}</b><small>${roleNames(rolesIn(session, session.unit.code))}</small>
        ${locked ? html`<small>${t("locked.count", { count: locked })}</small>` : nothing}</span>
    </a>`;
  const roleSwitch = html`
    <button class="entry" @click=${() => chooseRole(session)}>${icon("chevrons-up-down")}${t("frame.switch_role")}</button>`;
  const hasSettings = session.unit.code === PARTY && session.scopes.includes("access:settings");
  return (close) => html`
    <div class="account">
      <hr>${me ? person() : nothing}${openUnits(session).length > 1 ? roleSwitch : nothing}
      ${hasSettings ? link("/settings", "settings", t("settings.title")) : nothing}
      ${IS_DEMO ? link("/mailbox", "inbox", t("mailbox.title")) : nothing}
      <div class="session">${languageButton()}${signOutButton(close)}</div>
    </div>`;
}
