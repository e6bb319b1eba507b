/** `/roles/tasks`: open tasks, who has one, who wants one, and the mentors. */

/** @import { Screen } from "../../types.js" */
/** @import { HeldRole } from "./held_roles.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
/** @import { Task } from "./open_tasks.js" */
import { get } from "../../api/client.js";
import {
  displayName,
  fetchVocabularyChoices,
  labelsOf,
  ROLE_PURPOSES,
  renderDayCell,
  renderPersonLink,
  withUnit,
} from "../../features/roles/cells.js";
import { html, nothing } from "../../ui/html.js";
import { button, tag } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { createResource } from "../../ui/resource.js";
import { evaluateRole, heldRoleTitle, renderEndMenu } from "./held_roles.js";
import { mentorLists } from "./mentors.js";
import { changeTask, chooseHolder, chooseTask, createTask, withdrawTask } from "./open_tasks.js";
import { createListsScreen, createPagedList } from "./sections.js";
import { t } from "./texts/index.js";
import { addWilling, createWillingColumns } from "./willing.js";

const purpose = ROLE_PURPOSES.tasks;

/** @type {Screen} */
export default function tasks(context) {
  const { unit } = context;
  const options = /** @type {const} */ ({ variant: "primary", icon: "plus" });
  const newTaskButton = button(t("tasks.new"), () => createTask(unit), options);
  const addWillingButton = button(t("tasks.add.tasks"), () => addWilling(unit, "tasks", purpose), options);
  return createListsScreen(context, t("tab.tasks"), [
    { name: "open_tasks", open: () => createOpenTasksView(unit), actions: newTaskButton },
    { name: "willing", open: () => createWillingView(unit), actions: addWillingButton },
    { name: "held_tasks", open: () => createHeldTasksView(unit, { isCurrent: true }), actions: newTaskButton },
    { name: "ended_tasks", open: () => createHeldTasksView(unit, { isCurrent: false }), actions: newTaskButton },
    ...mentorLists(unit),
  ]);
}

/** @param {Task} task */
function renderSuitableCell({ member_ids, truncated }) {
  const count = member_ids.length;
  return count ? tag(t(truncated ? "tasks.suit_many" : "tasks.suit", { count }), "success") : null;
}

/** @param {Task} task */
const renderDescription = ({ description }) =>
  description ? html`<small class="detail prose anywhere">${description}</small>` : nothing;

/** @param {Task} task */
function renderTaskButtons(task) {
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: task.title });
  return [
    button(t("tasks.give"), () => chooseHolder(task), options),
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
function createOpenTasksView(unit) {
  const interestChoices = createResource(() => fetchVocabularyChoices("interest"));
  return createPagedList(
    "open_tasks",
    (paging) => get("/membership/open-tasks", { query: { unit: unit.code, ...paging } }),
    [
      {
        label: t("tasks.task"),
        cell: (task) => html`${withUnit(task.title, task.unit, unit)}${renderDescription(task)}`,
      },
      { label: t("tasks.interests"), cell: (task) => labelsOf(task.interests, interestChoices.value) },
      { label: t("tasks.suitable"), cell: renderSuitableCell },
      { cell: renderTaskButtons },
    ],
  );
}

/** @param {NamedUnit} unit */
const createWillingView = (unit) =>
  createPagedList(
    "willing",
    (paging) => get("/membership/willing-members", { query: { unit: unit.code, tasks: true, ...paging }, purpose }),
    createWillingColumns(unit, (member) =>
      button(t("tasks.choose"), () => chooseTask(member, unit), {
        variant: "tertiary",
        ariaContext: displayName(member.name),
      }),
    ),
  );

/** @param {HeldRole} heldRole */
const renderEvaluationCell = ({ grade, experience }) =>
  grade &&
  html`${t("activities.grade_of", { grade })}${experience ? html`<small class="detail anywhere">${experience}</small>` : nothing}`;

/** @param {HeldRole} heldRole */
function renderRoleButtons(heldRole) {
  const name = heldRole.contact?.name;
  const ariaContext = `${heldRoleTitle(heldRole)}, ${displayName(name)}`;
  return [
    button(t("tasks.evaluate"), () => evaluateRole(heldRole), { variant: "tertiary", ariaContext }),
    heldRole.ended_on ? nothing : renderEndMenu(heldRole, name),
  ];
}

/**
 * @param {NamedUnit} unit
 * @param {{isCurrent: boolean}} filter Whether to list the tasks that members hold now, or those that have ended.
 */
const createHeldTasksView = (unit, { isCurrent }) =>
  createPagedList(
    isCurrent ? "held_tasks" : "ended_tasks",
    (paging) =>
      get("/membership/roles", { query: { unit: unit.code, tasks: true, open: isCurrent, ...paging }, purpose }),
    [
      { label: t("roles.who"), cell: (heldTask) => renderPersonLink(heldTask.member_id, heldTask.contact?.name) },
      { label: t("tasks.task"), cell: (heldTask) => withUnit(heldRoleTitle(heldTask), heldTask.unit, unit) },
      {
        label: t(isCurrent ? "tasks.since" : "tasks.ended_on"),
        cell: (heldTask) => renderDayCell(heldTask.ended_on ?? heldTask.started_on),
      },
      { label: t("tasks.evaluation"), cell: renderEvaluationCell },
      { cell: renderRoleButtons },
    ],
  );
