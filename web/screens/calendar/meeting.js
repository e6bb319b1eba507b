/** One meeting: its details and sign-ups, and what became of it. */

/** @import { Content, Screen } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { hasCode } from "../../api/requests.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, facts, mailLink, page, phoneLink, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { sharedLink } from "../../parts/share.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { descriptionOf } from "../../subjects/meetings/description.js";
import { cancelReasonOf, gradeOf, kindOf, placeOf } from "../../subjects/meetings/details.js";
import { leaderName, partnersOf, readLeaders } from "../../subjects/meetings/hosts.js";
import { changeMeeting, copyMeeting } from "../../subjects/meetings/meeting_form.js";
import { readDates, seriesCard } from "../../subjects/meetings/series.js";
import { hoursOf } from "../../subjects/meetings/times.js";
import { readOfficers, whomToAsk } from "../../subjects/members/contacts.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatInstant, formatLongDay, formatNumber } from "../../texts/formats.js";
import { addresses } from "../../texts/programme.js";
import { reportAttendance } from "./attendance.js";
import { inviteMembers } from "./invite.js";
import { cancelMeeting, evaluate, removeReport, restoreMeeting } from "./outcomes.js";
import { readParticipants } from "./people.js";
import { signupsCard } from "./signups.js";
import { materialOf } from "./templates/material.js";

/** @typedef {Campaign["ActivitySummary"]} Meeting */

const COLOURS = /** @type {const} */ ({
  upcoming: "info",
  unreported: "warning",
  held: "success",
  cancelled: "danger",
});

const ANSWER_COLOURS = /** @type {const} */ ({ asked: "info", accepted: "success", declined: "danger" });

/** @type {Screen} */
export default function meetingPage({ path, session }) {
  const id = path.id?.toLowerCase() ?? "";
  const summary = load(() => get("/campaign/activities/{activity_id}/summary", { path: { activity_id: id } }));
  const canChange = session.scopes.includes("campaign:meetings");
  const canInvite = session.scopes.includes("mail:send");
  const context = { ...loadRelated(id, canInvite), canChange, canInvite };
  return () => {
    const meeting = summary.value;
    const content = part(summary, (loaded) => cards(loaded, context));
    const list = meeting && stageOf(meeting) !== "upcoming" ? stageOf(meeting) : null;
    const back = canChange ? { back: { label: t("meetings.title"), address: addressOf("/meetings", { list }) } } : {};
    if (!meeting) return page({ title: t("meetings.meeting"), ...back }, content);
    const stage = stageOf(meeting);
    const subtitle = tag(t(`meetings.status.${stage}`), COLOURS[stage]);
    const heading = { title: meeting.title, tabTitle: t("meetings.meeting"), subtitle };
    return page({ ...heading, ...back, ...(canChange && actionsOf(meeting, context)) }, content);
  };
}

/**
 * Starts to load a meeting's people, other dates and material. Each of them can fail by itself.
 * @param {string} id
 * @param {boolean} canInvite
 */
function loadRelated(id, canInvite) {
  const readMeeting = () => get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
  const material = load(async () => {
    const { template_id } = await readMeeting();
    if (!template_id) return null;
    return get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }).catch((error) => {
      // Its owner may have stopped sharing it.
      if (hasCode(error, "forbidden")) return null;
      throw error;
    });
  });
  const people = load(() => readParticipants(id));
  const contact = load(async () => {
    const { unit } = await readMeeting();
    const [officers, { email }] = await Promise.all([readOfficers(unit), readContactAddress(unit)]);
    return whomToAsk(officers, email) ?? t("meetings.no_contact");
  });
  const leader = load(async () =>
    (await readMeeting()).leader_id ? (await readLeaders([{ id }])).get(id) : undefined,
  );
  const invitations = load(async () =>
    canInvite ? getAll("/mail/messages", { query: { unit: (await readMeeting()).unit, about_id: id } }) : [],
  );
  return { material, people, contact, leader, invitations, dates: load(async () => readDates(await readMeeting())) };
}

/** @param {Meeting} meeting */
function stageOf({ status, ends_at }) {
  if (status !== "planned") return status;
  return Date.parse(ends_at) > Date.now() ? "upcoming" : "unreported";
}

/** @param {Meeting} meeting */
const hasBegun = (meeting) => Date.parse(meeting.starts_at) <= Date.now();

/**
 * @param {Meeting} meeting
 * @param {Context} context
 */
function actionsOf(meeting, { canInvite, invitations }) {
  const hasInvited = Boolean(invitations.value?.length);
  const primary = /** @type {const} */ ({ variant: "primary" });
  const destructive = { isDestructive: true };
  const stage = stageOf(meeting);
  const copy = button(t("meetings.copy"), () => copyMeeting(meeting), { icon: "copy" });
  if (stage === "cancelled")
    return { actions: button(t("meetings.restore"), () => restoreMeeting(meeting), primary), more: [copy] };
  if (stage === "held")
    return { more: [copy, button(t("meetings.remove_report"), () => removeReport(meeting), destructive)] };
  const invite = canInvite
    ? button(t(meeting.board_only ? "meetings.call_board" : "meetings.invite"), () => inviteMembers(meeting), {
        ...(!hasInvited && primary),
        icon: "mail",
      })
    : nothing;
  const actions = html`
    ${hasBegun(meeting) ? button(t("meetings.who_came"), () => reportAttendance(meeting), primary) : invite}
    ${button(t("meetings.change"), () => changeMeeting(meeting, hasInvited), { icon: "pencil" })}`;
  const cancel = t(stage === "upcoming" ? "meetings.cancel" : "meetings.missed");
  return { actions, more: [copy, button(cancel, () => cancelMeeting(meeting, hasInvited), destructive)] };
}

/** @typedef {ReturnType<typeof loadRelated> & {canChange: boolean, canInvite: boolean}} Context */

/**
 * @param {Meeting} meeting
 * @param {Context} context
 */
function cards(meeting, context) {
  const { canChange, people, dates, material } = context;
  const isUpcoming = stageOf(meeting) === "upcoming";
  const template = meeting.template_id
    ? part(material, (loaded) => loaded && card({ title: t("meetings.material") }, materialOf(loaded)))
    : nothing;
  const series = meeting.series_id ? part(dates, (all) => seriesCard(meeting, all)) : nothing;
  const hasSignups = isUpcoming || meeting.signed_up_members + meeting.signed_up_prospects > 0;
  const signups = hasSignups ? signupsCard(meeting, people, canChange && isUpcoming) : nothing;
  const [main, side] =
    meeting.status === "held"
      ? [
          [attendanceCard(meeting, context), evaluationCard(meeting, canChange)],
          [detailsCard(meeting, context), series],
        ]
      : [
          [detailsCard(meeting, context), signups, template],
          [isUpcoming && meeting.open ? shareCard(meeting) : nothing, series],
        ];
  return html`<div class="split"><div class="stack">${main}</div><div class="stack">${side}</div></div>`;
}

/**
 * @param {Meeting} meeting
 * @param {Context} context
 */
function detailsCard(meeting, { contact, leader, invitations }) {
  const { link, open, closed_reason } = meeting;
  const description = descriptionOf(meeting);
  const closed = html`${t(meeting.board_only ? "meetings.board" : "meetings.members")}<small class="detail">${closed_reason}</small>`;
  return card(
    { title: t("meetings.details") },
    facts([
      [t("meetings.status.cancelled"), meeting.status === "cancelled" ? cancelReasonOf(meeting) : null],
      [t("meetings.day"), capitalise(formatLongDay(meeting.starts_at))],
      [t("meetings.time"), hoursOf(meeting)],
      [t("meetings.place"), placeOf(meeting)],
      [t("meetings.link"), link && html`<a href=${link} rel="noreferrer">${link}</a>`],
      [t("meetings.seats"), meeting.limit && formatNumber(meeting.limit)],
      [t("meetings.kind"), kindOf(meeting)],
      [t("meetings.organiser"), meeting.unit_name],
      [t("leaders.leader"), leaderOf(meeting, leader.value)],
      [t("leaders.partners"), partnersOf(meeting)],
      [t("meetings.questions"), meeting.board_only ? null : contact.value],
      [t("meetings.audience"), open ? t("meetings.everybody") : closed],
      [t("meetings.invitations"), invitations.value?.length ? invitations.value.map(invitationLink) : null],
      [t("meetings.description"), description ? description.split("\n").map((line) => html`<p>${line}</p>`) : null],
    ]),
  );
}

/** @param {Mail["MessageResponse"]} message */
const invitationLink = ({ id, due_at }) =>
  html`<div><a href=${addressOf(`/mailings/${id}`)}>${t("meetings.invitation_link", { time: formatInstant(due_at) })}</a></div>`;

/** @type {(meeting: Meeting, leader: Membership["NamedLeader"] | undefined) => Content} */
function leaderOf({ leader_answer: answer }, leader) {
  if (!answer) return null;
  const way = leader?.phone ? phoneLink(leader.phone) : leader?.email && mailLink(leader.email);
  return html`${leader && leaderName(leader)} ${tag(t(`leaders.answer.${answer}`), ANSWER_COLOURS[answer])}
    ${way ? html`<small class="detail">${way}</small>` : nothing}`;
}

/** Only branches have a public page of their own. For other units, people choose where they live first. @param {Meeting} meeting */
function shareCard({ id, unit, unit_kind }) {
  const address = `${location.origin}${addresses.meet}${unit_kind === "branch" ? `/${unit}` : ""}#a=${id}`;
  return card(
    { title: t("meetings.share") },
    html`<p class="soft">${t("meetings.share_about")}</p>${sharedLink(address)}`,
  );
}

/**
 * @param {Meeting} meeting
 * @param {Context} context
 */
function attendanceCard(meeting, { canChange, people }) {
  const { members, guests, signatures } = meeting;
  const actions = button(t("meetings.correct"), () => reportAttendance(meeting));
  const counts = facts([
    [t("meetings.members"), formatNumber(members)],
    [t("meetings.guests"), formatNumber(guests)],
    [t("meetings.signatures"), signatures && formatNumber(signatures)],
  ]);
  const names = part(people, (all) =>
    rows(
      all
        .filter((each) => each.came)
        .map((each) => ({ title: each.name, about: !each.isMember && t("meetings.prospect") })),
    ),
  );
  const title = t("meetings.attendees", { count: members + guests });
  return card({ title, actions: canChange && actions }, html`${counts}${names}`);
}

/**
 * @param {Meeting} meeting
 * @param {boolean} canChange
 */
function evaluationCard(meeting, canChange) {
  const isDone = meeting.grade !== null;
  const label = t(isDone ? "meetings.change_evaluation" : "meetings.evaluate");
  const answers = facts([
    [t("meetings.grade"), gradeOf(meeting)],
    [t("meetings.worked"), meeting.worked],
    [t("meetings.improve"), meeting.improve],
  ]);
  return card(
    {
      title: t("meetings.evaluation"),
      actions: canChange && button(label, () => evaluate(meeting), { variant: isDone ? "secondary" : "primary" }),
    },
    isDone ? answers : html`<p class="soft">${t("meetings.not_evaluated")}</p>`,
  );
}
