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
import { getAll } from "../../api/client.js";
import { getUnit, isSelf, PARTY } from "../../api/session.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { isLeader, ROLES, responsibilitiesOf, roleInSentence, roleTitle } from "../../texts/roles.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { pickMember } from "../../ui/pickers.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { loadEmailAddress, renderAddressFacts } from "./address.js";
import { holderName, placeName, ROLES_PURPOSE } from "./holders.js";
import { stepDown } from "./stepping_down.js";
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
  const name = member.contact.name ?? t("roles.hidden_name");
  const email = loadEmailAddress(member.id);
  const eligibleUnits = createStaticResource(() => fetchEligibleUnits(topUnit, member.unit));
  /**
   * If somebody holds the role already, this asks whether the member replaces them.
   * @type {Succession | null}
   */
  let succession = null;

  /**
   * A `Succession` loads the holders of one role in one unit, so each choice of role or unit needs a new one.
   * @type {(role: string, unit: NamedUnit) => Succession | null}
   */
  function successionFor(role, unit) {
    if (succession?.role === role && succession.unit.code === unit.code) return succession;
    return role ? new Succession(member.id, role, unit) : null;
  }

  const roleChoices = [{ value: "", label: "–" }, ...ROLES.map((value) => ({ value, label: roleTitle(value) }))];
  const electedOfficeHint = html`${t("roles.other_titles")} <a href=${buildUrl("/roles/nominations")}>${t("nominations.elect")}</a>`;

  /** @param {Fields} fields */
  function renderFields(fields) {
    const units = eligibleUnits.value ?? [topUnit];
    const unitChoices = units.map(({ code, name }) => ({ value: code, label: name }));
    const role = fields.values.get("role") ?? suggestedRole ?? "";
    const unit = units.find(({ code }) => code === fields.values.text("unit")) ?? topUnit;
    succession = successionFor(role, unit);
    // A user who has not chosen a role may be looking in vain for an elected office.
    const hint = role ? null : electedOfficeHint;
    const rights = role ? html`<p class="text-panel">${describeRights(name, role, unit)}</p>` : nothing;
    const mayNeedInvitation = !role || responsibilitiesOf(role).length > 0;
    return html`
      ${fields.select("role", t("roles.role"), roleChoices, { value: suggestedRole, hint })}
      ${fields.select("unit", t("roles.unit"), unitChoices, { value: topUnit.code })}
      ${succession?.render(fields)}
      ${fields.input("mandate_until", t("roles.until"), { type: "date", isOptional: true, min: today() })}
      <div aria-live="polite">${rights}</div>
      ${mayNeedInvitation ? renderResource(email, renderAddressFacts) : nothing}`;
  }

  /** @param {Values} values */
  async function save(values) {
    const chosen = succession;
    if (!chosen) return undefined;
    const appointment = {
      id: values.id,
      member_id: member.id,
      role: /** @type {Membership["RoleRequest"]["role"]} */ (chosen.role),
      unit: chosen.unit.code,
      started_on: today(),
      mandate_until: values.optional("mandate_until"), // The last day of the term of office.
    };
    const predecessor = await chosen.findPredecessor(values);
    const saving = chosen.save(appointment, predecessor);
    if (predecessor && isSelf(predecessor.member_id))
      return stepDown(saving, { successMessage: t("roles.handed_over"), goTo: "/" });
    await saving;
    return buildToast(appointment, { name, unit: chosen.unit, address: email.value, predecessor });
  }

  return openFormDialog({
    title: t("roles.appoint_title", { name }),
    submitLabel: t("roles.appoint"),
    fields: renderFields,
    formatError: (error) => formatRefusal(error, succession?.role),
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
  const seesContactDetails = programme.roles_with_contact_details.includes(role);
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
  if (code === "stale_revision") return t("roles.refused.stale");
  if (code === "role_taken" && role) return t("roles.refused.taken", { role: roleInSentence(role) });
  return undefined;
}

/**
 * Returns the toast, which says who was appointed and how they will sign in.
 * @param {{id: string, role: string}} appointment
 * @param {object} details
 * @param {string} details.name The member's name.
 * @param {NamedUnit} details.unit
 * @param {Membership["AddressResponse"] | undefined} details.address
 * @param {Holder | undefined} details.predecessor
 */
async function buildToast({ id, role }, { name, unit, address, predecessor }) {
  const params = { name, role: roleInSentence(role), unit: placeName(unit) };
  const announcement = predecessor
    ? t("roles.appointed_after", { ...params, other: holderName(predecessor) })
    : t("roles.appointed", params);
  if (!responsibilitiesOf(role).length) return { successMessage: announcement };
  const state = await fetchSignInState(id, unit.code);
  return { successMessage: `${announcement} ${t(`roles.next.${nextStepOf(state, address)}`)}` };
}

/**
 * @param {SignInState} state
 * @param {Membership["AddressResponse"] | undefined} address
 */
function nextStepOf(state, address) {
  if (state === "passkey" || !address) return state;
  // No invitation is sent to a shared e-mail address, because the other member could use it.
  if (address.is_shared) return "shared";
  return address.email ? state : "no_address";
}

/**
 * Asks the access service, which waits briefly until it has learnt of the appointment. Returns "waiting" if it has not.
 * @param {string} appointmentId
 * @param {string} unitCode
 * @returns {Promise<SignInState>}
 */
async function fetchSignInState(appointmentId, unitCode) {
  const holders = await getAll("/access/holders", { query: { unit: unitCode, own: true, wait: true } }).catch(() => []);
  return holders.find(({ role_id }) => role_id === appointmentId)?.state ?? "waiting";
}
