/** A member's details and roles, how they sign in, and who has read their data. */

/** @import { Screen, Session } from "../../types.js" */
import { renderLockedRoles, roleName } from "../../features/roles/own_roles.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { card, itemList, page, tag } from "../../ui/layout.js";
import { renderColumns } from "./cards.js";
import { createContactsCard, createVisibilityCard } from "./contacts.js";
import { createDetailsCard } from "./details.js";
import { createHarassmentCard } from "./harassment.js";
import { createMembershipCard } from "./membership.js";
import { createPreferencesCard } from "./preferences.js";
import { createChangesCard, createReadersCard } from "./readers.js";
import { createPasskeysCard, createSessionsCard } from "./sign_ins.js";
import { createWillingnessCard } from "./tasks.js";
import { t } from "./texts/index.js";
import { createUnionCard } from "./union.js";

/** @param {Session} session */
function renderRolesCard({ roles }) {
  const entries = roles.map((heldRole) => ({
    title: roleName(heldRole.role),
    description: heldRole.unit_name,
    trailing: heldRole.is_open ? null : tag(t("me.locked"), "warning"),
  }));
  return roles.length ? card({ title: t("me.roles") }, itemList(entries)) : nothing;
}

/** @type {Screen} */
export default function ownDetails({ session }) {
  const first = [
    createDetailsCard(session),
    createContactsCard(),
    createVisibilityCard(),
    () => renderRolesCard(session),
    createPreferencesCard(session.roles.length > 0),
  ];
  const second = [
    createWillingnessCard(),
    ...(programme.features.trade_unions ? [createUnionCard()] : []),
    createPasskeysCard(session),
    createSessionsCard(),
    createHarassmentCard(),
    createMembershipCard(session),
  ];
  const renderChanges = createChangesCard();
  const renderReaders = createReadersCard();
  return () =>
    page(
      { title: t("me.details") },
      html`${renderLockedRoles(session)}${renderColumns(first, second)}${renderChanges()}${renderReaders()}`,
    );
}
