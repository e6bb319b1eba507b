/** One mailing or invitation, and what became of each of its messages. */

/** @import { Screen } from "../../types.js" */
/** @import { Mailing, State } from "./results.js" */
import { get, post } from "../../api/client.js";
import { describeFile, formattedText } from "../../features/mail/formatted_text.js";
import { describeSelection } from "../../features/mail/selection.js";
import { isRemoved, renderTakedownButton } from "../../features/takedown.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, page } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { MissedCard } from "./missed.js";
import { pauseNotice } from "./pause.js";
import {
  countOf,
  describeReason,
  isScheduled,
  isSending,
  mailingTitle,
  refreshWhile,
  renderMailingStatus,
  renderTally,
  startOf,
  withUnitName,
} from "./results.js";
import { t } from "./texts/index.js";

/** @type {State[]} */
const STATES = ["sent", "waiting", "suppressed", "bounced", "failed", "unknown"];

/** @param {Mailing} mailing */
function stop({ id }) {
  const question = {
    title: t("mailings.stop_ask"),
    message: t("mailings.stop_about"),
    confirmLabel: t("mailings.stop"),
  };
  return confirmAndMutate(question, async () => {
    await post("/mail/messages/{message_id}/stop", { path: { message_id: id }, body: {} });
    return { successMessage: t("mailings.stop_done") };
  });
}

/** @param {Mailing} mailing */
function cancel({ id }) {
  const question = {
    title: t("mailings.cancel_ask"),
    message: t("mailings.cancel_about"),
    confirmLabel: t("mailings.cancel"),
    cancelLabel: t("action.keep"),
  };
  return confirmAndMutate(question, async () => {
    const { deliveries } = await post("/mail/messages/{message_id}/stop", { path: { message_id: id }, body: {} });
    return { successMessage: t(deliveries.length ? "mailings.cancel_late" : "mailings.cancel_done") };
  });
}

/** @param {Mailing} mailing */
const renderSchedule = (
  mailing,
) => html`<p>${t("mailings.scheduled_about", { when: formatInstant(startOf(mailing)) })}</p>
  <div>${button(t("mailings.cancel"), () => cancel(mailing), { isDestructive: true })}</div>`;

/**
 * The formatted text is cached, because the page is redrawn often.
 * @type {ReturnType<typeof createResource<HTMLDivElement>> | undefined}
 */
let formatted;

/** @param {string} text */
function renderTextPanel(text) {
  formatted ??= createResource(() => formattedText(text));
  return renderResource(formatted, (node) => html`<div class="text-panel">${node}</div>`);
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
function renderCards(mailing) {
  const { member_list, role, interest, competence } = mailing;
  const entries = STATES.filter((state) => state === "sent" || countOf(mailing, state)).map((state) => ({
    count: countOf(mailing, state),
    label: t(`mailings.state.${state}`),
    about: countOf(mailing, state) ? explainState(mailing, state) : null,
  }));
  const details = descriptionList([
    [t("mailings.kind"), t(`mail.kind.${mailing.kind}`)],
    [t("mailings.unit"), mailing.unit_name],
    [t("mailings.list"), member_list && describeSelection({ member_list, role, interest, competence })],
    [t("mailings.when"), formatInstant(startOf(mailing))],
    [t("mailings.files"), mailing.files.map(describeFile).join(", ")],
  ]);
  const live = isSending(mailing) ? html`<p class="soft">${t("mailings.live")}</p>` : nothing;
  return html`<div class="columns">
    ${card({ title: t("mailings.result") }, isScheduled(mailing) ? renderSchedule(mailing) : html`${live}${renderTally(entries)}`)}
    ${card({ title: t("mailings.message") }, html`${details}${mailing.text ? renderTextPanel(mailing.text) : nothing}`)}
  </div>`;
}

/** @type {Screen} */
export default function mailingPage({ path }) {
  const fetchMailing = () =>
    get("/mail/messages/{message_id}", { path: { message_id: path.id?.toLowerCase() ?? "" } }).then(withUnitName);
  const mailing = createResource(fetchMailing);
  const missed = new MissedCard(fetchMailing);
  const refetch = async () => {
    await mailing.refetch();
    if (mailing.value?.is_finished) await missed.list.refetch();
  };
  refreshWhile({ refetch }, () => mailing.value && isSending(mailing.value));
  const drawPause = pauseNotice(() => mailing.value && countOf(mailing.value, "waiting"));
  const heading = {
    tabTitle: t("mailings.title"),
    back: { label: t("mailings.title"), href: buildUrl("/mailings") },
  };
  return () => {
    const { value } = mailing;
    if (!value) return page({ ...heading, title: t("mailings.title") }, renderResource(mailing, renderCards));
    const actions = isSending(value) && button(t("mailings.stop"), () => stop(value), { isDestructive: true });
    const takedown = renderTakedownButton(t("takedown.mailing"), [], () =>
      post("/mail/messages/{message_id}/take-down", { path: { message_id: value.id } }),
    );
    const pause = drawPause();
    const resultCards = renderResource(mailing, renderCards);
    const missedCard = isRemoved(value.subject) ? nothing : missed.render(value);
    const content = html`${pause?.notice}${resultCards}${missedCard}`;
    const subtitle = pause?.tag ?? renderMailingStatus(value);
    return page({ ...heading, title: mailingTitle(value), subtitle, actions, menuItems: [takedown] }, content);
  };
}
