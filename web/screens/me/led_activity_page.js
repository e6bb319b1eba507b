/**
 * `/me/activities/{id}`: an activity as its leader sees it. The page goes through four stages:
 *
 * 1. The member has been asked to lead, and gets a button to answer.
 * 2. They have accepted, and see how many have signed up. They can step down, or cancel if they are the host.
 * 3. Shortly before the start they get the sheet (`has_sheet`), which names the people who signed up.
 * 4. Once the activity has begun (`canTick`), they check who came, and can send in the meeting's proposals.
 */

/** @import { Screen } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { startTimeOf } from "../../features/activities/times.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { renderAskLine } from "../../features/members/contacts.js";
import { renderMeetingCard as proposalsCard } from "../../features/proposals/form.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { coverPage } from "../../ui/cover.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, messagePage, page, tag } from "../../ui/layout.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { shareButton } from "../../ui/share.js";
import { switches } from "../../ui/switches.js";
import { showPlan } from "./hosting.js";
import { renderSheetFields, renderSignupList } from "./leader_sheet.js";
import {
  canTick,
  explain,
  fetchLedActivities,
  openAnswerDialog,
  postAnswer,
  renderActivityFacts,
  renderGuideLink,
} from "./leading.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["LedActivity"]} Activity */

/** What the page loads if the member does not lead the activity. */
const NOT_THE_LEADER = null;

/**
 * Whether the leader's name is public. It also applies to a series' later dates.
 * @param {Activity} activity
 */
function renderPublicSwitch(activity) {
  const onChange = () =>
    runMutation(async () => {
      await postAnswer(activity, { accepts: true, is_public: !activity.leader_is_public, series: true });
      return { successMessage: t("me.choice_saved") };
    }, explain);
  const label = t("leading.public");
  const description = t("leading.public_about");
  return switches([{ id: "is-public", label, description, isOn: activity.leader_is_public, onChange }]);
}

/** @param {Activity} activity */
function stepDown(activity) {
  const question = {
    title: t("leading.step_down"),
    message: t("leading.step_down_about"),
    confirmLabel: t("leading.decline"),
  };
  const change = async () => {
    await postAnswer(activity, { accepts: false });
    return { successMessage: t("leading.declined") };
  };
  return confirmAndMutate(question, change, explain);
}

/** @param {Activity} activity */
function renderStatus({ status, leader_answer }) {
  if (status === "cancelled") return tag(t("own_activities.called_off"), "violet");
  return status === "held" ? tag(t("activities.status.held"), "success") : t(`leading.status.${leader_answer}`);
}

/** @param {Activity} activity */
function cancel({ id }) {
  const question = {
    title: t("hosting.cancel"),
    message: t("hosting.cancel_about"),
    cancelLabel: t("action.keep"),
    confirmLabel: t("hosting.cancel"),
  };
  const change = async () => {
    await post("/campaign/me/led-activities/{activity_id}/cancel", { path: { activity_id: id } });
    return { successMessage: t("hosting.cancelled") };
  };
  return confirmAndMutate(question, change, explain);
}

/**
 * A host also invites people, reads the plan and can cancel.
 * @type {(activity: Activity, content: unknown) => unknown}
 */
function renderHostView(activity, content) {
  const { id, title, plan, public_path: path } = activity;
  const when = `${capitalise(formatLongDay(activity.starts_at))} ${startTimeOf(activity)}`;
  const below = `${when} · ${activity.place ?? t(`activities.mode.${activity.mode}`)}`;
  const canInvite = path && Date.parse(activity.ends_at) > Date.now();
  return coverPage(
    { title, tabTitle: t("activities.activity"), above: t("hosting.you_host"), below, seed: id, icon: "users" },
    html`<div class="buttons">
        ${canInvite ? shareButton(t("hosting.invite"), { title, url: location.origin + path }, "primary") : nothing}
        ${plan ? button(t("hosting.read_plan"), () => showPlan(plan), { icon: "list-checks" }) : nothing}
      </div>
      ${content}
      <div class="buttons">${button(t("hosting.cancel"), () => cancel(activity), { variant: "tertiary" })}</div>`,
  );
}

/** @type {Screen} */
export default function ledActivityPage({ path }) {
  const activity_id = path.id?.toLowerCase() ?? "";
  const led = createResource(async () => {
    const activity = (await fetchLedActivities()).find(({ id }) => id === activity_id);
    if (!activity) return NOT_THE_LEADER;
    const [sheet, { email }] = await Promise.all([
      activity.has_sheet ? get("/membership/me/led-activities/{activity_id}/sheet", { path: { activity_id } }) : null,
      fetchContactAddress(activity.unit),
    ]);
    return { activity, sheet, email };
  });
  const form = new Form({
    submitLabel: t("leading.save"),
    formatError: explain,
    fields: (fields) => (led.value?.sheet ? renderSheetFields(fields, led.value.activity, led.value.sheet) : nothing),
    async save(values) {
      const version = led.value?.activity.version ?? 0;
      const body = { present: values.all("present"), guests: values.number("guests"), version };
      await post("/campaign/me/led-activities/{activity_id}/sheet", { path: { activity_id }, body });
      return { successMessage: t("leading.saved") };
    },
  });

  /** @type {import("../../features/proposals/form.js").Send} */
  const sendProposal = (body) =>
    post("/campaign/me/led-activities/{activity_id}/proposals", { path: { activity_id }, body });

  /** @param {NonNullable<typeof led.value>} value */
  function renderCards({ activity, sheet, email }) {
    const isLeading = activity.leader_answer === "accepted" && activity.status === "planned";
    const signups = { title: t("activities.signups", { count: activity.signed_up }) };
    const tickLater = html`<p class="soft">${t("leading.tick_later")}</p>`;
    const list = sheet
      ? html`${renderSignupList(sheet)}${tickLater}`
      : html`<p class="soft">${t("leading.names_later")}</p>`;
    const whomToAsk = renderAskLine([], email);
    const about = html`${renderActivityFacts(activity)}${whomToAsk}
      ${isLeading && activity.open ? renderPublicSwitch(activity) : nothing}${renderGuideLink()}`;
    const signupCard = isLeading ? card(signups, list) : nothing;
    return html`<div class="split">
      ${canTick(activity) ? card({ title: t("activities.who_came") }, form.render()) : signupCard}
      <div class="stack">${card({ title: t("activities.details") }, about)}
        ${canTick(activity) ? proposalsCard(sendProposal) : nothing}</div></div>`;
  }

  return () => {
    const back = { label: t("me.title"), href: "/me" };
    const heading = { title: t("activities.activity"), tabTitle: t("activities.activity"), back };
    if (led.value === NOT_THE_LEADER) return messagePage(t("leading.not_yours"), t("leading.not_yours_about"));
    const content = renderResource(led, (value) => (value === NOT_THE_LEADER ? nothing : renderCards(value)));
    const activity = led.value?.activity;
    // Until the activity has loaded, `content` is "Loading" or the error.
    if (!activity) return page(heading, content);
    const isPlanned = activity.status === "planned";
    const hasAccepted = activity.leader_answer === "accepted";
    if (activity.is_hosted && isPlanned && hasAccepted) return renderHostView(activity, content);
    const canAnswer = isPlanned && !hasAccepted;
    const actions = canAnswer && button(t("leading.answer"), () => openAnswerDialog(activity), { variant: "primary" });
    const menuItems = isPlanned && hasAccepted ? [button(t("leading.step_down"), () => stepDown(activity))] : [];
    return page({ ...heading, title: activity.title, subtitle: renderStatus(activity), actions, menuItems }, content);
  };
}
