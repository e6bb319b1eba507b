/** Members' offers to host an activity. */

/** @import { Unit } from "../../types.js" */
/** @import { Explain } from "../../parts/errors.js" */
import { get, post } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, facts, rows } from "../../parts/layout.js";
import { load, loadOnce, part } from "../../parts/loading.js";
import { act } from "../../parts/notice.js";
import { unitName } from "../../parts/unit_name.js";
import { hoursOf } from "../../subjects/activities/times.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { count } from "./count.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["HostOfferResponse"]} Offer */

/** @type {Explain} */
const explain = ({ code, errors }) => {
  if (code === "not_found") return t("leading.offer_withdrawn");
  if (errors.digest) return t("hosting.changed");
  if (errors.answer) return t("hosting.template.gone");
  return errors.leader_id ? t("hosting.moved") : undefined;
};

/** Spells a link as the browser follows it, so that look-alike letters cannot disguise its site. @param {string} link */
const undisguised = (link) => Object.assign(document.createElement("a"), { href: link }).href;

/** @type {(offer: Offer, answer: "accepted" | "declined") => Promise<unknown>} */
const send = ({ id, digest }, answer) =>
  act(async () => {
    await post("/campaign/host-offers/{offer_id}/answer", { path: { offer_id: id }, body: { answer, digest } });
    return { done: t(`hosting.answered.${answer}`) };
  }, explain);

/** The name is read only here, because each reading is logged. @param {Offer} offer */
function openOffer(offer) {
  const request = { body: { members: [offer.member_id] }, purpose: storedText("purpose.leader") };
  const names = loadOnce(() => post("/membership/names/search", request));
  const when = `${capitalise(formatLongDay(offer.starts_at))} ${hoursOf({ ...offer, all_day: false })}`;
  return openDialog(offer.title, (close) =>
    part(
      names,
      ({ items: [host] }) => html`
        ${facts([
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
  lead: dateBadge(offer.starts_at),
  title: offer.title,
  about: offer.place ?? t("activities.mode.remote"),
  end: button(t("leading.answer"), () => openOffer(offer), { about: offer.title }),
});

/** @param {Unit} unit */
export function hostingCards(unit) {
  const waiting = load(async () => {
    const { offers } = await get("/campaign/hosting", { query: { unit: unit.code } });
    return offers.length ? { offers, total: await count(unit) } : null;
  });
  return () => {
    if (!waiting.value) return nothing;
    const { offers, total } = waiting.value;
    const title = t("week.answer_hosts", { count: offers.length });
    return html`<div class="stack" data-total=${total}>${card({ title }, rows(offers.map(offerRow)))}</div>`;
  };
}
