/** The cards on an activity's page: its details and sign-ups before it is held, and its attendance and evaluation afterwards. */

/** @import { Content } from "../../types.js" */
import { get, getAll, post } from "../../api/client.js";
import { hasCode } from "../../api/requests.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, facts, mailLink, phoneLink, rows, tag } from "../../parts/layout.js";
import { withLinks } from "../../parts/links.js";
import { load, part } from "../../parts/loading.js";
import { sharedLink } from "../../parts/share.js";
import { descriptionOf } from "../../subjects/activities/description.js";
import { cancelReasonOf, gradeOf, kindOf, placeOf } from "../../subjects/activities/details.js";
import { leaderName, partnersOf, readLeaders } from "../../subjects/activities/hosts.js";
import { materialOf } from "../../subjects/activities/material.js";
import { readDates, seriesCard } from "../../subjects/activities/series.js";
import { hoursOf } from "../../subjects/activities/times.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { readOfficers, whomToAsk } from "../../subjects/members/contacts.js";
import { meetingCard } from "../../subjects/proposals/form.js";
import { isRemoved } from "../../subjects/takedown.js";
import { capitalise, formatInstant, formatLongDay, formatNumber } from "../../texts/formats.js";
import { addresses } from "../../texts/programme.js";
import { reportAttendance } from "./attendance.js";
import { evaluate } from "./outcomes.js";
import { readParticipants } from "./people.js";
import { signupsCard } from "./signups.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["ActivitySummary"]} Activity */

const ANSWER_COLOURS = /** @type {const} */ ({ asked: "info", accepted: "success", declined: "violet" });

/**
 * Starts to load what the cards show beside the activity itself. Each resource reads the activity again if it needs it,
 * so that it can fail and be reloaded by itself.
 * @param {string} id
 * @param {boolean} canInvite
 */
export function loadRelated(id, canInvite) {
  const readActivity = () => get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
  const material = load(async () => {
    const { template_id } = await readActivity();
    if (!template_id) return null;
    return get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }).catch((error) => {
      // The template's owner may have stopped sharing it.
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
  const leader = load(async () => {
    const { leader_id } = await readActivity();
    if (!leader_id) return undefined;
    const leadersByActivity = await readLeaders([{ id }]);
    return leadersByActivity.get(id);
  });
  const invitations = load(async () => {
    if (!canInvite) return [];
    const { unit } = await readActivity();
    return getAll("/mail/messages", { query: { unit, about_id: id } });
  });
  const dates = load(async () => readDates(await readActivity()));
  return { material, people, contact, leader, invitations, dates };
}

/** The status, with "planned" divided into "upcoming" and, once the activity is over, "unreported". @param {Activity} activity */
export function stageOf({ status, ends_at }) {
  if (status !== "planned") return status;
  return Date.parse(ends_at) > Date.now() ? "upcoming" : "unreported";
}

/** @param {Activity} activity */
export const hasBegun = (activity) => Date.parse(activity.starts_at) <= Date.now();

/** @typedef {ReturnType<typeof loadRelated> & {canChange: boolean, canInvite: boolean, picture: (() => Content) | null}} PageData */

/**
 * @param {Activity} activity
 * @param {PageData} data
 */
export function activityCards(activity, data) {
  const { canChange, people, dates, material } = data;
  const isUpcoming = stageOf(activity) === "upcoming";
  const materialCard = activity.template_id
    ? part(material, (loaded) => loaded && card({ title: t("activities.material") }, materialOf(loaded)))
    : nothing;
  const series = activity.series_id ? part(dates, (all) => seriesCard(activity, all)) : nothing;
  const hasSignups = isUpcoming || activity.signed_up_members + activity.signed_up_prospects > 0;
  const signups = hasSignups ? signupsCard(activity, people, canChange && isUpcoming) : nothing;
  const isHeld = activity.status === "held";
  const main = isHeld
    ? [attendanceCard(activity, data), evaluationCard(activity, canChange)]
    : [detailsCard(activity, data), signups, materialCard];
  const side = isHeld
    ? [detailsCard(activity, data), series]
    : [isUpcoming && activity.open ? shareCard(activity) : nothing, series];
  const proposals = canChange ? proposalsCard(activity) : nothing;
  const picture = isRemoved(activity.title) ? nothing : data.picture?.();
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
 * @param {PageData} data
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
      [
        t("activities.description"),
        description ? description.split("\n").map((line) => html`<p>${withLinks(line)}</p>`) : null,
      ],
    ]),
  );
}

/** @param {Mail["MessageResponse"]} message */
const invitationLink = ({ id, due_at }) =>
  html`<div><a href=${addressOf(`/mailings/${id}`)}>${t("activities.invitation_link", { time: formatInstant(due_at) })}</a></div>`;

/** @type {(activity: Activity, leader: Membership["NamedLeader"] | undefined) => Content} */
function leaderOf({ leader_answer: answer }, leader) {
  if (!answer) return null;
  const contactLink = leader?.phone ? phoneLink(leader.phone) : leader?.email && mailLink(leader.email);
  return html`${leader && leaderName(leader)} ${tag(t(`leaders.answer.${answer}`), ANSWER_COLOURS[answer])}
    ${contactLink ? html`<small class="detail">${contactLink}</small>` : nothing}`;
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
 * @param {PageData} data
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
