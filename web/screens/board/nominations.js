/**
 * `/roles/nominations`: four lists for a nominating committee: the nominees, the members willing to stand (`createCandidatesView`), the terms
 * of office (`mandates`) that end, and the elected offices held today. A card has statistics on the holders.
 */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { NamedUnit, Seat } from "../../features/roles/holders.js" */
/** @import { ListView } from "./sections.js" */
import { get } from "../../api/client.js";
import {
  displayName,
  fetchVocabularyChoices,
  labelsOf,
  ROLE_PURPOSES,
  renderDayCell,
  renderPersonLink,
  withUnit,
} from "../../features/roles/cells.js";
import { fetchOwnSeats, isBoardSeat, seatTitle } from "../../features/roles/holders.js";
import { formatNumber, formatPercent } from "../../texts/formats.js";
import { isInUse } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, countLink, descriptionList, itemList, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { currentUrlWith } from "../../ui/url.js";
import { recordElection } from "./election.js";
import { heldRoleTitle, renderEndMenu } from "./held_roles.js";
import { createNomineesView, renderNomineeContactCell } from "./nominees.js";
import { createListsScreen, createPagedList } from "./sections.js";
import { t } from "./texts/index.js";
import { addWilling, willingColumns } from "./willing.js";

/** @typedef {Membership["NominationsResponse"]} Summary */
/** @typedef {Membership["Mandate"] | Membership["ListedRole"]} Mandate */

const purpose = ROLE_PURPOSES.nominations;
const GROUPS = /** @type {const} */ (["women", "young", "union"]);
const UNKNOWNS = /** @type {const} */ (["gender_unknown", "age_unknown"]);

/** @type {Screen} */
export default function nominations(context) {
  const { session, unit, query } = context;
  const canAppoint = session.scopes.includes("membership:appoint");
  // The tab with the board is only for those who can appoint. Others, such as the nominating committee, see it here.
  const renderBoard = canAppoint ? () => nothing : createBoardCard(unit);
  // Only the totals of this response are used. `createEndingMandatesView` reads its rows page by page.
  const summary = createResource(() => get("/membership/nominations", { query: { unit: unit.code, limit: 1 } }));
  const options = /** @type {const} */ ({ variant: "primary", icon: "plus" });
  const elect = canAppoint && button(t("nominations.elect"), () => recordElection(unit), options);
  const addCandidate =
    canAppoint && button(t("tasks.add.offices"), () => addWilling(unit, "offices", purpose), options);
  return createListsScreen(
    context,
    t("nominations.title"),
    [
      { name: "nominees", open: () => createNomineesView(context), actions: elect },
      {
        name: "candidates",
        open: () => createCandidatesView(unit, query.get("competence"), summary, canAppoint),
        actions: addCandidate,
      },
      { name: "ending_mandates", open: () => createEndingMandatesView(unit, canAppoint), actions: elect },
      { name: "elected_offices", open: () => createElectedOfficesView(unit, canAppoint), actions: elect },
    ],
    () =>
      html`${renderBoard()}${card({ title: t("nominations.holders") }, renderResource(summary, renderHolderFacts))}`,
  );
}

/** @param {NamedUnit} unit */
function createBoardCard(unit) {
  const seats = createResource(async () => (await fetchOwnSeats(unit)).filter(isBoardSeat));
  /** @param {Seat} seat */
  const row = (seat) => ({
    title: seatTitle(seat),
    trailing: seat.holder ? displayName(seat.holder.contact?.name) : tag(t("roles.vacant")),
  });
  return () =>
    card(
      { title: t("roles.own") },
      renderResource(seats, (all) => itemList(all.map(row))),
    );
}

/** @param {Summary} summary */
function renderHolderFacts({ holders }) {
  /** @type {[string, string | null][]} */
  const shares = GROUPS.filter(isInUse).map((group) => {
    // The share is null if the group is small enough to reveal a person.
    const share = holders[group];
    const key = group === "union" ? "nominations.at_least" : "nominations.of_known";
    return [t(`nominations.share.${group}`), share === null ? null : t(key, { share: formatPercent(share) })];
  });
  /** @type {[string, string | null][]} */
  const unknown = UNKNOWNS.map((name) => [
    t(`nominations.${name}`),
    holders[name] ? formatNumber(holders[name]) : null,
  ]);
  return html`${descriptionList([[t("nominations.people"), formatNumber(holders.members)], ...shares, ...unknown])}
    <p class="soft">${t("nominations.holders_about")}</p>
    ${shares.some(([, share]) => share === null) ? html`<p class="soft">${t("nominations.suppressed")}</p>` : nothing}`;
}

/**
 * The two lists have the name in different fields, and only a ListedRole has `started_on`.
 * @param {Mandate} mandate
 */
const mandateHolderName = (mandate) => ("started_on" in mandate ? mandate.contact?.name : mandate.name);

/** @type {(unit: NamedUnit, canEnd: boolean) => Column<Mandate>[]} */
const mandateColumns = (unit, canEnd) => [
  { label: t("roles.who"), cell: (mandate) => renderPersonLink(mandate.member_id, mandateHolderName(mandate)) },
  { label: t("roles.role"), cell: (mandate) => withUnit(heldRoleTitle(mandate), mandate.unit, unit) },
  { label: t("nominations.sphere"), cell: ({ sphere }) => sphere && t(`nominations.sphere.${sphere}`) },
  { label: t("nominations.until"), cell: (mandate) => renderDayCell(mandate.mandate_until) },
  // Only an elected office has a title. The programme's roles are not ended here.
  { cell: (mandate) => canEnd && mandate.title && renderEndMenu(mandate, mandateHolderName(mandate)) },
];

/** @type {(unit: NamedUnit, canEnd: boolean) => ListView} */
const createEndingMandatesView = (unit, canEnd) =>
  createPagedList(
    "ending_mandates",
    (paging) => get("/membership/nominations", { query: { unit: unit.code, ...paging }, purpose }),
    mandateColumns(unit, canEnd),
  );

/** @type {(unit: NamedUnit, canEnd: boolean) => ListView} */
function createElectedOfficesView(unit, canEnd) {
  const filter = /** @type {const} */ ({ unit: unit.code, elected: true });
  return createPagedList(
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
function createCandidatesView(unit, competence, summary, canChange) {
  const columns = willingColumns(unit);
  // A column without a label has buttons, and the contact details go before those.
  const dataColumns = columns.filter(({ label }) => label);
  const buttonColumns = canChange ? columns.filter(({ label }) => !label) : [];
  const contact = { label: t("nominees.contact"), cell: renderNomineeContactCell };
  const words = createResource(() => fetchVocabularyChoices("competence"));
  const filter = { unit: unit.code, offices: true, competence: competence ?? undefined };
  const renderList = createPagedList(
    "candidates",
    (paging) => get("/membership/willing-members", { query: { ...filter, ...paging }, purpose }),
    [...dataColumns, contact, ...buttonColumns],
  );
  /**
   * A null `word` means all competences.
   * @type {(word: string | null, label: string, count: number) => unknown}
   */
  const renderLink = (word, label, count) =>
    word === competence
      ? html`<b aria-current="true">${label} (${count})</b>`
      : countLink(count, currentUrlWith({ competence: word }), `${label} (${count})`);
  // `createListsScreen` passes the number of all candidates, once it has loaded.
  return (total) => {
    const groups = summary.value?.candidates ?? [];
    const links = groups.map((group) =>
      renderLink(group.competence, `${labelsOf([group.competence], words.value)}`, group.members),
    );
    const bar = html`<nav class="toolbar competences" aria-label=${t("tasks.competences")}>
      ${total === undefined ? nothing : renderLink(null, t("nominations.all"), total)}${links}</nav>`;
    const count = competence ? groups.find((group) => group.competence === competence)?.members : total;
    return html`${groups.length || competence ? bar : nothing}${renderList(count)}`;
  };
}
