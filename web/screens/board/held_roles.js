/** Starts, ends and evaluates the roles that grant no permissions, such as a task, an elected office or being a mentor. */

/** @import { Name } from "../../subjects/roles/cells.js" */
/** @import { NamedUnit } from "../../subjects/roles/holders.js" */
import { get, post, put } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { moreMenu } from "../../parts/menus.js";
import { act, askAndAct } from "../../parts/notice.js";
import { pickMember } from "../../parts/pickers.js";
import { shown } from "../../subjects/roles/cells.js";
import { placeName } from "../../subjects/roles/holders.js";
import { roleName } from "../../subjects/roles/own_roles.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedRole"]} HeldRole */
/** @typedef {Omit<Membership["RoleRequest"], "started_on">} Start */

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

/** @param {{role: string, title?: string | null}} heldRole */
export const titleOf = ({ role, title }) => title ?? roleName(role);

/**
 * @param {string} title
 * @param {NamedUnit} unit
 * @param {string} purpose
 */
export const chooseMember = (title, unit, purpose) =>
  pickMember(title, { unit: unit.code, purpose, none: t("roles.nobody_found", { unit: placeName(unit) }) });

/**
 * Starts the role, today unless it says otherwise, and returns the outcome for a form or `act` to show.
 * @param {Start & {started_on?: string}} heldRole
 * @param {Name} name
 */
export async function startRole(heldRole, name) {
  const { id } = await post("/membership/roles", { body: { id: newId(), started_on: today(), ...heldRole } });
  return {
    done: t("tasks.given", { name: shown(name), title: titleOf(heldRole) }),
    undo: () => post("/membership/roles/{role_id}/void", { path: { role_id: id }, body: {} }),
  };
}

/**
 * Starts the role today, and shows the outcome or the refusal in the notice.
 * @param {Start} heldRole
 * @param {Name} name
 */
export const startRoleAndNotify = (heldRole, name) =>
  act(
    () => startRole(heldRole, name),
    ({ code, errors }) => {
      if (errors.member_id) return t("roles.refused.not_member");
      return code === "role_taken" || errors.task_id ? t("tasks.refused.taken") : undefined;
    },
  );

/**
 * Finds a member, and gives them a role that several can have in a unit, but each only once.
 * @param {"mentor"} role
 * @param {NamedUnit} unit
 * @param {string} purpose
 */
export async function addHolder(role, unit, purpose) {
  const member = await chooseMember(t(`tasks.add.${role}`), unit, purpose);
  if (!member) return;
  const seat = { member_id: member.id, unit: unit.code, role };
  await act(async () => {
    const { items } = await get("/membership/roles", { query: { ...seat, own: true, open: true } });
    return items.length ? { done: t("roles.refused.held") } : startRole(seat, member.contact.name);
  });
}

/** What else ending the role leads to, if anything. @param {{role: string, task_id?: string | null}} heldRole */
function sideEffectOfEnding({ role, task_id }) {
  if (task_id) return t("tasks.end_reopens");
  return role === "mentor" ? t("mentors.end_keeps") : "";
}

/**
 * @param {{id: string, role: string, title?: string | null, task_id?: string | null}} heldRole
 * @param {Name} name
 */
export function endMenu(heldRole, name) {
  const words = { name: shown(name), title: titleOf(heldRole) };
  const consequence = `${t("tasks.end_about", words)} ${sideEffectOfEnding(heldRole)}`;
  const end = async () => {
    const path = { role_id: heldRole.id };
    await post("/membership/roles/{role_id}/end", { path, body: { ended_on: today() } });
    return { done: t("tasks.ended", words), rowId: heldRole.id };
  };
  const isOffice = heldRole.role === "elected_office" || heldRole.role in programme.roles;
  const title = t(isOffice ? "roles.end_title" : "tasks.end_title");
  const action = t(isOffice ? "roles.end_submit" : "tasks.end_submit");
  const ask = () => askAndAct({ title, consequence, action }, end);
  return moreMenu([button(t("roles.end"), ask, { isDestructive: true })], `${words.title}, ${words.name}`);
}

/** @param {HeldRole} heldRole */
export function evaluate(heldRole) {
  const { id, grade, experience } = heldRole;
  /** @param {Membership["RoleEvaluationRequest"]} body */
  const save = (body) => put("/membership/roles/{role_id}/evaluation", { path: { role_id: id }, body });
  const grades = GRADES.map((gradeOption) => ({
    value: String(gradeOption),
    label: t(`activities.grade.${gradeOption}`),
  }));
  const text = { isOptional: true, maxLength: 1000, hint: t("tasks.experience_hint"), invalid: t("tasks.no_contact") };
  return openForm({
    title: t("tasks.evaluate_title", { title: titleOf(heldRole) }),
    fields: (f) => html`
      ${f.choices("grade", t("tasks.grade"), grades, { value: String(grade) })}
      ${f.textarea("experience", t("tasks.experience"), { ...text, value: experience })}`,
    save: async (values) => {
      // The register accepts only one line of text, so line breaks become spaces.
      await save({ grade: values.number("grade"), experience: values.text("experience").replace(/\s+/g, " ") || null });
      return { done: t("tasks.evaluated"), rowId: id, ...(grade ? { undo: () => save({ grade, experience }) } : {}) };
    },
  });
}
