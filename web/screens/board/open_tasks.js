/** Creates, changes and withdraws open tasks, and gives them to members. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Name } from "../../features/roles/cells.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
/** @import { Willing } from "./willing.js" */
import { get, getAll, patch, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { getUnit } from "../../api/session.js";
import { InterestsField } from "../../features/calls/interests.js";
import { displayName, ROLE_PURPOSES } from "../../features/roles/cells.js";
import { diffValues, openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { openPicker, personQuery } from "../../ui/pickers.js";
import { startRoleAndNotify } from "./held_roles.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["OpenTaskResponse"]} Task */
/** @typedef {{title: string, description: string | null, interests: string[]}} Details */
/** @typedef {{id: string, name: Name, about: string | null | undefined}} Hit */

const purpose = ROLE_PURPOSES.tasks;

/** @param {ApiError} error */
const explain = ({ code }) => (code === "role_taken" ? t("tasks.refused.taken") : undefined);

/** @param {string} task_id */
const withdraw = (task_id) => post("/membership/tasks/{task_id}/withdraw", { path: { task_id }, body: {} });

/**
 * @param {string} heading
 * @param {Details} before
 * @param {(details: Details) => Promise<MutationResult | void>} save
 */
function openTaskForm(heading, before, save) {
  const interests = new InterestsField(before.interests);
  const title = { value: before.title, maxLength: 80, hint: t("calls.task_hint"), errorMessage: t("tasks.no_contact") };
  const texts = { hint: t("tasks.description_hint"), errorMessage: t("tasks.no_contact") };
  const description = { value: before.description, maxLength: 1000, rows: 3, ...texts };
  return openFormDialog({
    title: heading,
    fields: (f) => html`
      ${f.input("title", t("tasks.what"), title)}
      ${f.textarea("description", t("tasks.description"), description)}
      ${interests.render(f, { hint: t("tasks.interests_hint"), errorMessage: t("tasks.interests_invalid") })}`,
    formatError: explain,
    save: (values) =>
      save({
        title: values.text("title"),
        description: values.text("description"),
        interests: interests.chosen,
      }),
  });
}

/** @param {NamedUnit} unit */
export function createTask(unit) {
  const id = newId();
  return openTaskForm(t("tasks.new"), { title: "", description: null, interests: [] }, async (details) => {
    await post("/membership/tasks", { body: { id, unit: unit.code, ...details } });
    return { successMessage: t("tasks.created", { title: details.title }), undo: () => withdraw(id) };
  });
}

/** @param {Task} task */
export function changeTask({ id, title, description, interests }) {
  /** @param {Partial<Details>} body */
  const save = (body) => patch("/membership/tasks/{task_id}", { path: { task_id: id }, body });
  return openTaskForm(t("tasks.change_title"), { title, description, interests }, async (details) => {
    const { changes, earlier } = diffValues({ title, description, interests }, details);
    if (!Object.keys(changes).length) return undefined;
    await save(changes);
    return { successMessage: t("tasks.changed"), rowId: id, undo: () => save(earlier) };
  });
}

/** @param {Task} task */
export const withdrawTask = ({ id, title }) =>
  confirmAndMutate(
    {
      title: t("tasks.withdraw_title"),
      message: t("tasks.withdraw_about", { title }),
      confirmLabel: t("tasks.withdraw"),
    },
    async () => {
      await withdraw(id);
      return { successMessage: t("tasks.withdrawn", { title }), rowId: id };
    },
    explain,
  );

/**
 * @param {Task} task
 * @param {string} member_id
 * @param {Name} name
 */
const assign = ({ id, unit, title }, member_id, name) =>
  startRoleAndNotify({ member_id, unit, role: "local", task_id: id, title }, name);

/**
 * Returns the newest members who want a task, those who share an interest with this one first.
 * @param {Task} task
 * @returns {Promise<Hit[]>}
 */
async function fetchSuggestions({ unit, member_ids }) {
  const { items } = await get("/membership/willing-members", { query: { unit, tasks: true, limit: 50 }, purpose });
  const suits = (/** @type {Willing} */ member) => member_ids.includes(member.member_id);
  return items
    .sort((a, b) => Number(suits(b)) - Number(suits(a)))
    .map((member) => ({
      id: member.member_id,
      name: member.name,
      about: t(suits(member) ? "tasks.suits" : "tasks.wants"),
    }));
}

/**
 * Lets the officer choose a member for a task. Until they type, the picker lists suggestions.
 * @param {Task} task
 */
export async function chooseHolder(task) {
  /** @type {(text: string) => Promise<Hit[] | null>} */
  const search = async (text) => {
    if (!text) return fetchSuggestions(task);
    const query = personQuery(text);
    if (!query) return null;
    const { items: members } = await post("/membership/members/search", {
      body: { ...query, unit: task.unit },
      purpose,
    });
    const present = members.filter((member) => !member.left_on);
    return present.map(({ id, contact }) => ({ id, name: contact.name, about: contact.phone ?? contact.email }));
  };
  const hit = await openPicker({
    title: t("tasks.give_title", { title: task.title }),
    label: t("picker.person"),
    none: t("tasks.nobody"),
    search,
    name: ({ name }) => displayName(name),
    description: ({ about }) => about,
  });
  if (hit) await assign(task, hit.id, hit.name);
}

/**
 * Lets the officer choose an open task for a member, among those of the member's unit and the units above it.
 * @param {Willing} member
 * @param {NamedUnit} unitOnScreen
 */
export async function chooseTask(member, unitOnScreen) {
  /** @type {Task[] | undefined} */
  let tasks;
  async function fetchTasks() {
    const { ancestors } = await getUnit(member.unit);
    const all = await getAll("/membership/open-tasks", { query: { unit: unitOnScreen.code } });
    return all.filter((task) => task.unit === member.unit || ancestors.includes(task.unit));
  }
  const task = await openPicker({
    title: t("tasks.choose_title", { name: displayName(member.name) }),
    label: t("tasks.search"),
    none: t("tasks.no_task"),
    search: async (text) => {
      tasks ??= await fetchTasks();
      return tasks.filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()));
    },
    name: ({ title }) => title,
    description: ({ interests }) =>
      interests.some((word) => member.interests.includes(word)) ? t("tasks.suits") : null,
  });
  if (task) await assign(task, member.member_id, member.name);
}
