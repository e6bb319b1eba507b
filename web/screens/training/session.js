/**
 * `/courses/sessions/{id}`: an officer's page for one course session, which is one occasion on which a unit holds a course.
 *
 * These fields say how far the session has come:
 *
 *     status              "planned", even after it has taken place, or "cancelled"
 *     cancel_reason       why it was cancelled, and null while it is planned
 *     enrolled            the number of members with a seat
 *     completed           the number of members who are recorded as having completed the course here
 *     nobody_completed    whether an officer has reported that nobody completed it, apart from those in `completed`
 */

/** @import { Session } from "../../features/courses/session_form.js" */
/** @import { Screen } from "../../types.js" */
import { download, get } from "../../api/client.js";
import { cancelSession } from "../../features/courses/cancellation.js";
import { changeSession } from "../../features/courses/session_form.js";
import { whenOf } from "../../features/courses/words.js";
import { dayOf, formatInstant, formatNumber, formatTime } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { unitName } from "../../ui/unit_name.js";
import { buildUrl } from "../../ui/url.js";
import { addParticipant, createParticipantCards } from "./participants.js";
import { t } from "./texts/index.js";

/** @param {string} session_id */
async function fetchSession(session_id) {
  const session = await get("/training/sessions/{session_id}", { path: { session_id } });
  return { ...session, id: session_id }; // The API's type has `id` as optional, but `Session` requires it.
}

/** @type {Screen} */
export default function sessionScreen({ path }) {
  const resource = createResource(() => fetchSession(path.id ?? ""));
  /** @type {ReturnType<typeof createParticipantCards> | undefined} */
  let renderParticipants;

  /** @param {Session} session */
  function renderContent(session) {
    if (session.cancel_reason) {
      const reason = t(`courses.reason.${session.cancel_reason}`);
      const notice = html`<p class="ds-alert" data-color="warning">${t("courses.cancelled_because", { reason })}</p>`;
      return html`${notice}${card({}, renderDetails(session))}`;
    }
    // The participants start to load only here, since a cancelled session does not show them.
    renderParticipants ??= createParticipantCards(session);
    const detailsCard = card(
      {},
      html`<div class="stack">${renderDetails(session)}${renderInviteButton(session)}</div>`,
    );
    return html`${detailsCard}${renderParticipants(session)}`;
  }

  return () => {
    const session = resource.value;
    const isPlanned = session?.status === "planned";
    const heading = {
      title: session?.title ?? t("courses.session"),
      subtitle: session && unitName(session.unit),
      back: { label: t("tab.sessions"), href: buildUrl("/courses/sessions") },
      actions: isPlanned && renderAddButton(session),
      menuItems: isPlanned ? renderMenuItems(session) : [],
    };
    return page(heading, renderResource(resource, renderContent));
  };
}

/** @param {Session} session */
const renderAddButton = (session) =>
  button(t("courses.add_participant"), () => addParticipant(session), { variant: "primary", icon: "plus" });

/**
 * Returns the start, and the end if the session has one. The end includes its day only if that is not the first day.
 *
 * @param {Session} session
 */
function formatPeriod(session) {
  const { starts_on, ends_at } = session;
  const start = whenOf(session);
  if (!ends_at) return start;
  const end = dayOf(ends_at) === starts_on ? formatTime(ends_at) : formatInstant(ends_at);
  return `${start}–${end}`;
}

/** @param {Session} session */
function renderDetails(session) {
  const { mode, address, municipality, link, capacity, enrolled, open: isOpenToOtherUnits } = session;
  const municipalityName = municipality && unitName(municipality); // Its code is that of the local branch.
  const where = [t(`courses.mode.${mode}`), address, municipalityName].filter(Boolean).join(", ");
  const seats = capacity ? t("goals.part_of", { part: enrolled, whole: capacity }) : formatNumber(enrolled);
  const hadNoCompletions = session.nobody_completed && session.completed === 0;
  // A row without a value is left out.
  return descriptionList([
    [t("courses.when"), formatPeriod(session)],
    [t("courses.where"), where],
    [t("courses.link"), link && html`<a class="anywhere" href=${link} rel="noreferrer">${link}</a>`],
    [t("courses.list.enrolled"), seats],
    [t("courses.has_completed"), hadNoCompletions ? t("courses.nobody_completed") : null],
    [t("courses.open_to"), t(isOpenToOtherUnits ? "courses.open_to_all" : "courses.open_to_own")],
  ]);
}

/**
 * Links to a list in which the officer can select members to invite. Its dialog then has this session chosen.
 *
 * @param {Session} session
 */
function renderInviteButton({ id, kind, completed, ends_at }) {
  const hasEnded = Date.parse(ends_at ?? "") < Date.now(); // False without an end.
  if (completed > 0 || hasEnded) return nothing;
  // The party is obliged to offer some kinds of course to certain members, such as member education to the new ones.
  // `/courses` lists those who still wait for such an offer. For any other kind, the officer picks among all members.
  const mustBeOffered = kind in programme.obligations;
  const url = mustBeOffered ? buildUrl("/courses", { kind, session: id }) : buildUrl("/members", { session: id });
  return html`<div class="buttons">${button(t("courses.choose_invited"), url, { icon: "mail" })}</div>`;
}

/** @param {string} session_id */
async function downloadCalendarFile(session_id) {
  await download("/training/sessions/{session_id}/calendar.ics", { path: { session_id } }, t("courses.calendar_file"));
  return { successMessage: t("members.exported") };
}

/** @param {Session} session */
function renderMenuItems(session) {
  const canCancel = session.completed === 0;
  return [
    button(t("courses.change"), () => changeSession(session), { icon: "pencil" }),
    button(t("courses.calendar"), () => runMutation(() => downloadCalendarFile(session.id)), { icon: "download" }),
    canCancel && button(t("courses.cancel"), () => cancelSession(session.id), { isDestructive: true }),
  ];
}
