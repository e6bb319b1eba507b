/**
 * What has been recorded about a person whom an officer phones: the latest call, and for a member also the courses
 * offered, a voluntary task and a mentor. The officer can remove each of these, in case it was recorded by mistake.
 *
 * A removed record keeps its id, so an undo records the same again under a new id.
 */

/** @import { Person } from "./cells.js" */
/** @import { Step } from "./notes.js" */
import { newId } from "../../api/requests.js";
import { formatDay } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, itemList } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { contactName } from "./cells.js";
import { recordAsk, recordNotes, STEPS, toAsk, toMemberCall, voidAsk, voidNotes, withdrawOffers } from "./notes.js";
import { t } from "./texts/index.js";

/** @typedef {{title: string, day: string, callerName?: string | null, onRemove: () => unknown}} HistoryItem */

/** @type {(person: Person, what: string) => string} */
const removedMessage = (person, what) => t("calls.removed", { name: contactName(person), what });

/**
 * @param {Person} person
 * @param {string} title
 * @param {Membership["NoteIds"]} ids
 * @param {(id: string) => Membership["CallNotes"]} toNotes
 */
function removeNote(person, title, ids, toNotes) {
  return runMutation(async () => {
    await voidNotes(person, ids);
    return { successMessage: removedMessage(person, title), undo: () => recordNotes(person, toNotes(newId())) };
  });
}

/**
 * @param {Person} person
 * @param {string} title
 * @param {Membership["LatestCall"]} call
 * @param {string} officerId
 */
function removeAsk(person, title, { id, called_on, answer }, officerId) {
  return runMutation(async () => {
    await voidAsk(id);
    const undo = () => recordAsk(person, toAsk(newId(), called_on, answer, officerId));
    return { successMessage: removedMessage(person, title), undo };
  });
}

/**
 * @param {Person} person
 * @param {string} title
 * @param {Step} step
 */
function removeOffers(person, title, step) {
  const question = { title, message: t("calls.withdraw_offer"), confirmLabel: t("calls.remove") };
  return confirmAndMutate(question, async () => {
    await withdrawOffers(person, step);
    return { successMessage: removedMessage(person, title) };
  });
}

/**
 * @param {Person} person
 * @param {string} officerId The member id of the signed-in officer.
 * @param {string | undefined} mentorName
 */
export function listHistory(person, officerId, mentorName) {
  const { call, member } = person;
  if (member?.left) return [];
  /** @type {HistoryItem[]} */
  const items = [];
  if (call) {
    const { called_on: day, answer } = call;
    const title = t(`calls.answer.${answer}`);
    const onRemove = () =>
      member
        ? removeNote(person, title, { call_id: call.id }, (id) => ({ call: toMemberCall(id, day, answer) }))
        : removeAsk(person, title, call, officerId);
    items.push({ title, day, callerName: call.caller_name, onRemove });
  }
  for (const step of STEPS) {
    const { offered_on, completed_on } = member?.[step] ?? {};
    if (!offered_on || completed_on) continue;
    const title = t("calls.offer_made", { training: t(`calls.${step}`) });
    items.push({ title, day: offered_on, onRemove: () => removeOffers(person, title, step) });
  }
  const { task, mentorship } = member ?? {};
  if (task) {
    const title = `${t("calls.task")}: ${task.title}`;
    const toNotes = (/** @type {string} */ id) => ({ task: { ...task, title: task.title ?? "", id } });
    items.push({
      title,
      day: task.started_on,
      onRemove: () => removeNote(person, title, { role_id: task.id }, toNotes),
    });
  }
  if (mentorship) {
    const title = mentorName ? `${t("calls.mentor")}: ${mentorName}` : t("calls.has_mentor");
    const toNotes = (/** @type {string} */ id) => ({ mentorship: { ...mentorship, id } });
    const onRemove = () => removeNote(person, title, { mentorship_id: mentorship.id }, toNotes);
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
