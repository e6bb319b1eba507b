/** The three ways to offer chosen members a session: an invitation, a conversation and a seat. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Upcoming } from "./words.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { MessageFields } from "../mail/message_fields.js";
import { renderNoSession } from "./no_session.js";
import { sessionChoice } from "./words.js";

/**
 * @typedef {object} Offer
 * @property {string} unit
 * @property {string} kind The kind of training.
 * @property {"owed" | "late" | "due_this_year" | "offered"} stage
 * @property {string[]} chosen The members' ids.
 * @property {() => Promise<Upcoming[]>} sessions The first one is chosen at first.
 * @property {() => void} chooseAll
 * @property {(way: "invite" | "talked" | "enrol") => void} onDone
 */

/** @param {Offer} offer */
export function renderOfferButtons(offer) {
  const count = offer.chosen.length;
  const buttons = html`<b>${t("courses.chosen", { count })}</b>
    ${button(t("courses.way.invite"), () => openOffer("invite", offer), { variant: "primary", icon: "mail" })}
    ${offer.stage !== "offered" ? button(t("courses.way.talked"), () => openOffer("talked", offer)) : nothing}
    ${button(t("courses.way.enrol"), () => openOffer("enrol", offer))}`;
  const hint = html`<p class="soft">${t("courses.choose_members")}</p>
    ${button(t("courses.choose_all"), offer.chooseAll)}`;
  return html`<div class="toolbar list-actions ${count ? "chosen" : ""}">${count ? buttons : hint}</div>`;
}

/**
 * @param {"invite" | "talked" | "enrol"} way
 * @param {Pick<Offer, "unit" | "kind" | "chosen" | "sessions"> & Partial<Offer>} offer
 */
export function openOffer(way, { unit, kind, chosen, sessions: read, onDone }) {
  const sessions = createStaticResource(read);
  // The ids are made once, so that a second attempt saves nothing twice.
  const id = newId();
  const offers = chosen.map((member_id) => ({ id: newId(), member_id }));
  const message = new MessageFields(unit);
  /** @type {Record<typeof way, (session_id: string) => Promise<MutationResult>>} */
  const ways = {
    invite: async (about_id) => {
      await message.invite({ id, unit, kind: "course", about_id, member_ids: chosen });
      return { successMessage: message.describeSending(t("courses.invited")) };
    },
    talked: (session_id) => recordOffers(offers.map((offer) => ({ ...offer, session_id, offered_on: today() }))),
    enrol: (session_id) => enrolMembers(session_id, chosen),
  };
  const form = new Form({
    submitLabel: t(`courses.submit.${way}`, { count: chosen.length }),
    fields: (fields) => html`
      ${fields.select("session_id", t("courses.session"), sessions.value?.map(sessionChoice) ?? [])}
      ${way === "invite" ? message.render(fields) : nothing}
      <p class="soft">${t(`courses.about.${way}`)}</p>`,
    save: async (values) => {
      const outcome = await ways[way](values.text("session_id"));
      onDone?.(way);
      return outcome;
    },
    formatError: explainEnrolment,
  });
  return openDialog(t(`courses.way.${way}`), (close) =>
    renderResource(sessions, (all) => (all.length ? form.render(close) : renderNoSession(unit, sessions, kind))),
  );
}

/** @param {(Training["OfferRequest"] & {id: string})[]} items */
async function recordOffers(items) {
  const { results } = await post("/training/offers/batch", { body: { items } });
  const saved = items.filter((_, index) => results[index]?.status !== "rejected");
  if (!saved.length) throw new ValidationError({ session_id: t("invite.over") });
  const undo = async () => {
    for (const { id } of saved)
      await post("/training/offers/{offer_id}/withdraw", { path: { offer_id: id }, body: {} });
  };
  return { successMessage: t("courses.talked", { count: saved.length }), undo };
}

/** @param {ApiError} error */
export function explainEnrolment({ errors }) {
  return Object.keys(errors).some((name) => name.startsWith("member_ids")) ? t("courses.cannot_enrol") : undefined;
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
