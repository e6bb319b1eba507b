/** One activity: its details and sign-ups, and what became of it. */

/** @import { Content, Screen } from "../../types.js" */
import { get, getAll, post } from "../../api/client.js";
import { hasCode } from "../../api/requests.js";
import { holdsScope } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, facts, mailLink, page, phoneLink, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { sharedLink } from "../../parts/share.js";
import { changeActivity, copyActivity } from "../../subjects/activities/activity_form.js";
import { descriptionOf } from "../../subjects/activities/description.js";
import { cancelReasonOf, gradeOf, hasRule, kindOf, placeOf } from "../../subjects/activities/details.js";
import { leaderName, partnersOf, readLeaders } from "../../subjects/activities/hosts.js";
import { materialOf } from "../../subjects/activities/material.js";
import { readDates, seriesCard } from "../../subjects/activities/series.js";
import { hoursOf } from "../../subjects/activities/times.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { readOfficers, whomToAsk } from "../../subjects/members/contacts.js";
import { meetingCard } from "../../subjects/proposals/form.js";
import { isRemoved, takedownButton } from "../../subjects/takedown.js";
import { capitalise, dayOf, formatInstant, formatLongDay, formatNumber } from "../../texts/formats.js";
import { addresses } from "../../texts/programme.js";
import { reportAttendance } from "./attendance.js";
import { inviteMembers } from "./invite.js";
import { cancelActivity, evaluate, removeReport, restoreActivity } from "./outcomes.js";
import { readParticipants } from "./people.js";
import { activityPicture } from "./picture.js";
import { signupsCard } from "./signups.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ActivitySummary"]} Activity */

const COLOURS = /** @type {const} */ ({
  upcoming: "info",
  unreported: "warning",
  held: "success",
  cancelled: "violet",
});

const ANSWER_COLOURS = /** @type {const} */ ({ asked: "info", accepted: "success", declined: "violet" });

/** @type {Screen} */
export default function activityPage({ path, session }) {
  const id = path.id?.toLowerCase() ?? "";
  const summary = load(() => get("/campaign/activities/{activity_id}/summary", { path: { activity_id: id } }));
  const canChange = session.scopes.includes("campaign:activities");
  const canInvite = session.scopes.includes("mail:send");
  const context = {
    ...loadRelated(id, canInvite),
    canChange,
    canInvite,
    picture: canChange ? activityPicture(id) : null,
  };
  return () => {
    const activity = summary.value;
    const content = part(summary, (loaded) => cards(loaded, context));
    const list = activity && stageOf(activity) !== "upcoming" ? stageOf(activity) : null;
    const back = canChange
      ? { back: { label: t("activities.title"), address: addressOf("/activities", { list }) } }
      : {};
    if (!activity) return page({ title: t("activities.activity"), ...back }, content);
    const stage = stageOf(activity);
    const subtitle = tag(t(`activities.status.${stage}`), COLOURS[stage]);
    const heading = { title: activity.title, tabTitle: t("activities.activity"), subtitle };
    return page({ ...heading, ...back, ...(canChange && actionsOf(activity, context)) }, content);
  };
}

/**
 * Starts to load an activity's people, other dates and material. Each of them can fail by itself.
 * @param {string} id
 * @param {boolean} canInvite
 */
function loadRelated(id, canInvite) {
  const readActivity = () => get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
  const material = load(async () => {
    const { template_id } = await readActivity();
    if (!template_id) return null;
    return get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }).catch((error) => {
      // Its owner may have stopped sharing it.
      if (hasCode(error, "forbidden")) return null;
      throw error;
    });
  });
  const people = load(() => readParticipants(id));
  const contact = load(async () => {
    const { unit } = await readActivity();
    const [officers, { email }] = await Promise.all([readOfficers(unit), readContactAddress(unit)]);
    return whomToAsk(officers, email) ?? t("activities.no_contact");
  });
  const leader = load(async () =>
    (await readActivity()).leader_id ? (await readLeaders([{ id }])).get(id) : undefined,
  );
  const invitations = load(async () =>
    canInvite ? getAll("/mail/messages", { query: { unit: (await readActivity()).unit, about_id: id } }) : [],
  );
  return { material, people, contact, leader, invitations, dates: load(async () => readDates(await readActivity())) };
}

/** @param {Activity} activity */
function stageOf({ status, ends_at }) {
  if (status !== "planned") return status;
  return Date.parse(ends_at) > Date.now() ? "upcoming" : "unreported";
}

/** @param {Activity} activity */
const hasBegun = (activity) => Date.parse(activity.starts_at) <= Date.now();

/** A meeting at which the members vote needs a voting roll. @param {Activity} activity */
function rollButton({ kind, unit, starts_at, board_only }) {
  if (!hasRule(kind, "decides") || board_only || !holdsScope("membership:roll")) return nothing;
  return button(t("roll.title"), addressOf("/members/voting-roll", { unit, day: dayOf(starts_at) }));
}

/**
 * @param {Activity} activity
 * @param {Context} context
 */
function actionsOf(activity, { canInvite, invitations }) {
  const hasInvited = Boolean(invitations.value?.length);
  const primary = /** @type {const} */ ({ variant: "primary" });
  const destructive = { isDestructive: true };
  const stage = stageOf(activity);
  const copy = button(t("activities.copy"), () => copyActivity(activity), { icon: "copy" });
  const takedown = takedownButton(t("takedown.activity"), [], () =>
    post("/campaign/activities/{activity_id}/take-down", { path: { activity_id: activity.id } }),
  );
  // A takedown has cancelled this activity and replaced its title, so it gets no button that restores it.
  if (stage === "cancelled" && isRemoved(activity.title)) return { more: [takedown] };
  if (stage === "cancelled")
    return {
      actions: button(t("activities.restore"), () => restoreActivity(activity), primary),
      more: [copy, takedown],
    };
  if (stage === "held")
    return { more: [copy, button(t("activities.remove_report"), () => removeReport(activity), destructive), takedown] };
  const invite = canInvite
    ? button(t(activity.board_only ? "activities.call_board" : "activities.invite"), () => inviteMembers(activity), {
        ...(!hasInvited && primary),
        icon: "mail",
      })
    : nothing;
  const actions = html`
    ${hasBegun(activity) ? button(t("activities.who_came"), () => reportAttendance(activity), primary) : invite}
    ${isRemoved(activity.title) ? nothing : button(t("activities.change"), () => changeActivity(activity, hasInvited), { icon: "pencil" })}`;
  const cancel = t(stage === "upcoming" ? "activities.cancel" : "activities.missed");
  return {
    actions,
    more: [
      copy,
      rollButton(activity),
      button(cancel, () => cancelActivity(activity, hasInvited), destructive),
      takedown,
    ],
  };
}

/** @typedef {ReturnType<typeof loadRelated> & {canChange: boolean, canInvite: boolean, picture: (() => Content) | null}} Context */

/**
 * @param {Activity} activity
 * @param {Context} context
 */
function cards(activity, context) {
  const { canChange, people, dates, material } = context;
  const isUpcoming = stageOf(activity) === "upcoming";
  const template = activity.template_id
    ? part(material, (loaded) => loaded && card({ title: t("activities.material") }, materialOf(loaded)))
    : nothing;
  const series = activity.series_id ? part(dates, (all) => seriesCard(activity, all)) : nothing;
  const hasSignups = isUpcoming || activity.signed_up_members + activity.signed_up_prospects > 0;
  const signups = hasSignups ? signupsCard(activity, people, canChange && isUpcoming) : nothing;
  const isHeld = activity.status === "held";
  const main = isHeld
    ? [attendanceCard(activity, context), evaluationCard(activity, canChange)]
    : [detailsCard(activity, context), signups, template];
  const side = isHeld
    ? [detailsCard(activity, context), series]
    : [isUpcoming && activity.open ? shareCard(activity) : nothing, series];
  const proposals = canChange ? proposalsCard(activity) : nothing;
  const picture = isRemoved(activity.title) ? nothing : context.picture?.();
  return html`<div class="split"><div class="stack">${main}</div><div class="stack">${side}${proposals}${picture}</div></div>`;
}

/** @param {Activity} activity */
function proposalsCard(activity) {
  if (activity.status === "cancelled" || !hasBegun(activity)) return nothing;
  const path = { activity_id: activity.id };
  return meetingCard((body) => post("/campaign/activities/{activity_id}/proposals", { path, body }));
}

/**
 * @param {Activity} activity
 * @param {Context} context
 */
function detailsCard(activity, { contact, leader, invitations }) {
  const { link, open, closed_reason } = activity;
  const description = descriptionOf(activity);
  const closed = html`${t(activity.board_only ? "activities.board" : "activities.members")}<small class="detail">${closed_reason}</small>`;
  return card(
    { title: t("activities.details") },
    facts([
      [t("activities.status.cancelled"), activity.status === "cancelled" ? cancelReasonOf(activity) : null],
      [t("activities.day"), capitalise(formatLongDay(activity.starts_at))],
      [t("activities.time"), hoursOf(activity)],
      [t("activities.place"), placeOf(activity)],
      [t("activities.link"), link && html`<a href=${link} rel="noreferrer">${link}</a>`],
      [t("activities.seats"), activity.capacity && formatNumber(activity.capacity)],
      [t("activities.kind"), kindOf(activity)],
      [t("activities.organiser"), activity.unit_name],
      [t("leaders.leader"), leaderOf(activity, leader.value)],
      [t("leaders.partners"), partnersOf(activity)],
      [t("activities.questions"), activity.board_only ? null : contact.value],
      [t("activities.audience"), open ? t("activities.everybody") : closed],
      [t("activities.invitations"), invitations.value?.length ? invitations.value.map(invitationLink) : null],
      [t("activities.description"), description ? description.split("\n").map((line) => html`<p>${line}</p>`) : null],
    ]),
  );
}

/** @param {Mail["MessageResponse"]} message */
const invitationLink = ({ id, due_at }) =>
  html`<div><a href=${addressOf(`/mailings/${id}`)}>${t("activities.invitation_link", { time: formatInstant(due_at) })}</a></div>`;

/** @type {(activity: Activity, leader: Membership["NamedLeader"] | undefined) => Content} */
function leaderOf({ leader_answer: answer }, leader) {
  if (!answer) return null;
  const way = leader?.phone ? phoneLink(leader.phone) : leader?.email && mailLink(leader.email);
  return html`${leader && leaderName(leader)} ${tag(t(`leaders.answer.${answer}`), ANSWER_COLOURS[answer])}
    ${way ? html`<small class="detail">${way}</small>` : nothing}`;
}

/** @param {Activity} activity */
function shareCard({ id, unit }) {
  const address = `${location.origin}${addresses.meet}/${unit}/${id}`;
  return card(
    { title: t("activities.share") },
    html`<p class="soft">${t("activities.share_about")}</p>${sharedLink(address)}`,
  );
}

/**
 * @param {Activity} activity
 * @param {Context} context
 */
function attendanceCard(activity, { canChange, people }) {
  const { members, guests, signatures } = activity;
  const actions = button(t("activities.correct"), () => reportAttendance(activity));
  const counts = facts([
    [t("activities.members"), formatNumber(members)],
    [t("activities.guests"), formatNumber(guests)],
    [t("activities.signatures"), signatures && formatNumber(signatures)],
  ]);
  const names = part(people, (all) =>
    rows(
      all
        .filter((person) => person.came)
        .map((person) => ({ title: person.name, about: !person.isMember && t("activities.prospect") })),
    ),
  );
  const title = t("activities.attendees", { count: members + guests });
  return card({ title, actions: canChange && actions }, html`${counts}${names}`);
}

/**
 * @param {Activity} activity
 * @param {boolean} canChange
 */
function evaluationCard(activity, canChange) {
  const isDone = activity.grade !== null;
  const label = t(isDone ? "activities.change_evaluation" : "activities.evaluate");
  const answers = facts([
    [t("activities.grade"), gradeOf(activity)],
    [t("activities.worked"), activity.worked],
    [t("activities.improve"), activity.improve],
  ]);
  return card(
    {
      title: t("activities.evaluation"),
      actions: canChange && button(label, () => evaluate(activity), { variant: isDone ? "secondary" : "primary" }),
    },
    isDone ? answers : html`<p class="soft">${t("activities.not_evaluated")}</p>`,
  );
}
