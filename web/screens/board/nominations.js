/**
 * `/roles/nominations`: the screen on which a unit's nominating committee or chair prepares elections. It shows one of
 * four lists, and below it statistics on those who are elected today.
 *
 * - Nominees: people whom a member has suggested.
 * - Candidates: members who have themselves said that they are willing to stand. The API calls them willing members.
 * - Ending mandates: the terms of office that end soon, or have expired.
 * - Elected offices: everybody who counts as elected today.
 *
 * A member is elected either to one of the organisation's standard roles, such as treasurer, or to an office with a
 * free-text `title`, such as "Auditor". Only the latter has a `sphere`: on the board, outside the board, or public office.
 */

/** @import { Screen } from "../../types.js" */
/** @import { Resource } from "../../ui/resource.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { NamedUnit, Seat } from "../../features/roles/holders.js" */
/** @import { ListView, NamedList } from "./sections.js" */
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
import { addWilling, createWillingColumns } from "./willing.js";

/** @typedef {Membership["NominationsResponse"]} Summary */

/**
 * A row of the ending mandates or of the elected offices, which come from different endpoints.
 * @typedef {Membership["Mandate"] | Membership["ListedRole"]} ElectedRole
 */

/** The server includes people's names only if a request states its purpose, which is logged. */
const purpose = ROLE_PURPOSES.nominations;

/** The groups whose share of the elected is shown. "union" is those who have said that they are in a trade union. */
const GROUPS = /** @type {const} */ (["women", "young", "union"]);
const UNKNOWN_COUNTS = /** @type {const} */ (["gender_unknown", "age_unknown"]);

/** @type {Screen} */
export default function nominations(context) {
  const { session, unit, query } = context;
  const canAppoint = session.scopes.includes("membership:appoint");
  // The tab with the board is only for those who can appoint. Others, such as the nominating committee, see it here.
  const renderBoard = canAppoint ? () => nothing : createBoardCard(unit);
  // This endpoint returns the statistics together with a page of the ending mandates, which is not needed here.
  const summary = createResource(() => get("/membership/nominations", { query: { unit: unit.code, limit: 1 } }));
  const addStyle = /** @type {const} */ ({ variant: "primary", icon: "plus" });
  const electionButton = canAppoint && button(t("nominations.elect"), () => recordElection(unit), addStyle);
  // A member can be willing to take "tasks", which are small voluntary jobs, or to stand for "offices".
  const addCandidate = () => addWilling(unit, "offices", purpose);
  const candidateButton = canAppoint && button(t("tasks.add.offices"), addCandidate, addStyle);
  /** @type {NamedList[]} */
  const lists = [
    { name: "nominees", open: () => createNomineesView(context), actions: electionButton },
    {
      name: "candidates",
      open: () => createCandidatesView(unit, query.get("competence"), summary, canAppoint),
      actions: candidateButton,
    },
    { name: "ending_mandates", open: () => createEndingMandatesView(unit, canAppoint), actions: electionButton },
    { name: "elected_offices", open: () => createElectedOfficesView(unit, canAppoint), actions: electionButton },
  ];
  const renderCardsBelow = () =>
    html`${renderBoard()}${card({ title: t("nominations.holders") }, renderResource(summary, renderStatistics))}`;
  return createListsScreen(context, t("nominations.title"), lists, renderCardsBelow);
}

/** @param {NamedUnit} unit */
function createBoardCard(unit) {
  const boardSeats = createResource(async () => (await fetchOwnSeats(unit)).filter(isBoardSeat));
  /** @param {Seat} seat */
  const seatEntry = (seat) => ({
    title: seatTitle(seat),
    trailing: seat.holder ? displayName(seat.holder.contact?.name) : tag(t("roles.vacant")),
  });
  return () => {
    const list = renderResource(boardSeats, (seats) => itemList(seats.map(seatEntry)));
    return card({ title: t("roles.own") }, list);
  };
}

/**
 * @param {(typeof GROUPS)[number]} group
 * @param {number | null} share Null if the group is so small that its share could reveal a person.
 */
function formatShare(group, share) {
  if (share === null) return null;
  // Women and the young are shares of those whose gender or age is known. The union's share is of everybody, and is only
  // a lower bound, because somebody who has not named a union may still be in one.
  const textKey = group === "union" ? "nominations.at_least" : "nominations.of_known";
  return t(textKey, { share: formatPercent(share) });
}

/** @param {Summary} summary */
function renderStatistics({ holders: elected }) {
  // The organisation's configuration can turn off everything about trade unions.
  const groups = GROUPS.filter(isInUse);
  /** @type {[label: string, value: string | null][]} */
  const facts = [[t("nominations.people"), formatNumber(elected.members)]];
  for (const group of groups) {
    facts.push([t(`nominations.share.${group}`), formatShare(group, elected[group])]);
  }
  for (const name of UNKNOWN_COUNTS) {
    const count = elected[name];
    facts.push([t(`nominations.${name}`), count ? formatNumber(count) : null]);
  }
  const isAnyShareWithheld = groups.some((group) => elected[group] === null);
  return html`${descriptionList(facts)}
    <p class="soft">${t("nominations.holders_about")}</p>
    ${isAnyShareWithheld ? html`<p class="soft">${t("nominations.suppressed")}</p>` : nothing}`;
}

/**
 * The two endpoints have the name in different fields. Only a `ListedRole` has `started_on`.
 * @param {ElectedRole} row
 */
const holderNameOf = (row) => ("started_on" in row ? row.contact?.name : row.name);

/**
 * @param {NamedUnit} unit
 * @param {boolean} canAppoint
 * @returns {Column<ElectedRole>[]}
 */
const electedRoleColumns = (unit, canAppoint) => [
  { label: t("roles.who"), cell: (row) => renderPersonLink(row.member_id, holderNameOf(row)) },
  { label: t("roles.role"), cell: (row) => withUnit(heldRoleTitle(row), row.unit, unit) },
  { label: t("nominations.sphere"), cell: ({ sphere }) => sphere && t(`nominations.sphere.${sphere}`) },
  { label: t("nominations.until"), cell: (row) => renderDayCell(row.mandate_until) },
  // Only an office with a title can be ended here. A standard role is ended on the board's tab.
  { cell: (row) => canAppoint && row.title && renderEndMenu(row, holderNameOf(row)) },
];

/**
 * @param {NamedUnit} unit
 * @param {boolean} canAppoint
 * @returns {ListView}
 */
const createEndingMandatesView = (unit, canAppoint) =>
  createPagedList(
    "ending_mandates",
    (paging) => get("/membership/nominations", { query: { unit: unit.code, ...paging }, purpose }),
    electedRoleColumns(unit, canAppoint),
  );

/**
 * @param {NamedUnit} unit
 * @param {boolean} canAppoint
 * @returns {ListView}
 */
const createElectedOfficesView = (unit, canAppoint) =>
  createPagedList(
    "elected_offices",
    (paging) => get("/membership/roles", { query: { unit: unit.code, elected: true, ...paging }, purpose }),
    electedRoleColumns(unit, canAppoint),
  );

/**
 * @param {NamedUnit} unit
 * @param {boolean} canAppoint
 */
function candidateColumns(unit, canAppoint) {
  const columns = createWillingColumns(unit);
  // A column without a label has buttons, and the contact details go before those.
  const dataColumns = columns.filter(({ label }) => label);
  const buttonColumns = canAppoint ? columns.filter(({ label }) => !label) : [];
  const contactColumn = { label: t("nominees.contact"), cell: renderNomineeContactCell };
  return [...dataColumns, contactColumn, ...buttonColumns];
}

/**
 * The candidates, with links that filter them by competence. A competence is a skill from the party's list, and is
 * identified by a key.
 * @param {NamedUnit} unit
 * @param {string | null} chosenCompetence Null shows all candidates.
 * @param {Resource<Summary>} summary
 * @param {boolean} canAppoint
 * @returns {ListView}
 */
function createCandidatesView(unit, chosenCompetence, summary, canAppoint) {
  const columns = candidateColumns(unit, canAppoint);
  const competenceLabels = createResource(() => fetchVocabularyChoices("competence"));
  const filter = { unit: unit.code, offices: true, competence: chosenCompetence ?? undefined };
  const renderList = createPagedList(
    "candidates",
    (paging) => get("/membership/willing-members", { query: { ...filter, ...paging }, purpose }),
    columns,
  );

  /**
   * @param {string | null} competence Null for the link to all candidates.
   * @param {string} label
   * @param {number} count
   */
  function renderFilterLink(competence, label, count) {
    if (competence === chosenCompetence) return html`<b aria-current="true">${label} (${count})</b>`;
    return countLink(count, currentUrlWith({ competence }), `${label} (${count})`);
  }

  // `total` is the number of all candidates, or undefined until `createListsScreen` has loaded it.
  return (total) => {
    const counts = summary.value?.candidates ?? []; // How many candidates have each competence.
    const linkToAll = total === undefined ? nothing : renderFilterLink(null, t("nominations.all"), total);
    const links = counts.map(({ competence, members }) =>
      renderFilterLink(competence, labelsOf([competence], competenceLabels.value), members),
    );
    const filterBar = html`<nav class="toolbar competences" aria-label=${t("tasks.competences")}>
      ${linkToAll}${links}</nav>`;
    const hasFilterBar = counts.length > 0 || chosenCompetence;
    const chosenCount = counts.find(({ competence }) => competence === chosenCompetence)?.members;
    return html`${hasFilterBar ? filterBar : nothing}${renderList(chosenCompetence ? chosenCount : total)}`;
  };
}
