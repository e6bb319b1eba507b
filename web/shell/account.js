/**
 * The foot of the main menu: who is signed in, and the entries for switching role or language and for signing out.
 *
 * A role is held in a unit, which is a part of the party, such as a branch. A person acts in one unit at a time. For
 * example, Anna is treasurer in Malmö and secretary in Skåne, and switches role to get from one to the other.
 *
 * A role is open if this session grants its permissions. Otherwise it is locked, for example because its holder signed
 * in without their passkey. One can switch only to a unit in which one has an open role.
 */

/** @import { Content, IconName, HeldRole, Session } from "../types.js" */
import { get } from "../api/client.js";
import { IS_DEMO, isShareLinkUser, PARTY, rememberActingUnit, signOut, unitsWithOpenRole } from "../api/session.js";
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
 * Closes the menu, if it is shown as a dialog, as it is on a phone.
 * @typedef {() => Promise<unknown>} CloseMenu
 */

/** Matches `/me` and the pages below it. */
const OWN_PAGES = /^\/me(\/|$)/;

export function renderLanguageButton() {
  if (!nextLanguage) return null;
  function onClick() {
    if (mayLeave()) switchLanguage();
  }
  return html`<button class="entry" lang=${nextLanguage.code} @click=${onClick}>
    ${icon("languages")}<span>${nextLanguage.name}</span>
  </button>`;
}

/** @param {CloseMenu} closeMenu */
export function renderSignOutButton(closeMenu = async () => {}) {
  async function onClick() {
    // Both `mayLeave` and `mayDiscard` ask about unsaved input, but `mayLeave` then stops guarding it.
    // Signing out can fail and leave the person on this page, so the input must stay guarded.
    if (!mayDiscard(document)) return;
    await closeMenu(); // An open dialog would cover the toast that reports a failure.
    await runMutation(signOut);
  }
  return html`<button class="entry" @click=${onClick}>${icon("log-out")}${t("shell.sign_out")}</button>`;
}

/**
 * @param {Session} session
 * @param {string} unit
 */
const openRolesIn = (session, unit) => session.roles.filter((role) => role.is_open && role.unit === unit);

/** @param {HeldRole[]} roles */
const formatRoles = (roles) => roles.map(({ role }) => roleName(role)).join(", ");

/**
 * Makes the person act in another unit, and opens the home page there.
 * @param {string} unit
 */
function actInUnit(unit) {
  if (!mayLeave()) return;
  rememberActingUnit(unit);
  location.assign("/");
}

/** @param {Session} session */
function openRoleDialog(session) {
  const rows = unitsWithOpenRole(session).map((unit) => {
    const roles = openRolesIn(session, unit);
    const unitName = roles[0]?.unit_name ?? unit;
    const isCurrent = unit === session.unit.code;
    const chooseButton = button(t("shell.choose_role"), () => actInUnit(unit), { ariaContext: unitName });
    return {
      title: formatRoles(roles),
      description: unitName,
      trailing: isCurrent ? tag(t("shell.current_role")) : chooseButton,
    };
  });
  return openDialog(t("shell.switch_role"), () => itemList(rows));
}

/** @param {Session} session */
function renderRoleSwitch(session) {
  const onClick = () => openRoleDialog(session);
  return html`<button class="entry" @click=${onClick}>${icon("chevrons-up-down")}${t("shell.switch_role")}</button>`;
}

/**
 * @param {string} path
 * @param {IconName} iconName
 * @param {string} label
 */
function renderLink(path, iconName, label) {
  const isCurrent = location.pathname === path;
  return html`<a class="entry" href=${path} aria-current=${isCurrent ? "page" : nothing}>${icon(iconName)}${label}</a>`;
}

/**
 * @param {Session} session
 * @param {string | null | undefined} name Missing while it loads, or while the membership service is down.
 */
function renderPerson(session, name) {
  const isCurrent = OWN_PAGES.test(location.pathname);
  const avatar = name ? face(name) : icon("circle-user");
  const currentRoles = openRolesIn(session, session.unit.code);
  const lockedCount = session.roles.filter((role) => !role.is_open).length;
  return html`
    <a class="entry person" href="/me" aria-current=${isCurrent ? "page" : nothing}>
      ${avatar}
      <span><b>${name ?? t("me.title")}</b><small>${formatRoles(currentRoles)}</small>
        ${lockedCount ? html`<small>${t("locked.count", { count: lockedCount })}</small>` : nothing}</span>
    </a>`;
}

/**
 * Starts to load the person's name, and returns the function that renders the foot of the menu.
 * @param {Session} session
 * @returns {(closeMenu?: CloseMenu) => Content}
 */
export function createAccountMenu(session) {
  // Somebody who came by a shared link has not signed in, so there is no person to show.
  const person = isShareLinkUser(session) ? null : createResource(() => get("/membership/me", {}));
  const canSwitchRole = unitsWithOpenRole(session).length > 1;
  const actsInTopUnit = session.unit.code === PARTY;
  const canOpenSettings = actsInTopUnit && session.scopes.includes("access:settings");
  return (closeMenu) => html`
    <div class="account">
      <hr>${person ? renderPerson(session, person.value?.name) : nothing}${canSwitchRole ? renderRoleSwitch(session) : nothing}
      ${canOpenSettings ? renderLink("/settings", "settings", t("settings.title")) : nothing}
      ${IS_DEMO ? renderLink("/mailbox", "inbox", t("mailbox.title")) : nothing}
      <div class="session">${renderLanguageButton()}${renderSignOutButton(closeMenu)}</div>
    </div>`;
}
