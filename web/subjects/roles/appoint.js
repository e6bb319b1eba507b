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
 * @param {string} home
 */
async function readPlaces(top, home) {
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
  const email = readAddress(member.id);
  const places = loadOnce(() => readPlaces(top, member.unit));
  let role = suggestedRole;
  let unit = top;
  const readSuccession = () => (role ? new Succession(member.id, role, unit) : null);
  let succession = readSuccession();
  /** @param {string} value */
  const chooseRole = (value) => {
    role = ROLES.find((knownRole) => knownRole === value);
    succession = readSuccession();
    redraw();
  };
  /** @param {string} code */
  const chooseUnit = (code) => {
    unit = places.value?.find((place) => place.code === code) ?? top;
    succession = readSuccession();
    redraw();
  };
  const roles = [{ value: "", label: "–" }, ...ROLES.map((value) => ({ value, label: roleTitle(value) }))];
  const others = html`${t("roles.other_titles")} <a href=${addressOf("/roles/nominations")}>${t("nominations.elect")}</a>`;
  const units = () => (places.value ?? [top]).map(({ code, name }) => ({ value: code, label: name }));
  return openForm({
    title: t("roles.appoint_title", { name }),
    submit: t("roles.appoint"),
    fields: (f) => html`
      ${f.select("role", t("roles.role"), roles, { value: role, hint: role ? null : others, onChange: chooseRole })}
      ${f.select("unit", t("roles.unit"), units(), { value: unit.code, onChange: chooseUnit })}
      ${succession?.view(f)}
      ${f.input("mandate_until", t("roles.until"), { type: "date", isOptional: true, min: today() })}
      <div aria-live="polite">${role ? html`<p class="text-panel">${describeRights(name, role, unit)}</p>` : nothing}</div>
      ${role && !responsibilitiesOf(role).length ? nothing : part(email, addressFacts)}`,
    explain: (error) => explainRefusal(error, role),
    save: async (values) => {
      if (!role) return undefined;
      const known = /** @type {Membership["RoleRequest"]["role"]} */ (role);
      const term = { started_on: today(), mandate_until: values.optional("mandate_until") };
      const body = { id, member_id: member.id, role: known, unit: unit.code, ...term };
      const replaced = await succession?.save(values, () => post("/membership/roles", { body }));
      if (replaced && isSelf(replaced.member_id)) return leaveFor("/", t("roles.handed_over"));
      return describeOutcome(body, { name, unit, isShared: email.value?.is_shared, replaced });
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
 * @param {{id: string, role: string}} heldRole
 * @param {{name: string, unit: NamedUnit, isShared: boolean | undefined, replaced: Holder | undefined}} about
 */
async function describeOutcome({ id, role }, { name, unit, isShared, replaced }) {
  const words = { name, role: roleInSentence(role), unit: placeName(unit) };
  const done = replaced ? t("roles.succeeded", { ...words, other: nameOf(replaced) }) : t("roles.appointed", words);
  if (!responsibilitiesOf(role).length) return { done };
  const state = await waitForState(id, unit.code);
  // Somebody who shares an e-mail address needs one of their own to sign in, unless they have a passkey already.
  const next = isShared && state !== "passkey" ? "shared" : state;
  return { done: `${done} ${t(`roles.next.${next}`)}` };
}

/**
 * Waits until access knows of the role. Returns the holder's state there, such as "uninvited", or "waiting" if that takes long.
 * @param {string} id
 * @param {string} unit
 */
async function waitForState(id, unit) {
  for (const deadline = performance.now() + WAIT_MS; performance.now() < deadline; ) {
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    const state = (await readStates(unit).catch(() => null))?.get(id)?.state;
    if (state) return state;
  }
  return "waiting";
}
