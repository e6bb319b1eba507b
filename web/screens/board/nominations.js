/**
 * `/roles/nominations`: four lists for a nominating committee: the nominees, the members willing to stand (`candidates`), the terms
 * of office (`mandates`) that end, and the elected offices held today. A card has statistics on the holders.
 */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../parts/loading.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { NamedUnit, Seat } from "../../subjects/roles/holders.js" */
/** @import { ListView } from "./sections.js" */
import { get } from "../../api/client.js";
import { addressWith } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, countLink, facts, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { dayCell, labelsOf, PURPOSES, personLink, readWords, shown, withUnit } from "../../subjects/roles/cells.js";
import { isOnBoard, readOwnSeats, seatTitle } from "../../subjects/roles/holders.js";
import { formatNumber, formatShare } from "../../texts/formats.js";
import { isInUse } from "../../texts/programme.js";
import { recordElection } from "./election.js";
import { endMenu, titleOf } from "./held_roles.js";
import { contactCell, nominees } from "./nominees.js";
import { listsScreen, pagedList } from "./sections.js";
import { t } from "./texts/index.js";
import { addWilling, willingColumns } from "./willing.js";

/** @typedef {Membership["NominationsResponse"]} Summary */
/** @typedef {Membership["Mandate"] | Membership["ListedRole"]} Mandate */

const purpose = PURPOSES.nominations;
const GROUPS = /** @type {const} */ (["women", "young", "union"]);
const UNKNOWNS = /** @type {const} */ (["gender_unknown", "age_unknown"]);

/** @type {Screen} */
export default function nominations(context) {
  const { session, unit, query } = context;
  const canAppoint = session.scopes.includes("membership:appoint");
  // The tab with the board is only for those who can appoint. Others, such as the nominating committee, see it here.
  const board = canAppoint ? () => nothing : boardCard(unit);
  // Only the totals of this response are used. `endingMandates` reads its rows page by page.
  const summary = load(() => get("/membership/nominations", { query: { unit: unit.code, limit: 1 } }));
  const look = /** @type {const} */ ({ variant: "primary", icon: "plus" });
  const elect = canAppoint && button(t("nominations.elect"), () => recordElection(unit), look);
  const addCandidate = canAppoint && button(t("tasks.add.offices"), () => addWilling(unit, "offices", purpose), look);
  return listsScreen(
    context,
    t("nominations.title"),
    [
      { name: "nominees", open: () => nominees(context), actions: elect },
      {
        name: "candidates",
        open: () => candidates(unit, query.get("competence"), summary, canAppoint),
        actions: addCandidate,
      },
      { name: "ending_mandates", open: () => endingMandates(unit, canAppoint), actions: elect },
      { name: "elected_offices", open: () => electedOffices(unit, canAppoint), actions: elect },
    ],
    () => html`${board()}${card({ title: t("nominations.holders") }, part(summary, holderFacts))}`,
  );
}

/** @param {NamedUnit} unit */
function boardCard(unit) {
  const seats = load(async () => (await readOwnSeats(unit)).filter(isOnBoard));
  /** @param {Seat} seat */
  const row = (seat) => ({
    title: seatTitle(seat),
    end: seat.holder ? shown(seat.holder.contact?.name) : tag(t("roles.vacant")),
  });
  return () =>
    card(
      { title: t("roles.own") },
      part(seats, (all) => rows(all.map(row))),
    );
}

/** @param {Summary} summary */
function holderFacts({ holders }) {
  /** @type {[string, string | null][]} */
  const shares = GROUPS.filter(isInUse).map((group) => {
    // The share is null if the group is small enough to reveal a person.
    const share = holders[group];
    const key = group === "union" ? "nominations.at_least" : "nominations.of_known";
    return [t(`nominations.share.${group}`), share === null ? null : t(key, { share: formatShare(share) })];
  });
  /** @type {[string, string | null][]} */
  const unknown = UNKNOWNS.map((name) => [
    t(`nominations.${name}`),
    holders[name] ? formatNumber(holders[name]) : null,
  ]);
  return html`${facts([[t("nominations.people"), formatNumber(holders.members)], ...shares, ...unknown])}
    <p class="soft">${t("nominations.holders_about")}</p>
    ${shares.some(([, share]) => share === null) ? html`<p class="soft">${t("nominations.suppressed")}</p>` : nothing}`;
}

/** The two lists have the name in different fields, and only a ListedRole has `started_on`. @param {Mandate} mandate */
const nameOf = (mandate) => ("started_on" in mandate ? mandate.contact?.name : mandate.name);

/** @type {(unit: NamedUnit, canEnd: boolean) => Column<Mandate>[]} */
const mandateColumns = (unit, canEnd) => [
  { label: t("roles.who"), cell: (mandate) => personLink(mandate.member_id, nameOf(mandate)) },
  { label: t("roles.role"), cell: (mandate) => withUnit(titleOf(mandate), mandate.unit, unit) },
  { label: t("nominations.sphere"), cell: ({ sphere }) => sphere && t(`nominations.sphere.${sphere}`) },
  { label: t("nominations.until"), cell: (mandate) => dayCell(mandate.mandate_until) },
  // Only an elected office has a title. The programme's roles are not ended here.
  { cell: (mandate) => canEnd && mandate.title && endMenu(mandate, nameOf(mandate)) },
];

/** @type {(unit: NamedUnit, canEnd: boolean) => ListView} */
const endingMandates = (unit, canEnd) =>
  pagedList(
    "ending_mandates",
    (paging) => get("/membership/nominations", { query: { unit: unit.code, ...paging }, purpose }),
    mandateColumns(unit, canEnd),
  );

/** @type {(unit: NamedUnit, canEnd: boolean) => ListView} */
function electedOffices(unit, canEnd) {
  const filter = /** @type {const} */ ({ unit: unit.code, elected: true });
  return pagedList(
    "elected_offices",
    (paging) => get("/membership/roles", { query: { ...filter, ...paging }, purpose }),
    mandateColumns(unit, canEnd),
  );
}

/**
 * The members who are willing to stand for an office, with links that filter them by competence.
 * @param {NamedUnit} unit
 * @param {string | null} competence
 * @param {Resource<Summary>} summary
 * @param {boolean} canChange
 * @returns {ListView}
 */
function candidates(unit, competence, summary, canChange) {
  const columns = willingColumns(unit);
  // A column without a label has buttons, and the contact details go before those.
  const dataColumns = columns.filter(({ label }) => label);
  const buttonColumns = canChange ? columns.filter(({ label }) => !label) : [];
  const contact = { label: t("nominees.contact"), cell: contactCell };
  const words = load(() => readWords("competence"));
  const filter = { unit: unit.code, offices: true, competence: competence ?? undefined };
  const list = pagedList(
    "candidates",
    (paging) => get("/membership/willing-members", { query: { ...filter, ...paging }, purpose }),
    [...dataColumns, contact, ...buttonColumns],
  );
  /** A null `word` means all competences. @type {(word: string | null, label: string, count: number) => unknown} */
  const link = (word, label, count) =>
    word === competence
      ? html`<b aria-current="true">${label} (${count})</b>`
      : countLink(count, addressWith({ competence: word }), `${label} (${count})`);
  // `listsScreen` passes the number of all candidates, once it has loaded.
  return (total) => {
    const groups = summary.value?.candidates ?? [];
    const links = groups.map((group) =>
      link(group.competence, `${labelsOf([group.competence], words.value)}`, group.members),
    );
    const bar = html`<nav class="toolbar competences" aria-label=${t("tasks.competences")}>
      ${total === undefined ? nothing : link(null, t("nominations.all"), total)}${links}</nav>`;
    const count = competence ? groups.find((group) => group.competence === competence)?.members : total;
    return html`${groups.length || competence ? bar : nothing}${list(count)}`;
  };
}
