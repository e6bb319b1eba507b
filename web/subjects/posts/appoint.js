/** Appoints a member to a post. Access then sends the invitation by itself. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, Place } from "./holders.js" */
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
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { areasOf, isLeader, POSTS, postName, postTitle } from "../../texts/posts.js";
import { addressFacts, readAddress } from "./address.js";
import { nameOf, PURPOSE, placeName, readStates } from "./holders.js";
import { Succession } from "./succession.js";

const WAIT_MS = 2500;
const PAUSE_MS = 250;

/**
 * Finds a member of a unit, and opens the form. `role` is a vacant post there.
 * @param {Place} unit
 * @param {string} [role]
 */
export async function appoint(unit, role) {
  const words = { post: postName(role ?? ""), unit: placeName(unit) };
  const title = role ? t("posts.appoint_to", words) : t("posts.appoint_somebody");
  const member = await pickMember(title, { unit: unit.code, purpose: PURPOSE, none: t("posts.nobody_found", words) });
  if (member) await openAppointment(member, unit, role);
}

/**
 * Returns the units in which a member can hold a post: from `top` down to the member's own.
 * @param {Place} top
 * @param {string} home
 */
async function readPlaces(top, home) {
  const path = [home, ...(await getUnit(home)).ancestors];
  const below = path.slice(0, path.indexOf(top.code)).reverse();
  return [top, ...(await Promise.all(below.map(getUnit)))];
}

/**
 * @param {{id: string, unit: string, contact: {name?: string | null}}} member
 * @param {Place} top
 * @param {string | undefined} role
 */
export function openAppointment(member, top, role) {
  const [id, name] = [newId(), member.contact.name ?? t("posts.hidden_name")];
  const address = readAddress(member.id);
  const places = loadOnce(() => readPlaces(top, member.unit));
  let unit = top;
  const readSuccession = () => (role ? new Succession(member.id, role, unit) : null);
  let succession = readSuccession();
  /** @param {string} value */
  const chooseRole = (value) => {
    role = POSTS.find((each) => each === value);
    succession = readSuccession();
    redraw();
  };
  /** @param {string} code */
  const chooseUnit = (code) => {
    unit = places.value?.find((each) => each.code === code) ?? top;
    succession = readSuccession();
    redraw();
  };
  const roles = [{ value: "", label: "–" }, ...POSTS.map((value) => ({ value, label: postTitle(value) }))];
  const others = html`${t("posts.other_titles")} <a href=${addressOf("/posts/nominations")}>${t("nominations.elect")}</a>`;
  const units = () => (places.value ?? [top]).map(({ code, name }) => ({ value: code, label: name }));
  return openForm({
    title: t("posts.appoint_title", { name }),
    submit: t("posts.appoint"),
    fields: (f) => html`
      ${f.select("role", t("posts.post"), roles, { value: role, hint: role ? null : others, onChange: chooseRole })}
      ${f.select("unit", t("posts.unit"), units(), { value: unit.code, onChange: chooseUnit })}
      ${succession?.view(f)}
      <div aria-live="polite">${role ? html`<p class="letter">${describeRights(name, role, unit)}</p>` : nothing}</div>
      ${role && !areasOf(role).length ? nothing : part(address, addressFacts)}`,
    explain: (error) => explainRefusal(error, role),
    save: async (values) => {
      if (!role) return undefined;
      const known = /** @type {Membership["AssignmentRequest"]["role"]} */ (role);
      const body = { id, member_id: member.id, role: known, unit: unit.code, started_on: today() };
      const replaced = await succession?.save(values, () => post("/membership/assignments", { body }));
      if (replaced && isSelf(replaced.member_id)) return leaveFor("/", t("posts.handed_over"));
      return describeOutcome(body, { name, unit, isShared: address.value?.is_shared, replaced });
    },
  });
}

/**
 * The sentences follow the scopes in services/access/posts/scopes.py.
 * @param {string} name
 * @param {string} role
 * @param {Place} unit
 */
function describeRights(name, role, unit) {
  const [areas, words] = [areasOf(role), { name, unit: placeName(unit) }];
  if (!areas.length) return t("posts.rights.none", words);
  if (isLeader(role))
    return t(unit.code === PARTY ? "posts.rights.party_leadership" : "posts.rights.leadership", words);
  const shown = areas.filter((area) => area !== "activities" || !areas.includes("campaigns"));
  const seesContacts = areas.some((area) => ["register", "welcome", "union", "nominations"].includes(area));
  return [
    ...shown.map((area) => t(`posts.rights.${area}`, words)),
    seesContacts ? "" : t("posts.rights.no_contacts", words),
  ].join(" ");
}

/**
 * @param {ApiError} error
 * @param {string | undefined} role
 */
function explainRefusal({ code, errors }, role) {
  if (errors.member_id) return t("posts.refused.not_member");
  return code === "role_taken" && role ? t("posts.refused.taken", { post: postName(role) }) : undefined;
}

/**
 * @param {{id: string, role: string}} assignment
 * @param {{name: string, unit: Place, isShared: boolean | undefined, replaced: Holder | undefined}} about
 */
async function describeOutcome({ id, role }, { name, unit, isShared, replaced }) {
  const words = { name, post: postName(role), unit: placeName(unit) };
  const done = replaced ? t("posts.succeeded", { ...words, other: nameOf(replaced) }) : t("posts.appointed", words);
  if (!areasOf(role).length) return { done };
  const state = await waitForState(id, unit.code);
  const next = isShared && state !== "passkey" ? "shared" : state;
  return { done: `${done} ${t(`posts.next.${next}`)}` };
}

/**
 * Returns what access has made of an appointment, or "waiting" if that takes long.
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
