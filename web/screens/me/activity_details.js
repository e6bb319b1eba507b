/** The dialog with an activity's details as a member sees them, and the facts that the list's rows show too. */

/** @import { Activity } from "./activities.js" */
import { get } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { facts, tag } from "../../parts/layout.js";
import { withLinks } from "../../parts/links.js";
import { loadOnce, part } from "../../parts/loading.js";
import { organisation } from "../../parts/organisation.js";
import { descriptionOf } from "../../subjects/activities/description.js";
import { hostLines } from "../../subjects/activities/hosts.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { askLine } from "../../subjects/members/contacts.js";
import { personalLink } from "../../subjects/members/personal_link.js";
import { capitalise, dayOf, formatLongDay, formatTime } from "../../texts/formats.js";
import { signupButtons } from "./activity_signup.js";
import { t } from "./texts/index.js";

/** @param {Activity} activity */
function timeOf({ starts_at, ends_at, all_day }) {
  // An activity that ends at midnight does not reach into the next day.
  const last = Date.parse(ends_at) - 1;
  const isOneDay = dayOf(starts_at) === dayOf(last);
  const first = capitalise(formatLongDay(starts_at));
  if (all_day) return isOneDay ? first : `${first} – ${formatLongDay(last)}`;
  return `${first} ${formatTime(starts_at)}${isOneDay ? "–" : ` – ${formatLongDay(ends_at)} `}${formatTime(ends_at)}`;
}

/** @param {Activity} activity */
export function placeOf({ mode, place }) {
  if (mode === "remote") return t("activities.mode.remote");
  if (mode === "hybrid") return place ? t("own_activities.or_remote", { place }) : t("activities.mode.hybrid");
  return place;
}

/** @param {Activity} activity */
export const organiserOf = ({ organiser }) => (organiser?.kind === "party" && organisation.name) || organiser?.name;

/** @param {Activity} activity */
export function statusOf({ is_cancelled, is_leader, signup, waiting_position }) {
  if (is_cancelled) return tag(t("own_activities.called_off"), "violet");
  if (is_leader) return tag(t("own_activities.leading"), "success");
  if (waiting_position) return tag(t("own_activities.waiting", { position: waiting_position }), "warning");
  return signup ? tag(t("own_activities.signed_up"), "success", "check") : null;
}

/** @param {Activity} activity */
export function linkOf({ link, mode, is_cancelled }) {
  if (mode === "physical" || is_cancelled) return null;
  return link
    ? html`<a href=${link} rel="noreferrer">${t("own_activities.open_link")}</a>`
    : t("own_activities.no_link");
}

/** Returns the line that says whom to ask about the activity. @param {Activity} activity */
async function readAskLine({ unit, organiser, leader }) {
  const [contacts, { email: unitEmail }] = await Promise.all([
    get("/membership/me/contacts", {}),
    readContactAddress(unit),
  ]);
  if (leader && (leader.phone || leader.email || unitEmail)) return askLine([leader], unitEmail);
  const ownOfficers = contacts.items.filter((contact) => contact.relation === "officer");
  const organisersOfficers = ownOfficers.filter((officer) => !organiser || officer.unit_name === organiser.name);
  if (organisersOfficers.length || unitEmail) return askLine(organisersOfficers, unitEmail);
  // The organiser cannot be reached, but the officers of the member's own units can pass a question on.
  return askLine(ownOfficers, unitEmail);
}

/** @param {Activity} activity */
export function showDetails(activity) {
  const ask = loadOnce(() => readAskLine(activity));
  const { public_path: path, title } = activity;
  const shareButton = path ? personalLink() : null;
  return openDialog(
    activity.title,
    (close) => html`
      ${facts([
        [t("own_activities.when"), timeOf(activity)],
        [t("own_activities.where"), placeOf(activity)],
        [t("own_activities.link"), linkOf(activity)],
        [t("own_activities.organiser"), organiserOf(activity)],
        [t("own_activities.free_seats"), activity.is_cancelled ? null : activity.free_seats],
        [t("own_activities.status"), statusOf(activity)],
      ])}
      ${[...hostLines(activity), ...privacyWarning(activity)].map((line) => html`<p>${line}</p>`)}
      ${descriptionOf(activity)
        .split(/\n+/)
        .map((text) => (text ? html`<p>${withLinks(text)}</p>` : nothing))}
      ${part(ask, (line) => line)}
      <div class="buttons">${signupButtons(activity, close)}${path && shareButton?.(t("friends.title"), { path, title })}</div>`,
  );
}

/** Warns a member who has not signed up yet that the activity's leader will see their name. @param {Activity} activity */
export const privacyWarning = ({ has_leader, is_leader, signup }) =>
  has_leader && !is_leader && !signup ? [t("hosting.sees_name")] : [];
