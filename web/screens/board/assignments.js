/** Starts, ends and evaluates the roles that give no rights. */

/** @import { Name } from "../../subjects/posts/cells.js" */
/** @import { Place } from "../../subjects/posts/holders.js" */
import { get, post, put } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { moreMenu } from "../../parts/menus.js";
import { act, askAndAct } from "../../parts/notice.js";
import { pickMember } from "../../parts/pickers.js";
import { shown } from "../../subjects/posts/cells.js";
import { placeName } from "../../subjects/posts/holders.js";
import { roleName } from "../../subjects/posts/own_posts.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";

/** @typedef {Membership["ListedAssignment"]} Assignment */
/** @typedef {Omit<Membership["AssignmentRequest"], "started_on">} Start */

const GRADES = /** @type {const} */ ([5, 4, 3, 2, 1]);

/** @param {{role: string, title?: string | null}} assignment */
export const titleOf = ({ role, title }) => title ?? roleName(role);

/**
 * @param {string} title
 * @param {Place} unit
 * @param {string} purpose
 */
export const chooseMember = (title, unit, purpose) =>
  pickMember(title, { unit: unit.code, purpose, none: t("posts.nobody_found", { unit: placeName(unit) }) });

/**
 * @param {Start & {started_on?: string}} assignment
 * @param {Name} name
 */
export async function start(assignment, name) {
  const { id } = await post("/membership/assignments", { body: { id: newId(), started_on: today(), ...assignment } });
  return {
    done: t("tasks.given", { name: shown(name), title: titleOf(assignment) }),
    undo: () => post("/membership/assignments/{assignment_id}/void", { path: { assignment_id: id }, body: {} }),
  };
}

/**
 * @param {Start} assignment
 * @param {Name} name
 */
export const give = (assignment, name) =>
  act(
    () => start(assignment, name),
    ({ code, errors }) => {
      if (errors.member_id) return t("posts.refused.not_member");
      return code === "role_taken" || errors.task_id ? t("tasks.refused.taken") : undefined;
    },
  );

/**
 * Finds a member, and gives them a role that several can have in a unit, but each only once.
 * @param {"mentor"} role
 * @param {Place} unit
 * @param {string} purpose
 */
export async function addTo(role, unit, purpose) {
  const member = await chooseMember(t(`tasks.add.${role}`), unit, purpose);
  if (!member) return;
  const seat = { member_id: member.id, unit: unit.code, role };
  await act(async () => {
    const { items } = await get("/membership/assignments", { query: { ...seat, own: true, open: true } });
    return items.length ? { done: t("posts.refused.held") } : start(seat, member.contact.name);
  });
}

/**
 * @param {{id: string, role: string, title?: string | null, task_id?: string | null}} assignment
 * @param {Name} name
 */
export function endMenu(assignment, name) {
  const words = { name: shown(name), title: titleOf(assignment) };
  const then = assignment.task_id ? t("tasks.end_reopens") : assignment.role === "mentor" ? t("mentors.end_keeps") : "";
  const consequence = `${t("tasks.end_about", words)} ${then}`;
  const end = async () => {
    const path = { assignment_id: assignment.id };
    await post("/membership/assignments/{assignment_id}/end", { path, body: { ended_on: today() } });
    return { done: t("tasks.ended", words), rowId: assignment.id };
  };
  const isPost = assignment.role === "elected_post" || assignment.role in programme.posts;
  const title = t(isPost ? "posts.end_title" : "tasks.end_title");
  const action = t(isPost ? "posts.end_submit" : "tasks.end_submit");
  const ask = () => askAndAct({ title, consequence, action }, end);
  return moreMenu([button(t("posts.end"), ask, { isDestructive: true })], `${words.title}, ${words.name}`);
}

/** @param {Assignment} assignment */
export function evaluate(assignment) {
  const { id, grade, experience } = assignment;
  /** @param {Membership["AssignmentEvaluationRequest"]} body */
  const save = (body) =>
    put("/membership/assignments/{assignment_id}/evaluation", { path: { assignment_id: id }, body });
  const grades = GRADES.map((each) => ({ value: String(each), label: t(`activities.grade.${each}`) }));
  const text = { isOptional: true, maxLength: 1000, hint: t("tasks.experience_hint"), invalid: t("tasks.no_contact") };
  return openForm({
    title: t("tasks.evaluate_title", { title: titleOf(assignment) }),
    fields: (f) => html`
      ${f.choices("grade", t("tasks.grade"), grades, { value: String(grade) })}
      ${f.textarea("experience", t("tasks.experience"), { ...text, value: experience })}`,
    save: async (values) => {
      // The register stores one line.
      await save({ grade: values.number("grade"), experience: values.text("experience").replace(/\s+/g, " ") || null });
      return { done: t("tasks.evaluated"), rowId: id, ...(grade ? { undo: () => save({ grade, experience }) } : {}) };
    },
  });
}
