/**
 * Appoints a member to a role. Membership stores the role, and access then mails an invitation to sign in, if one is needed.
 * If the role has a holder already, `Succession` asks whether the new one replaces them.
 */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, NamedUnit } from "./holders.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { getUnit, isSelf, PARTY } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { loadOnce, part } from "../../parts/loading.js";
import { leaveFor } from "../../parts/notice.js";
import { pickMember } from "../../parts/pickers.js";
import { today } from "../../texts/formats.js";
import { isLeader, ROLES, responsibilitiesOf, roleInSentence, roleTitle } from "../../texts/roles.js";
import { addressFacts, readAddress } from "./address.js";
import { nameOf, PURPOSE, placeName, readStates } from "./holders.js";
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
  const words = { role: roleInSentence(role ?? ""), unit: placeName(unit) };
  const title = role ? t("roles.appoint_to", words) : t("roles.appoint_somebody");
  const member = await pickMember(title, { unit: unit.code, purpose: PURPOSE, none: t("roles.nobody_found", words) });
  if (member) await openAppointment(member, unit, role);
}

/**
 * Returns the units in which a member can hold a role: from `top` down to the member's own.
 * @param {NamedUnit} top
 * @param {string} home The code of the member's own unit.
 */
async function readEligibleUnits(top, home) {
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
  const email = readAddress(member.id); // A resource that starts to load.
  const eligibleUnits = loadOnce(() => readEligibleUnits(top, member.unit));
  let role = suggestedRole;
  let unit = top;
  // A `Succession` loads the present holders of one role in one unit, so each choice needs a new one.
  const newSuccession = () => (role ? new Succession(member.id, role, unit) : null);
  let succession = newSuccession();
  /** @param {string} value */
  const chooseRole = (value) => {
    role = ROLES.find((knownRole) => knownRole === value);
    succession = newSuccession();
    redraw();
  };
  /** @param {string} code */
  const chooseUnit = (code) => {
    unit = eligibleUnits.value?.find((eligibleUnit) => eligibleUnit.code === code) ?? top;
    succession = newSuccession();
    redraw();
  };
  const roles = [{ value: "", label: "–" }, ...ROLES.map((value) => ({ value, label: roleTitle(value) }))];
  const electedOfficeHint = html`${t("roles.other_titles")} <a href=${addressOf("/roles/nominations")}>${t("nominations.elect")}</a>`;
  // A role without responsibilities needs no sign-in, so its holder's e-mail address does not matter.
  const needsEmail = () => !role || responsibilitiesOf(role).length > 0;
  const units = () => (eligibleUnits.value ?? [top]).map(({ code, name }) => ({ value: code, label: name }));
  return openForm({
    title: t("roles.appoint_title", { name }),
    submit: t("roles.appoint"),
    fields: (f) => html`
      ${f.select("role", t("roles.role"), roles, { value: role, hint: role ? null : electedOfficeHint, onChange: chooseRole })}
      ${f.select("unit", t("roles.unit"), units(), { value: unit.code, onChange: chooseUnit })}
      ${succession?.view(f)}
      ${f.input("mandate_until", t("roles.until"), { type: "date", isOptional: true, min: today() })}
      <div aria-live="polite">${role ? html`<p class="text-panel">${describeRights(name, role, unit)}</p>` : nothing}</div>
      ${needsEmail() ? part(email, addressFacts) : nothing}`,
    explain: (error) => explainRefusal(error, role),
    save: async (values) => {
      if (!role) return undefined;
      const known = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const term = { started_on: today(), mandate_until: values.optional("mandate_until") };
      const body = { id, member_id: member.id, role: known, unit: unit.code, ...term };
      const createRole = () => post("/membership/roles", { body });
      // This calls `createRole`, and ends the role of the holder who is replaced, if any.
      const replaced = await succession?.save(values, createRole);
      if (replaced && isSelf(replaced.member_id)) return leaveFor("/", t("roles.handed_over"));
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
  const words = { name, unit: placeName(unit) };
  if (!responsibilities.length) return t("roles.rights.none", words);
  if (isLeader(role))
    return t(unit.code === PARTY ? "roles.rights.party_leadership" : "roles.rights.leadership", words);
  // The sentence for "campaigns" already mentions activities.
  const shown = responsibilities.filter(
    (responsibility) => responsibility !== "activities" || !responsibilities.includes("campaigns"),
  );
  const seesContacts = responsibilities.some((responsibility) =>
    ["register", "welcome", "union", "nominations"].includes(responsibility),
  );
  return [
    ...shown.map((responsibility) => t(`roles.rights.${responsibility}`, words)),
    seesContacts ? "" : t("roles.rights.no_contacts", words),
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
 * Returns the notice: who was appointed, and how they will sign in, for which it waits briefly.
 * @param {{id: string, role: string}} heldRole
 * @param {{name: string, unit: NamedUnit, isShared: boolean | undefined, replaced: Holder | undefined}} about
 */
async function awaitOutcome({ id, role }, { name, unit, isShared, replaced }) {
  const words = { name, role: roleInSentence(role), unit: placeName(unit) };
  const done = replaced ? t("roles.succeeded", { ...words, other: nameOf(replaced) }) : t("roles.appointed", words);
  if (!responsibilitiesOf(role).length) return { done };
  const state = await waitForSignInState(id, unit.code);
  // Somebody who shares an e-mail address needs one of their own to sign in, unless they have a passkey already.
  const next = isShared && state !== "passkey" ? "shared" : state;
  return { done: `${done} ${t(`roles.next.${next}`)}` };
}

/**
 * Waits until access knows of the role. Returns the holder's state there, such as "uninvited", or "waiting" if that takes long.
 * @param {string} id
 * @param {string} unit
 */
async function waitForSignInState(id, unit) {
  for (const deadline = performance.now() + WAIT_MS; performance.now() < deadline; ) {
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    const state = (await readStates(unit).catch(() => null))?.get(id)?.state;
    if (state) return state;
  }
  return "waiting";
}
