/**
 * The screen on which an officer follows one mailing or invitation: its text, and what became of each recipient's e-mail.
 * They can cancel it while it is scheduled, and stop it while it is being sent. A chair can also take it down, which
 * deletes its text and files.
 *
 * Each recipient has a delivery. `mailing.deliveries` counts them in groups by state and reason, such as
 * `{ state: "suppressed", reason: "no_address", count: 3 }`. A suppressed delivery was deliberately not sent, and an
 * unknown one may or may not have been. Recipients whose delivery is neither sent nor waiting are called missed, and
 * have a card of their own.
 */

/** @import { Resource } from "../../ui/resource.js" */
/** @import { Screen } from "../../types.js" */
/** @import { Mailing, State } from "./results.js" */
import { get, post } from "../../api/client.js";
import { describeFile, formattedText } from "../../features/mail/formatted_text.js";
import { describeSelection } from "../../features/mail/selection.js";
import { stopMailing } from "../../features/mail/stopping.js";
import { isRemoved, renderTakedownButton } from "../../features/takedown.js";
import { formatInstant, formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, page } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { MissedCard } from "./missed.js";
import { watchSendingPause } from "./pause.js";
import {
  countInState,
  describeReason,
  isScheduled,
  isSending,
  mailingTitle,
  pollWhile,
  renderMailingStatus,
  renderTally,
  sendingTimeOf,
  withUnitName,
} from "./results.js";
import { t } from "./texts/index.js";

/**
 * In the order in which they are shown.
 * @type {State[]}
 */
const STATES = ["sent", "waiting", "suppressed", "bounced", "failed", "unknown"];

/** @param {Mailing} mailing */
function stopSending(mailing) {
  const question = {
    title: t("mailings.stop_ask"),
    message: t("mailings.stop_about"),
    confirmLabel: t("mailings.stop"),
  };
  return confirmAndMutate(question, () => stopMailing(mailing));
}

/** @param {Mailing} mailing */
function cancelScheduled(mailing) {
  const question = {
    title: t("mailings.cancel_ask"),
    message: t("mailings.cancel_about"),
    confirmLabel: t("mailings.cancel"),
    cancelLabel: t("action.keep"),
  };
  return confirmAndMutate(question, () => stopMailing(mailing));
}

/** @param {Mailing} mailing */
function renderSchedule(mailing) {
  const when = formatInstant(sendingTimeOf(mailing));
  return html`<p>${t("mailings.scheduled_about", { when })}</p>
  <div>${button(t("mailings.cancel"), () => cancelScheduled(mailing), { isDestructive: true })}</div>`;
}

/**
 * The mailing's text, as the server formats it. It is requested at the first render and then kept, since a page shows
 * only one mailing, whose text cannot be edited.
 * @type {Resource<HTMLDivElement> | undefined}
 */
let textResource;

/** @param {string} text */
function renderTextPanel(text) {
  textResource ??= createResource(() => formattedText(text));
  return renderResource(textResource, (node) => html`<div class="text-panel">${node}</div>`);
}

/**
 * Says what a state means, and how many deliveries are in it for each reason.
 * @param {Mailing} mailing
 * @param {State} state
 */
function renderStateExplanation(mailing, state) {
  const groups = mailing.deliveries.filter((group) => group.state === state && group.reason);
  const reasonLines = groups.map(
    ({ reason, count }) => html`<p>${describeReason(reason, mailing)}: ${formatNumber(count)}</p>`,
  );
  // An installation without a mail server, such as the demo, keeps its mail in a local mailbox. That counts as sent,
  // but the usual explanation, that the mail server has accepted it, would be false.
  const isInLocalMailbox = groups.some(({ reason }) => reason === "local_mailbox");
  const meaning = isInLocalMailbox ? nothing : html`<p>${t(`mailings.about.${state}`)}</p>`;
  return html`${meaning}${reasonLines}`;
}

/**
 * Renders the number of deliveries in each state. Only "sent" is shown even if it is zero.
 * @param {Mailing} mailing
 */
function renderResults(mailing) {
  const entries = [];
  for (const state of STATES) {
    const count = countInState(mailing, state);
    if (!count && state !== "sent") continue;
    const explanation = count ? renderStateExplanation(mailing, state) : null;
    entries.push({ count, label: t(`mailings.state.${state}`), explanation });
  }
  const liveNote = isSending(mailing) ? html`<p class="soft">${t("mailings.live")}</p>` : nothing;
  return html`${liveNote}${renderTally(entries)}`;
}

/** @param {Mailing} mailing */
function renderMessage(mailing) {
  // These fields say how the recipients were selected. `member_list` is null if they were picked one by one.
  const { member_list, role, interest, competence } = mailing;
  const recipients = member_list && describeSelection({ member_list, role, interest, competence });
  const details = descriptionList([
    [t("mailings.kind"), t(`mail.kind.${mailing.kind}`)],
    [t("mailings.unit"), mailing.unit_name],
    [t("mailings.list"), recipients],
    [t("mailings.when"), formatInstant(sendingTimeOf(mailing))],
    [t("mailings.files"), mailing.files.map(describeFile).join(", ")],
  ]);
  return html`${details}${mailing.text ? renderTextPanel(mailing.text) : nothing}`;
}

/** @param {Mailing} mailing */
function renderResultsAndMessage(mailing) {
  const results = isScheduled(mailing) ? renderSchedule(mailing) : renderResults(mailing);
  return html`<div class="columns">
    ${card({ title: t("mailings.result") }, results)}
    ${card({ title: t("mailings.message") }, renderMessage(mailing))}
  </div>`;
}

/** @param {Mailing} mailing */
function renderTakedown({ id }) {
  const takeDown = () => post("/mail/messages/{message_id}/take-down", { path: { message_id: id } });
  // The empty list means that a mailing has no parts that can be taken down separately.
  return renderTakedownButton(t("takedown.mailing"), [], takeDown);
}

/** @type {Screen} */
export default function mailingPage({ path }) {
  const message_id = path.id?.toLowerCase() ?? "";
  const fetchMailing = () => get("/mail/messages/{message_id}", { path: { message_id } }).then(withUnitName);
  const mailingResource = createResource(fetchMailing);
  // The card loads independently, and needs the mailing to know whether it has anybody to list.
  const missedCard = new MissedCard(fetchMailing);

  async function refetchProgress() {
    await mailingResource.refetch();
    // The server logs each name that is read, so the missed recipients are refetched only once, at the end.
    if (mailingResource.value?.is_finished) await missedCard.list.refetch();
  }
  pollWhile({ refetch: refetchProgress }, () => mailingResource.value && isSending(mailingResource.value));

  // All sending pauses while the mail server is down or the quota is used up. That matters here only if mail is waiting.
  const hasWaitingMail = () => mailingResource.value && countInState(mailingResource.value, "waiting") > 0;
  const renderPause = watchSendingPause(hasWaitingMail);

  const heading = {
    tabTitle: t("mailings.title"),
    back: { label: t("mailings.title"), href: buildUrl("/mailings") },
  };
  return () => {
    const mailing = mailingResource.value;
    const mainCards = renderResource(mailingResource, renderResultsAndMessage);
    if (!mailing) return page({ ...heading, title: t("mailings.title") }, mainCards);
    const actions =
      isSending(mailing) && button(t("mailings.stop"), () => stopSending(mailing), { isDestructive: true });
    const menuItems = [renderTakedown(mailing)];
    const pause = renderPause(); // A status tag and a notice, or null if there is no pause.
    const subtitle = pause?.tag ?? renderMailingStatus(mailing);
    // A takedown replaces the subject with a marker. Nothing is then left to send to the missed recipients.
    const isTakenDown = isRemoved(mailing.subject);
    const content = html`${pause?.notice}${mainCards}${isTakenDown ? nothing : missedCard.render(mailing)}`;
    return page({ ...heading, title: mailingTitle(mailing), subtitle, actions, menuItems }, content);
  };
}
