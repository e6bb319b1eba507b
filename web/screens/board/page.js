/** `/posts`: who holds the posts of a unit, and who chairs the units directly below. */

/** @import { Screen, Session } from "../../types.js" */
/** @import { Resource } from "../../parts/loading.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { Seat } from "../../subjects/posts/holders.js" */
import { get } from "../../api/client.js";
import { IS_DEMO } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, page, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { moreMenu } from "../../parts/menus.js";
import { Table } from "../../parts/table.js";
import { appoint } from "../../subjects/posts/appoint.js";
import { personLink } from "../../subjects/posts/cells.js";
import {
  isOnBoard,
  nameOf,
  readChairSeats,
  readOwnSeats,
  readStates,
  seatTitle,
} from "../../subjects/posts/holders.js";
import { t } from "../../texts/app/index.js";
import { formatDay, formatInstant } from "../../texts/formats.js";
import { areasOf, FIRST_LEADER, postTitle } from "../../texts/posts.js";
import { programme } from "../../texts/programme.js";
import { endMenu } from "./assignments.js";
import { endPost, inviteAgain } from "./changes.js";
import { commitmentsCard } from "./commitments.js";
import { contactCard } from "./contact.js";

/** @typedef {Resource<Map<string, Access["Holder"]>>} States */

const REFRESH_MS = 3000;
const COLOURS = /** @type {const} */ ({
  passkey: "success",
  invited: "info",
  waiting: "neutral",
  no_address: "danger",
  shared: "warning",
  uninvited: "warning",
});

/** @param {Seat} seat */
const givesRights = ({ role }) => areasOf(role).length > 0;

/** @type {Screen} */
export default function officers({ session, unit, query }) {
  const own = load(() => readOwnSeats(unit));
  const chairs = load(() => readChairSeats(unit.code));
  const states = load(() => readStates(unit.code));
  const transport = load(() => get("/mail/transport", {}));
  const contact = contactCard(unit.code);
  const commitments = commitmentsCard(unit.code);
  const [isContactFirst, areChairsFirst] = ["contact", "chairs"].map((each) => query.get("first") === each);
  const columns = holderColumns(session, states);
  const ownColumns = [{ label: t("posts.post"), cell: seatTitle }, ...columns];
  const [boardTable, otherTable] = [seatTable(t("posts.own"), ownColumns), seatTable(t("posts.others"), ownColumns)];
  const chairTable = seatTable(t("posts.below"), [{ label: t("posts.unit"), cell: unitLink }, ...columns]);
  setInterval(() => {
    const seats = [...(own.value ?? []), ...(chairs.value ?? [])];
    const isWaiting = seats.some((seat) => stateOf(seat, states)?.state === "waiting");
    if (isWaiting && !document.hidden) states.reload();
  }, REFRESH_MS);

  const actions = button(t("posts.appoint_somebody"), () => appoint(unit), { variant: "primary", icon: "plus" });
  const more = [
    programme.has_commitments && button(t("plan.commitments"), addressOf("/posts/commitments")),
    button(t("log.title"), addressOf("/posts/log")),
  ];
  const below = () => (chairs.error || chairs.value?.length ? chairCard(chairs, chairTable) : nothing);
  return () =>
    page(
      { title: t("place.board"), actions, more },
      html`${isContactFirst ? contact() : nothing}
        ${transport.value?.is_local_mailbox ? mailboxNotice() : nothing}
        ${states.error ? part(states, () => nothing) : nothing}
        ${areChairsFirst ? below() : nothing}
        ${card(
          { title: t("posts.own") },
          part(own, (seats) => boardTable.view(seats.filter(isOnBoard))),
        )}
        ${othersCard(
          own.value?.filter((seat) => !isOnBoard(seat)),
          otherTable,
        )}
        ${commitments()}
        ${isContactFirst ? nothing : contact()}
        ${areChairsFirst ? nothing : below()}`,
    );
}

/** @type {(seats: Seat[] | undefined, table: Table<Seat>) => unknown} */
const othersCard = (seats, table) => (seats?.length ? card({ title: t("posts.others") }, table.view(seats)) : nothing);

function mailboxNotice() {
  const text = IS_DEMO
    ? html`${t("posts.mailbox_demo")} <a href=${addressOf("/mailbox")}>${t("mailbox.title")}</a>.`
    : html`${t("posts.mailbox")} <code class="nowrap">samtal mailbox</code>.`;
  return html`<p class="ds-alert" data-color="info">${text}</p>`;
}

/**
 * @param {Resource<Seat[]>} chairs
 * @param {Table<Seat>} table
 */
function chairCard(chairs, table) {
  const count = chairs.value?.filter((seat) => !seat.holder).length;
  return card(
    { title: t("posts.below"), actions: count ? tag(t("posts.vacancies", { count }), "warning") : null },
    part(chairs, (seats) => table.view(seats)),
  );
}

/** @param {Seat} seat */
const unitLink = ({ role, unit }) => html`<a href=${addressOf("/posts", { unit: unit.code })}>${unit.name}</a>
  ${role === FIRST_LEADER ? nothing : html`<small class="detail">${postTitle(role)}</small>`}`;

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
  function nameCell({ holder }) {
    if (!holder) return html`<span class="soft">${t("posts.vacant")}</span>`;
    return html`${personLink(holder.member_id, holder.contact?.name)} ${holder.member_id === session.subject ? tag(t("posts.you")) : nothing}
      ${holder.is_start_known ? html`<small class="detail">${t("posts.since", { day: formatDay(holder.started_on) })}</small>` : nothing}`;
  }
  /** @param {Seat} seat */
  function stateCell(seat) {
    if (seat.holder && !givesRights(seat)) return html`<span class="soft">${t("posts.no_rights")}</span>`;
    const { state, invited_until } = stateOf(seat, states) ?? {};
    if (!state) return nothing;
    const shown = seat.holder?.shares_address && state !== "passkey" ? "shared" : state;
    const until = invited_until && t("posts.invited_until", { time: formatInstant(invited_until) });
    const needsAddress = shown === "no_address" || shown === "shared";
    const details = needsAddress ? [t("posts.needs_address"), t("posts.enter_address")] : [until];
    return html`${tag(t(`posts.state.${shown}`), COLOURS[shown])}
      ${details.filter(Boolean).map((each) => html`<small class="detail">${each}</small>`)}`;
  }
  /** @param {Seat} row */
  function buttons(row) {
    const { role, unit, holder } = row;
    const seat = `${seatTitle(row)}, ${unit.name}`;
    if (!holder) return button(t("posts.appoint"), () => appoint(unit, role), { variant: "tertiary", about: seat });
    if (!givesRights(row)) return endMenu(holder, holder.contact?.name);
    const isOwn = holder.member_id === session.subject;
    const about = `${nameOf(holder)}, ${seat}`;
    const invite = () => inviteAgain(holder);
    const state = stateOf(row, states)?.state;
    const isUninvited = !isOwn && (state === "uninvited" || state === "no_address");
    const rare = [
      !isOwn && !isUninvited && button(t("posts.invite"), invite),
      button(t("posts.end"), () => endPost(holder, unit, isOwn), { isDestructive: true }),
    ];
    return [
      isUninvited ? button(t("posts.invite_first"), invite, { variant: "tertiary", about }) : nothing,
      moreMenu(rare, about),
    ];
  }
  return [
    { label: t("posts.who"), cell: nameCell, onPhone: "unlabelled" },
    { label: t("posts.state"), cell: stateCell },
    { cell: buttons },
  ];
}
