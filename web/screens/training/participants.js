/**
 * The two tables on a course session's page: the participants who have a seat, and those on the waiting list. An officer
 * can enrol or withdraw members here, and record who completed the course.
 *
 * A participant's `state` is "enrolled", which means that they have a seat, or "waiting". Three fields can be missing:
 *
 *     completion_id    until the participant's completion is recorded
 *     name             for a member who does not belong to the officer's units. The officer can record their
 *                      completion, but cannot open their page or withdraw them
 *     member_id        if the enrolment is no longer linked to a person, as after an erasure. The row has no buttons
 */

/** @import { Participant } from "../../features/courses/completions.js" */
/** @import { Session } from "../../features/courses/session_form.js" */
/** @import { Content } from "../../types.js" */
/** @import { Column } from "../../ui/table.js" */
import { post } from "../../api/client.js";
import {
  fetchEnrolments,
  fetchSessionParticipants,
  formatCompletionError,
  lastDayOf,
  openCompletionsDialog,
  participantChoice,
  participantName,
  pickParticipant,
  recordCompletions,
  restoreCompletion,
  voidCompletion,
} from "../../features/courses/completions.js";
import { formatEnrolmentError } from "../../features/courses/offers.js";
import { renderDayCell, renderPersonLink } from "../../features/roles/cells.js";
import { today } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { t } from "./texts/index.js";

/** @param {Session} session */
export function hasSessionBegun({ starts_at, starts_on }) {
  if (starts_at) return Date.parse(starts_at) <= Date.now();
  if (starts_on) return starts_on <= today();
  return true; // A course that members take on their own has no date, and is always under way.
}

/**
 * Whether it is too late for a waiting member to get a seat. As on the server, that is so once a session of one day
 * has begun, and from the last day of a longer one.
 *
 * @param {Session} session
 */
const isWaitingListClosed = (session) => hasSessionBegun(session) && lastDayOf(session) <= today();

/**
 * An enrolment counts as an offer of training to the member, even after it is withdrawn, unless it was a `mistake`.
 *
 * @param {string} session_id
 * @param {string} member_id
 * @param {{mistake: boolean}} body
 */
const withdraw = (session_id, member_id, body) =>
  post("/training/sessions/{session_id}/enrolments/{member_id}/withdraw", { path: { session_id, member_id }, body });

/**
 * @param {string} session_id
 * @param {{id: string, name: string}} member
 */
async function enrol(session_id, member) {
  // If the member is enrolled already, the server returns that enrolment, which an undo must not withdraw.
  const wasEnrolled = (await fetchEnrolments(session_id)).some(({ member_id }) => member_id === member.id);
  const request = { path: { session_id }, body: { member_ids: [member.id] } };
  const { items } = await post("/training/sessions/{session_id}/enrolments", request);
  const [enrolment] = items;
  const isWaiting = enrolment?.state === "waiting";
  const successMessage = t(isWaiting ? "courses.now_waits" : "courses.now_seated", { name: member.name });
  if (wasEnrolled) return { successMessage };
  return { successMessage, undo: () => withdraw(session_id, member.id, { mistake: true }) };
}

/** @param {Session} session */
export async function addParticipant(session) {
  const member = await pickParticipant(t("courses.add_participant"));
  if (member) await runMutation(() => enrol(session.id, member), formatEnrolmentError);
}

/**
 * Says who gets a seat that is freed, or why nobody does. Returns "" if nobody waits.
 * @param {Session} session
 * @param {Participant[]} waiting
 */
function describeNextInLine(session, waiting) {
  if (!waiting.length) return "";
  if (isWaitingListClosed(session)) return t("courses.queue_closed");
  const next = waiting.find(({ member_id, passed_over }) => member_id && !passed_over);
  return next ? t("courses.seat_goes_to", { name: participantName(next) }) : t("courses.seat_stays_free");
}

/**
 * Says what became of a freed seat, according to the server.
 * @param {Session} session
 * @param {Participant[]} waitingBefore
 */
async function describeFreedSeat(session, waitingBefore) {
  // The withdrawal is stored by now, so a failure to read must not look like a failure to withdraw.
  const now = await fetchEnrolments(session.id).catch(() => null);
  if (!now) return "";
  const seated = waitingBefore.filter(({ number }) =>
    now.some((row) => row.number === number && row.state === "enrolled"),
  );
  if (seated.length) return seated.map((row) => t("courses.now_seated", { name: participantName(row) })).join(" ");
  if (isWaitingListClosed(session)) return t("courses.queue_closed");
  return now.some(({ passed_over }) => passed_over) ? t("courses.seat_stays_free") : "";
}

/**
 * @param {Session} session
 * @param {Participant} participant
 * @param {Participant[]} all
 */
function askToWithdraw(session, participant, all) {
  const name = participantName(participant);
  const waiting = participant.state === "enrolled" ? all.filter(({ state }) => state === "waiting") : [];
  const question = {
    title: t("courses.withdraw_title", { name }),
    message: describeNextInLine(session, waiting) || t("courses.withdraw_about"),
    confirmLabel: t("courses.withdraw"),
  };
  return confirmAndMutate(question, async () => {
    await withdraw(session.id, participant.member_id ?? "", { mistake: false });
    const aboutSeat = waiting.length ? await describeFreedSeat(session, waiting) : "";
    return { successMessage: `${t("courses.withdrawn", { name })} ${aboutSeat}`.trim() };
  });
}

/**
 * @param {Session} session
 * @param {Participant} participant
 * @param {Participant[]} all
 */
function renderRowButtons(session, participant, all) {
  const { member_id, completion_id } = participant;
  if (!member_id) return nothing;
  const name = participantName(participant);
  const options = /** @type {const} */ ({ variant: "tertiary", ariaContext: name });
  const recordCompletion = () => recordCompletions(session, [participantChoice(participant)]);

  if (completion_id) {
    const removeCompletion = async () => {
      const { has_lost_seat } = await voidCompletion(completion_id);
      const successMessage = t(has_lost_seat ? "courses.voided_without_seat" : "courses.voided", { name });
      return { successMessage, isIncomplete: has_lost_seat, undo: () => restoreCompletion(completion_id) };
    };
    return button(t("courses.void"), () => runMutation(removeCompletion), options);
  }

  const isInOwnUnits = participant.name !== undefined;
  const completeButton = button(
    t("courses.complete"),
    () => runMutation(recordCompletion, formatCompletionError),
    options,
  );
  const withdrawButton = button(t("courses.withdraw"), () => askToWithdraw(session, participant, all), options);
  return html`
    ${hasSessionBegun(session) ? completeButton : nothing}
    ${isInOwnUnits ? withdrawButton : nothing}`;
}

/** @param {Participant} participant */
function renderNameCell(participant) {
  const { member_id, name, completion_id, passed_over } = participant;
  const obstacle = passed_over && !completion_id ? tag(t(`courses.passed_over.${passed_over}`), "warning") : nothing;
  return html`${name ? renderPersonLink(member_id ?? "", name) : participantName(participant)}
        ${completion_id ? tag(t("courses.has_completed"), "success") : obstacle}`;
}

/**
 * @param {"enrolled" | "waiting"} state
 * @param {(participant: Participant) => unknown} renderButtons
 * @returns {Table<Participant>}
 */
function createTable(state, renderButtons) {
  /** @type {Column<Participant>[]} */
  const columns = [
    { label: t("calls.name"), cell: renderNameCell },
    { label: t("courses.enrolled_on"), cell: ({ enrolled_at }) => renderDayCell(enrolled_at), onPhone: "hidden" },
    { cell: renderButtons },
  ];
  return new Table({
    label: t(`courses.list.${state}`),
    key: (participant) => String(participant.number), // The enrolment's number within the session.
    columns,
    empty: emptyState(t("courses.no_participants")),
  });
}

/**
 * Starts to load a session's participants, and returns the function that renders them.
 *
 * The page reloads the session after each change, and passes the latest version to that function. The tables are
 * created only once, so they read the session from a variable.
 *
 * @param {Session} initialSession
 * @returns {(latestSession: Session) => Content}
 */
export function createParticipantCards(initialSession) {
  let session = initialSession;
  const participants = createResource(() => fetchSessionParticipants(initialSession.id));
  /** @param {Participant} participant */
  const renderButtons = (participant) => renderRowButtons(session, participant, participants.value ?? []);
  const seatedTable = createTable("enrolled", renderButtons);
  const waitingTable = createTable("waiting", renderButtons);

  /** @param {Participant[]} waiting */
  function renderWaitingCard(waiting) {
    if (!waiting.length) return nothing;
    const explanation = isWaitingListClosed(session) ? nothing : html`<p class="soft">${t("courses.queue_about")}</p>`;
    return card({ title: t("courses.list.waiting") }, html`${explanation}${waitingTable.render(waiting)}`);
  }

  /** @param {Participant[]} all */
  function renderCards(all) {
    // Somebody on the waiting list may have come anyway. With a completion, they are listed among the seated.
    const seated = all.filter(({ state, completion_id }) => completion_id || state === "enrolled");
    const waiting = all.filter(({ state, completion_id }) => !completion_id && state === "waiting");
    const recordButton =
      hasSessionBegun(session) && button(t("courses.record"), () => openCompletionsDialog(session.id));
    return html`${card({ title: t("courses.list.enrolled"), actions: recordButton }, seatedTable.render(seated))}
        ${renderWaitingCard(waiting)}`;
  }

  return (latestSession) => {
    session = latestSession;
    return renderResource(participants, renderCards);
  };
}
