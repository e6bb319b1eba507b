/**
 * `/me/activities/{id}`: an activity as its leader sees it. The leader is a member who runs one activity, and need not
 * be an officer. The page goes through four stages:
 *
 * 1. An officer has asked the member to lead (`leader_answer` is "asked"), and they get a button to answer.
 * 2. They have "accepted", and see how many have signed up. They can step down, which changes the answer to "declined".
 * 3. Shortly before the start they get the sheet (`has_sheet`), which names the people who signed up.
 * 4. Once the activity has begun, they check on the sheet who came, and can send in policy proposals from the meeting.
 *    Saving the sheet changes the activity's `status` from "planned" to "held".
 *
 * A host (`is_hosted`) is a leader who offered to arrange the activity themselves, and so starts at stage 2. Until the
 * activity is held, they get another layout, in which they can invite people, and can cancel instead of stepping down.
 */

/** @import { Send as SendProposal } from "../../features/proposals/form.js" */
/** @import { Content, Screen } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { startTimeOf } from "../../features/activities/times.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { renderContactLine } from "../../features/members/contacts.js";
import { renderProposalFormCard } from "../../features/proposals/form.js";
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
import { readSheet, renderGuestList, renderMemberList, renderSheetFields } from "./leader_sheet.js";
import {
  canRecordAttendance,
  fetchLedActivities,
  formatLeadingError,
  openAnswerDialog,
  postAnswer,
  renderActivityFacts,
  renderGuideLink,
} from "./leading.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["LedActivity"]} Activity */

/** What `fetchPageData` returns if the member does not lead the activity. */
const NOT_THE_LEADER = null;

/** @param {string} activity_id */
async function fetchPageData(activity_id) {
  const ledActivities = await fetchLedActivities();
  const activity = ledActivities.find(({ id }) => id === activity_id);
  if (!activity) return NOT_THE_LEADER;
  const [sheet, unitContact] = await Promise.all([
    activity.has_sheet ? get("/membership/me/led-activities/{activity_id}/sheet", { path: { activity_id } }) : null,
    fetchContactAddress(activity.unit),
  ]);
  return { activity, sheet, unitEmail: unitContact.email };
}

/** @typedef {NonNullable<Awaited<ReturnType<typeof fetchPageData>>>} PageData */

/**
 * Whether the member has accepted, and the activity is neither held nor cancelled.
 *
 * @param {Activity} activity
 */
const isLeading = (activity) => activity.leader_answer === "accepted" && activity.status === "planned";

/**
 * The switch that lets the public see the leader's name. If the activity repeats, it applies to the later dates too.
 *
 * @param {Activity} activity
 */
function renderPublicNameSwitch(activity) {
  const onChange = () =>
    runMutation(async () => {
      await postAnswer(activity, { is_public: !activity.leader_is_public, series: true });
      return { successMessage: t("me.choice_saved") };
    }, formatLeadingError);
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
  async function decline() {
    await postAnswer(activity, { accepts: false });
    return { successMessage: t("leading.declined") };
  }
  return confirmAndMutate(question, decline, formatLeadingError);
}

/** @param {Activity} activity */
function cancelAsHost({ id }) {
  const question = {
    title: t("hosting.cancel"),
    message: t("hosting.cancel_about"),
    cancelLabel: t("action.keep"),
    confirmLabel: t("hosting.cancel"),
  };
  async function cancel() {
    await post("/campaign/me/led-activities/{activity_id}/cancel", { path: { activity_id: id } });
    return { successMessage: t("hosting.cancelled") };
  }
  return confirmAndMutate(question, cancel, formatLeadingError);
}

/** @param {Activity} activity */
function renderStatus({ status, leader_answer }) {
  if (status === "cancelled") return tag(t("own_activities.called_off"), "violet");
  if (status === "held") return tag(t("activities.status.held"), "success");
  return t(`leading.status.${leader_answer}`);
}

/** @param {PageData} pageData */
function renderSignupCard({ activity, sheet }) {
  if (!isLeading(activity)) return nothing;
  const guests = activity.signed_up_prospects;
  const count = activity.signed_up - guests;
  if (!sheet) {
    const title = t(guests ? "activities.signups_and_guests" : "activities.signups", { count, guests });
    return card({ title }, html`<p class="soft">${t("leading.names_later")}</p>`);
  }
  const members = html`${renderMemberList(sheet, count)}<p class="soft">${t("leading.tick_later")}</p>`;
  return html`<div class="stack">${card({ title: t("activities.signups", { count }) }, members)}
    ${guests ? card({ title: t("leading.guest_list", { count: guests }) }, renderGuestList(sheet)) : nothing}</div>`;
}

/** @param {PageData} pageData */
function renderDetailsCard({ activity, unitEmail }) {
  const contactLine = renderContactLine([], unitEmail); // The empty list names no person, only the unit's address.
  // Only an activity that is `open` to the public has a public page, which could name the leader.
  const canShowName = isLeading(activity) && activity.open;
  const content = html`${renderActivityFacts(activity)}${contactLine}
      ${canShowName ? renderPublicNameSwitch(activity) : nothing}${renderGuideLink()}`;
  return card({ title: t("activities.details") }, content);
}

/**
 * @param {Activity} activity
 * @param {Content} cards
 */
function renderHostPage(activity, cards) {
  // `plan` is the material of the template that the host chose, which says how to hold the activity.
  const { id, title, plan, public_path } = activity;
  const when = `${capitalise(formatLongDay(activity.starts_at))} ${startTimeOf(activity)}`;
  const where = activity.place ?? t(`activities.mode.${activity.mode}`);
  const canInvite = public_path && Date.parse(activity.ends_at) > Date.now();
  const invitation = { title, url: location.origin + public_path };
  return coverPage(
    {
      above: t("hosting.you_host"),
      title,
      below: `${when} · ${where}`,
      tabTitle: t("activities.activity"),
      seed: id,
      icon: "users",
    },
    html`<div class="buttons">
        ${canInvite ? shareButton(t("hosting.invite"), invitation, "primary") : nothing}
        ${plan ? button(t("hosting.read_plan"), () => showPlan(plan), { icon: "list-checks" }) : nothing}
      </div>
      ${cards}
      <div class="buttons">${button(t("hosting.cancel"), () => cancelAsHost(activity), { variant: "tertiary" })}</div>`,
  );
}

/** @param {Activity} activity */
function buildLeaderHeading(activity) {
  // A member who has declined can change their mind, so they get the button too.
  const canAnswer = activity.status === "planned" && activity.leader_answer !== "accepted";
  return {
    title: activity.title,
    subtitle: renderStatus(activity),
    actions: canAnswer && button(t("leading.answer"), () => openAnswerDialog(activity), { variant: "primary" }),
    menuItems: isLeading(activity) ? [button(t("leading.step_down"), () => stepDown(activity))] : [],
  };
}

/** @type {Screen} */
export default function ledActivityPage({ path }) {
  const activity_id = path.id?.toLowerCase() ?? "";
  const resource = createResource(() => fetchPageData(activity_id));
  const attendanceForm = new Form({
    submitLabel: t("leading.save"),
    limits: limits.SheetReport,
    formatError: formatLeadingError,
    fields(fields) {
      const pageData = resource.value;
      return pageData?.sheet ? renderSheetFields(fields, pageData.activity, pageData.sheet) : nothing;
    },
    async change(values, first) {
      const body = readSheet(values);
      body.version = Math.max(body.version, first?.stored ?? 0);
      const saved = await post("/campaign/me/led-activities/{activity_id}/sheet", { path: { activity_id }, body });
      return { successMessage: t("leading.saved"), stored: saved.version };
    },
  });

  /** @type {SendProposal} */
  const sendProposal = (body) =>
    post("/campaign/me/led-activities/{activity_id}/proposals", { path: { activity_id }, body });

  /** @param {PageData | typeof NOT_THE_LEADER} pageData */
  function renderCards(pageData) {
    if (pageData === NOT_THE_LEADER) return nothing;
    const takesAttendance = canRecordAttendance(pageData.activity);
    const peopleCard = takesAttendance
      ? card({ title: t("activities.who_came") }, attendanceForm.render())
      : renderSignupCard(pageData);
    return html`<div class="split">
      ${peopleCard}
      <div class="stack">${renderDetailsCard(pageData)}
        ${takesAttendance ? renderProposalFormCard(sendProposal) : nothing}</div></div>`;
  }

  return () => {
    if (resource.value === NOT_THE_LEADER) return messagePage(t("leading.not_yours"), t("leading.not_yours_about"));
    const back = { label: t("me.title"), href: "/me" };
    const heading = { title: t("activities.activity"), tabTitle: t("activities.activity"), back };
    const content = renderResource(resource, renderCards);
    const activity = resource.value?.activity;
    if (!activity) return page(heading, content); // `content` is "Loading" or the error.
    if (activity.is_hosted && isLeading(activity)) return renderHostPage(activity, content);
    return page({ ...heading, ...buildLeaderHeading(activity) }, content);
  };
}
