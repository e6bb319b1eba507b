/**
 * Appoints a member to a role. Membership stores the role, and access then mails an invitation to sign in, if one is needed.
 * If the role has a holder already, `Succession` asks whether the new one replaces them.
 */

/** @import { ApiError } from "../../api/requests.js" */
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
import { fetchAddress, renderAddressFacts } from "./address.js";
import { fetchStates, holderName, placeName, ROLES_PURPOSE } from "./holders.js";
import { Succession } from "./succession.js";
import { t } from "./texts/index.js";

const WAIT_MS = 2500;
const PAUSE_MS = 250;

/**
 * Finds a member of a unit, and opens the form. `role` is vacant there.
 * @param {NamedUnit} unit
 * @param {string} [role]
 */
export async function appoint(unit, role) {
  const params = { role: roleInSentence(role ?? ""), unit: placeName(unit) };
  const title = role ? t("roles.appoint_to", params) : t("roles.appoint_somebody");
  const member = await pickMember(title, {
    unit: unit.code,
    purpose: ROLES_PURPOSE,
    none: t("roles.nobody_found", params),
  });
  if (member) await openAppointment(member, unit, role);
}

/**
 * Returns the units in which a member can hold a role: from `top` down to the member's own.
 * @param {NamedUnit} top
 * @param {string} home The code of the member's own unit.
 */
async function fetchEligibleUnits(top, home) {
  const path = [home, ...(await getUnit(home)).ancestors];
  const below = path.slice(0, path.indexOf(top.code)).reverse();
  return [top, ...(await Promise.all(below.map(getUnit)))];
}

/**
 * @param {{id: string, unit: string, contact: {name?: string | null}}} member
 * @param {NamedUnit} top The highest unit that can be chosen.
 * @param {string | undefined} suggestedRole
 */
export function openAppointment(member, top, suggestedRole) {
  const id = newId();
  const name = member.contact.name ?? t("roles.hidden_name");
  const email = fetchAddress(member.id); // A resource that starts to load.
  const eligibleUnits = createStaticResource(() => fetchEligibleUnits(top, member.unit));
  let role = suggestedRole;
  let unit = top;
  // A `Succession` loads the present holders of one role in one unit, so each choice needs a new one.
  const newSuccession = () => (role ? new Succession(member.id, role, unit) : null);
  let succession = newSuccession();
  /** @param {string} value */
  const chooseRole = (value) => {
    role = ROLES.find((knownRole) => knownRole === value);
    succession = newSuccession();
    rerender();
  };
  /** @param {string} code */
  const chooseUnit = (code) => {
    unit = eligibleUnits.value?.find((eligibleUnit) => eligibleUnit.code === code) ?? top;
    succession = newSuccession();
    rerender();
  };
  const roles = [{ value: "", label: "–" }, ...ROLES.map((value) => ({ value, label: roleTitle(value) }))];
  const electedOfficeHint = html`${t("roles.other_titles")} <a href=${buildUrl("/roles/nominations")}>${t("nominations.elect")}</a>`;
  // A role without responsibilities needs no sign-in, so its holder's e-mail address does not matter.
  const needsEmail = () => !role || responsibilitiesOf(role).length > 0;
  const units = () => (eligibleUnits.value ?? [top]).map(({ code, name }) => ({ value: code, label: name }));
  return openFormDialog({
    title: t("roles.appoint_title", { name }),
    submitLabel: t("roles.appoint"),
    fields: (f) => html`
      ${f.select("role", t("roles.role"), roles, { value: role, hint: role ? null : electedOfficeHint, onChange: chooseRole })}
      ${f.select("unit", t("roles.unit"), units(), { value: unit.code, onChange: chooseUnit })}
      ${succession?.render(f)}
      ${f.input("mandate_until", t("roles.until"), { type: "date", isOptional: true, min: today() })}
      <div aria-live="polite">${role ? html`<p class="text-panel">${describeRights(name, role, unit)}</p>` : nothing}</div>
      ${needsEmail() ? renderResource(email, renderAddressFacts) : nothing}`,
    formatError: (error) => explainRefusal(error, role),
    save: async (values) => {
      if (!role) return undefined;
      const known = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const term = { started_on: today(), mandate_until: values.optional("mandate_until") };
      const body = { id, member_id: member.id, role: known, unit: unit.code, ...term };
      const createRole = () => post("/membership/roles", { body });
      // This calls `createRole`, and ends the role of the holder who is replaced, if any.
      const replaced = await succession?.save(values, createRole);
      if (replaced && isSelf(replaced.member_id)) return navigateWithToast("/", t("roles.handed_over"));
      return awaitOutcome(body, { name, unit, isShared: email.value?.is_shared, replaced });
    },
  });
}

/**
 * The sentences follow the scopes in infra/domain/organisation/role_scopes.py.
 * @param {string} name
 * @param {string} role
 * @param {NamedUnit} unit
 */
function describeRights(name, role, unit) {
  const responsibilities = responsibilitiesOf(role);
  const params = { name, unit: placeName(unit) };
  if (!responsibilities.length) return t("roles.rights.none", params);
  if (isLeader(role))
    return t(unit.code === PARTY ? "roles.rights.party_leadership" : "roles.rights.leadership", params);
  // The sentence for "campaigns" already mentions activities.
  const shown = responsibilities.filter(
    (responsibility) => responsibility !== "activities" || !responsibilities.includes("campaigns"),
  );
  const seesContacts = responsibilities.some((responsibility) =>
    ["register", "welcome", "union", "nominations"].includes(responsibility),
  );
  return [
    ...shown.map((responsibility) => t(`roles.rights.${responsibility}`, params)),
    seesContacts ? "" : t("roles.rights.no_contacts", params),
  ].join(" ");
}

/**
 * @param {ApiError} error
 * @param {string | undefined} role
 */
function explainRefusal({ code, errors }, role) {
  if (errors.member_id) return t("roles.refused.not_member");
  return code === "role_taken" && role ? t("roles.refused.taken", { role: roleInSentence(role) }) : undefined;
}

/**
 * Returns the toast: who was appointed, and how they will sign in, for which it waits briefly.
 * @param {{id: string, role: string}} heldRole
 * @param {{name: string, unit: NamedUnit, isShared: boolean | undefined, replaced: Holder | undefined}} about
 */
async function awaitOutcome({ id, role }, { name, unit, isShared, replaced }) {
  const params = { name, role: roleInSentence(role), unit: placeName(unit) };
  const successMessage = replaced
    ? t("roles.succeeded", { ...params, other: holderName(replaced) })
    : t("roles.appointed", params);
  if (!responsibilitiesOf(role).length) return { successMessage };
  const state = await waitForSignInState(id, unit.code);
  // Somebody who shares an e-mail address needs one of their own to sign in, unless they have a passkey already.
  const next = isShared && state !== "passkey" ? "shared" : state;
  return { successMessage: `${successMessage} ${t(`roles.next.${next}`)}` };
}

/**
 * Waits until access knows of the role. Returns the holder's state there, such as "uninvited", or "waiting" if that takes long.
 * @param {string} id
 * @param {string} unit
 */
async function waitForSignInState(id, unit) {
  for (const deadline = performance.now() + WAIT_MS; performance.now() < deadline; ) {
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    const state = (await fetchStates(unit).catch(() => null))?.get(id)?.state;
    if (state) return state;
  }
  return "waiting";
}
