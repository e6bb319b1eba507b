/**
 * The dialogs in which an officer creates, changes and withdraws open tasks, and gives them to members.
 *
 * A task is a small voluntary job in a unit, such as making coffee at meetings. It is open while nobody holds it. Giving
 * it to a member starts a role of the kind "local", which refers to the task.
 *
 * A willing member is one who has offered to take a task. Both tasks and members have `interests`, which are keys from
 * the party's list, and a member suits a task if they share one.
 */

/** @import { Content } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Name } from "../../features/roles/cells.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
/** @import { WillingMember } from "./willing.js" */
import { get, getAll, patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { getUnit } from "../../api/session.js";
import { interestsField } from "../../features/calls/interests.js";
import { displayName, ROLE_PURPOSES } from "../../features/roles/cells.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { openPicker, searchRegister } from "../../ui/pickers.js";
import { startRoleAndNotify } from "./held_roles.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["OpenTaskResponse"]} Task */
/** @typedef {{id: string, name: Name, description: string | null | undefined}} MemberOption */

/** The server includes people's names only if a request states its purpose, which is logged. */
const purpose = ROLE_PURPOSES.tasks;

const MAX_SUGGESTIONS = 50;

/** @param {string} task_id */
const postWithdrawal = (task_id) => post("/membership/tasks/{task_id}/withdraw", { path: { task_id }, body: {} });

/** @type {(fields: Fields, task?: Task) => Content} */
function renderTaskFields(fields, task) {
  const descriptionOptions = { value: task?.description, rows: 3, hint: t("tasks.description_hint") };
  const interestsOptions = { hint: t("tasks.interests_hint"), errorMessage: t("tasks.interests_invalid") };
  return html`
    ${fields.input("title", t("tasks.what"), { value: task?.title, hint: t("calls.task_hint") })}
    ${fields.textarea("description", t("tasks.description"), descriptionOptions)}
    ${interestsField(fields, task?.interests ?? [], interestsOptions)}`;
}

/** @param {Values} values */
const detailsOf = (values) => ({
  title: values.text("title"),
  description: values.text("description"),
  interests: values.all("interests"),
});

/**
 * The server adds and removes only the interests in which `changes` differs from `earlierInterests`.
 * @type {(task_id: string, changes: Membership["TaskPatch"], earlierInterests?: string[]) => Promise<unknown>}
 */
async function storeChanges(task_id, changes, earlierInterests) {
  if (!Object.keys(changes).length) return;
  const body = { ...changes, earlier_interests: earlierInterests };
  await patch("/membership/tasks/{task_id}", { path: { task_id }, body });
}

/** @param {Values} values */
const describeCreation = (values) => t("tasks.created", { title: values.text("title") });

/** @param {NamedUnit} unit */
export function createTask(unit) {
  return openFormDialog({
    title: t("tasks.new"),
    limits: limits.TaskRequest,
    fields: (fields) => renderTaskFields(fields),
    save: async (values) => {
      const { id } = values;
      await post("/membership/tasks", { body: { id, unit: unit.code, ...detailsOf(values) } });
      return { successMessage: describeCreation(values), undo: () => postWithdrawal(id) };
    },
    change: async (values) => {
      const { changes, replaced } = values.diff(detailsOf);
      await storeChanges(values.id, changes, replaced.interests);
      return { successMessage: describeCreation(values) };
    },
  });
}

/** @param {Task} task */
export function changeTask(task) {
  return openFormDialog({
    title: t("tasks.change_title"),
    limits: limits.TaskPatch,
    fields: (fields) => renderTaskFields(fields, task),
    change: async (values) => {
      const { changes, earlier, replaced } = values.diff(detailsOf);
      await storeChanges(task.id, changes, replaced.interests);
      if (!Object.keys(earlier).length) return undefined;
      const undo = () => storeChanges(task.id, earlier, earlier.interests && values.all("interests"));
      return { successMessage: t("tasks.changed"), rowId: task.id, undo };
    },
  });
}

/** @param {Task} task */
export function withdrawTask({ id, title }) {
  const question = {
    title: t("tasks.withdraw_title"),
    message: t("tasks.withdraw_about", { title }),
    confirmLabel: t("tasks.withdraw"),
  };
  async function withdraw() {
    await postWithdrawal(id);
    return { successMessage: t("tasks.withdrawn", { title }), rowId: id };
  }
  return confirmAndMutate(question, withdraw);
}

/**
 * @param {Task} task
 * @param {string} member_id
 * @param {Name} name The member's name.
 */
const giveTask = ({ id, unit, title }, member_id, name) =>
  startRoleAndNotify({ member_id, unit, role: "local", task_id: id, title }, name);

/**
 * Returns the willing members who joined most recently. Among them, those who suit the task come first.
 * @param {Task} task Its `member_ids` are the members who suit it.
 * @returns {Promise<MemberOption[]>}
 */
async function fetchSuggestions({ unit, member_ids: suitableIds }) {
  const query = { unit, tasks: true, limit: MAX_SUGGESTIONS };
  const { items: members } = await get("/membership/willing-members", { query, purpose });
  /** @param {WillingMember} member */
  const suits = (member) => suitableIds.includes(member.member_id);
  members.sort((a, b) => Number(suits(b)) - Number(suits(a)));
  return members.map((member) => ({
    id: member.member_id,
    name: member.name,
    description: t(suits(member) ? "tasks.suits" : "tasks.wants"),
  }));
}

/**
 * Searches the unit's current members by name, phone number or e-mail address.
 * @param {string} unit
 * @param {string} text
 * @returns {Promise<MemberOption[] | null>} Null if the text is too short, so that the picker asks for more.
 */
async function searchMembers(unit, text) {
  const people = await searchRegister(text, { unit, purpose });
  if (!people) return null;
  const members = people.filter((person) => !person.left_on); // The search also finds those who have left the party.
  return members.map(({ id, contact }) => ({ id, name: contact.name, description: contact.phone ?? contact.email }));
}

/**
 * Lets the officer choose a member for a task. Until they type, the picker lists suggestions.
 * @param {Task} task
 */
export async function chooseHolder(task) {
  const member = await openPicker({
    title: t("tasks.give_title", { title: task.title }),
    label: t("picker.person"),
    none: t("tasks.nobody"),
    search: (text) => (text ? searchMembers(task.unit, text) : fetchSuggestions(task)),
    name: ({ name }) => displayName(name),
    description: ({ description }) => description,
  });
  if (member) await giveTask(task, member.id, member.name);
}

/**
 * Returns the open tasks that a member can take: those of the member's own unit, and of the units above it up to the
 * one on screen.
 * @param {WillingMember} member
 * @param {NamedUnit} unitOnScreen
 */
async function fetchTasksFor(member, unitOnScreen) {
  const { ancestors } = await getUnit(member.unit);
  const tasks = await getAll("/membership/open-tasks", { query: { unit: unitOnScreen.code } });
  return tasks.filter((task) => task.unit === member.unit || ancestors.includes(task.unit));
}

/**
 * Lets the officer choose an open task for a member.
 * @param {WillingMember} member
 * @param {NamedUnit} unitOnScreen
 */
export async function chooseTask(member, unitOnScreen) {
  /** @type {Task[] | undefined} */
  let tasks;
  /** @param {Task} task */
  const suits = (task) => task.interests.some((interest) => member.interests.includes(interest));
  const chosenTask = await openPicker({
    title: t("tasks.choose_title", { name: displayName(member.name) }),
    label: t("tasks.search"),
    none: t("tasks.no_task"),
    search: async (text) => {
      tasks ??= await fetchTasksFor(member, unitOnScreen);
      return tasks.filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()));
    },
    name: ({ title }) => title,
    description: (task) => (suits(task) ? t("tasks.suits") : null),
  });
  if (chosenTask) await giveTask(chosenTask, member.member_id, member.name);
}
