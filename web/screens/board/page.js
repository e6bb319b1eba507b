/** `/roles`: who holds the roles of a unit, and who chairs the units directly below. */

/** @import { Screen, Session } from "../../types.js" */
/** @import { Resource } from "../../parts/loading.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Seat } from "../../subjects/roles/holders.js" */
import { get } from "../../api/client.js";
import { IS_DEMO } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, page, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { moreMenu } from "../../parts/menus.js";
import { Table } from "../../parts/table.js";
import { appoint } from "../../subjects/roles/appoint.js";
import { personLink } from "../../subjects/roles/cells.js";
import {
  isOnBoard,
  nameOf,
  readChairSeats,
  readOwnSeats,
  readStates,
  seatTitle,
} from "../../subjects/roles/holders.js";
import { formatDay, formatInstant, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, responsibilitiesOf, roleTitle } from "../../texts/roles.js";
import { endRole, inviteAgain } from "./changes.js";
import { commitmentsCard } from "./commitments.js";
import { contactCard } from "./contact.js";
import { endMenu } from "./held_roles.js";
import { pausedMailingsCard } from "./paused_mailings.js";
import { publicPageCards } from "./public_page.js";
import { t } from "./texts/index.js";

/** @typedef {Resource<Map<string, Access["Holder"]>>} States */

const REFRESH_MS = 3000;
const COLOURS = /** @type {const} */ ({
  invited: "info",
  waiting: "neutral",
  no_address: "warning",
  shared: "warning",
  uninvited: "warning",
});

/** @param {Seat} seat */
const givesRights = ({ role }) => responsibilitiesOf(role).length > 0;

/** @type {Screen} */
export default function officers({ session, unit, query }) {
  const own = load(() => readOwnSeats(unit));
  const chairs = load(() => readChairSeats(unit.code));
  // How each holder can sign in: with a passkey, by an invitation that is still open, or not at all.
  const states = load(() => readStates(unit.code));
  const statesError = () => (states.error ? part(states, () => nothing) : nothing);
  const transport = load(() => get("/mail/transport", {}));
  const contact = contactCard(unit.code);
  const pausedMailings = pausedMailingsCard(unit.code);
  const publicPage = publicPageCards(unit);
  const commitments = commitmentsCard(unit.code);
  const isContactFirst = query.get("first") === "contact";
  const areChairsFirst = query.get("first") === "chairs";
  const columns = holderColumns(session, states);
  const ownColumns = [{ label: t("roles.role"), cell: seatTitle }, ...columns];
  const boardTable = seatTable(t("roles.own"), ownColumns);
  const otherTable = seatTable(t("roles.others"), ownColumns);
  const chairTable = seatTable(t("roles.below"), [{ label: t("roles.unit"), cell: unitLink }, ...columns]);
  setInterval(() => {
    const seats = [...(own.value ?? []), ...(chairs.value ?? [])];
    const isWaiting = seats.some((seat) => stateOf(seat, states)?.state === "waiting");
    if (isWaiting && !document.hidden) states.reload();
  }, REFRESH_MS);

  const actions = html`${button(t("roles.appoint_somebody"), () => appoint(unit), { variant: "primary", icon: "plus" })}
    ${button(t("board.new"), addressOf("/roles/new-board"))}`;
  const more = [
    button(t("roll.title"), addressOf("/members/voting-roll")),
    programme.has_commitments && button(t("plan.commitments"), addressOf("/roles/commitments")),
    button(t("log.title"), addressOf("/roles/log")),
  ];
  const below = () => (chairs.error || chairs.value?.length ? chairCard(chairs, chairTable) : nothing);
  return () =>
    page(
      { title: t("place.board"), actions, more },
      html`${isContactFirst ? contact() : nothing}
        ${pausedMailings()}
        ${transport.value?.is_local_mailbox ? mailboxNotice() : nothing}
        ${statesError()}
        ${areChairsFirst ? below() : nothing}
        ${card(
          { title: t("roles.own") },
          part(own, (seats) => boardTable.view(seats.filter(isOnBoard))),
        )}
        ${othersCard(
          own.value?.filter((seat) => !isOnBoard(seat)),
          otherTable,
        )}
        ${commitments()}
        ${isContactFirst ? nothing : contact()}
        ${publicPage()}
        ${areChairsFirst ? nothing : below()}`,
    );
}

/** @type {(seats: Seat[] | undefined, table: Table<Seat>) => unknown} */
const othersCard = (seats, table) => (seats?.length ? card({ title: t("roles.others") }, table.view(seats)) : nothing);

/** @param {string | null | undefined} lastDay */
function termLine(lastDay) {
  if (!lastDay) return nothing;
  const words = { day: formatDay(lastDay) };
  if (lastDay < today()) return tag(t("roles.term_expired", words), "warning");
  return html`<small class="detail">${t("roles.term_until", words)}</small>`;
}

function mailboxNotice() {
  const text = IS_DEMO
    ? html`${t("roles.mailbox_demo")} <a href=${addressOf("/mailbox")}>${t("mailbox.title")}</a>.`
    : html`${t("roles.mailbox")} <code class="nowrap">samtal mailbox</code>.`;
  return html`<p class="ds-alert" data-color="info">${text}</p>`;
}

/**
 * @param {Resource<Seat[]>} chairs
 * @param {Table<Seat>} table
 */
function chairCard(chairs, table) {
  const count = chairs.value?.filter((seat) => !seat.holder).length;
  return card(
    { title: t("roles.below"), actions: count ? tag(t("roles.vacancies", { count }), "warning") : null },
    part(chairs, (seats) => table.view(seats)),
  );
}

/** @param {Seat} seat */
const unitLink = ({ role, unit }) => html`<a href=${addressOf("/roles", { unit: unit.code })}>${unit.name}</a>
  ${role === FIRST_LEADER ? nothing : html`<small class="detail">${roleTitle(role)}</small>`}`;

/**
 * @param {string} label
 * @param {Column<Seat>[]} columns
 */
const seatTable = (label, columns) =>
  new Table({ label, columns, key: ({ holder, role, unit }) => holder?.id ?? `${unit.code} ${role}`, empty: nothing });

/**
 * Access learns of an appointment a moment after the register.
 * @param {Seat} seat
 * @param {States} states
 * @returns {Pick<Access["Holder"], "state" | "invited_until"> | undefined}
 */
function stateOf(seat, { value }) {
  if (!value || !seat.holder || !givesRights(seat)) return undefined;
  return value.get(seat.holder.id) ?? { state: "waiting", invited_until: null };
}

/**
 * @param {Session} session
 * @param {States} states
 * @returns {Column<Seat>[]}
 */
function holderColumns(session, states) {
  /** @param {Seat} seat */
  function nameCell(seat) {
    const { holder } = seat;
    if (!holder) return html`<span class="soft">${t("roles.vacant")}</span>`;
    return html`${personLink(holder.member_id, holder.contact?.name)} ${holder.member_id === session.subject ? tag(t("roles.you")) : nothing}
      ${holder.is_start_known ? html`<small class="detail">${t("roles.since", { day: formatDay(holder.started_on) })}</small>` : nothing}
      ${termLine(holder.mandate_until)} ${accessLine(seat)}`;
  }
  /** Says why a holder cannot sign in as an officer. Most can, and need no label. @param {Seat} seat */
  function accessLine(seat) {
    if (!givesRights(seat)) return html`<small class="detail">${t("roles.no_rights")}</small>`;
    const { state, invited_until } = stateOf(seat, states) ?? {};
    if (!state || state === "passkey") return nothing;
    const shown = seat.holder?.shares_address ? "shared" : state;
    const until = invited_until && t("roles.invited_until", { time: formatInstant(invited_until) });
    const needsAddress = shown === "no_address" || shown === "shared";
    const details = needsAddress ? [t("roles.needs_address"), t("roles.enter_address")] : [until];
    return html`${tag(t(`roles.state.${shown}`), COLOURS[shown])}
      ${details.filter(Boolean).map((detail) => html`<small class="detail">${detail}</small>`)}`;
  }
  /** @param {Seat} row */
  function buttons(row) {
    const { role, unit, holder } = row;
    const seat = `${seatTitle(row)}, ${unit.name}`;
    if (!holder) return button(t("roles.appoint"), () => appoint(unit, role), { variant: "tertiary", about: seat });
    if (!givesRights(row)) return endMenu(holder, holder.contact?.name);
    const isOwn = holder.member_id === session.subject;
    const about = `${nameOf(holder)}, ${seat}`;
    const invite = () => inviteAgain(holder);
    const state = stateOf(row, states)?.state;
    const isUninvited = !isOwn && (state === "uninvited" || state === "no_address");
    const rare = [
      !isOwn && !isUninvited && button(t("roles.invite"), invite),
      button(t("roles.end"), () => endRole(holder, unit, isOwn), { isDestructive: true }),
    ];
    return [
      isUninvited ? button(t("roles.invite_first"), invite, { variant: "tertiary", about }) : nothing,
      moreMenu(rare, about),
    ];
  }
  return [{ label: t("roles.who"), cell: nameCell, onPhone: "unlabelled" }, { cell: buttons }];
}
