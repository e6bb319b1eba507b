/** The dialog with an activity's details as a member sees them, and the facts that the list's rows show too. */

/** @import { Activity } from "./activities.js" */
import { get } from "../../api/client.js";
import { descriptionOf } from "../../features/activities/description.js";
import { leaderAndPartnerLines } from "../../features/activities/hosts.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { renderContactLine } from "../../features/members/contacts.js";
import { createPersonalLinkView } from "../../features/members/personal_link.js";
import { capitalise, dayOf, formatLongDay, formatTime } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { descriptionList, tag } from "../../ui/layout.js";
import { withLinks } from "../../ui/links.js";
import { organisation } from "../../ui/organisation.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { renderSignupButtons } from "./activity_signup.js";
import { t } from "./texts/index.js";

/** @param {Activity} activity */
function formatPeriod({ starts_at, ends_at, all_day }) {
  // An activity that ends at midnight does not reach into the next day.
  const last = Date.parse(ends_at) - 1;
  const isOneDay = dayOf(starts_at) === dayOf(last);
  const first = capitalise(formatLongDay(starts_at));
  if (all_day) return isOneDay ? first : `${first} – ${formatLongDay(last)}`;
  return `${first} ${formatTime(starts_at)}${isOneDay ? "–" : ` – ${formatLongDay(ends_at)} `}${formatTime(ends_at)}`;
}

/** @param {Activity} activity */
export function describeVenue({ mode, place }) {
  if (mode === "remote") return t("activities.mode.remote");
  if (mode === "hybrid") return place ? t("own_activities.or_remote", { place }) : t("activities.mode.hybrid");
  return place;
}

/** @param {Activity} activity */
export const organiserOf = ({ organiser }) => (organiser?.kind === "party" && organisation.name) || organiser?.name;

/** @param {Activity} activity */
export function renderSignupStatus({ is_cancelled, is_leader, signup, waiting_position }) {
  if (is_cancelled) return tag(t("own_activities.called_off"), "violet");
  if (is_leader) return tag(t("own_activities.leading"), "success");
  if (waiting_position) return tag(t("own_activities.waiting", { position: waiting_position }), "warning");
  return signup ? tag(t("own_activities.signed_up"), "success", "check") : null;
}

/** @param {Activity} activity */
export function renderMeetingLink({ link, mode, is_cancelled }) {
  if (mode === "physical" || is_cancelled) return null;
  return link
    ? html`<a href=${link} rel="noreferrer">${t("own_activities.open_link")}</a>`
    : t("own_activities.no_link");
}

/**
 * Returns the line that says whom to ask about the activity.
 * @param {Activity} activity
 */
async function fetchContactLine({ unit, organiser, leader }) {
  const [contacts, { email: unitEmail }] = await Promise.all([
    get("/membership/me/contacts", {}),
    fetchContactAddress(unit),
  ]);
  if (leader && (leader.phone || leader.email || unitEmail)) return renderContactLine([leader], unitEmail);
  const ownOfficers = contacts.items.filter((contact) => contact.relation === "officer");
  const organisersOfficers = ownOfficers.filter((officer) => !organiser || officer.unit_name === organiser.name);
  if (organisersOfficers.length || unitEmail) return renderContactLine(organisersOfficers, unitEmail);
  // The organiser cannot be reached, but the officers of the member's own units can pass a question on.
  return renderContactLine(ownOfficers, unitEmail);
}

/** @param {Activity} activity */
export function showDetails(activity) {
  const contactLine = createStaticResource(() => fetchContactLine(activity));
  const { public_path: path, title } = activity;
  const renderShareButton = path ? createPersonalLinkView() : null;
  return openDialog(
    activity.title,
    (close) => html`
      ${descriptionList([
        [t("own_activities.when"), formatPeriod(activity)],
        [t("own_activities.where"), describeVenue(activity)],
        [t("own_activities.link"), renderMeetingLink(activity)],
        [t("own_activities.organiser"), organiserOf(activity)],
        [t("own_activities.free_seats"), activity.is_cancelled ? null : activity.free_seats],
        [t("own_activities.status"), renderSignupStatus(activity)],
      ])}
      ${[...leaderAndPartnerLines(activity), ...leaderSeesNameLines(activity)].map((line) => html`<p>${line}</p>`)}
      ${descriptionOf(activity)
        .split(/\n+/)
        .map((text) => (text ? html`<p>${withLinks(text)}</p>` : nothing))}
      ${renderResource(contactLine, (line) => line)}
      <div class="buttons">${renderSignupButtons(activity, close)}${path && renderShareButton?.(t("friends.title"), { path, title })}</div>`,
  );
}

/**
 * Warns a member who has not signed up yet that the activity's leader will see their name.
 * @param {Activity} activity
 */
export const leaderSeesNameLines = ({ has_leader, is_leader, signup }) =>
  has_leader && !is_leader && !signup ? [t("hosting.sees_name")] : [];
