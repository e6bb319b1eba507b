/**
 * The calendar's card in which an officer answers members' offers to host an activity.
 *
 * A member makes an offer by choosing a template, which is a reusable description of an activity, a time, and a place or
 * a link. If the officer accepts, the server plans the activity with that member, the host, as its leader.
 *
 * An offer's `digest` is a hash of its content. The answer repeats it, so that the server can refuse an answer to an offer
 * that has changed since the officer read it.
 */

/** @import { Unit } from "../../types.js" */
/** @import { ErrorFormatter } from "../../ui/errors.js" */
import { get, lookUp, post } from "../../api/client.js";
import { hoursOf } from "../../features/activities/times.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, dateBadge, descriptionList, itemList } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, createStaticResource, renderResource } from "../../ui/resource.js";
import { unitName } from "../../ui/unit_name.js";
import { fetchWaitingCount } from "./count.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["HostOfferResponse"]} Offer */
/** @typedef {"accepted" | "declined"} Answer */

/** @type {ErrorFormatter} */
const formatAnswerError = ({ code, errors }) => {
  if (code === "not_found") return t("leading.offer_withdrawn");
  if (errors.digest) return t("hosting.changed");
  // The answer "accepted" is invalid if members may no longer host the offer's template.
  if (errors.answer) return t("hosting.template.gone");
  // The host cannot be the leader if they have left the party, or moved to another branch.
  if (errors.leader_id) return t("hosting.moved");
  return undefined;
};

/**
 * Spells a link as the browser follows it, so that look-alike letters cannot disguise its site.
 *
 * @param {string} link
 */
function undisguise(link) {
  const anchor = document.createElement("a");
  anchor.href = link;
  return anchor.href;
}

/**
 * @param {Offer} offer
 * @param {Answer} answer
 */
const sendAnswer = ({ id, digest }, answer) =>
  runMutation(async () => {
    await post("/campaign/host-offers/{offer_id}/answer", { path: { offer_id: id }, body: { answer, digest } });
    return { successMessage: t(`hosting.answered.${answer}`) };
  }, formatAnswerError);

/**
 * @param {Offer} offer
 * @param {{name: string | null} | undefined} host Undefined if the member no longer belongs to the officer's units.
 * @param {() => Promise<unknown>} closeDialog
 */
function renderOffer(offer, host, closeDialog) {
  /** @param {Answer} answer */
  async function closeAndAnswer(answer) {
    await closeDialog();
    await sendAnswer(offer, answer);
  }
  const day = capitalise(formatLongDay(offer.starts_at));
  const hours = hoursOf({ ...offer, all_day: false });
  const link = offer.link && html`<span class="anywhere">${undisguise(offer.link)}</span>`;
  const acceptButton = button(t("hosting.accept"), () => closeAndAnswer("accepted"), { variant: "primary" });
  return html`
        ${descriptionList([
          [t("hosting.host"), host?.name],
          [t("own_activities.when"), `${day} ${hours}`],
          [t("own_activities.where"), offer.place ?? t("activities.mode.remote")],
          [t("own_activities.link"), link],
          [t("own_activities.organiser"), unitName(offer.unit)],
        ])}
        <p>${t(host ? "hosting.check" : "hosting.moved")}</p>
        <div class="buttons">
          ${host ? acceptButton : nothing}
          ${button(t("hosting.decline"), () => closeAndAnswer("declined"))}
        </div>`;
}

/** @param {Offer} offer */
function openOfferDialog(offer) {
  // The server logs each reading of a member's name, with its purpose, so the list does without the host's name.
  const request = { body: { members: [offer.member_id] }, purpose: storedText("purpose.leader") };
  const names = createStaticResource(() => lookUp("/membership/names/search", request));
  return openDialog(offer.title, (close) =>
    renderResource(names, ({ items: [host] }) => renderOffer(offer, host, close)),
  );
}

/** @param {Offer} offer */
const offerRow = (offer) => ({
  leading: dateBadge(offer.starts_at),
  title: offer.title,
  description: offer.place ?? t("activities.mode.remote"),
  trailing: button(t("leading.answer"), () => openOfferDialog(offer), { ariaContext: offer.title }),
});

/**
 * Starts to load the offers, and returns the function that renders the card. There is no card until an offer has loaded.
 *
 * @param {Unit} unit
 */
export function createHostOffersCard(unit) {
  const waiting = createResource(async () => {
    const { offers } = await get("/campaign/hosting", { query: { unit: unit.code } });
    if (!offers.length) return null;
    // The number on the calendar's tab counts these offers, and the activities whose attendance is not yet recorded.
    // It is not shown here, but a browser test checks that the page's `data-total` agrees with the tab.
    const numberOnTab = await fetchWaitingCount(unit);
    return { offers, numberOnTab };
  });
  return () => {
    if (!waiting.value) return nothing;
    const { offers, numberOnTab } = waiting.value;
    const title = t("week.answer_hosts", { count: offers.length });
    const list = itemList(offers.map(offerRow));
    return html`<div class="stack" data-total=${numberOnTab}>${card({ title }, list)}</div>`;
  };
}
