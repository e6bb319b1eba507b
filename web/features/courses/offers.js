/**
 * The buttons and the dialog with which an officer offers a course session to the selected members.
 *
 * The party must offer certain members a kind of training, such as member education for those who are new. There are
 * three ways to do so, and the server counts each as an offer:
 *
 *     invite    mails the members an invitation
 *     talked    records that the officer has already told them about the session
 *     enrol     gives them seats, or places on the waiting list
 */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Upcoming } from "./words.js" */
import { post } from "../../api/client.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { createStaticResource, refetchAll, renderResource } from "../../ui/resource.js";
import { readQuery } from "../../ui/url.js";
import { MessageFields } from "../mail/message_fields.js";
import { renderNoSession } from "./no_session.js";
import { sessionChoice } from "./words.js";

/** @typedef {"invite" | "talked" | "enrol"} Way */
/**
 * The members who are to get an offer.
 * @typedef {object} Selection
 * @property {string} unit
 * @property {string} kind The kind of training.
 * @property {string[]} chosen The members' ids.
 * @property {() => Promise<Upcoming[]>} sessions Fetches the sessions to choose from, the best first.
 * @property {() => void} [onDone] Called when the offer has been saved.
 */
/**
 * The list in which the members are selected.
 * @typedef {object} MemberList
 * @property {"owed" | "late" | "due_this_year" | "offered"} stage Which list it is. The members in "offered" have had
 *   an offer but have not taken the course, and those in the other lists still wait for an offer.
 * @property {() => void} chooseAll
 */

/** An invited member leaves the server's list only when their mail has been sent, so the screen asks again. */
const REFETCH_AFTER_MS = [1000, 3000, 10_000, 30_000];

/** @param {Selection & MemberList} selection */
export function renderOfferButtons(selection) {
  const count = selection.chosen.length;
  // Recording a conversation only serves to count an offer, which is pointless if the members have had one.
  const needsOffer = selection.stage !== "offered";
  const buttons = html`<b>${t("courses.chosen", { count })}</b>
    ${button(t("courses.way.invite"), () => openOfferDialog("invite", selection), { variant: "primary", icon: "mail" })}
    ${needsOffer ? button(t("courses.way.talked"), () => openOfferDialog("talked", selection)) : nothing}
    ${button(t("courses.way.enrol"), () => openOfferDialog("enrol", selection))}`;
  const hint = html`<p class="soft">${t("courses.choose_members")}</p>
    ${button(t("courses.choose_all"), selection.chooseAll)}`;
  return html`<div class="toolbar list-actions ${count ? "chosen" : ""}">${count ? buttons : hint}</div>`;
}

/**
 * The session from whose page the officer came is chosen, and otherwise the first. If that session can no longer be
 * offered, none is chosen, since an invitation to another one cannot be taken back.
 *
 * @param {import("../../ui/fields.js").Fields} fields
 * @param {Upcoming[]} sessions
 */
function renderSessionField(fields, sessions) {
  const value = readQuery().get("session");
  const isMissing = value && !sessions.some(({ id }) => id === value);
  const choices = [...(isMissing ? [{ value: "", label: "–" }] : []), ...sessions.map(sessionChoice)];
  return fields.select("session_id", t("courses.session"), choices, { value });
}

/**
 * Opens the dialog in which the officer picks the session, and makes the offer.
 *
 * @param {Way} way
 * @param {Selection} selection
 */
export function openOfferDialog(way, { unit, kind, chosen: memberIds, sessions: fetchSessions, onDone }) {
  const sessions = createStaticResource(fetchSessions);
  const message = new MessageFields(unit);

  /**
   * @param {Values} values
   * @returns {Promise<MutationResult>}
   */
  async function makeOffer(values) {
    const session_id = values.text("session_id");
    if (way === "enrol") return enrolMembers(session_id, memberIds);
    if (way === "talked") return recordConversations(values, memberIds);
    return message.invite(
      values,
      { unit, kind: "course", about_id: session_id, member_ids: memberIds },
      t("courses.invited"),
    );
  }

  const form = new Form({
    submitLabel: t(`courses.submit.${way}`, { count: memberIds.length }),
    fields: (fields) => html`
      ${renderSessionField(fields, sessions.value ?? [])}
      ${way === "invite" ? message.render(fields) : nothing}
      <p class="soft">${t(`courses.about.${way}`)}</p>`,
    async save(values) {
      const result = await makeOffer(values);
      onDone?.();
      if (way === "invite") for (const delay of REFETCH_AFTER_MS) setTimeout(refetchAll, delay);
      return result;
    },
    formatError: formatEnrolmentError,
  });
  return openDialog(t(`courses.way.${way}`), (close) =>
    renderResource(sessions, (all) => (all.length ? form.render(close) : renderNoSession(unit, sessions, kind))),
  );
}

/**
 * Records each conversation as an offer that was made today. The server accepts or rejects each one separately.
 *
 * @param {Values} values
 * @param {string[]} memberIds
 */
async function recordConversations(values, memberIds) {
  const offer = { session_id: values.text("session_id"), offered_on: today() };
  const items = memberIds.map((member_id) => ({ id: values.idFor(member_id), member_id, ...offer }));
  const { results } = await post("/training/offers/batch", { body: { items } });
  const saved = items.filter((_, index) => results[index]?.status !== "rejected");
  if (!saved.length) {
    // A refusal of the session applies to every member, and any other says that the training is not owed.
    const isOver = results.some(({ type, errors }) => errors?.session_id && type !== "training_not_owed");
    throw new ValidationError({
      session_id: isOver ? t("invite.over") : t("courses.not_owed", { count: items.length }),
    });
  }
  const undo = () => post("/training/offers/withdraw", { body: { offer_ids: saved.map(({ id }) => id) } });
  const skipped = items.length - saved.length;
  const sentences = [
    t("courses.talked", { count: saved.length }),
    skipped && t("courses.not_owed", { count: skipped }),
  ];
  return { successMessage: sentences.filter(Boolean).join(" "), undo };
}

/**
 * Returns the message for an error about one of the members, or undefined for any other error.
 *
 * @param {ApiError} error
 */
export function formatEnrolmentError({ errors }) {
  const isAboutMember = Object.keys(errors).some((field) => field.startsWith("member_ids"));
  return isAboutMember ? t("courses.cannot_enrol") : undefined;
}

/**
 * @param {string} session_id
 * @param {string[]} member_ids
 */
export async function enrolMembers(session_id, member_ids) {
  const path = { session_id };
  const { items } = await post("/training/sessions/{session_id}/enrolments", { path, body: { member_ids } });
  const waiting = items.filter(({ state }) => state === "waiting").length;
  return { successMessage: t("courses.enrolled", { seated: items.length - waiting, waiting }) };
}
