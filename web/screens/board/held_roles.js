/**
 * The actions with which an officer starts, ends and evaluates a member's role in a unit. The field `role` says what
 * kind of role it is:
 *
 * - "local": a task, which is a small voluntary job such as making coffee. It has a `title`, and a `task_id` if it was
 *   first advertised as an open task.
 * - "mentor": a member who is available to guide new members. Each such pairing is a mentorship, and is stored separately.
 * - "elected_office": a position such as auditor or councillor, which is named by its `title`.
 * - A key of `programme.roles`, the roles in the organisation's configuration, such as "treasurer".
 *
 * A role that grants permissions also involves signing in, so `features/roles/appoint.js` starts it and `changes.js`
 * ends it. This module is for all other roles.
 */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Values } from "../../ui/fields.js" */
/** @import { Name } from "../../features/roles/cells.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
import { get, patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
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
/** @typedef {Omit<Membership["RoleRequest"], "started_on">} NewRole */

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

/** @param {{role: string, title?: string | null}} heldRole */
export const heldRoleTitle = ({ role, title }) => title ?? roleName(role);

/**
 * Lets the user search for a member of the unit.
 * @param {string} title The dialog's title.
 * @param {NamedUnit} unit
 * @param {string} purpose The reason for reading members' names, which the server logs.
 */
export const chooseMember = (title, unit, purpose) =>
  pickMember(title, { unit: unit.code, purpose, none: t("roles.nobody_found", { unit: placeName(unit) }) });

/**
 * Starts a role, and returns the toast for a form or `runMutation` to show.
 * @param {NewRole & {started_on?: string}} newRole It starts today, unless it has `started_on`.
 * @param {Name} name The member's name.
 */
export async function startRole(newRole, name) {
  const { id } = await post("/membership/roles", { body: { id: newId(), started_on: today(), ...newRole } });
  return {
    successMessage: t("tasks.given", { name: displayName(name), title: heldRoleTitle(newRole) }),
    undo: () => post("/membership/roles/{role_id}/void", { path: { role_id: id }, body: {} }),
  };
}

/**
 * Returns the message for a refusal to give somebody a task, or undefined to use the general one.
 * @param {ApiError} error
 */
function formatRefusal({ code, errors }) {
  if (errors.member_id) return t("roles.refused.not_member");
  if (code === "role_taken" || errors.task_id) return t("tasks.refused.taken");
  return undefined;
}

/**
 * Starts a role today, and shows the result or the refusal in a toast.
 * @param {NewRole} newRole
 * @param {Name} name The member's name.
 */
export const startRoleAndNotify = (newRole, name) => runMutation(() => startRole(newRole, name), formatRefusal);

/**
 * Lets the user choose a member, and makes that member a mentor in the unit.
 * @param {NamedUnit} unit
 * @param {string} purpose As for `chooseMember`.
 */
export async function addMentor(unit, purpose) {
  const member = await chooseMember(t("tasks.add.mentor"), unit, purpose);
  if (!member) return;
  const newRole = /** @type {const} */ ({ member_id: member.id, unit: unit.code, role: "mentor" });
  await runMutation(async () => {
    // `own` leaves out the units below this one, and `open` leaves out the roles that have ended.
    const { items } = await get("/membership/roles", { query: { ...newRole, own: true, open: true } });
    const isMentorAlready = items.length > 0;
    // The user has what they wanted, so this is not shown as an error.
    if (isMentorAlready) return { successMessage: t("roles.refused.held"), isIncomplete: true };
    return startRole(newRole, member.contact.name);
  });
}

/**
 * Returns a sentence about what else follows from ending the role, or "".
 * @param {{role: string, task_id?: string | null}} heldRole
 */
function describeConsequence({ role, task_id }) {
  if (task_id) return t("tasks.end_reopens"); // The task is advertised again.
  if (role === "mentor") return t("mentors.end_keeps"); // The mentor's current mentorships go on.
  return "";
}

/**
 * Renders a row's menu, whose only item ends the role today.
 * @param {{id: string, role: string, title?: string | null, task_id?: string | null}} heldRole
 * @param {Name} name The holder's name.
 */
export function renderEndMenu(heldRole, name) {
  const params = { name: displayName(name), title: heldRoleTitle(heldRole) };
  // The dialog calls a voluntary role a task, and any other a role.
  const isVoluntary = heldRole.role !== "elected_office" && !(heldRole.role in programme.roles);
  const question = {
    title: t(isVoluntary ? "tasks.end_title" : "roles.end_title"),
    message: `${t("tasks.end_about", params)} ${describeConsequence(heldRole)}`,
    confirmLabel: t(isVoluntary ? "tasks.end_submit" : "roles.end_submit"),
  };
  async function endRole() {
    await post("/membership/roles/{role_id}/end", { path: { role_id: heldRole.id }, body: { ended_on: today() } });
    return { successMessage: t("tasks.ended", params), rowId: heldRole.id };
  }
  const endButton = button(t("roles.end"), () => confirmAndMutate(question, endRole), { isDestructive: true });
  return moreMenu([endButton], `${params.title}, ${params.name}`);
}

/** @param {Values} values */
const evaluationOf = (values) => ({
  grade: values.number("grade"),
  // The server accepts only one line of text, so line breaks become spaces.
  experience: values.text("experience").replace(/\s+/g, " ") || null,
});

/**
 * Opens the form that records how a role went, as a `grade` from 1 to 5 and an `experience` in words.
 * @param {HeldRole} heldRole
 */
export function evaluateRole(heldRole) {
  const { id, grade: oldGrade, experience: oldExperience } = heldRole;
  /** @param {Membership["RoleEvaluationRequest"]} body */
  const store = (body) => patch("/membership/roles/{role_id}/evaluation", { path: { role_id: id }, body });
  const gradeChoices = GRADES.map((grade) => ({ value: String(grade), label: t(`activities.grade.${grade}`) }));
  const experienceOptions = {
    value: oldExperience,
    isOptional: true,
    hint: t("tasks.experience_hint"),
  };
  return openFormDialog({
    title: t("tasks.evaluate_title", { title: heldRoleTitle(heldRole) }),
    limits: limits.RoleEvaluationRequest,
    fields: (fields) => html`
      ${fields.choices("grade", t("tasks.grade"), gradeChoices, { value: String(oldGrade) })}
      ${fields.textarea("experience", t("tasks.experience"), experienceOptions)}`,
    change: async (values) => {
      const { changes, earlier } = values.diff(evaluationOf);
      await store(changes);
      const toast = { successMessage: t("tasks.evaluated"), rowId: id };
      // An evaluation can be replaced but not removed, so the first one cannot be undone.
      return oldGrade ? { ...toast, undo: () => store(earlier) } : toast;
    },
  });
}
