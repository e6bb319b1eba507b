/** The columns that show a seat's holder: who it is, whether they can sign in as an officer, and the seat's buttons. */

import { appoint } from "../../features/roles/appoint.js";
import { renderPersonLink } from "../../features/roles/cells.js";
import { holderName, seatTitle } from "../../features/roles/holders.js";
import { formatDay, formatInstant, today } from "../../texts/formats.js";
import { responsibilitiesOf } from "../../texts/roles.js";
/** @import { Content, Session } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Seat } from "../../features/roles/holders.js" */
import { html, nothing } from "../../ui/html.js";
import { button, tag } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { endRole, inviteAgain } from "./changes.js";
import { renderEndMenu } from "./held_roles.js";
import { t } from "./texts/index.js";

/**
 * How each holder can sign in, by the id of their role.
 * @typedef {Resource<Map<string, Access["Holder"]>>} SignIns
 */

const COLOURS = /** @type {const} */ ({
  invited: "info",
  waiting: "neutral",
  no_address: "warning",
  shared: "warning",
  uninvited: "warning",
});

/** @param {Seat} seat */
const givesRights = ({ role }) => responsibilitiesOf(role).length > 0;

/** @param {string | null | undefined} lastDay */
function renderTermLine(lastDay) {
  if (!lastDay) return nothing;
  const params = { day: formatDay(lastDay) };
  if (lastDay < today()) return tag(t("roles.term_expired", params), "warning");
  return html`<small class="detail">${t("roles.term_until", params)}</small>`;
}

/**
 * Returns how a seat's holder can sign in, or undefined if that does not apply or has not loaded. The access service
 * learns of an appointment a moment after the register, and the state is "waiting" until then.
 * @param {Seat} seat
 * @param {SignIns} signIns
 * @returns {Pick<Access["Holder"], "state" | "invited_until"> | undefined}
 */
export function signInOf(seat, { value }) {
  if (!value || !seat.holder || !givesRights(seat)) return undefined;
  return value.get(seat.holder.id) ?? { state: "waiting", invited_until: null };
}

/** @type {(seat: Seat, session: Session, signIns: SignIns) => Content} */
function renderNameCell(seat, session, signIns) {
  const { holder } = seat;
  if (!holder) return html`<span class="soft">${t("roles.vacant")}</span>`;
  return html`${renderPersonLink(holder.member_id, holder.contact?.name)} ${holder.member_id === session.subject ? tag(t("roles.you")) : nothing}
      ${holder.is_start_known ? html`<small class="detail">${t("roles.since", { day: formatDay(holder.started_on) })}</small>` : nothing}
      ${renderTermLine(holder.mandate_until)} ${renderAccessLine(seat, signIns)}`;
}

/**
 * Says why a holder cannot sign in as an officer. Most have a passkey, and need no label.
 * @type {(seat: Seat, signIns: SignIns) => Content}
 */
function renderAccessLine(seat, signIns) {
  if (!givesRights(seat)) return html`<small class="detail">${t("roles.no_rights")}</small>`;
  const { state, invited_until } = signInOf(seat, signIns) ?? {};
  if (!state || state === "passkey") return nothing;
  const reason = seat.holder?.shares_address ? "shared" : state;
  const until = invited_until && t("roles.invited_until", { time: formatInstant(invited_until) });
  const needsOwnEmail = reason === "no_address" || reason === "shared";
  const details = needsOwnEmail ? [t("roles.needs_address"), t("roles.enter_address")] : [until];
  return html`${tag(t(`roles.state.${reason}`), COLOURS[reason])}
      ${details.filter(Boolean).map((detail) => html`<small class="detail">${detail}</small>`)}`;
}

/**
 * A first invitation is a button in the row, and a repeated one is in the row's menu. Nobody can invite themselves.
 * @type {(seat: Seat, session: Session, signIns: SignIns) => Content}
 */
function renderButtonsCell(seat, session, signIns) {
  const { role, unit, holder } = seat;
  const seatName = `${seatTitle(seat)}, ${unit.name}`;
  if (!holder)
    return button(t("roles.appoint"), () => appoint(unit, role), { variant: "tertiary", ariaContext: seatName });
  if (!givesRights(seat)) return renderEndMenu(holder, holder.contact?.name);
  const isSelf = holder.member_id === session.subject;
  const ariaContext = `${holderName(holder)}, ${seatName}`;
  const invite = () => inviteAgain(holder);
  const state = signInOf(seat, signIns)?.state;
  const needsFirstInvitation = !isSelf && (state === "uninvited" || state === "no_address");
  const menuButtons = [
    !isSelf && !needsFirstInvitation && button(t("roles.invite"), invite),
    button(t("roles.end"), () => endRole(holder, unit, isSelf), { isDestructive: true }),
  ];
  return [
    needsFirstInvitation ? button(t("roles.invite_first"), invite, { variant: "tertiary", ariaContext }) : nothing,
    moreMenu(menuButtons, ariaContext),
  ];
}

/** @type {(session: Session, signIns: SignIns) => Column<Seat>[]} */
export const holderColumns = (session, signIns) => [
  { label: t("roles.who"), cell: (seat) => renderNameCell(seat, session, signIns), onPhone: "unlabelled" },
  { cell: (seat) => renderButtonsCell(seat, session, signIns) },
];
