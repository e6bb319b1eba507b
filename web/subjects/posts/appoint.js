/** Appoints a member to a post. Access then sends the invitation by itself. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Place, Post } from "./holders.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { getUnit, PARTY } from "../../api/session.js";
import { redraw } from "../../parts/drawing.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { loadOnce, part } from "../../parts/loading.js";
import { pickMember } from "../../parts/pickers.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { addressFacts, readAddress } from "./address.js";
import { POSTS, PURPOSE, placeName, postName, readStates } from "./holders.js";

const WAIT_MS = 2500;
const PAUSE_MS = 250;

/**
 * Finds a member of a unit, and opens the form. `role` is a vacant post there.
 * @param {Place} unit
 * @param {Post} [role]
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
 * @param {Post | undefined} role
 */
export function openAppointment(member, top, role) {
  const [id, name] = [newId(), member.contact.name ?? t("posts.hidden_name")];
  const address = readAddress(member.id);
  const places = loadOnce(() => readPlaces(top, member.unit));
  let unit = top;
  /** @param {string} value */
  const chooseRole = (value) => {
    role = POSTS.find((each) => each === value);
    redraw();
  };
  /** @param {string} code */
  const chooseUnit = (code) => {
    unit = places.value?.find((each) => each.code === code) ?? top;
    redraw();
  };
  const roles = [{ value: "", label: "–" }, ...POSTS.map((value) => ({ value, label: t(`role.${value}`) }))];
  const units = () => (places.value ?? [top]).map(({ code, name }) => ({ value: code, label: name }));
  return openForm({
    title: t("posts.appoint_title", { name }),
    submit: t("posts.appoint"),
    fields: (f) => html`
      ${f.select("role", t("posts.post"), roles, { value: role, onChange: chooseRole })}
      ${f.select("unit", t("posts.unit"), units(), { value: unit.code, onChange: chooseUnit })}
      <div aria-live="polite">${role ? html`<p class="letter">${describeRights(name, role, unit)}</p>` : nothing}</div>
      ${part(address, addressFacts)}`,
    explain: (error) => explainRefusal(error, role),
    save: async () => role && save({ id, member_id: member.id, role }, name, unit),
  });
}

/**
 * The sentences follow the scopes in services/access/posts/scopes.py.
 * @param {string} name
 * @param {Post} role
 * @param {Place} unit
 */
function describeRights(name, role, unit) {
  const key = role === "chair" && unit.code === PARTY ? "party_chair" : role;
  return t(`posts.rights.${key}`, { name, unit: placeName(unit) });
}

/**
 * @param {ApiError} error
 * @param {Post | undefined} role
 */
function explainRefusal({ status, errors }, role) {
  if (errors.member_id) return t(status === 409 ? "posts.address.shared" : "posts.refused.not_member");
  if (status === 409) return t(role === "welcome_officer" ? "posts.refused.taken" : "posts.refused.held");
  return undefined;
}

/**
 * @param {{id: string, member_id: string, role: Post}} assignment
 * @param {string} name
 * @param {Place} unit
 */
async function save(assignment, name, unit) {
  await post("/membership/assignments", { body: { ...assignment, unit: unit.code, started_on: today() } });
  const state = await waitForState(assignment.id, unit.code);
  const words = { name, post: postName(assignment.role), unit: placeName(unit) };
  return { done: `${t("posts.appointed", words)} ${t(`posts.next.${state}`)}` };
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
