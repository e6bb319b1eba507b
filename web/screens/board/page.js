/** `/roles`: who holds the roles of a unit, and who chairs the units directly below. */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { Seat } from "../../features/roles/holders.js" */
import { get } from "../../api/client.js";
import { IS_DEMO } from "../../api/session.js";
import { appoint } from "../../features/roles/appoint.js";
import {
  fetchChairSeats,
  fetchOwnSeats,
  fetchSignInStates,
  isBoardSeat,
  seatTitle,
} from "../../features/roles/holders.js";
import { programme } from "../../texts/programme.js";
import { FIRST_LEADER, roleTitle } from "../../texts/roles.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, page, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { createCommitmentsCard } from "./commitments.js";
import { createContactCard } from "./contact.js";
import { holderColumns, signInOf } from "./holder_columns.js";
import { createPausedMailingsCard } from "./paused_mailings.js";
import { createPublicPageCards } from "./public_page.js";
import { t } from "./texts/index.js";

const REFRESH_MS = 3000;

/** @type {Screen} */
export default function boardScreen({ session, unit, query }) {
  const ownSeats = createResource(() => fetchOwnSeats(unit));
  const chairs = createResource(() => fetchChairSeats(unit.code));
  // How each holder can sign in: with a passkey, by an invitation that is still open, or not at all.
  const signIns = createResource(() => fetchSignInStates(unit.code));
  const renderSignInsError = () => (signIns.error ? renderResource(signIns, () => nothing) : nothing);
  const transport = createResource(() => get("/mail/transport", {}));
  const renderContact = createContactCard(unit.code);
  const renderPausedMailings = createPausedMailingsCard(unit.code);
  const renderPublicPage = createPublicPageCards(unit);
  const renderCommitments = createCommitmentsCard(unit.code);
  // A link from another screen can put the card that it is about at the top.
  const isContactFirst = query.get("first") === "contact";
  const areChairsFirst = query.get("first") === "chairs";
  const columns = holderColumns(session, signIns);
  const ownColumns = [{ label: t("roles.role"), cell: seatTitle }, ...columns];
  const boardTable = seatTable(t("roles.own"), ownColumns);
  const otherTable = seatTable(t("roles.others"), ownColumns);
  const chairTable = seatTable(t("roles.below"), [{ label: t("roles.unit"), cell: renderUnitLink }, ...columns]);
  // A new holder's state is "waiting" for a moment, so poll until it is known.
  setInterval(() => {
    const seats = [...(ownSeats.value ?? []), ...(chairs.value ?? [])];
    const isWaiting = seats.some((seat) => signInOf(seat, signIns)?.state === "waiting");
    if (isWaiting && !document.hidden) signIns.refetch();
  }, REFRESH_MS);

  const actions = html`${button(t("roles.appoint_somebody"), () => appoint(unit), { variant: "primary", icon: "plus" })}
    ${button(t("board.new"), buildUrl("/roles/new-board"))}`;
  const menuItems = [
    button(t("roll.title"), buildUrl("/members/voting-roll")),
    programme.has_commitments && button(t("plan.commitments"), buildUrl("/roles/commitments")),
    button(t("log.title"), buildUrl("/roles/log")),
  ];
  const renderChairsBelow = () =>
    chairs.error || chairs.value?.length ? renderChairCard(chairs, chairTable) : nothing;
  return () =>
    page(
      { title: t("place.board"), actions, menuItems },
      html`${isContactFirst ? renderContact() : nothing}
        ${renderPausedMailings()}
        ${transport.value?.is_local_mailbox ? renderMailboxNotice() : nothing}
        ${renderSignInsError()}
        ${areChairsFirst ? renderChairsBelow() : nothing}
        ${card(
          { title: t("roles.own") },
          renderResource(ownSeats, (seats) => boardTable.render(seats.filter(isBoardSeat))),
        )}
        ${renderOthersCard(
          ownSeats.value?.filter((seat) => !isBoardSeat(seat)),
          otherTable,
        )}
        ${renderCommitments()}
        ${isContactFirst ? nothing : renderContact()}
        ${renderPublicPage()}
        ${areChairsFirst ? nothing : renderChairsBelow()}`,
    );
}

/** @type {(seats: Seat[] | undefined, table: Table<Seat>) => unknown} */
const renderOthersCard = (seats, table) =>
  seats?.length ? card({ title: t("roles.others") }, table.render(seats)) : nothing;

function renderMailboxNotice() {
  const text = IS_DEMO
    ? html`${t("roles.mailbox_demo")} <a href=${buildUrl("/mailbox")}>${t("mailbox.title")}</a>.`
    : html`${t("roles.mailbox")} <code class="nowrap">samtal mailbox</code>.`;
  return html`<p class="ds-alert" data-color="info">${text}</p>`;
}

/**
 * @param {Resource<Seat[]>} chairs
 * @param {Table<Seat>} table
 */
function renderChairCard(chairs, table) {
  const count = chairs.value?.filter((seat) => !seat.holder).length;
  return card(
    { title: t("roles.below"), actions: count ? tag(t("roles.vacancies", { count }), "warning") : null },
    renderResource(chairs, (seats) => table.render(seats)),
  );
}

/** @param {Seat} seat */
const renderUnitLink = ({ role, unit }) => html`<a href=${buildUrl("/roles", { unit: unit.code })}>${unit.name}</a>
  ${role === FIRST_LEADER ? nothing : html`<small class="detail">${roleTitle(role)}</small>`}`;

/**
 * @param {string} label
 * @param {Column<Seat>[]} columns
 */
const seatTable = (label, columns) =>
  new Table({ label, columns, key: ({ holder, role, unit }) => holder?.id ?? `${unit.code} ${role}`, empty: nothing });
