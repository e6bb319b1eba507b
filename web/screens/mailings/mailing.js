/** One mailing or invitation, and what became of each of its messages. */

/** @import { Screen } from "../../types.js" */
/** @import { Mailing, State } from "./results.js" */
import { get, post } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, facts, page } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { askAndAct } from "../../parts/notice.js";
import { describeFile, formattedText } from "../../subjects/mail/formatted_text.js";
import { describeSelection } from "../../subjects/mail/selection.js";
import { isRemoved, takedownButton } from "../../subjects/takedown.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { MissedCard } from "./missed.js";
import { pauseNotice } from "./pause.js";
import {
  countOf,
  describeReason,
  isScheduled,
  isSending,
  nameOf,
  refreshWhile,
  startOf,
  statusOf,
  tally,
  withUnitName,
} from "./results.js";
import { t } from "./texts/index.js";

/** @type {State[]} */
const STATES = ["sent", "waiting", "suppressed", "bounced", "failed", "unknown"];

/** @param {Mailing} mailing */
function stop({ id }) {
  const question = { title: t("mailings.stop_ask"), consequence: t("mailings.stop_about"), action: t("mailings.stop") };
  return askAndAct(question, async () => {
    await post("/mail/messages/{message_id}/stop", { path: { message_id: id }, body: {} });
    return { done: t("mailings.stop_done") };
  });
}

/** @param {Mailing} mailing */
function cancel({ id }) {
  const question = {
    title: t("mailings.cancel_ask"),
    consequence: t("mailings.cancel_about"),
    action: t("mailings.cancel"),
    dismiss: t("action.keep"),
  };
  return askAndAct(question, async () => {
    const { deliveries } = await post("/mail/messages/{message_id}/stop", { path: { message_id: id }, body: {} });
    return { done: t(deliveries.length ? "mailings.cancel_late" : "mailings.cancel_done") };
  });
}

/** @param {Mailing} mailing */
const schedule = (mailing) => html`<p>${t("mailings.scheduled_about", { when: formatInstant(startOf(mailing)) })}</p>
  <div>${button(t("mailings.cancel"), () => cancel(mailing), { isDestructive: true })}</div>`;

/** The formatted text is cached, because the page is redrawn often. @type {ReturnType<typeof load<HTMLDivElement>> | undefined} */
let formatted;

/** @param {string} text */
function textPanel(text) {
  formatted ??= load(() => formattedText(text));
  return part(formatted, (node) => html`<div class="text-panel">${node}</div>`);
}

/**
 * @param {Mailing} mailing
 * @param {State} state
 */
function explainState(mailing, state) {
  const reasons = mailing.deliveries.filter((deliveryGroup) => deliveryGroup.state === state && deliveryGroup.reason);
  const lines = reasons.map(
    ({ reason, count }) => html`<p>${describeReason(reason, mailing)}: ${formatNumber(count)}</p>`,
  );
  const isLocal = reasons.some(({ reason }) => reason === "local_mailbox");
  return html`${isLocal ? nothing : html`<p>${t(`mailings.about.${state}`)}</p>`}${lines}`;
}

/** @param {Mailing} mailing */
function cards(mailing) {
  const { member_list, role, interest, competence } = mailing;
  const entries = STATES.filter((state) => state === "sent" || countOf(mailing, state)).map((state) => ({
    count: countOf(mailing, state),
    label: t(`mailings.state.${state}`),
    about: countOf(mailing, state) ? explainState(mailing, state) : null,
  }));
  const details = facts([
    [t("mailings.kind"), t(`mail.kind.${mailing.kind}`)],
    [t("mailings.unit"), mailing.unit_name],
    [t("mailings.list"), member_list && describeSelection({ member_list, role, interest, competence })],
    [t("mailings.when"), formatInstant(startOf(mailing))],
    [t("mailings.files"), mailing.files.map(describeFile).join(", ")],
  ]);
  const live = isSending(mailing) ? html`<p class="soft">${t("mailings.live")}</p>` : nothing;
  return html`<div class="columns">
    ${card({ title: t("mailings.result") }, isScheduled(mailing) ? schedule(mailing) : html`${live}${tally(entries)}`)}
    ${card({ title: t("mailings.message") }, html`${details}${mailing.text ? textPanel(mailing.text) : nothing}`)}
  </div>`;
}

/** @type {Screen} */
export default function mailingPage({ path }) {
  const read = () =>
    get("/mail/messages/{message_id}", { path: { message_id: path.id?.toLowerCase() ?? "" } }).then(withUnitName);
  const mailing = load(read);
  const missed = new MissedCard(read);
  const reload = async () => {
    await mailing.reload();
    if (mailing.value?.is_finished) await missed.list.reload();
  };
  refreshWhile({ reload }, () => mailing.value && isSending(mailing.value));
  const drawPause = pauseNotice(() => mailing.value && countOf(mailing.value, "waiting"));
  const heading = {
    tabTitle: t("mailings.title"),
    back: { label: t("mailings.title"), address: addressOf("/mailings") },
  };
  return () => {
    const { value } = mailing;
    if (!value) return page({ ...heading, title: t("mailings.title") }, part(mailing, cards));
    const actions = isSending(value) && button(t("mailings.stop"), () => stop(value), { isDestructive: true });
    const takedown = takedownButton(t("takedown.mailing"), [], () =>
      post("/mail/messages/{message_id}/take-down", { path: { message_id: value.id } }),
    );
    const pause = drawPause();
    const resultCards = part(mailing, cards);
    const missedCard = isRemoved(value.subject) ? nothing : missed.view(value);
    const content = html`${pause?.notice}${resultCards}${missedCard}`;
    const subtitle = pause?.tag ?? statusOf(value);
    return page({ ...heading, title: nameOf(value), subtitle, actions, more: [takedown] }, content);
  };
}
