/**
 * `/units/{code}`: the page on which an officer sees how a unit is doing, in order to support it. Units form a tree: the
 * party has districts, a district has branches, and a branch can have associations. The page shows:
 *
 * - The unit's main goals.
 * - Its state, from the membership service's `UnitSummary`: its members, its last activity, and any reasons why it needs
 *   support, such as a vacant role.
 * - Its officers, who hold the roles that grant permissions.
 * - Its overdue to-dos, which have waited for more than a week.
 * - Its support agreements, which are notes of what it has agreed with a unit above it.
 * - The units directly below it.
 *
 * Three units are involved. For example, an officer of the party (`session.unit`) has chosen the district Skåne in the
 * menu (`menuUnit`), and opens the page of the branch Malmö (`unit`).
 */

/** @import { Screen, Session } from "../../../types.js" */
/** @import { Table } from "../../../ui/table.js" */
/** @import { OverdueToDos } from "./undone.js" */
import { get, getAll } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { sessionHasScope } from "../../../api/session.js";
import { isMeasured, renderNotMeasured } from "../../../features/goals/goal_card.js";
import { createMainGoalCards } from "../../../features/goals/main_goals.js";
import { renderBreakDownButton } from "../../../features/goals/target_links.js";
import { renderPersonLink } from "../../../features/roles/cells.js";
import { formatNumber } from "../../../texts/formats.js";
import { FIRST_LEADER, ROLES, roleTitle } from "../../../texts/roles.js";
import { storedText } from "../../../texts/stored/index.js";
import { html, nothing } from "../../../ui/html.js";
import {
  button,
  card,
  descriptionList,
  emptyState,
  itemList,
  messagePage,
  page,
  phoneLink,
  tag,
} from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { addAgreement, createAgreementList } from "./agreements.js";
import { createUnitTable, formatChange, formatLastActive, renderReasons, unitUrl } from "./needs.js";
import { renderAddButton, renderReorganiseButtons } from "./reorganise.js";
import { loadOverdueToDos, renderOverdueCard } from "./undone.js";

/** @typedef {Membership["NeedResponse"]} UnitSummary */

/**
 * A unit with its `ancestors`, which are the codes of the units above it, the nearest first.
 * @typedef {Access["PlacedUnit"]} PlacedUnit
 */

/** The server includes contact details only if a request states its purpose, which is logged. */
const PURPOSE = storedText("purpose.support");

/**
 * Returns the unit's officers with their contact details, in the usual order of their roles.
 * @param {string} unitCode
 */
async function fetchOfficers(unitCode) {
  // `own` leaves out the units below, and `open` leaves out the roles that have ended.
  const query = { unit: unitCode, officers: true, own: true, open: true };
  const officers = await getAll("/membership/roles", { query, purpose: PURPOSE });
  return officers.sort((a, b) => ROLES.indexOf(a.role) - ROLES.indexOf(b.role));
}

/**
 * For a user who may appoint, the tag links to the screen for that.
 * @param {string} unitCode
 */
function renderVacantTag(unitCode) {
  const text = t("units.vacant");
  const link = html`<a href=${buildUrl("/roles", { unit: unitCode })}>${text}</a>`;
  return tag(sessionHasScope("membership:appoint") ? link : text, "warning");
}

/**
 * @param {string} unitCode
 * @param {Membership["ListedRole"][]} officers
 * @param {string[]} vacantRoles
 */
function renderOfficers(unitCode, officers, vacantRoles) {
  const officerEntries = officers.map(({ member_id, role, contact }) => ({
    title: renderPersonLink(member_id, contact?.name),
    description: roleTitle(role),
    trailing: contact?.phone ? phoneLink(contact.phone) : html`<span class="soft">${t("units.no_number")}</span>`,
  }));
  const vacancyEntries = vacantRoles.map((role) => ({ title: roleTitle(role), trailing: renderVacantTag(unitCode) }));
  const entries = [...officerEntries, ...vacancyEntries];
  return entries.length ? itemList(entries) : emptyState(t("units.no_officers"));
}

/**
 * The server reports a missing chair separately from the other vacancies. `FIRST_LEADER` is the chair's role.
 * @param {UnitSummary} summary
 */
const vacantRolesOf = ({ lacks_chair, vacancies }) => (lacks_chair ? [FIRST_LEADER, ...vacancies] : vacancies);

/**
 * @param {UnitSummary} summary
 * @param {string} unitKind
 */
const renderSummary = (summary, unitKind) => html`
  ${renderReasons(summary, unitKind)}
  ${descriptionList([
    [t("units.members"), formatNumber(summary.members)],
    [t("units.change"), formatChange(summary)],
    [t("units.last_active"), formatLastActive(summary)],
  ])}`;

/**
 * Leads to the parent's page if the parent lies below the menu's unit, and otherwise to the list of units.
 * @param {PlacedUnit} unit
 * @param {string} menuUnitCode
 */
function backLink({ ancestors, parent_name: parentName }, menuUnitCode) {
  const [parentCode, ...codesAboveParent] = ancestors;
  const isParentBelowMenuUnit = codesAboveParent.includes(menuUnitCode);
  if (parentCode && parentName && isParentBelowMenuUnit) return { label: parentName, href: unitUrl(parentCode) };
  return { label: t("units.title"), href: buildUrl("/units") };
}

/**
 * Returns the function that renders the units below. Without any, the card is rendered only if one can be added.
 * @param {OverdueToDos} overdueToDos Each row of the table lists its own unit's.
 * @returns {(unit: PlacedUnit, childUnits: UnitSummary[]) => unknown}
 */
function createUnitsBelowCard(overdueToDos) {
  /** @type {Table<UnitSummary> | undefined} */
  let table;
  return (unit, childUnits) => {
    const addButton = renderAddButton(unit, "secondary");
    if (addButton === nothing && !childUnits.length) return nothing;
    const emptyText = t(unit.kind === "branch" ? "associations.none" : "units.none");
    table ??= createUnitTable(emptyText, unit, overdueToDos);
    // This button opens the screen that divides the unit's targets among the units below.
    const targetsButton = childUnits.length ? renderBreakDownButton(unit.code, "secondary") : nothing;
    return card({ title: t("units.below"), actions: html`${targetsButton}${addButton}` }, table.render(childUnits));
  };
}

/**
 * Starts to load what the page shows below its heading, and returns the function that renders it.
 * @param {string} code
 * @param {Session} session
 * @returns {(unit: PlacedUnit) => unknown}
 */
function createDetailsView(code, session) {
  const scoreboard = createResource(() => get("/metrics/goals", { query: { unit: code } }));
  const goalsView = createMainGoalCards(scoreboard);
  const summary = createResource(() => get("/membership/units/{code}/support-need", { path: { code } }));
  const officers = createResource(() => fetchOfficers(code));
  const renderAgreements = createAgreementList(code, session);
  const overdueToDos = loadOverdueToDos(code);
  const renderUnitsBelow = createUnitsBelowCard(overdueToDos);

  /** @param {PlacedUnit} unit */
  function renderStateCard(unit) {
    const content = renderResource(summary, (loaded) => renderSummary(loaded, unit.kind));
    return card({ title: t("units.state") }, content);
  }

  function renderOfficerCard() {
    const vacantRoles = summary.value ? vacantRolesOf(summary.value) : [];
    const content = renderResource(officers, (loaded) => renderOfficers(code, loaded, vacantRoles));
    return card({ title: t("units.officers") }, content);
  }

  const renderAgreementCard = () => card({ title: t("units.list.agreements") }, renderAgreements());

  return (unit) => {
    // A side organisation, such as the youth league, has no figures of its own, since its members count in the branches.
    if (!isMeasured(unit)) return html`${renderNotMeasured()}${renderOfficerCard()}${renderAgreementCard()}`;
    return html`
      ${renderResource(scoreboard, goalsView.render)}
      <div class="columns">
        ${renderStateCard(unit)}
        ${renderOfficerCard()}
      </div>
      ${renderOverdueCard(overdueToDos, code)}
      ${renderAgreementCard()}
      ${summary.value ? renderUnitsBelow(unit, summary.value.children) : nothing}`;
  };
}

/** @type {Screen} */
export default function unitScreen({ session, unit: menuUnit, path }) {
  const code = path.code ?? "";
  // The access service learns of a change to the unit a moment after membership has stored it, so ask it to wait.
  const unitResource = createResource(() => get("/access/unit-tree/{code}", { path: { code }, query: { wait: true } }));
  const renderDetails = createDetailsView(code, session);

  /** @param {PlacedUnit} unit */
  function renderPage(unit) {
    // The user's permissions apply in the unit of their role, and in the units below it.
    const hasAccess = [code, ...unit.ancestors].includes(session.unit.code);
    if (!hasAccess) return messagePage(t("shell.no_access"));
    const kind = t(`unit.${unit.kind}`);
    const subtitle = unit.parent_name ? t("units.within", { kind, parent: unit.parent_name }) : kind;
    const back = backLink(unit, menuUnit.code);
    const actions = button(t("units.agree"), () => addAgreement(unit), { variant: "primary", icon: "plus" });
    const goalsButton = button(t("units.all_goals"), buildUrl("/goals", { unit: code }));
    const menuItems = [goalsButton, ...renderReorganiseButtons(unit, session.unit.code)];
    return page({ title: unit.name, subtitle, back, actions, menuItems }, renderDetails(unit));
  }

  return () => {
    if (unitResource.error instanceof ApiError) return messagePage(t("shell.not_found"), t("shell.not_found_about"));
    return renderResource(unitResource, renderPage);
  };
}
