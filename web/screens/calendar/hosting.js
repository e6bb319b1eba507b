/** Members' offers to host an activity. */

/** @import { Unit } from "../../types.js" */
/** @import { ErrorFormatter } from "../../ui/errors.js" */
import { get, post } from "../../api/client.js";
import { hoursOf } from "../../features/activities/times.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, dateBadge, descriptionList, itemList } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, createStaticResource, renderResource } from "../../ui/resource.js";
import { unitName } from "../../ui/unit_name.js";
import { count } from "./count.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["HostOfferResponse"]} Offer */

/** @type {ErrorFormatter} */
const explain = ({ code, errors }) => {
  if (code === "not_found") return t("leading.offer_withdrawn");
  if (errors.digest) return t("hosting.changed");
  if (errors.answer) return t("hosting.template.gone");
  return errors.leader_id ? t("hosting.moved") : undefined;
};

/**
 * Spells a link as the browser follows it, so that look-alike letters cannot disguise its site.
 * @param {string} link
 */
const undisguised = (link) => Object.assign(document.createElement("a"), { href: link }).href;

/** @type {(offer: Offer, answer: "accepted" | "declined") => Promise<unknown>} */
const send = ({ id, digest }, answer) =>
  runMutation(async () => {
    await post("/campaign/host-offers/{offer_id}/answer", { path: { offer_id: id }, body: { answer, digest } });
    return { successMessage: t(`hosting.answered.${answer}`) };
  }, explain);

/**
 * The name is read only here, because each reading is logged.
 * @param {Offer} offer
 */
function openOffer(offer) {
  const request = { body: { members: [offer.member_id] }, purpose: storedText("purpose.leader") };
  const names = createStaticResource(() => post("/membership/names/search", request));
  const when = `${capitalise(formatLongDay(offer.starts_at))} ${hoursOf({ ...offer, all_day: false })}`;
  return openDialog(offer.title, (close) =>
    renderResource(
      names,
      ({ items: [host] }) => html`
        ${descriptionList([
          [t("hosting.host"), host?.name],
          [t("own_activities.when"), when],
          [t("own_activities.where"), offer.place ?? t("activities.mode.remote")],
          [t("own_activities.link"), offer.link && html`<span class="anywhere">${undisguised(offer.link)}</span>`],
          [t("own_activities.organiser"), unitName(offer.unit)],
        ])}
        <p>${t(host ? "hosting.check" : "hosting.moved")}</p>
        <div class="buttons">
          ${host ? button(t("hosting.accept"), () => close().then(() => send(offer, "accepted")), { variant: "primary" }) : nothing}
          ${button(t("hosting.decline"), () => close().then(() => send(offer, "declined")))}
        </div>`,
    ),
  );
}

/** @param {Offer} offer */
const offerRow = (offer) => ({
  leading: dateBadge(offer.starts_at),
  title: offer.title,
  description: offer.place ?? t("activities.mode.remote"),
  trailing: button(t("leading.answer"), () => openOffer(offer), { ariaContext: offer.title }),
});

/** @param {Unit} unit */
export function createHostingCards(unit) {
  const waiting = createResource(async () => {
    const { offers } = await get("/campaign/hosting", { query: { unit: unit.code } });
    return offers.length ? { offers, total: await count(unit) } : null;
  });
  return () => {
    if (!waiting.value) return nothing;
    const { offers, total } = waiting.value;
    const title = t("week.answer_hosts", { count: offers.length });
    return html`<div class="stack" data-total=${total}>${card({ title }, itemList(offers.map(offerRow)))}</div>`;
  };
}
