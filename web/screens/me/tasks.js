/** The tasks that a member holds or can take, and what they may be asked about. */

import { get, post, put } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { switches } from "../../parts/switches.js";
import { t } from "../../texts/app/index.js";
import { formatDay } from "../../texts/formats.js";

export const loadTasks = () => load(() => get("/membership/me/tasks", {}));

/** @param {string} id */
const end = (id) => post("/membership/me/tasks/{assignment_id}/end", { path: { assignment_id: id }, body: {} });

/** @param {Membership["OfferedTask"]} task */
function take({ id, title }) {
  const change = async () => {
    const { held } = await post("/membership/me/tasks", { body: { task_id: id } });
    const own = held.find((each) => each.task_id === id);
    return { done: t("me.task_taken", { title }), ...(own && { undo: () => end(own.id) }) };
  };
  return act(change, ({ status }) => ([404, 409, 422].includes(status) ? t("me.task_gone") : undefined));
}

/** @param {Membership["OwnTask"]} task */
function handBack({ id }) {
  const question = { title: t("me.hand_back_title"), consequence: t("me.hand_back_about"), action: t("me.hand_back") };
  return askAndAct(question, async () => {
    await end(id);
    return { done: t("me.handed_back") };
  });
}

/** @param {Membership["OwnTask"]} task */
const heldRow = (task) => ({
  title: task.title,
  about: t("me.task_since", { unit: task.unit_name, day: formatDay(task.started_on) }),
  end: button(t("me.hand_back"), () => handBack(task), { variant: "tertiary", about: task.title ?? "" }),
});

/** @param {Membership["OfferedTask"]} task */
const openRow = (task) => ({
  title: task.title,
  about: html`${task.unit_name} ${task.is_match ? tag(t("me.task_match"), "success") : nothing}`,
  end: button(t("me.take_task"), () => take(task), { about: task.title }),
});

export function tasksCard() {
  const tasks = loadTasks();
  /** @param {Membership["OwnTasks"]} own */
  const openTasks = ({ open }) => (open.length ? rows(open.map(openRow)) : empty(t("me.no_tasks")));
  return () => {
    const [held, count] = [tasks.value?.held, tasks.value?.open.length];
    return html`
      ${held?.length ? card({ title: t("me.held_tasks", { count: held.length }) }, rows(held.map(heldRow))) : nothing}
      ${card({ title: count ? t("me.open_tasks", { count }) : t("me.tasks") }, part(tasks, openTasks))}`;
  };
}

export function willingnessCard() {
  const willingness = load(() => get("/membership/me/willingness", {}));
  /** @param {Membership["OwnWillingness"]} body */
  const save = (body) => put("/membership/me/willingness", { body });
  /** @param {Membership["OwnWillingness"]} stored */
  const view = (stored) =>
    switches(
      /** @type {const} */ (["tasks", "posts"]).map((name) => ({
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
