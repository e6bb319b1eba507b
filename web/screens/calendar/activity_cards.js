/** The cards on an activity's page: its details and sign-ups before it is held, and its attendance and evaluation afterwards. */

/** @import { Content } from "../../types.js" */
import { get, getAll, post } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { descriptionOf } from "../../features/activities/description.js";
import { cancelReasonOf, gradeOf, kindOf, venueOf } from "../../features/activities/details.js";
import { fetchLeaders, leaderName, partnersOf } from "../../features/activities/hosts.js";
import { renderMaterial } from "../../features/activities/material.js";
import { fetchDates, renderSeriesCard } from "../../features/activities/series.js";
import { hoursOf } from "../../features/activities/times.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { fetchOfficers, whomToAsk } from "../../features/members/contacts.js";
import { renderProposalFormCard } from "../../features/proposals/form.js";
import { isRemoved } from "../../features/takedown.js";
import { capitalise, formatInstant, formatLongDay, formatNumber } from "../../texts/formats.js";
import { publicPaths } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, itemList, mailLink, phoneLink, tag } from "../../ui/layout.js";
import { withLinks } from "../../ui/links.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { sharedLink } from "../../ui/share.js";
import { buildUrl } from "../../ui/url.js";
import { reportAttendance } from "./attendance.js";
import { evaluateActivity } from "./outcomes.js";
import { fetchActivityParticipants } from "./people.js";
import { renderSignupsCard } from "./signups.js";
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
  const fetchActivity = () => get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
  const material = createResource(async () => {
    const { template_id } = await fetchActivity();
    if (!template_id) return null;
    return get("/campaign/templates/{template_id}", { path: { template_id }, query: {} }).catch((error) => {
      // The template's owner may have stopped sharing it.
      if (hasErrorCode(error, "forbidden")) return null;
      throw error;
    });
  });
  const people = createResource(() => fetchActivityParticipants(id));
  const contact = createResource(async () => {
    const { unit } = await fetchActivity();
    const [officers, { email }] = await Promise.all([fetchOfficers(unit), fetchContactAddress(unit)]);
    return whomToAsk(officers, email) ?? t("activities.no_contact");
  });
  const leader = createResource(async () => {
    const { leader_id } = await fetchActivity();
    if (!leader_id) return undefined;
    const leadersByActivity = await fetchLeaders([{ id }]);
    return leadersByActivity.get(id);
  });
  const invitations = createResource(async () => {
    if (!canInvite) return [];
    const { unit } = await fetchActivity();
    return getAll("/mail/messages", { query: { unit, about_id: id } });
  });
  const dates = createResource(async () => fetchDates(await fetchActivity()));
  return { material, people, contact, leader, invitations, dates };
}

/**
 * The status, with "planned" divided into "upcoming" and, once the activity is over, "unreported".
 * @param {Activity} activity
 */
export function activityStage({ status, ends_at }) {
  if (status !== "planned") return status;
  return Date.parse(ends_at) > Date.now() ? "upcoming" : "unreported";
}

/** @param {Activity} activity */
export const hasActivityBegun = (activity) => Date.parse(activity.starts_at) <= Date.now();

/** @typedef {ReturnType<typeof loadRelated> & {canChange: boolean, canInvite: boolean, picture: (() => Content) | null}} PageData */

/**
 * @param {Activity} activity
 * @param {PageData} data
 */
export function renderActivityCards(activity, data) {
  const { canChange, people, dates, material } = data;
  const isUpcoming = activityStage(activity) === "upcoming";
  const materialCard = activity.template_id
    ? renderResource(material, (loaded) => loaded && card({ title: t("activities.material") }, renderMaterial(loaded)))
    : nothing;
  const series = activity.series_id ? renderResource(dates, (all) => renderSeriesCard(activity, all)) : nothing;
  const hasSignups = isUpcoming || activity.signed_up_members + activity.signed_up_prospects > 0;
  const signups = hasSignups ? renderSignupsCard(activity, people, canChange && isUpcoming) : nothing;
  const isHeld = activity.status === "held";
  const main = isHeld
    ? [renderAttendanceCard(activity, data), renderEvaluationCard(activity, canChange)]
    : [renderDetailsCard(activity, data), signups, materialCard];
  const side = isHeld
    ? [renderDetailsCard(activity, data), series]
    : [isUpcoming && activity.open ? renderShareCard(activity) : nothing, series];
  const proposals = canChange ? renderProposalsCard(activity) : nothing;
  const picture = isRemoved(activity.title) ? nothing : data.picture?.();
  return html`<div class="split"><div class="stack">${main}</div><div class="stack">${side}${proposals}${picture}</div></div>`;
}

/** @param {Activity} activity */
function renderProposalsCard(activity) {
  if (activity.status === "cancelled" || !hasActivityBegun(activity)) return nothing;
  const path = { activity_id: activity.id };
  return renderProposalFormCard((body) => post("/campaign/activities/{activity_id}/proposals", { path, body }));
}

/**
 * @param {Activity} activity
 * @param {PageData} data
 */
function renderDetailsCard(activity, { contact, leader, invitations }) {
  const { link, open, closed_reason } = activity;
  const description = descriptionOf(activity);
  const closed = html`${t(activity.board_only ? "activities.board" : "activities.members")}<small class="detail">${closed_reason}</small>`;
  return card(
    { title: t("activities.details") },
    descriptionList([
      [t("activities.status.cancelled"), activity.status === "cancelled" ? cancelReasonOf(activity) : null],
      [t("activities.day"), capitalise(formatLongDay(activity.starts_at))],
      [t("activities.time"), hoursOf(activity)],
      [t("activities.place"), venueOf(activity)],
      [t("activities.link"), link && html`<a href=${link} rel="noreferrer">${link}</a>`],
      [t("activities.seats"), activity.capacity && formatNumber(activity.capacity)],
      [t("activities.kind"), kindOf(activity)],
      [t("activities.organiser"), activity.unit_name],
      [t("leaders.leader"), renderLeader(activity, leader.value)],
      [t("leaders.partners"), partnersOf(activity)],
      [t("activities.questions"), activity.board_only ? null : contact.value],
      [t("activities.audience"), open ? t("activities.everybody") : closed],
      [t("activities.invitations"), invitations.value?.length ? invitations.value.map(renderInvitationLink) : null],
      [
        t("activities.description"),
        description ? description.split("\n").map((line) => html`<p>${withLinks(line)}</p>`) : null,
      ],
    ]),
  );
}

/** @param {Mail["MessageResponse"]} message */
const renderInvitationLink = ({ id, due_at }) =>
  html`<div><a href=${buildUrl(`/mailings/${id}`)}>${t("activities.invitation_link", { time: formatInstant(due_at) })}</a></div>`;

/** @type {(activity: Activity, leader: Membership["NamedLeader"] | undefined) => Content} */
function renderLeader({ leader_answer: answer }, leader) {
  if (!answer) return null;
  const contactLink = leader?.phone ? phoneLink(leader.phone) : leader?.email && mailLink(leader.email);
  return html`${leader && leaderName(leader)} ${tag(t(`leaders.answer.${answer}`), ANSWER_COLOURS[answer])}
    ${contactLink ? html`<small class="detail">${contactLink}</small>` : nothing}`;
}

/** @param {Activity} activity */
function renderShareCard({ id, unit }) {
  const url = `${location.origin}${publicPaths.meet}/${unit}/${id}`;
  return card(
    { title: t("activities.share") },
    html`<p class="soft">${t("activities.share_about")}</p>${sharedLink(url)}`,
  );
}

/**
 * @param {Activity} activity
 * @param {PageData} data
 */
function renderAttendanceCard(activity, { canChange, people }) {
  const { members, guests, signatures } = activity;
  const actions = button(t("activities.correct"), () => reportAttendance(activity));
  const counts = descriptionList([
    [t("activities.members"), formatNumber(members)],
    [t("activities.guests"), formatNumber(guests)],
    [t("activities.signatures"), signatures && formatNumber(signatures)],
  ]);
  const names = renderResource(people, (all) =>
    itemList(
      all
        .filter((person) => person.came)
        .map((person) => ({ title: person.name, description: !person.isMember && t("activities.prospect") })),
    ),
  );
  const title = t("activities.attendees", { count: members + guests });
  return card({ title, actions: canChange && actions }, html`${counts}${names}`);
}

/**
 * @param {Activity} activity
 * @param {boolean} canChange
 */
function renderEvaluationCard(activity, canChange) {
  const isDone = activity.grade !== null;
  const label = t(isDone ? "activities.change_evaluation" : "activities.evaluate");
  const answers = descriptionList([
    [t("activities.grade"), gradeOf(activity)],
    [t("activities.worked"), activity.worked],
    [t("activities.improve"), activity.improve],
  ]);
  return card(
    {
      title: t("activities.evaluation"),
      actions:
        canChange && button(label, () => evaluateActivity(activity), { variant: isDone ? "secondary" : "primary" }),
    },
    isDone ? answers : html`<p class="soft">${t("activities.not_evaluated")}</p>`,
  );
}
