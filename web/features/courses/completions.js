/** A session's participants, and the form that records who completed it. */

/** @import { Fields } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Session } from "./session_form.js" */
import { get, getAll, lookUp, post } from "../../api/client.js";
import { limits } from "../../api/limits/training.js";
import { newId } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { dayOf, today } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { openPicker } from "../../ui/pickers.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { cancelSession } from "./cancellation.js";
import { COURSE_PURPOSES, withNames } from "./names.js";
import { whenOf } from "./words.js";

/**
 * A member of the user's units has a `name`. A member of another unit has a `guestName` instead, so that screens know
 * not to link to them or withdraw them. With neither, only the enrolment's `number` is shown.
 * @typedef {Training["ListedEnrolment"] & {name: string | undefined, guestName?: string | undefined}} Participant
 */

/** The server logs this as the reason for reading the names. */
const purpose = COURSE_PURPOSES.participants;

/** @param {Participant} participant */
export const participantName = ({ name, guestName, number }) => name ?? guestName ?? t("courses.unnamed", { number });

/** @param {Participant} participant */
export const participantChoice = (participant) => ({
  value: participant.member_id ?? "",
  label: participantName(participant),
});

/** @param {string} session_id */
export async function fetchEnrolments(session_id) {
  const all = await getAll("/training/sessions/{session_id}/enrolments", { path: { session_id } });
  return all.filter(({ state }) => state !== "withdrawn");
}

/**
 * Returns those who have a seat or wait for one.
 * @type {(session_id: string) => Promise<Participant[]>}
 */
export async function fetchSessionParticipants(session_id) {
  const rows = await withNames(await fetchEnrolments(session_id), purpose);
  const unnamed = rows.filter(({ name }) => name === undefined);
  // With the session's id, the membership service also names members of other units who have a seat in it.
  const guests = await withNames(unnamed, purpose, session_id);
  const guestNames = new Map(guests.map(({ number, name }) => [number, name]));
  return rows.map((row) => ({ ...row, guestName: guestNames.get(row.number) }));
}

/** @param {string} title */
export const pickParticipant = (title) =>
  openPicker({
    title,
    label: t("calls.name"),
    search: async (name) =>
      name.length < 2 ? null : (await lookUp("/membership/member-list/search", { body: { name }, purpose })).items,
    name: (hit) => hit.name,
    description: (hit) => hit.unit_name,
  });

/** @param {string} completion_id */
export const voidCompletion = (completion_id) =>
  post("/training/completions/{completion_id}/void", { path: { completion_id }, body: {} });

/** @param {Session} session */
export const lastDayOf = ({ starts_on, ends_at }) => (ends_at ? dayOf(ends_at) : (starts_on ?? today()));

/** @param {string} completion_id */
export const restoreCompletion = (completion_id) =>
  post("/training/completions/{completion_id}/restore", { path: { completion_id }, body: {} });

/** @typedef {{value: string, label: string}} Choice A member's id and name. */

/** @type {(members: Choice[], id: string) => string} */
const nameAmong = (members, id) => members.find(({ value }) => value === id)?.label ?? "";

/**
 * @param {string[]} completion_ids
 * @param {Choice[]} members
 */
async function undoReport(completion_ids, members) {
  const { unseated_ids } = await post("/training/completions/void", { body: { completion_ids } });
  if (!unseated_ids.length) return;
  const names = unseated_ids.map((id) => nameAmong(members, id)).join(", ");
  return { successMessage: t("courses.undone_without_seat", { names }), isIncomplete: true };
}

/**
 * The server also enrols those who came without an enrolment.
 * @param {Session} session
 * @param {Choice[]} members
 * @param {(memberId: string) => string} idFor Returns the id of a member's completion.
 * @returns {Promise<MutationResult>}
 */
export async function recordCompletions(session, members, idFor = newId) {
  const lastDay = lastDayOf(session);
  const hasEnded = lastDay < today();
  const completed_on = hasEnded ? lastDay : today();
  const completions = members.map(({ value: member_id }) => ({ id: idFor(member_id), member_id, completed_on }));
  const request = { path: { session_id: session.id }, body: { completions } };
  const { completion_ids, refusals } = await post("/training/sessions/{session_id}/report", request);
  const skipped = refusals.map(({ member_id, code }) =>
    t(code === "course_completed" ? "courses.completed_before" : "courses.cannot_complete", {
      name: nameAmong(members, member_id),
    }),
  );
  return {
    successMessage: [t("courses.completed", { count: completion_ids.length }), ...skipped].join(" "),
    undo: () => undoReport(completion_ids, members),
  };
}

/** @type {(session_id: string, nobody_completed: boolean) => Promise<unknown>} */
const setNobodyCompleted = (session_id, nobody_completed) =>
  post("/training/sessions/{session_id}/nobody-completed", { path: { session_id }, body: { nobody_completed } });

/**
 * The buttons for a session at which nobody is to be checked: nobody (else) completed it, or it was not held.
 * `session.completed` is the number of completions that are recorded already.
 * @type {(session: Session, close: () => Promise<unknown>, form: Form) => unknown}
 */
function renderOtherOutcomeButtons(session, close, form) {
  const reportNobody = async () => {
    await setNobodyCompleted(session.id, true);
    form.discardEdits();
    await close();
    const successMessage = t(session.completed ? "courses.nobody_else_saved" : "courses.nobody_saved");
    return { successMessage, undo: () => setNobodyCompleted(session.id, session.nobody_completed) };
  };
  const cancel = async () => {
    await close();
    await cancelSession(session.id);
  };
  const nobody = t(session.completed ? "courses.nobody_else" : "courses.nobody_completed");
  return html`${lastDayOf(session) > today() ? "" : button(nobody, () => runMutation(reportNobody))}
      ${session.completed ? "" : button(t("courses.not_held"), cancel)}`;
}

/** @type {(fields: Fields, session: Session, participants: Participant[]) => unknown} */
function renderCompletionFields(fields, session, participants) {
  const unrecorded = participants
    .filter((participant) => participant.member_id && !participant.completion_id)
    .slice(0, limits.SessionReport.completions.maxItems);
  const listed = unrecorded.map((participant) => ({
    ...participantChoice(participant),
    hint: participant.state === "waiting" ? t("courses.was_waiting") : "",
  }));
  const others = fields.state("others", /** @type {Choice[]} */ ([]));
  const choices = [...listed, ...others.value];
  // Everybody with a seat is checked at first. But if some are recorded already, the others were probably absent.
  const seated = session.completed ? [] : unrecorded.filter(({ state }) => state === "enrolled");
  const checked = seated.map((participant) => participant.member_id ?? "");
  async function addSomebodyElse() {
    const member = await pickParticipant(t("courses.somebody_else"));
    if (!member) return;
    if (!choices.some(({ value }) => value === member.id))
      others.set([...others.value, { value: member.id, label: member.name }]);
    fields.set("members", [...fields.values.all("members"), member.id]);
  }
  return html`<p>${session.title}, ${whenOf(session)}</p>
    ${fields.choices("members", t("courses.who_completed"), choices, { values: checked })}
    <div class="buttons">${button(t("courses.somebody_else"), addSomebodyElse, { variant: "tertiary", icon: "plus" })}</div>`;
}

/** @type {(session: Session, participants: Participant[], close: () => Promise<unknown>) => Form} */
function completionForm(session, participants, close) {
  const form = new Form({
    fields: (fields) => renderCompletionFields(fields, session, participants),
    formatError: formatCompletionError,
    async save(values) {
      const chosen = values.all("members");
      if (!chosen.length) throw new ValidationError({ members: t("courses.tick_somebody") });
      const named = [...participants.map(participantChoice), ...values.get("others")];
      const members = chosen.map((value) => ({ value, label: nameAmong(named, value) }));
      return recordCompletions(session, members, (memberId) => values.idFor(memberId));
    },
  });
  form.options.secondary = renderOtherOutcomeButtons(session, close, form);
  return form;
}

/** @type {import("../../ui/errors.js").ErrorFormatter} */
export const formatCompletionError = ({ errors }) => (errors.member_id ? t("courses.cannot_enrol") : undefined);

/** @param {string} session_id */
export function openCompletionsDialog(session_id) {
  const loaded = createStaticResource(() =>
    Promise.all([
      get("/training/sessions/{session_id}", { path: { session_id } }),
      fetchSessionParticipants(session_id),
    ]),
  );
  /** @type {Form | undefined} */
  let form;
  return openDialog(t("courses.record"), (close) =>
    renderResource(loaded, ([session, participants]) => {
      form ??= completionForm({ ...session, id: session_id }, participants, close);
      return form.render(close);
    }),
  );
}
