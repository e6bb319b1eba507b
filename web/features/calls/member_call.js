/**
 * Saves and undoes the call form for a member.
 *
 * If an attempt turns out to be stored and the officer has edited the form since, only the edited parts are sent again.
 * For example, a call and the task "Make coffee" are stored, and the task now reads "Bake buns". The next request voids
 * the first task and records the second, and leaves the call alone.
 */

/** @import { Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Person } from "./cells.js" */
import { today } from "../../texts/formats.js";
import { ValidationError } from "../../ui/errors.js";
import { secondStep } from "../../ui/mutation.js";
import { contactName } from "./cells.js";
import { recordNotes, replaceOffers, STEPS, toMemberCall, voidNotes } from "./notes.js";
import { t } from "./texts/index.js";

/**
 * What the form has stored. `ids` has a record's id by the name of the field that it came from. A voided record keeps
 * its id on the server, so each `version` takes new ids.
 * @typedef {{ids: Record<string, string | undefined>, interests: string[], version: number}} Stored
 */

/** @param {Values} values */
const readParts = (values) => ({
  answer: values.text("answer"),
  title: values.text("title"),
  mentor: /** @type {Membership["Mentor"] | null} */ (values.get("mentor_id") ?? null),
  introduction: values.text("introduction"),
  education: values.text("education"),
});
/** @typedef {Partial<ReturnType<typeof readParts>>} Parts */

/** @type {(before: string[], after: string[]) => {added_interests: string[], removed_interests: string[]}} */
const interestChanges = (before, after) => ({
  added_interests: after.filter((word) => !before.includes(word)),
  removed_interests: before.filter((word) => !after.includes(word)),
});

/** @type {(ids: Stored["ids"]) => Membership["NoteIds"]} */
const toNoteIds = ({ answer, title, mentor }) => ({ call_id: answer, role_id: title, mentorship_id: mentor });

/** @type {(ids: Stored["ids"]) => string[]} */
const toOfferIds = (ids) => STEPS.flatMap((step) => ids[step] ?? []);

/** @type {(notes: object) => boolean} */
const hasContent = (notes) => Object.values(notes).flat().some(Boolean);

/** @type {(person: Person, parts: Parts, ids: Stored["ids"]) => Membership["CallNotes"]} */
function toNotes({ unit }, { answer, title, mentor }, ids) {
  const day = today();
  return {
    call: answer && ids.answer ? toMemberCall(ids.answer, day, answer) : null,
    task: title ? { id: ids.title, unit, title, started_on: day } : null,
    mentorship: mentor ? { id: ids.mentor, unit: mentor.unit, mentor_id: mentor.member_id, started_on: day } : null,
  };
}

/** @type {(person: Person, parts: Parts, ids: Stored["ids"]) => Training["OfferRequest"][]} */
const toOffers = ({ id: member_id }, parts, ids) =>
  STEPS.flatMap((step) => {
    const session_id = parts[step];
    return session_id ? { id: ids[step], member_id, session_id, offered_on: today() } : [];
  });

/**
 * @param {Person} person
 * @param {Values} values
 * @param {MutationResult} [first] The result of the form's attempt that is stored, if any.
 * @returns {Promise<MutationResult>}
 */
export async function saveMemberCall(person, values, first) {
  /** @type {Stored} */
  const stored = first?.stored ?? { ids: {}, interests: person.member?.interests ?? [], version: 0 };
  const { changes } = values.diff(readParts);
  const changedParts = Object.entries(changes);
  const oldIds = Object.fromEntries(changedParts.map(([name]) => [name, stored.ids[name]]));
  const newIds = Object.fromEntries(
    changedParts.map(([name, value]) => [name, value ? values.idFor(`${name} ${stored.version}`) : undefined]),
  );
  const interests = values.get("interests") ?? stored.interests;

  const notes = { ...toNotes(person, changes, newIds), ...interestChanges(stored.interests, interests) };
  const replaces = toNoteIds(oldIds);
  const hasNotes = hasContent(notes) || hasContent(replaces);
  const offers = toOffers(person, changes, newIds);
  // If the first attempt's offers are still to be saved, its own button saves them.
  const hasOffers = offers.length + toOfferIds(oldIds).length > 0 && !first?.isIncomplete;
  if (!first && !hasNotes && !hasOffers) throw new ValidationError({ answer: t("calls.choose_something") });

  /** @param {string[]} names */
  function markStored(names) {
    for (const name of names) if (name in newIds) stored.ids[name] = newIds[name];
    stored.version += 1;
  }
  async function saveOffers() {
    await replaceOffers(person, offers, toOfferIds(oldIds));
    markStored(STEPS);
  }
  const name = contactName(person);
  const undo = () => undoMemberCall(person, stored);
  const done = { successMessage: t("calls.saved", { name }), rowId: person.id, undo, stored };
  if (!hasNotes) {
    if (hasOffers) await saveOffers();
    return done;
  }
  await recordNotes(person, { ...notes, replaces });
  markStored(["answer", "title", "mentor"]);
  stored.interests = interests;
  if (!hasOffers) return done;
  return { ...(await secondStep(saveOffers, { done, stillToDo: t("calls.offers_to_do", { name }) })), stored };
}

/**
 * @param {Person} person
 * @param {Stored} stored
 */
async function undoMemberCall(person, { ids, interests }) {
  const notes = { ...toNoteIds(ids), ...interestChanges(interests, person.member?.interests ?? []) };
  const offerIds = toOfferIds(ids);
  const withdraw = () => replaceOffers(person, [], offerIds);
  if (!hasContent(notes)) return offerIds.length ? withdraw() : undefined;
  await voidNotes(person, notes);
  if (!offerIds.length) return;
  const stillToDo = t("calls.offers_to_undo", { name: contactName(person) });
  return secondStep(withdraw, { done: { successMessage: t("action.undone"), rowId: person.id }, stillToDo });
}
