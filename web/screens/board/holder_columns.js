/**
 * The table columns in which a chair sees who holds each role, whether they can sign in, and the buttons to change that.
 *
 * A row is a `Seat`: a role, such as treasurer, in a unit. Its `holder` is the record of an appointment, so `holder.id`
 * identifies the appointment and `holder.member_id` the person. A vacant seat has no `holder`.
 *
 * The holder of a role that grants permissions signs in with a passkey, which they create by following a mailed
 * invitation. Their sign-in state is one of:
 *
 *     passkey       can sign in
 *     invited       has an invitation, which is valid until `invited_until`
 *     waiting       is about to be sent an invitation
 *     uninvited     has no valid invitation
 *     no_address    has no e-mail address to send one to
 */

import { appoint } from "../../features/roles/appoint.js";
import { renderPersonLink } from "../../features/roles/cells.js";
import { holderName, seatTitle } from "../../features/roles/holders.js";
import { formatDay, formatInstant, today } from "../../texts/formats.js";
import { responsibilitiesOf } from "../../texts/roles.js";
/** @import { Content, Session } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Holder, Seat } from "../../features/roles/holders.js" */
import { html, nothing } from "../../ui/html.js";
import { button, tag } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { endRole, openInvitationDialog } from "./changes.js";
import { renderEndMenu } from "./held_roles.js";
import { t } from "./texts/index.js";

/**
 * The sign-in states, by the id of the appointment.
 * @typedef {Resource<Map<string, Access["Holder"]>>} SignIns
 */

/** The colour of each reason why a holder cannot sign in. "shared" is explained in `renderSignInLine`. */
const TAG_COLOURS = /** @type {const} */ ({
  invited: "info",
  waiting: "neutral",
  no_address: "warning",
  shared: "warning",
  uninvited: "warning",
});

/** @param {Seat} seat */
const grantsPermissions = ({ role }) => responsibilitiesOf(role).length > 0;

/** @param {string} text */
const renderDetail = (text) => html`<small class="detail">${text}</small>`;

/** @param {Holder} holder */
function renderTermOfOffice({ mandate_until: lastDay }) {
  if (!lastDay) return nothing;
  const params = { day: formatDay(lastDay) };
  if (lastDay < today()) return tag(t("roles.term_expired", params), "warning");
  return renderDetail(t("roles.term_until", params));
}

/**
 * Returns the sign-in state of a seat's holder, or undefined if the seat needs none or the states have not loaded.
 * @param {Seat} seat
 * @param {SignIns} signIns
 * @returns {Pick<Access["Holder"], "state" | "invited_until"> | undefined}
 */
export function signInOf(seat, signIns) {
  if (!signIns.value || !seat.holder || !grantsPermissions(seat)) return undefined;
  // The states come from another back-end service than the seats, and it learns of a new appointment a moment later.
  return signIns.value.get(seat.holder.id) ?? { state: "waiting", invited_until: null };
}

/**
 * @param {Seat} seat
 * @param {Session} session
 * @param {SignIns} signIns
 * @returns {Content}
 */
function renderNameCell(seat, session, signIns) {
  const { holder } = seat;
  if (!holder) return html`<span class="soft">${t("roles.vacant")}</span>`;
  const isSelf = holder.member_id === session.subject;
  // The real start of a role that was imported from a file may be unknown.
  const since = holder.is_start_known ? renderDetail(t("roles.since", { day: formatDay(holder.started_on) })) : nothing;
  return html`${renderPersonLink(holder.member_id, holder.contact?.name)} ${isSelf ? tag(t("roles.you")) : nothing}
      ${since}
      ${renderTermOfOffice(holder)} ${renderSignInLine(seat, signIns)}`;
}

/**
 * Says why a holder cannot sign in. Most holders have a passkey, and get no line.
 * @param {Seat} seat
 * @param {SignIns} signIns
 * @returns {Content}
 */
function renderSignInLine(seat, signIns) {
  if (!grantsPermissions(seat)) return renderDetail(t("roles.no_rights"));
  const { state, invited_until } = signInOf(seat, signIns) ?? {};
  if (!state || state === "passkey") return nothing;
  // No invitation is sent to an e-mail address that another member shares, because that member could use it.
  const reason = seat.holder?.shares_address ? "shared" : state;
  const details = [];
  if (reason === "no_address" || reason === "shared") {
    details.push(t("roles.needs_address"), t("roles.enter_address"));
  } else if (invited_until) {
    details.push(t("roles.invited_until", { time: formatInstant(invited_until) }));
  }
  return html`${tag(t(`roles.state.${reason}`), TAG_COLOURS[reason])}
      ${details.map(renderDetail)}`;
}

/**
 * A holder who lacks an invitation gets a button for it in the row. For other holders, inviting again is in the row's
 * menu. Nobody can invite themselves.
 * @param {Seat} seat
 * @param {Session} session
 * @param {SignIns} signIns
 * @returns {Content}
 */
function renderButtonsCell(seat, session, signIns) {
  const { role, unit, holder } = seat;
  const seatName = `${seatTitle(seat)}, ${unit.name}`;
  if (!holder) {
    return button(t("roles.appoint"), () => appoint(unit, role), { variant: "tertiary", ariaContext: seatName });
  }
  if (!grantsPermissions(seat)) return renderEndMenu(holder, holder.contact?.name);
  const isSelf = holder.member_id === session.subject;
  const ariaContext = `${holderName(holder)}, ${seatName}`;
  // The dialog first asks for an e-mail address, if the holder has none or shares one.
  const invite = () => openInvitationDialog(holder);
  const state = signInOf(seat, signIns)?.state;
  const needsInvitation = !isSelf && (state === "uninvited" || state === "no_address");
  const canInviteAgain = !isSelf && !needsInvitation;
  const menuButtons = [
    canInviteAgain && button(t("roles.invite"), invite),
    button(t("roles.end"), () => endRole(holder, unit, isSelf), { isDestructive: true }),
  ];
  return [
    needsInvitation ? button(t("roles.invite_first"), invite, { variant: "tertiary", ariaContext }) : nothing,
    moreMenu(menuButtons, ariaContext),
  ];
}

/**
 * @param {Session} session
 * @param {SignIns} signIns
 * @returns {Column<Seat>[]}
 */
export const holderColumns = (session, signIns) => [
  { label: t("roles.who"), cell: (seat) => renderNameCell(seat, session, signIns), onPhone: "unlabelled" },
  { cell: (seat) => renderButtonsCell(seat, session, signIns) },
];
