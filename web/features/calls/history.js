/**
 * What has been recorded about a person whom an officer phones: the latest call, and for a member also the courses
 * offered, a voluntary task and a mentor. The officer can remove each of these, in case it was recorded by mistake.
 */

/** @import { Person } from "./cells.js" */
import { formatDay } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { contactName } from "./cells.js";
import { STEPS, voidAsk, voidNotes, withdrawOffers } from "./notes.js";
import { t } from "./texts/index.js";

/** @typedef {{title: string, day: string, callerName?: string | null, onRemove: () => unknown}} HistoryItem */

/**
 * @param {Person} person
 * @param {string} title
 * @param {string} message What follows from the removal.
 * @param {() => Promise<unknown>} send
 */
function remove(person, title, message, send) {
  return confirmAndMutate({ title, message, confirmLabel: t("calls.remove") }, async () => {
    await send();
    return { successMessage: t("calls.removed", { name: contactName(person), what: title }) };
  });
}

/**
 * @param {Person} person
 * @param {string | undefined} mentorName
 */
export function listHistory(person, mentorName) {
  const { call, member } = person;
  if (member?.left) return [];
  /** @type {HistoryItem[]} */
  const items = [];
  if (call) {
    const { called_on: day, answer } = call;
    const title = t(`calls.answer.${answer}`);
    const send = () => (member ? voidNotes(person, { call_id: call.id }) : voidAsk(call.id));
    const onRemove = () => remove(person, title, t("calls.remove_call"), send);
    items.push({ title, day, callerName: call.caller_name, onRemove });
  }
  for (const step of STEPS) {
    const { offered_on, completed_on } = member?.[step] ?? {};
    if (!offered_on || completed_on) continue;
    const title = t("calls.offer_made", { training: t(`calls.${step}`) });
    const onRemove = () => remove(person, title, t("calls.withdraw_offer"), () => withdrawOffers(person, step));
    items.push({ title, day: offered_on, onRemove });
  }
  const { task, mentorship } = member ?? {};
  if (task) {
    const title = `${t("calls.task")}: ${task.title}`;
    const onRemove = () => remove(person, title, t("calls.remove_task"), () => voidNotes(person, { role_id: task.id }));
    items.push({ title, day: task.started_on, onRemove });
  }
  if (mentorship) {
    const title = mentorName ? `${t("calls.mentor")}: ${mentorName}` : t("calls.has_mentor");
    const send = () => voidNotes(person, { mentorship_id: mentorship.id });
    const onRemove = () => remove(person, title, t("calls.remove_mentor"), send);
    items.push({ title, day: mentorship.started_on, onRemove });
  }
  return items;
}

/**
 * @param {HistoryItem[]} items
 * @param {() => Promise<unknown>} close Closes the person's dialog, which would hide the result.
 */
export function renderHistory(items, close) {
  if (!items.length) return nothing;
  const rows = items.map(({ title, day, callerName, onRemove }) => ({
    title,
    description: [formatDay(day), callerName].filter(Boolean).join(", "),
    trailing: button(t("calls.remove"), () => close().then(onRemove), { variant: "tertiary", ariaContext: title }),
  }));
  return html`<section><h3>${t("calls.so_far")}</h3>${itemList(rows)}</section>`;
}
