/** A session's participants and waiting list: enrol, withdraw, and record who completed it. */

import { post } from "../../api/client.js";
import {
  complete,
  fetchSessionParticipants,
  lastDayOf,
  openCompletions,
  participantName,
  pickParticipant,
  voidCompletion,
} from "../../features/courses/completions.js";
/** @import { Participant } from "../../features/courses/completions.js" */
/** @import { Session } from "../../features/courses/session_form.js" */
/** @import { Column } from "../../ui/table.js" */
import { explainEnrolment } from "../../features/courses/offers.js";
import { renderDayCell, renderPersonLink } from "../../features/roles/cells.js";
import { today } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { t } from "./texts/index.js";

/** @param {Session} session */
export const hasSessionBegun = ({ starts_at, starts_on }) =>
  starts_at ? Date.parse(starts_at) <= Date.now() : (starts_on ?? "") <= today();

/** @param {Session} session */
const isQueueClosed = (session) => hasSessionBegun(session) && lastDayOf(session) <= today();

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
  await runMutation(async () => {
    const request = { path: { session_id: id }, body: { member_ids: [member.id] } };
    const [enrolment] = (await post("/training/sessions/{session_id}/enrolments", request)).items;
    const successMessage = t(enrolment?.state === "waiting" ? "courses.now_waits" : "courses.now_seated", {
      name: member.name,
    });
    // The member may have been enrolled already, so we offer undo only for an enrolment of the last minute.
    const isNew = Date.parse(enrolment?.enrolled_at ?? "") > requestedAt - 60_000;
    return isNew ? { successMessage, undo: () => withdraw(id, member.id, true) } : { successMessage };
  }, explainEnrolment);
}

/** @type {(session: Session, participant: Participant) => Promise<void>} */
function askToWithdraw(session, participant) {
  const name = participantName(participant);
  const isReplaced = participant.state === "enrolled" && session.waiting > 0 && !isQueueClosed(session);
  const question = {
    title: t("courses.withdraw_title", { name }),
    message: t(isReplaced ? "courses.withdraw_replaced" : "courses.withdraw_about"),
    confirmLabel: t("courses.withdraw"),
  };
  return confirmAndMutate(question, async () => {
    await withdraw(session.id, participant.member_id ?? "", false);
    return { successMessage: t("courses.withdrawn", { name }) };
  });
}

/** @type {(session: Session, participant: Participant) => unknown} */
function renderRowButtons(session, participant) {
  const { member_id, completion_id, name } = participant;
  if (!member_id) return nothing;
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: participantName(participant) });
  if (completion_id) {
    const takeBack = async () => {
      await voidCompletion(completion_id);
      return {
        successMessage: t("courses.voided", { name: options.ariaContext }),
        undo: () => complete(session, [participant]),
      };
    };
    return button(t("courses.void"), () => runMutation(takeBack), options);
  }
  return html`
    ${hasSessionBegun(session) ? button(t("courses.complete"), () => runMutation(() => complete(session, [participant])), options) : nothing}
    ${name === undefined ? nothing : button(t("courses.withdraw"), () => askToWithdraw(session, participant), options)}`;
}

/** @type {(state: "enrolled" | "waiting", latest: () => Session) => Table<Participant>} */
function newTable(state, latest) {
  /** @type {Column<Participant>[]} */
  const columns = [
    {
      label: t("calls.name"),
      cell: (
        participant,
      ) => html`${participant.name ? renderPersonLink(participant.member_id ?? "", participant.name) : participantName(participant)}
        ${participant.completion_id ? tag(t("courses.has_completed"), "success") : nothing}`,
    },
    {
      label: t("courses.enrolled_on"),
      cell: (participant) => renderDayCell(participant.enrolled_at),
      onPhone: "hidden",
    },
    { cell: (participant) => renderRowButtons(latest(), participant) },
  ];
  const key = (/** @type {Participant} */ participant) => String(participant.number);
  return new Table({
    label: t(`courses.list.${state}`),
    key,
    columns,
    empty: emptyState(t("courses.no_participants")),
  });
}

/**
 * Starts to load a session's participants, and returns the function that renders them. The tables are created once,
 * so their buttons read the session from a variable that each rendering updates.
 * @param {Session} first
 * @returns {(session: Session) => unknown}
 */
export function createParticipantCards(first) {
  let session = first;
  const participants = createResource(() => fetchSessionParticipants(first.id));
  const seats = newTable("enrolled", () => session);
  const queue = newTable("waiting", () => session);
  return (latest) => {
    session = latest;
    return renderResource(participants, (all) => {
      const seated = all.filter(({ state, completion_id }) => completion_id || state === "enrolled");
      const waiting = all.filter(({ state, completion_id }) => !completion_id && state === "waiting");
      const actions = hasSessionBegun(session) && button(t("courses.record"), () => openCompletions(session.id));
      const about = isQueueClosed(session) ? nothing : html`<p class="soft">${t("courses.queue_about")}</p>`;
      const queueView = html`${about}${queue.render(waiting)}`;
      return html`${card({ title: t("courses.list.enrolled"), actions }, seats.render(seated))}
        ${waiting.length ? card({ title: t("courses.list.waiting") }, queueView) : nothing}`;
    });
  };
}
