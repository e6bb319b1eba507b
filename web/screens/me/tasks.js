/** The tasks that a member holds or can take, and what they may be asked about. */

import { get, post, put } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { switches } from "../../parts/switches.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { askLine } from "../../subjects/members/contacts.js";
import { formatDay } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { guideLinks } from "./guides.js";
import { nominate } from "./nominate.js";
import { t } from "./texts/index.js";

export const loadTasks = () => load(() => get("/membership/me/tasks", {}));

/** @param {string} id */
const endTask = (id) => post("/membership/me/tasks/{role_id}/end", { path: { role_id: id }, body: {} });

/** @param {Membership["OfferedTask"]} task */
function take({ id, title }) {
  const change = async () => {
    const { held } = await post("/membership/me/tasks", { body: { task_id: id } });
    const own = held.find((heldTask) => heldTask.task_id === id);
    const done = t("me.task_taken", { title });
    return own ? { done, undo: () => endTask(own.id) } : { done };
  };
  return act(change, ({ code, errors }) =>
    code === "not_found" || code === "role_taken" || errors.task_id ? t("me.task_gone") : undefined,
  );
}

/** @param {Membership["OwnTask"]} task */
function handBack({ id }) {
  const question = { title: t("me.hand_back_title"), consequence: t("me.hand_back_about"), action: t("me.hand_back") };
  return askAndAct(question, async () => {
    await endTask(id);
    return { done: t("me.handed_back") };
  });
}

/** Reads the tasks, and the contact address of each of their units. */
async function readWithAddresses() {
  const tasks = await get("/membership/me/tasks", {});
  const units = Object.keys(tasks.officers);
  const addresses = await Promise.all(units.map(readContactAddress));
  return { ...tasks, addresses: new Map(units.map((unit, index) => [unit, addresses[index]?.email])) };
}

/** @typedef {Awaited<ReturnType<typeof readWithAddresses>>} Tasks */

/** @type {(task: {unit: string, description: string | null}, tasks: Tasks) => unknown} */
const details = ({ unit, description }, { officers, addresses }) => html`
  ${description ? html`<span class="prose anywhere">${description}</span>` : nothing}
  ${askLine(officers[unit] ?? [], addresses.get(unit))}`;

/** @param {Tasks} tasks */
const heldRows = (tasks) =>
  tasks.held.map((task) => ({
    title: task.title,
    about: html`${t("me.task_since", { unit: task.unit_name, day: formatDay(task.started_on) })}${details(task, tasks)}`,
    end: button(t("me.hand_back"), () => handBack(task), { variant: "tertiary", about: task.title ?? "" }),
  }));

/** @param {Tasks} tasks */
const openRows = (tasks) =>
  tasks.open.map((task) => ({
    title: task.title,
    about: html`${task.unit_name} ${task.is_match ? tag(t("me.task_match"), "success") : nothing}${details(task, tasks)}`,
    end: button(t("me.take_task"), () => take(task), { about: task.title }),
  }));

export function tasksCard() {
  const tasks = load(readWithAddresses);
  const guides = guideLinks();
  /** @param {Tasks} own */
  function view(own) {
    const held = heldRows(own);
    const open = openRows(own);
    const none = html`<p class="soft">${t("me.no_tasks")} <a href="/me/details">${t("me.offer_help")}</a></p>`;
    return html`<div class="stack own-tasks">
      ${held.length ? html`<h3>${t("me.held_tasks", { count: held.length })}</h3>${rows(held)}` : nothing}${guides(own.roles)}
      ${open.length ? html`<h3>${t("me.open_tasks", { count: open.length })}</h3>${rows(open)}` : none}</div>`;
  }
  const all = programme.guides.length ? button(t("me.all_guides"), "/guides") : nothing;
  const buttons = () => html`<div class="buttons">${button(t("nominate.action"), nominate)}${all}</div>`;
  return () => card({ title: t("me.tasks") }, html`${part(tasks, view)}${buttons()}`);
}

export function willingnessCard() {
  const willingness = load(() => get("/membership/me/willingness", {}));
  /** @param {Membership["OwnWillingness"]} body */
  const save = (body) => put("/membership/me/willingness", { body });
  /** @param {Membership["OwnWillingness"]} stored */
  const view = (stored) =>
    switches(
      /** @type {const} */ (["tasks", "offices"]).map((name) => ({
        id: `willing-${name}`,
        label: t(`me.willing.${name}`),
        about: t(`me.willing_about.${name}`),
        isOn: stored[name],
        onChange: () =>
          act(async () => {
            await save({ ...stored, [name]: !stored[name] });
            return { done: t("me.choice_saved"), undo: () => save(stored) };
          }),
      })),
    );
  return () => card({ title: t("me.willingness") }, part(willingness, view));
}
