/** `/roles/tasks`: open tasks, who has one, who wants one, and the mentors. */

/** @import { Screen } from "../../types.js" */
/** @import { HeldRole } from "./held_roles.js" */
/** @import { NamedUnit } from "../../subjects/roles/holders.js" */
/** @import { Task } from "./open_tasks.js" */
import { get } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, tag } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { moreMenu } from "../../parts/menus.js";
import { dayCell, labelsOf, PURPOSES, personLink, readWords, shown, withUnit } from "../../subjects/roles/cells.js";
import { endMenu, evaluate, titleOf } from "./held_roles.js";
import { mentorLists } from "./mentors.js";
import { changeTask, chooseHolder, chooseTask, createTask, withdrawTask } from "./open_tasks.js";
import { listsScreen, pagedList } from "./sections.js";
import { t } from "./texts/index.js";
import { addWilling, willingColumns } from "./willing.js";

const purpose = PURPOSES.tasks;

/** @type {Screen} */
export default function tasks(context) {
  const { unit } = context;
  const look = /** @type {const} */ ({ variant: "primary", icon: "plus" });
  const create = button(t("tasks.new"), () => createTask(unit), look);
  const add = button(t("tasks.add.tasks"), () => addWilling(unit, "tasks", purpose), look);
  return listsScreen(context, t("tab.tasks"), [
    { name: "open_tasks", open: () => openTasks(unit), actions: create },
    { name: "willing", open: () => willing(unit), actions: add },
    { name: "held_tasks", open: () => heldTasks(unit, { isCurrent: true }), actions: create },
    { name: "ended_tasks", open: () => heldTasks(unit, { isCurrent: false }), actions: create },
    ...mentorLists(unit),
  ]);
}

/** @param {Task} task */
function suitableCell({ member_ids, truncated }) {
  const count = member_ids.length;
  return count ? tag(t(truncated ? "tasks.suit_many" : "tasks.suit", { count }), "success") : null;
}

/** @param {Task} task */
const descriptionOf = ({ description }) =>
  description ? html`<small class="detail prose anywhere">${description}</small>` : nothing;

/** @param {Task} task */
function taskButtons(task) {
  const look = /** @type {const} */ ({ variant: "tertiary", about: task.title });
  return [
    button(t("tasks.give"), () => chooseHolder(task), look),
    moreMenu(
      [
        button(t("tasks.change"), () => changeTask(task)),
        button(t("tasks.withdraw"), () => withdrawTask(task), { isDestructive: true }),
      ],
      task.title,
    ),
  ];
}

/** @param {NamedUnit} unit */
function openTasks(unit) {
  const words = load(() => readWords("interest"));
  return pagedList("open_tasks", (paging) => get("/membership/open-tasks", { query: { unit: unit.code, ...paging } }), [
    { label: t("tasks.task"), cell: (task) => html`${withUnit(task.title, task.unit, unit)}${descriptionOf(task)}` },
    { label: t("tasks.interests"), cell: (task) => labelsOf(task.interests, words.value) },
    { label: t("tasks.suitable"), cell: suitableCell },
    { cell: taskButtons },
  ]);
}

/** @param {NamedUnit} unit */
const willing = (unit) =>
  pagedList(
    "willing",
    (paging) => get("/membership/willing-members", { query: { unit: unit.code, tasks: true, ...paging }, purpose }),
    willingColumns(unit, (member) =>
      button(t("tasks.choose"), () => chooseTask(member, unit), { variant: "tertiary", about: shown(member.name) }),
    ),
  );

/** @param {HeldRole} heldRole */
const evaluationCell = ({ grade, experience }) =>
  grade &&
  html`${t("activities.grade_of", { grade })}${experience ? html`<small class="detail anywhere">${experience}</small>` : nothing}`;

/** @param {HeldRole} heldRole */
function roleButtons(heldRole) {
  const name = heldRole.contact?.name;
  const about = `${titleOf(heldRole)}, ${shown(name)}`;
  return [
    button(t("tasks.evaluate"), () => evaluate(heldRole), { variant: "tertiary", about }),
    heldRole.ended_on ? nothing : endMenu(heldRole, name),
  ];
}

/**
 * @param {NamedUnit} unit
 * @param {{isCurrent: boolean}} filter Whether to list the tasks that members hold now, or those that have ended.
 */
const heldTasks = (unit, { isCurrent }) =>
  pagedList(
    isCurrent ? "held_tasks" : "ended_tasks",
    (paging) =>
      get("/membership/roles", { query: { unit: unit.code, tasks: true, open: isCurrent, ...paging }, purpose }),
    [
      { label: t("roles.who"), cell: (heldTask) => personLink(heldTask.member_id, heldTask.contact?.name) },
      { label: t("tasks.task"), cell: (heldTask) => withUnit(titleOf(heldTask), heldTask.unit, unit) },
      {
        label: t(isCurrent ? "tasks.since" : "tasks.ended_on"),
        cell: (heldTask) => dayCell(heldTask.ended_on ?? heldTask.started_on),
      },
      { label: t("tasks.evaluation"), cell: evaluationCell },
      { cell: roleButtons },
    ],
  );
