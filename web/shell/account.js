/** The person in the menu: their name and roles, and the way to other roles. */

import { get } from "../api/client.js";
import { IS_DEMO, isShareLinkUser, openUnits, PARTY, rememberRole, signOut } from "../api/session.js";
/** @import { Content, IconName, HeldRole, Session } from "../types.js" */
import { roleName } from "../features/roles/own_roles.js";
import { t } from "../texts/common/index.js";
import { nextLanguage, switchLanguage } from "../texts/language.js";
import { face } from "../ui/cover.js";
import { openDialog } from "../ui/dialog.js";
import { html, nothing } from "../ui/html.js";
import { icon } from "../ui/icon.js";
import { button, itemList, tag } from "../ui/layout.js";
import { mayDiscard, mayLeave } from "../ui/leaving.js";
import { runMutation } from "../ui/mutation.js";
import { createResource } from "../ui/resource.js";

/**
 * Closes the dialog that holds a button. Left open, it would cover a failure's toast.
 * @typedef {() => Promise<unknown>} Close
 */

export const renderLanguageButton = () =>
  nextLanguage &&
  html`<button class="entry" lang=${nextLanguage.code} @click=${() => mayLeave() && switchLanguage()}>
    ${icon("languages")}<span>${nextLanguage.name}</span>
  </button>`;

/** @param {Close} close */
export const renderSignOutButton = (close = async () => {}) => html`
  <button class="entry" @click=${() => mayDiscard(document) && close().then(() => runMutation(signOut))}>${icon("log-out")}${t("shell.sign_out")}</button>`;

/** @type {(session: Session, unit: string) => HeldRole[]} */
const rolesIn = ({ roles }, unit) => roles.filter((role) => role.is_open && role.unit === unit);

/** @param {HeldRole[]} roles */
const roleNames = (roles) => roles.map((role) => roleName(role.role)).join(", ");

/**
 * Opens the first page of the roles in a unit.
 * @param {string} unit
 */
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
    const choose = button(t("shell.choose_role"), () => switchRole(unit), { ariaContext: about });
    return {
      title: roleNames(roles),
      description: about,
      trailing: unit === session.unit.code ? tag(t("shell.current_role")) : choose,
    };
  });
  return openDialog(t("shell.switch_role"), () => itemList(entries));
}

/** @type {(path: string, name: IconName, label: string) => Content} */
const renderLink = (path, name, label) => html`
  <a class="entry" href=${path} aria-current=${location.pathname === path ? "page" : nothing}>${icon(name)}${label}</a>`;

/**
 * Returns the function that renders the foot of the menu. It lacks the person's name while the membership service is down.
 * @param {Session} session
 * @returns {(close?: Close) => Content}
 */
export function createAccountMenu(session) {
  const me = isShareLinkUser(session) ? null : createResource(() => get("/membership/me", {}));
  const locked = session.roles.filter((role) => !role.is_open).length;
  const renderPerson = () => html`
    <a class="entry person" href="/me" aria-current=${/^\/me(\/|$)/.test(location.pathname) ? "page" : nothing}>
      ${me?.value?.name ? face(me.value.name) : icon("circle-user")}
      <span><b>${me?.value?.name ?? t("me.title")}</b><small>${roleNames(rolesIn(session, session.unit.code))}</small>
        ${locked ? html`<small>${t("locked.count", { count: locked })}</small>` : nothing}</span>
    </a>`;
  const roleSwitch = html`
    <button class="entry" @click=${() => chooseRole(session)}>${icon("chevrons-up-down")}${t("shell.switch_role")}</button>`;
  const hasSettings = session.unit.code === PARTY && session.scopes.includes("access:settings");
  return (close) => html`
    <div class="account">
      <hr>${me ? renderPerson() : nothing}${openUnits(session).length > 1 ? roleSwitch : nothing}
      ${hasSettings ? renderLink("/settings", "settings", t("settings.title")) : nothing}
      ${IS_DEMO ? renderLink("/mailbox", "inbox", t("mailbox.title")) : nothing}
      <div class="session">${renderLanguageButton()}${renderSignOutButton(close)}</div>
    </div>`;
}
