/** A session's participants, and the form that records who completed it. */

/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Session } from "./session_form.js" */
import { get, getAll, lookUp, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { dayOf, today } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form, markFormDirty, markFormPristine } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { openPicker } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { cancelSession } from "./cancellation.js";
import { COURSE_PURPOSES, withNames } from "./names.js";
import { formatEnrolmentError } from "./offers.js";
import { whenOf } from "./words.js";

/**
 * A member of the user's units has a `name`. A member of another unit has a `guestName` instead, so that screens know
 * not to link to them or withdraw them. With neither, only the enrolment's `number` is shown.
 * @typedef {Training["ListedEnrolment"] & {name: string | undefined, guestName?: string | undefined}} Participant
 */

/** The server logs this as the reason for reading the names. */
const purpose = COURSE_PURPOSES.participants;
const MAX_BATCH = 1000;

/** @param {Participant} participant */
export const participantName = ({ name, guestName, number }) => name ?? guestName ?? t("courses.unnamed", { number });

/**
 * Returns those who have a seat or wait for one.
 * @type {(session_id: string) => Promise<Participant[]>}
 */
export async function fetchSessionParticipants(session_id) {
  const all = await getAll("/training/sessions/{session_id}/enrolments", { path: { session_id } });
  const current = all.filter(({ state }) => state !== "withdrawn");
  const rows = await withNames(current, purpose);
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

/** @type {(session: Session, participants: {member_id: string | null}[]) => Promise<MutationResult>} */
export async function recordCompletions(session, participants) {
  const lastDay = lastDayOf(session);
  const hasEnded = lastDay < today();
  const completed_on = hasEnded ? lastDay : today();
  const items = participants.map(({ member_id }) => ({
    id: newId(),
    member_id: member_id ?? "",
    session_id: session.id,
    completed_on,
  }));
  const { results } = await post("/training/completions/batch", { body: { items } });
  const saved = items.filter((_, index) => results[index]?.status !== "rejected");
  const refused = items.length - saved.length;
  const sentences = [
    t("courses.completed", { count: saved.length }),
    refused && t("courses.not_completed", { count: refused }),
  ];
  const undo = async () => {
    for (const { id } of saved) await voidCompletion(id);
  };
  return { successMessage: sentences.filter(Boolean).join(" "), undo };
}

/** @type {(session_id: string, nobody_completed: boolean) => Promise<unknown>} */
const setNobodyCompleted = (session_id, nobody_completed) =>
  post("/training/sessions/{session_id}/nobody-completed", { path: { session_id }, body: { nobody_completed } });

/**
 * The buttons for a session at which nobody is to be checked: nobody (else) completed it, or it was not held.
 * `session.completed` is the number of completions that are recorded already.
 * @type {(session: Session, close: () => Promise<unknown>) => unknown}
 */
function renderOtherOutcomeButtons(session, close) {
  const reportNobody = async () => {
    await setNobodyCompleted(session.id, true);
    markFormPristine();
    await close();
    const successMessage = t(session.completed ? "courses.nobody_else_saved" : "courses.nobody_saved");
    return { successMessage, undo: () => setNobodyCompleted(session.id, false) };
  };
  const cancel = async () => {
    await close();
    await cancelSession(session.id);
  };
  const nobody = t(session.completed ? "courses.nobody_else" : "courses.nobody_completed");
  return html`${lastDayOf(session) > today() ? "" : button(nobody, () => runMutation(reportNobody))}
      ${session.completed ? "" : button(t("courses.not_held"), cancel)}`;
}

/** @type {(session: Session, participants: Participant[], close: () => Promise<unknown>) => Form} */
function completionForm(session, participants, close) {
  const unrecorded = participants
    .filter((participant) => participant.member_id && !participant.completion_id)
    .slice(0, MAX_BATCH);
  const choices = unrecorded.map((participant) => ({
    value: participant.member_id ?? "",
    label: participantName(participant),
    hint: participant.state === "waiting" ? t("courses.was_waiting") : "",
  }));
  // Everybody with a seat is checked at first. But if some are recorded already, the others were probably absent.
  const seated = session.completed ? [] : unrecorded.filter(({ state }) => state === "enrolled");
  const checked = seated.map((participant) => participant.member_id ?? "");
  const addSomebodyElse = async () => {
    const member = await pickParticipant(t("courses.somebody_else"));
    if (!member) return;
    if (!choices.some(({ value }) => value === member.id))
      choices.push({ value: member.id, label: member.name, hint: "" });
    checked.push(member.id);
    markFormDirty();
    rerender();
  };
  return new Form({
    fields: (fields) => html`<p>${session.title}, ${whenOf(session)}</p>
      ${fields.choices("members", t("courses.who_completed"), choices, { values: checked })}
      <div class="buttons">${button(t("courses.somebody_else"), addSomebodyElse, { variant: "tertiary", icon: "plus" })}</div>`,
    secondary: renderOtherOutcomeButtons(session, close),
    formatError: formatEnrolmentError,
    save: async (values) => {
      const chosen = values.all("members");
      if (!chosen.length) throw new ValidationError({ members: t("courses.tick_somebody") });
      // First enrol those who were added. The session's page lists enrolments, so
      // a completion without one could not be seen or removed there.
      const member_ids = chosen.filter((id) => !participants.some((participant) => participant.member_id === id));
      const path = { session_id: session.id };
      if (member_ids.length) await post("/training/sessions/{session_id}/enrolments", { path, body: { member_ids } });
      const members = chosen.map((member_id) => ({ member_id }));
      return recordCompletions(session, members);
    },
  });
}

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
