/** `/units/{code}`: one unit's main goals, state, officers, agreements and the units below it. */

/** @import { Screen } from "../../../types.js" */
import { get, getAll } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { getUnit, holdsScope } from "../../../api/session.js";
import { isMeasured, renderNotMeasured } from "../../../features/goals/goal_card.js";
import { mainGoals } from "../../../features/goals/main_goals.js";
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
import { formatChange, lastActive, needTable, renderReasons, unitUrl } from "./needs.js";
import { renderAddButton, renderReorganiseButtons } from "./reorganise.js";
import { loadUndone, renderUndoneCard } from "./undone.js";

const PURPOSE = storedText("purpose.support");

/**
 * Returns the holders of the unit's own roles, with their contact details.
 * @param {string} unit
 */
async function getOfficers(unit) {
  const query = { unit, officers: true, own: true, open: true };
  const holders = await getAll("/membership/roles", { query, purpose: PURPOSE });
  return holders.sort((a, b) => ROLES.indexOf(a.role) - ROLES.indexOf(b.role));
}

/**
 * Returns the tag of a vacant role. For a user who may appoint, it opens the unit's board.
 * @param {string} unit
 */
function renderVacantTag(unit) {
  const text = t("units.vacant");
  const boardLink = html`<a href=${buildUrl("/roles", { unit })}>${text}</a>`;
  return tag(holdsScope("membership:appoint") ? boardLink : text, "warning");
}

/**
 * @param {string} unit
 * @param {Awaited<ReturnType<typeof getOfficers>>} officers
 * @param {string[]} vacancies
 */
function renderRoles(unit, officers, vacancies) {
  const entries = [
    ...officers.map(({ member_id, role, contact }) => ({
      title: renderPersonLink(member_id, contact?.name),
      description: roleTitle(role),
      trailing: contact?.phone ? phoneLink(contact.phone) : html`<span class="soft">${t("units.no_number")}</span>`,
    })),
    ...vacancies.map((role) => ({ title: roleTitle(role), trailing: renderVacantTag(unit) })),
  ];
  return entries.length ? itemList(entries) : emptyState(t("units.no_officers"));
}

/** @param {Membership["NeedResponse"]} need */
const vacantRoles = ({ lacks_chair, vacancies }) => (lacks_chair ? [FIRST_LEADER, ...vacancies] : vacancies);

/** @type {(need: Membership["NeedResponse"], kind: string) => unknown} */
const renderState = (need, kind) => html`
  ${renderReasons(need, kind)}
  ${descriptionList([
    [t("units.members"), formatNumber(need.members)],
    [t("units.change"), formatChange(need)],
    [t("units.last_active"), lastActive(need)],
  ])}`;

/**
 * Leads to the parent's page if the parent lies below the chosen unit, and otherwise to the chosen unit's list of units.
 * @param {Access["PlacedUnit"]} placed
 * @param {string} chosen The unit that is chosen in the menu.
 */
function wayBack({ ancestors, parent_name }, chosen) {
  const [parent, ...aboveParent] = ancestors;
  if (parent && parent_name && aboveParent.includes(chosen)) return { label: parent_name, href: unitUrl(parent) };
  return { label: t("units.title"), href: buildUrl("/units") };
}

/**
 * Returns the function that renders the units below. Without any, the card is rendered only if the user can add one.
 * @param {import("./undone.js").Undone} undone
 */
function createUnitsBelowCard(undone) {
  /** @type {ReturnType<typeof needTable> | undefined} */
  let table;
  /** @type {(shown: Access["PlacedUnit"], below: Membership["NeedResponse"][]) => unknown} */
  return (shown, below) => {
    const add = renderAddButton(shown, "secondary");
    if (add === nothing && !below.length) return nothing;
    table ??= needTable(t(shown.kind === "branch" ? "associations.none" : "units.none"), shown, undone);
    const actions = html`${below.length ? renderBreakDownButton(shown.code, "secondary") : nothing}${add}`;
    return card({ title: t("units.below"), actions }, table.render(below));
  };
}

/**
 * Loads what the page shows below its heading, and returns the function that renders it.
 * @param {string} code
 * @param {Parameters<Screen>[0]["session"]} session
 */
function createDetailsView(code, session) {
  const board = createResource(() => get("/metrics/goals", { query: { unit: code } }));
  const goals = mainGoals(board);
  const need = createResource(() => get("/membership/units/{code}/support-need", { path: { code } }));
  const officers = createResource(() => getOfficers(code));
  const renderAgreements = createAgreementList(code, session);
  const undone = loadUndone(code);
  const renderUnitsBelow = createUnitsBelowCard(undone);
  const renderOfficerCard = () =>
    card(
      { title: t("units.officers") },
      renderResource(officers, (all) => renderRoles(code, all, need.value ? vacantRoles(need.value) : [])),
    );
  const renderAgreementCard = () => card({ title: t("units.list.agreements") }, renderAgreements());
  /** @param {Access["PlacedUnit"]} shown */
  const renderMeasured = (shown) => html`
    ${renderResource(board, goals.render)}
    <div class="columns">
      ${card(
        { title: t("units.state") },
        renderResource(need, (value) => renderState(value, shown.kind)),
      )}
      ${renderOfficerCard()}
    </div>
    ${renderUndoneCard(undone, code)}
    ${renderAgreementCard()}
    ${need.value ? renderUnitsBelow(shown, need.value.children) : nothing}`;
  return (/** @type {Access["PlacedUnit"]} */ shown) =>
    isMeasured(shown)
      ? renderMeasured(shown)
      : html`${renderNotMeasured()}${renderOfficerCard()}${renderAgreementCard()}`;
}

/** @type {Screen} */
export default function unit({ session, unit: chosen, path }) {
  const code = path.code ?? "";
  const placed = createResource(() => getUnit(code));
  const renderContent = createDetailsView(code, session);

  /** @param {Access["PlacedUnit"]} shown */
  function view(shown) {
    const isWithinReach = [code, ...shown.ancestors].includes(session.unit.code);
    if (!isWithinReach) return messagePage(t("shell.no_access"));
    const kind = t(`unit.${shown.kind}`);
    const actions = button(t("units.agree"), () => addAgreement(shown), { variant: "primary", icon: "plus" });
    const goals = button(t("units.all_goals"), buildUrl("/goals", { unit: code }));
    const menuItems = [goals, ...renderReorganiseButtons(shown, session.unit.code)];
    const subtitle = shown.parent_name ? t("units.within", { kind, parent: shown.parent_name }) : kind;
    return page(
      { title: shown.name, subtitle, back: wayBack(shown, chosen.code), actions, menuItems },
      renderContent(shown),
    );
  }

  return () =>
    placed.error instanceof ApiError
      ? messagePage(t("shell.not_found"), t("shell.not_found_about"))
      : renderResource(placed, view);
}
