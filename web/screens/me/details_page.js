/** A member's details and roles, how they sign in, and who has read their data. */

import { html, nothing } from "../../parts/html.js";
import { card, page, rows, tag } from "../../parts/layout.js";
/** @import { Screen, Session } from "../../types.js" */
import { lockedRoles, roleName } from "../../subjects/roles/own_roles.js";
import { programme } from "../../texts/programme.js";
import { columns } from "./cards.js";
import { contactsCard, visibilityCard } from "./contacts.js";
import { detailsCard } from "./details.js";
import { harassmentCard } from "./harassment.js";
import { membershipCard } from "./membership.js";
import { preferencesCard } from "./preferences.js";
import { changesCard, readersCard } from "./readers.js";
import { passkeysCard, sessionsCard } from "./sign_ins.js";
import { willingnessCard } from "./tasks.js";
import { t } from "./texts/index.js";
import { unionCard } from "./union.js";

/** @param {Session} session */
function rolesCard({ roles }) {
  const entries = roles.map((heldRole) => ({
    title: roleName(heldRole.role),
    about: heldRole.unit_name,
    end: heldRole.is_open ? null : tag(t("me.locked"), "warning"),
  }));
  return roles.length ? card({ title: t("me.roles") }, rows(entries)) : nothing;
}

/** @type {Screen} */
export default function ownDetails({ session }) {
  const first = [
    detailsCard(session),
    contactsCard(),
    visibilityCard(),
    () => rolesCard(session),
    preferencesCard(session.roles.length > 0),
  ];
  const second = [
    willingnessCard(),
    ...(programme.features.trade_unions ? [unionCard()] : []),
    passkeysCard(session),
    sessionsCard(),
    harassmentCard(),
    membershipCard(session),
  ];
  const changes = changesCard();
  const readers = readersCard();
  return () =>
    page({ title: t("me.details") }, html`${lockedRoles(session)}${columns(first, second)}${changes()}${readers()}`);
}
