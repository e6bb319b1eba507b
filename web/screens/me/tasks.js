/** The tasks that a member holds or can take, and the switches that say whether they are willing to take on more. */

import { get, patch, post } from "../../api/client.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { renderContactLine } from "../../features/members/contacts.js";
import { formatDay } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, itemList, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { switches } from "../../ui/switches.js";
import { createGuideLinksView } from "./guides.js";
import { nominate } from "./nominate.js";
import { t } from "./texts/index.js";

export const loadTasks = () => createResource(() => get("/membership/me/tasks", {}));

/** @param {string} role_id */
const endTask = (role_id) => post("/membership/me/tasks/{role_id}/end", { path: { role_id }, body: {} });

/** @param {Membership["OfferedTask"]} task */
function take({ id, title }) {
  const change = async () => {
    const { held } = await post("/membership/me/tasks", { body: { task_id: id } });
    const taken = held.find((heldTask) => heldTask.task_id === id);
    const successMessage = t("me.task_taken", { title });
    return taken ? { successMessage, undo: () => endTask(taken.id) } : { successMessage };
  };
  return runMutation(change, ({ code, errors }) =>
    code === "not_found" || code === "role_taken" || errors.task_id ? t("me.task_gone") : undefined,
  );
}

/** @param {Membership["OwnTask"]} task */
function handBack({ id }) {
  const question = {
    title: t("me.hand_back_title"),
    message: t("me.hand_back_about"),
    confirmLabel: t("me.hand_back"),
  };
  return confirmAndMutate(question, async () => {
    await endTask(id);
    return { successMessage: t("me.handed_back") };
  });
}

/** Reads the tasks, and the contact address of each of their units. */
async function fetchWithAddresses() {
  const tasks = await get("/membership/me/tasks", {});
  const units = Object.keys(tasks.officers);
  const addresses = await Promise.all(units.map(fetchContactAddress));
  return { ...tasks, addresses: new Map(units.map((unit, index) => [unit, addresses[index]?.email])) };
}

/** @typedef {Awaited<ReturnType<typeof fetchWithAddresses>>} Tasks */

/** @type {(task: {unit: string, description: string | null}, tasks: Tasks) => unknown} */
const renderDetails = ({ unit, description }, { officers, addresses }) => html`
  ${description ? html`<span class="prose anywhere">${description}</span>` : nothing}
  ${renderContactLine(officers[unit] ?? [], addresses.get(unit))}`;

/** @param {Tasks} tasks */
const heldRows = (tasks) =>
  tasks.held.map((task) => ({
    title: task.title,
    description: html`${t("me.task_since", { unit: task.unit_name, day: formatDay(task.started_on) })}${renderDetails(task, tasks)}`,
    trailing: button(t("me.hand_back"), () => handBack(task), { variant: "tertiary", ariaContext: task.title ?? "" }),
  }));

/** @param {Tasks} tasks */
const openRows = (tasks) =>
  tasks.open.map((task) => ({
    title: task.title,
    description: html`${task.unit_name} ${task.is_match ? tag(t("me.task_match"), "success") : nothing}${renderDetails(task, tasks)}`,
    trailing: button(t("me.take_task"), () => take(task), { ariaContext: task.title }),
  }));

export function createTasksCard() {
  const tasks = createResource(fetchWithAddresses);
  const renderGuides = createGuideLinksView();
  /** @param {Tasks} loaded */
  function renderTasks(loaded) {
    const held = heldRows(loaded);
    const open = openRows(loaded);
    const none = html`<p class="soft">${t("me.no_tasks")} <a href="/me/details">${t("me.offer_help")}</a></p>`;
    return html`<div class="stack own-tasks">
      ${held.length ? html`<h3>${t("me.held_tasks", { count: held.length })}</h3>${itemList(held)}` : nothing}${renderGuides(loaded.roles)}
      ${open.length ? html`<h3>${t("me.open_tasks", { count: open.length })}</h3>${itemList(open)}` : none}</div>`;
  }
  const guidesButton = programme.guides.length ? button(t("me.all_guides"), "/guides") : nothing;
  const renderButtons = () => html`<div class="buttons">${button(t("nominate.action"), nominate)}${guidesButton}</div>`;
  return () => card({ title: t("me.tasks") }, html`${renderResource(tasks, renderTasks)}${renderButtons()}`);
}

export function createWillingnessCard() {
  const willingness = createResource(() => get("/membership/me/willingness", {}));
  /** @param {Membership["OwnWillingnessPatch"]} body */
  const save = (body) => patch("/membership/me/willingness", { body });
  /** @param {Membership["OwnWillingness"]} stored */
  const renderSwitches = (stored) =>
    switches(
      /** @type {const} */ (["tasks", "offices"]).map((name) => ({
        id: `willing-${name}`,
        label: t(`me.willing.${name}`),
        description: t(`me.willing_about.${name}`),
        isOn: stored[name],
        onChange: () =>
          runMutation(async () => {
            await save({ [name]: !stored[name] });
            // Switching back is no undo: it is stored as a new answer, under the present privacy notice.
            return { successMessage: t("me.choice_saved") };
          }),
      })),
    );
  return () => card({ title: t("me.willingness") }, renderResource(willingness, renderSwitches));
}
