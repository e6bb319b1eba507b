/** Starts, ends and evaluates the roles that grant no permissions, such as a task, an elected office or being a mentor. */

/** @import { Name } from "../../features/roles/cells.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
import { get, post, put } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { displayName } from "../../features/roles/cells.js";
import { placeName } from "../../features/roles/holders.js";
import { roleName } from "../../features/roles/own_roles.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { pickMember } from "../../ui/pickers.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedRole"]} HeldRole */
/** @typedef {Omit<Membership["RoleRequest"], "started_on">} Start */

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

/** @param {{role: string, title?: string | null}} heldRole */
export const heldRoleTitle = ({ role, title }) => title ?? roleName(role);

/**
 * @param {string} title
 * @param {NamedUnit} unit
 * @param {string} purpose
 */
export const chooseMember = (title, unit, purpose) =>
  pickMember(title, { unit: unit.code, purpose, none: t("roles.nobody_found", { unit: placeName(unit) }) });

/**
 * Starts the role, today unless it says otherwise, and returns the result for a form or `runMutation` to show.
 * @param {Start & {started_on?: string}} heldRole
 * @param {Name} name
 */
export async function startRole(heldRole, name) {
  const { id } = await post("/membership/roles", { body: { id: newId(), started_on: today(), ...heldRole } });
  return {
    successMessage: t("tasks.given", { name: displayName(name), title: heldRoleTitle(heldRole) }),
    undo: () => post("/membership/roles/{role_id}/void", { path: { role_id: id }, body: {} }),
  };
}

/**
 * Starts the role today, and shows the result or the refusal in the toast.
 * @param {Start} heldRole
 * @param {Name} name
 */
export const startRoleAndNotify = (heldRole, name) =>
  runMutation(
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
  await runMutation(async () => {
    const { items } = await get("/membership/roles", { query: { ...seat, own: true, open: true } });
    return items.length ? { successMessage: t("roles.refused.held") } : startRole(seat, member.contact.name);
  });
}

/**
 * What else ending the role leads to, if anything.
 * @param {{role: string, task_id?: string | null}} heldRole
 */
function sideEffectOfEnding({ role, task_id }) {
  if (task_id) return t("tasks.end_reopens");
  return role === "mentor" ? t("mentors.end_keeps") : "";
}

/**
 * @param {{id: string, role: string, title?: string | null, task_id?: string | null}} heldRole
 * @param {Name} name
 */
export function renderEndMenu(heldRole, name) {
  const params = { name: displayName(name), title: heldRoleTitle(heldRole) };
  const message = `${t("tasks.end_about", params)} ${sideEffectOfEnding(heldRole)}`;
  const end = async () => {
    const path = { role_id: heldRole.id };
    await post("/membership/roles/{role_id}/end", { path, body: { ended_on: today() } });
    return { successMessage: t("tasks.ended", params), rowId: heldRole.id };
  };
  const isOffice = heldRole.role === "elected_office" || heldRole.role in programme.roles;
  const title = t(isOffice ? "roles.end_title" : "tasks.end_title");
  const confirmLabel = t(isOffice ? "roles.end_submit" : "tasks.end_submit");
  const ask = () => confirmAndMutate({ title, message, confirmLabel }, end);
  return moreMenu([button(t("roles.end"), ask, { isDestructive: true })], `${params.title}, ${params.name}`);
}

/** @param {HeldRole} heldRole */
export function evaluateRole(heldRole) {
  const { id, grade, experience } = heldRole;
  /** @param {Membership["RoleEvaluationRequest"]} body */
  const save = (body) => put("/membership/roles/{role_id}/evaluation", { path: { role_id: id }, body });
  const grades = GRADES.map((gradeOption) => ({
    value: String(gradeOption),
    label: t(`activities.grade.${gradeOption}`),
  }));
  const text = {
    isOptional: true,
    maxLength: 1000,
    hint: t("tasks.experience_hint"),
    errorMessage: t("tasks.no_contact"),
  };
  return openFormDialog({
    title: t("tasks.evaluate_title", { title: heldRoleTitle(heldRole) }),
    fields: (f) => html`
      ${f.choices("grade", t("tasks.grade"), grades, { value: String(grade) })}
      ${f.textarea("experience", t("tasks.experience"), { ...text, value: experience })}`,
    save: async (values) => {
      // The register accepts only one line of text, so line breaks become spaces.
      await save({ grade: values.number("grade"), experience: values.text("experience").replace(/\s+/g, " ") || null });
      return {
        successMessage: t("tasks.evaluated"),
        rowId: id,
        ...(grade ? { undo: () => save({ grade, experience }) } : {}),
      };
    },
  });
}
