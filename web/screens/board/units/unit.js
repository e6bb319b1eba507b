/** `/units/{code}`: one unit's main goals, state, officers, agreements and the units below it. */

/** @import { Screen } from "../../../types.js" */
import { get, getAll } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { getUnit, holdsScope } from "../../../api/session.js";
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, deadEnd, empty, facts, page, phoneLink, rows, tag } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { isMeasured, notMeasured } from "../../../subjects/goals/goal_card.js";
import { mainGoals } from "../../../subjects/goals/main_goals.js";
import { breakDownButton } from "../../../subjects/goals/target_links.js";
import { personLink } from "../../../subjects/roles/cells.js";
import { formatNumber } from "../../../texts/formats.js";
import { FIRST_LEADER, ROLES, roleTitle } from "../../../texts/roles.js";
import { storedText } from "../../../texts/stored/index.js";
import { t } from "../texts/index.js";
import { addAgreement, agreementList } from "./agreements.js";
import { formatChange, lastActive, needTable, reasons, unitAddress } from "./needs.js";
import { addButton, reorganiseButtons } from "./reorganise.js";
import { loadUndone, undoneCard } from "./undone.js";

const PURPOSE = storedText("purpose.support");

/** Returns the holders of the unit's own roles, with their contact details. @param {string} unit */
async function getOfficers(unit) {
  const query = { unit, officers: true, own: true, open: true };
  const holders = await getAll("/membership/roles", { query, purpose: PURPOSE });
  return holders.sort((a, b) => ROLES.indexOf(a.role) - ROLES.indexOf(b.role));
}

/**
 * Returns the tag of a vacant role. For a reader who may appoint, it opens the unit's board.
 * @param {string} unit
 */
function vacantTag(unit) {
  const text = t("units.vacant");
  const boardLink = html`<a href=${addressOf("/roles", { unit })}>${text}</a>`;
  return tag(holdsScope("membership:appoint") ? boardLink : text, "warning");
}

/**
 * @param {string} unit
 * @param {Awaited<ReturnType<typeof getOfficers>>} officers
 * @param {string[]} vacancies
 */
function roles(unit, officers, vacancies) {
  const entries = [
    ...officers.map(({ member_id, role, contact }) => ({
      title: personLink(member_id, contact?.name),
      about: roleTitle(role),
      end: contact?.phone ? phoneLink(contact.phone) : html`<span class="soft">${t("units.no_number")}</span>`,
    })),
    ...vacancies.map((role) => ({ title: roleTitle(role), end: vacantTag(unit) })),
  ];
  return entries.length ? rows(entries) : empty(t("units.no_officers"));
}

/** @param {Membership["NeedResponse"]} need */
const vacantRoles = ({ lacks_chair, vacancies }) => (lacks_chair ? [FIRST_LEADER, ...vacancies] : vacancies);

/** @type {(need: Membership["NeedResponse"], kind: string) => unknown} */
const state = (need, kind) => html`
  ${reasons(need, kind)}
  ${facts([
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
  if (parent && parent_name && aboveParent.includes(chosen))
    return { label: parent_name, address: unitAddress(parent) };
  return { label: t("units.title"), address: addressOf("/units") };
}

/**
 * Returns the function that draws the units below. Without any, the card is drawn only if the reader can add one.
 * @param {import("./undone.js").Undone} undone
 */
function belowCard(undone) {
  /** @type {ReturnType<typeof needTable> | undefined} */
  let table;
  /** @type {(shown: Access["PlacedUnit"], below: Membership["NeedResponse"][]) => unknown} */
  return (shown, below) => {
    const add = addButton(shown, "secondary");
    if (add === nothing && !below.length) return nothing;
    table ??= needTable(t(shown.kind === "branch" ? "associations.none" : "units.none"), shown, undone);
    const actions = html`${below.length ? breakDownButton(shown.code, "secondary") : nothing}${add}`;
    return card({ title: t("units.below"), actions }, table.view(below));
  };
}

/**
 * Loads what the page shows below its heading, and returns the function that draws it.
 * @param {string} code
 * @param {Parameters<Screen>[0]["session"]} session
 */
function details(code, session) {
  const board = load(() => get("/metrics/goals", { query: { unit: code } }));
  const goals = mainGoals(board);
  const need = load(() => get("/membership/units/{code}/support-need", { path: { code } }));
  const officers = load(() => getOfficers(code));
  const agreements = agreementList(code, session);
  const undone = loadUndone(code);
  const unitsBelow = belowCard(undone);
  const officerCard = () =>
    card(
      { title: t("units.officers") },
      part(officers, (all) => roles(code, all, need.value ? vacantRoles(need.value) : [])),
    );
  const agreementCard = () => card({ title: t("units.list.agreements") }, agreements());
  /** @param {Access["PlacedUnit"]} shown */
  const measured = (shown) => html`
    ${part(board, goals.view)}
    <div class="columns">
      ${card(
        { title: t("units.state") },
        part(need, (value) => state(value, shown.kind)),
      )}
      ${officerCard()}
    </div>
    ${undoneCard(undone, code)}
    ${agreementCard()}
    ${need.value ? unitsBelow(shown, need.value.children) : nothing}`;
  return (/** @type {Access["PlacedUnit"]} */ shown) =>
    isMeasured(shown) ? measured(shown) : html`${notMeasured()}${officerCard()}${agreementCard()}`;
}

/** @type {Screen} */
export default function unit({ session, unit: chosen, path }) {
  const code = path.code ?? "";
  const placed = load(() => getUnit(code));
  const content = details(code, session);

  /** @param {Access["PlacedUnit"]} shown */
  function view(shown) {
    const isWithinReach = [code, ...shown.ancestors].includes(session.unit.code);
    if (!isWithinReach) return deadEnd(t("frame.no_access"));
    const kind = t(`unit.${shown.kind}`);
    const actions = button(t("units.agree"), () => addAgreement(shown), { variant: "primary", icon: "plus" });
    const goals = button(t("units.all_goals"), addressOf("/goals", { unit: code }));
    const more = [goals, ...reorganiseButtons(shown, session.unit.code)];
    const subtitle = shown.parent_name ? t("units.within", { kind, parent: shown.parent_name }) : kind;
    return page({ title: shown.name, subtitle, back: wayBack(shown, chosen.code), actions, more }, content(shown));
  }

  return () =>
    placed.error instanceof ApiError ? deadEnd(t("frame.not_found"), t("frame.not_found_about")) : part(placed, view);
}
