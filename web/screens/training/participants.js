/** A session's participants and waiting list: enrol, withdraw, and record who completed it. */

import { post } from "../../api/client.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import {
  complete,
  lastDayOf,
  nameOf,
  openCompletions,
  pickParticipant,
  readParticipants,
  voidCompletion,
} from "../../subjects/courses/completions.js";
/** @import { Participant } from "../../subjects/courses/completions.js" */
/** @import { Session } from "../../subjects/courses/session_form.js" */
/** @import { Column } from "../../parts/table.js" */
import { explainEnrolment } from "../../subjects/courses/offers.js";
import { dayCell, personLink } from "../../subjects/roles/cells.js";
import { today } from "../../texts/formats.js";
import { t } from "./texts/index.js";

/** @param {Session} session */
export const hasBegun = ({ starts_at, starts_on }) =>
  starts_at ? Date.parse(starts_at) <= Date.now() : (starts_on ?? "") <= today();

/** @param {Session} session */
const isQueueClosed = (session) => hasBegun(session) && lastDayOf(session) <= today();

/** @type {(session_id: string, member_id: string, mistake: boolean) => Promise<unknown>} */
const withdraw = (session_id, member_id, mistake) =>
  post("/training/sessions/{session_id}/enrolments/{member_id}/withdraw", {
    path: { session_id, member_id },
    body: { mistake },
  });

/** @param {Session} session */
export async function addParticipant({ id }) {
  const member = await pickParticipant(t("courses.add_participant"));
  if (!member) return;
  const requestedAt = Date.now();
  await act(async () => {
    const request = { path: { session_id: id }, body: { member_ids: [member.id] } };
    const [enrolment] = (await post("/training/sessions/{session_id}/enrolments", request)).items;
    const done = t(enrolment?.state === "waiting" ? "courses.now_waits" : "courses.now_seated", { name: member.name });
    // The member may have been enrolled already, so we offer undo only for an enrolment of the last minute.
    const isNew = Date.parse(enrolment?.enrolled_at ?? "") > requestedAt - 60_000;
    return isNew ? { done, undo: () => withdraw(id, member.id, true) } : { done };
  }, explainEnrolment);
}

/** @type {(session: Session, participant: Participant) => Promise<void>} */
function askToWithdraw(session, participant) {
  const name = nameOf(participant);
  const isReplaced = participant.state === "enrolled" && session.waiting > 0 && !isQueueClosed(session);
  const question = {
    title: t("courses.withdraw_title", { name }),
    consequence: t(isReplaced ? "courses.withdraw_replaced" : "courses.withdraw_about"),
    action: t("courses.withdraw"),
  };
  return askAndAct(question, async () => {
    await withdraw(session.id, participant.member_id ?? "", false);
    return { done: t("courses.withdrawn", { name }) };
  });
}

/** @type {(session: Session, participant: Participant) => unknown} */
function rowButtons(session, participant) {
  const { member_id, completion_id, name } = participant;
  if (!member_id) return nothing;
  const look = /** @type {const} */ ({ variant: "tertiary", about: nameOf(participant) });
  if (completion_id) {
    const takeBack = async () => {
      await voidCompletion(completion_id);
      return { done: t("courses.voided", { name: look.about }), undo: () => complete(session, [participant]) };
    };
    return button(t("courses.void"), () => act(takeBack), look);
  }
  return html`
    ${hasBegun(session) ? button(t("courses.complete"), () => act(() => complete(session, [participant])), look) : nothing}
    ${name === undefined ? nothing : button(t("courses.withdraw"), () => askToWithdraw(session, participant), look)}`;
}

/** @type {(state: "enrolled" | "waiting", latest: () => Session) => Table<Participant>} */
function newTable(state, latest) {
  /** @type {Column<Participant>[]} */
  const columns = [
    {
      label: t("calls.name"),
      cell: (
        participant,
      ) => html`${participant.name ? personLink(participant.member_id ?? "", participant.name) : nameOf(participant)}
        ${participant.completion_id ? tag(t("courses.has_completed"), "success") : nothing}`,
    },
    { label: t("courses.enrolled_on"), cell: (participant) => dayCell(participant.enrolled_at), onPhone: "hidden" },
    { cell: (participant) => rowButtons(latest(), participant) },
  ];
  const key = (/** @type {Participant} */ participant) => String(participant.number);
  return new Table({ label: t(`courses.list.${state}`), key, columns, empty: empty(t("courses.no_participants")) });
}

/**
 * Starts to load a session's participants, and returns the function that draws them. The tables are created once,
 * so their buttons read the session from a variable that each drawing updates.
 * @param {Session} first
 * @returns {(session: Session) => unknown}
 */
export function participantCards(first) {
  let session = first;
  const participants = load(() => readParticipants(first.id));
  const seats = newTable("enrolled", () => session);
  const queue = newTable("waiting", () => session);
  return (latest) => {
    session = latest;
    return part(participants, (all) => {
      const seated = all.filter(({ state, completion_id }) => completion_id || state === "enrolled");
      const waiting = all.filter(({ state, completion_id }) => !completion_id && state === "waiting");
      const actions = hasBegun(session) && button(t("courses.record"), () => openCompletions(session.id));
      const about = isQueueClosed(session) ? nothing : html`<p class="soft">${t("courses.queue_about")}</p>`;
      const queueView = html`${about}${queue.view(waiting)}`;
      return html`${card({ title: t("courses.list.enrolled"), actions }, seats.view(seated))}
        ${waiting.length ? card({ title: t("courses.list.waiting") }, queueView) : nothing}`;
    });
  };
}
