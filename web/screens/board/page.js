/** `/roles`: who holds the roles of a unit, and who chairs the units directly below. */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../parts/loading.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Seat } from "../../subjects/roles/holders.js" */
import { get } from "../../api/client.js";
import { IS_DEMO } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, page, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { Table } from "../../parts/table.js";
import { appoint } from "../../subjects/roles/appoint.js";
import { isOnBoard, readChairSeats, readOwnSeats, readStates, seatTitle } from "../../subjects/roles/holders.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, roleTitle } from "../../texts/roles.js";
import { commitmentsCard } from "./commitments.js";
import { contactCard } from "./contact.js";
import { holderColumns, signInOf } from "./holder_columns.js";
import { pausedMailingsCard } from "./paused_mailings.js";
import { publicPageCards } from "./public_page.js";
import { t } from "./texts/index.js";

const REFRESH_MS = 3000;

/** @type {Screen} */
export default function officers({ session, unit, query }) {
  const ownSeats = load(() => readOwnSeats(unit));
  const chairs = load(() => readChairSeats(unit.code));
  // How each holder can sign in: with a passkey, by an invitation that is still open, or not at all.
  const signIns = load(() => readStates(unit.code));
  const signInsError = () => (signIns.error ? part(signIns, () => nothing) : nothing);
  const transport = load(() => get("/mail/transport", {}));
  const contact = contactCard(unit.code);
  const pausedMailings = pausedMailingsCard(unit.code);
  const publicPage = publicPageCards(unit);
  const commitments = commitmentsCard(unit.code);
  // A link from another screen can put the card that it is about at the top.
  const isContactFirst = query.get("first") === "contact";
  const areChairsFirst = query.get("first") === "chairs";
  const columns = holderColumns(session, signIns);
  const ownColumns = [{ label: t("roles.role"), cell: seatTitle }, ...columns];
  const boardTable = seatTable(t("roles.own"), ownColumns);
  const otherTable = seatTable(t("roles.others"), ownColumns);
  const chairTable = seatTable(t("roles.below"), [{ label: t("roles.unit"), cell: unitLink }, ...columns]);
  // A new holder's state is "waiting" for a moment, so poll until it is known.
  setInterval(() => {
    const seats = [...(ownSeats.value ?? []), ...(chairs.value ?? [])];
    const isWaiting = seats.some((seat) => signInOf(seat, signIns)?.state === "waiting");
    if (isWaiting && !document.hidden) signIns.reload();
  }, REFRESH_MS);

  const actions = html`${button(t("roles.appoint_somebody"), () => appoint(unit), { variant: "primary", icon: "plus" })}
    ${button(t("board.new"), addressOf("/roles/new-board"))}`;
  const more = [
    button(t("roll.title"), addressOf("/members/voting-roll")),
    programme.has_commitments && button(t("plan.commitments"), addressOf("/roles/commitments")),
    button(t("log.title"), addressOf("/roles/log")),
  ];
  const chairsBelow = () => (chairs.error || chairs.value?.length ? chairCard(chairs, chairTable) : nothing);
  return () =>
    page(
      { title: t("place.board"), actions, more },
      html`${isContactFirst ? contact() : nothing}
        ${pausedMailings()}
        ${transport.value?.is_local_mailbox ? mailboxNotice() : nothing}
        ${signInsError()}
        ${areChairsFirst ? chairsBelow() : nothing}
        ${card(
          { title: t("roles.own") },
          part(ownSeats, (seats) => boardTable.view(seats.filter(isOnBoard))),
        )}
        ${othersCard(
          ownSeats.value?.filter((seat) => !isOnBoard(seat)),
          otherTable,
        )}
        ${commitments()}
        ${isContactFirst ? nothing : contact()}
        ${publicPage()}
        ${areChairsFirst ? nothing : chairsBelow()}`,
    );
}

/** @type {(seats: Seat[] | undefined, table: Table<Seat>) => unknown} */
const othersCard = (seats, table) => (seats?.length ? card({ title: t("roles.others") }, table.view(seats)) : nothing);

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
