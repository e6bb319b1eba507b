/**
 * The dialog in which a chair appoints a member to a role, such as treasurer, in a unit, such as a branch or a district.
 *
 * The organisation's configuration lists the roles, and gives each its responsibilities. A responsibility is a named set
 * of permissions: `fees`, for example, allows recording payments. A role without any gives no reason to sign in.
 * A position that is not among these roles, such as auditor, is an elected office, and is recorded on another screen.
 *
 * Two back-end services take part. The membership service stores the appointment. The access service learns of it a
 * moment later, and mails the member an invitation to create a passkey, unless they have one.
 */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Holder, NamedUnit } from "./holders.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { getUnit, isSelf, PARTY } from "../../api/session.js";
import { today } from "../../texts/formats.js";
import { isLeader, ROLES, responsibilitiesOf, roleInSentence, roleTitle } from "../../texts/roles.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { pickMember } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { loadEmailAddress, renderAddressFacts } from "./address.js";
import { fetchSignInStates, holderName, placeName, ROLES_PURPOSE } from "./holders.js";
import { Succession } from "./succession.js";
import { t } from "./texts/index.js";

/**
 * How far the new holder is from signing in:
 *
 * - "passkey": they can sign in already.
 * - "invited": the invitation has been mailed.
 * - "waiting": the invitation has not been mailed yet.
 * - "no_address": they have no e-mail address.
 * - "uninvited": they have no valid invitation, and somebody must send one.
 *
 * @typedef {Access["Holder"]["state"]} SignInState
 */

const SIGN_IN_STATE_TIMEOUT_MS = 2500;
const POLL_INTERVAL_MS = 250;

/**
 * The responsibilities that show some members' contact details: keeping the member register, welcoming new members,
 * trade union work, and preparing elections.
 */
const SEEING_CONTACT_DETAILS = ["register", "welcome", "union", "nominations"];

/**
 * Lets the user search for a member of the unit, and then opens the dialog.
 * @param {NamedUnit} unit
 * @param {string} [suggestedRole] The role that is preselected.
 */
export async function appoint(unit, suggestedRole) {
  const params = { role: roleInSentence(suggestedRole ?? ""), unit: placeName(unit) };
  const title = suggestedRole ? t("roles.appoint_to", params) : t("roles.appoint_somebody");
  const member = await pickMember(title, {
    unit: unit.code,
    purpose: ROLES_PURPOSE, // The reason for reading names, which the server logs.
    none: t("roles.nobody_found", params),
  });
  if (member) await openAppointment(member, unit, suggestedRole);
}

/**
 * Returns the units in which a member can be appointed, from `topUnit` down to the member's own. For example, if the
 * top unit is the party, a member in Malmö can get a role in the party, the district Skåne or the branch Malmö.
 * @param {NamedUnit} topUnit
 * @param {string} memberUnitCode
 */
async function fetchEligibleUnits(topUnit, memberUnitCode) {
  const { ancestors } = await getUnit(memberUnitCode);
  const codesUpwards = [memberUnitCode, ...ancestors];
  const codesBelowTop = codesUpwards.slice(0, codesUpwards.indexOf(topUnit.code));
  const unitsDownwards = await Promise.all(codesBelowTop.reverse().map(getUnit));
  return [topUnit, ...unitsDownwards];
}

/**
 * Opens the dialog for a member who has been chosen already.
 * @param {{id: string, unit: string, contact: {name?: string | null}}} member
 * @param {NamedUnit} topUnit The highest unit that can be chosen. The member belongs to it, or to a unit below it.
 * @param {string | undefined} suggestedRole The role that is preselected.
 */
export function openAppointment(member, topUnit, suggestedRole) {
  const appointmentId = newId();
  const name = member.contact.name ?? t("roles.hidden_name");
  const email = loadEmailAddress(member.id);
  const eligibleUnits = createStaticResource(() => fetchEligibleUnits(topUnit, member.unit));
  let role = suggestedRole;
  let unit = topUnit;
  // If somebody holds the role already, a `Succession` asks whether the member replaces them. It loads the holders of
  // one role in one unit, so each choice of role or unit needs a new one.
  const createSuccession = () => (role ? new Succession(member.id, role, unit) : null);
  let succession = createSuccession();

  /** @param {string} value */
  function chooseRole(value) {
    role = ROLES.find((knownRole) => knownRole === value);
    succession = createSuccession();
    rerender();
  }

  /** @param {string} code */
  function chooseUnit(code) {
    unit = eligibleUnits.value?.find((eligibleUnit) => eligibleUnit.code === code) ?? topUnit;
    succession = createSuccession();
    rerender();
  }

  const roleChoices = [{ value: "", label: "–" }, ...ROLES.map((value) => ({ value, label: roleTitle(value) }))];
  const electedOfficeHint = html`${t("roles.other_titles")} <a href=${buildUrl("/roles/nominations")}>${t("nominations.elect")}</a>`;

  /** @param {Fields} fields */
  function renderFields(fields) {
    // A user who has not chosen a role may be looking in vain for an elected office.
    const hint = role ? null : electedOfficeHint;
    const unitChoices = (eligibleUnits.value ?? [topUnit]).map(({ code, name }) => ({ value: code, label: name }));
    const rights = role ? html`<p class="text-panel">${describeRights(name, role, unit)}</p>` : nothing;
    const mayNeedInvitation = !role || responsibilitiesOf(role).length > 0;
    return html`
      ${fields.select("role", t("roles.role"), roleChoices, { value: role, hint, onChange: chooseRole })}
      ${fields.select("unit", t("roles.unit"), unitChoices, { value: unit.code, onChange: chooseUnit })}
      ${succession?.render(fields)}
      ${fields.input("mandate_until", t("roles.until"), { type: "date", isOptional: true, min: today() })}
      <div aria-live="polite">${rights}</div>
      ${mayNeedInvitation ? renderResource(email, renderAddressFacts) : nothing}`;
  }

  /** @param {Values} values */
  async function save(values) {
    if (!role) return undefined;
    const appointment = {
      id: appointmentId,
      member_id: member.id,
      role: /** @type {Membership["RoleRequest"]["role"]} */ (role),
      unit: unit.code,
      started_on: today(),
      mandate_until: values.optional("mandate_until"), // The last day of the term of office.
    };
    const storeAppointment = () => post("/membership/roles", { body: appointment });
    // This calls `storeAppointment`, and ends the role of the holder whom the user chose to replace, if any.
    const predecessor = await succession?.save(values, storeAppointment);
    // A user who has replaced themselves may have lost access to the current screen.
    if (predecessor && isSelf(predecessor.member_id)) return navigateWithToast("/", t("roles.handed_over"));
    return buildToast(appointment, { name, unit, sharesEmail: email.value?.is_shared, predecessor });
  }

  return openFormDialog({
    title: t("roles.appoint_title", { name }),
    submitLabel: t("roles.appoint"),
    fields: renderFields,
    formatError: (error) => formatRefusal(error, role),
    save,
  });
}

/**
 * Says what the member will be allowed to do, with one sentence for each of the role's responsibilities.
 * The sentences must agree with the permissions in infra/domain/organisation/role_scopes.py.
 * @param {string} name The member's name.
 * @param {string} role
 * @param {NamedUnit} unit
 */
function describeRights(name, role, unit) {
  const responsibilities = responsibilitiesOf(role);
  const params = { name, unit: placeName(unit) };
  if (!responsibilities.length) return t("roles.rights.none", params);
  // A leader, such as the chair, may do everything, so one sentence is enough.
  if (isLeader(role)) {
    return t(unit.code === PARTY ? "roles.rights.party_leadership" : "roles.rights.leadership", params);
  }
  // The sentence for "campaigns" already mentions activities.
  const described = responsibilities.includes("campaigns")
    ? responsibilities.filter((responsibility) => responsibility !== "activities")
    : responsibilities;
  const sentences = described.map((responsibility) => t(`roles.rights.${responsibility}`, params));
  const seesContactDetails = responsibilities.some((responsibility) => SEEING_CONTACT_DETAILS.includes(responsibility));
  const limitation = seesContactDetails ? "" : t("roles.rights.no_contacts", params);
  return [...sentences, limitation].join(" ");
}

/**
 * Returns the message for a refused appointment, or undefined to use the general one.
 * @param {ApiError} error
 * @param {string | undefined} role
 */
function formatRefusal({ code, errors }, role) {
  if (errors.member_id) return t("roles.refused.not_member");
  if (code === "role_taken" && role) return t("roles.refused.taken", { role: roleInSentence(role) });
  return undefined;
}

/**
 * Returns the toast, which says who was appointed and how they will sign in.
 * @param {{id: string, role: string}} appointment
 * @param {object} details
 * @param {string} details.name The member's name.
 * @param {NamedUnit} details.unit
 * @param {boolean | undefined} details.sharesEmail Whether another member has the same e-mail address.
 * @param {Holder | undefined} details.predecessor
 */
async function buildToast({ id, role }, { name, unit, sharesEmail, predecessor }) {
  const params = { name, role: roleInSentence(role), unit: placeName(unit) };
  const announcement = predecessor
    ? t("roles.appointed_after", { ...params, other: holderName(predecessor) })
    : t("roles.appointed", params);
  if (!responsibilitiesOf(role).length) return { successMessage: announcement };
  const state = await waitForSignInState(id, unit.code);
  // No invitation is sent to a shared e-mail address, because the other member could use it.
  const needsOwnEmail = sharesEmail && state !== "passkey";
  const nextStep = t(needsOwnEmail ? "roles.next.shared" : `roles.next.${state}`);
  return { successMessage: `${announcement} ${nextStep}` };
}

/**
 * Polls until the access service has learnt of the appointment. Returns "waiting" if that takes too long.
 * @param {string} appointmentId
 * @param {string} unitCode
 * @returns {Promise<SignInState>}
 */
async function waitForSignInState(appointmentId, unitCode) {
  const deadline = performance.now() + SIGN_IN_STATE_TIMEOUT_MS;
  while (performance.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    const signInStates = await fetchSignInStates(unitCode).catch(() => null);
    const state = signInStates?.get(appointmentId)?.state;
    if (state) return state;
  }
  return "waiting";
}
