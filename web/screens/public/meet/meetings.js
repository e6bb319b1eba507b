/** The open meetings in and around a branch. */

import { getAll } from "../../../api/client.js";
import { redraw } from "../../../parts/drawing.js";
import { html, nothing } from "../../../parts/html.js";
import { button, dateBadge, facts, rows, tag } from "../../../parts/layout.js";
import { organisation } from "../../../parts/organisation.js";
import { descriptionOf } from "../../../subjects/meetings/description.js";
import { hostLines, withLeaders } from "../../../subjects/meetings/hosts.js";
import { startTimeOf } from "../../../subjects/meetings/times.js";
import { capitalise, formatDate, formatLongDay } from "../../../texts/formats.js";
import { t } from "../../../texts/public/index.js";

/**
 * `dates` is set when the visitor chooses a series: this date and the later ones.
 * @typedef {Campaign["OpenActivity"] & {dates?: Campaign["OpenActivity"][], leader?: Membership["NamedLeader"] | undefined}} Meeting
 */

const SHOWN_AT_FIRST = 5;
let isWhole = false;

/** Returns the meetings, the branch's own first. @param {string} unit */
export async function readMeetings(unit) {
  const meetings = await getAll("/campaign/activities/open", { query: { unit }, token: null });
  meetings.sort((a, b) => Number(Boolean(a.organiser)) - Number(Boolean(b.organiser)));
  return withLeaders(meetings, (each) => each.leader_is_public, { isPublic: true });
}

/** Every town has a library, so a meeting of another branch names its town. @param {Meeting} meeting */
function placeOf({ place, organiser, mode }) {
  const isRemote = mode === "remote";
  const isInTown = organiser?.kind === "branch" && !isRemote;
  const name = (organiser?.kind === "party" && organisation.name) || organiser?.name;
  const host = name && (isInTown ? name : t("meet.organised_by", { name }));
  return [isRemote ? t("meet.remote") : place, host].filter(Boolean).join(", ");
}

/** @param {Meeting} meeting */
const hosts = (meeting) => hostLines(meeting).map((line) => html`<br>${line}`);

/** `tisdag 22 september 18:00` @param {Pick<Meeting, "starts_at" | "all_day">} meeting */
export const startOf = (meeting) => `${formatLongDay(meeting.starts_at)} ${startTimeOf(meeting).toLowerCase()}`;

/** @param {Meeting} meeting */
export const meetingFacts = (meeting) =>
  facts([
    [t("meet.meeting"), meeting.title],
    [t("meet.when"), (meeting.dates ?? [meeting]).map((each) => html`<div>${capitalise(startOf(each))}</div>`)],
    [t("meet.where"), placeOf(meeting)],
  ]);

/** @param {Meeting} meeting */
export const description = (meeting) =>
  descriptionOf(meeting) ? html`<p class="description">${descriptionOf(meeting)}</p>` : nothing;

/** @param {Meeting} meeting */
export const invitation = (meeting) => html`
  <p><b>${capitalise(startOf(meeting))}</b><br>${placeOf(meeting)}${hosts(meeting)}</p>
  ${description(meeting)}`;

/**
 * The button that signs up for a meeting and the later dates of its series, if it has any.
 * @param {Meeting} meeting
 * @param {Meeting[]} meetings
 * @param {(meeting: Meeting) => unknown} come
 */
export function seriesButton(meeting, meetings, come) {
  const dates = meetings.slice(meetings.indexOf(meeting)).filter((each) => each.series_id === meeting.series_id);
  if (!meeting.series_id || dates.length < 2) return nothing;
  const label = t("meet.come_to_series", { count: dates.length });
  return button(label, () => come({ ...meeting, dates }), { about: meeting.title });
}

function showAll() {
  isWhole = true;
  redraw();
  /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".meetings li button"))[SHOWN_AT_FIRST]?.focus();
}

/**
 * @param {Meeting[]} meetings
 * @param {(meeting: Meeting) => unknown} come
 * @param {(meeting: Meeting) => boolean} isSignedUp
 */
export function meetingList(meetings, come, isSignedUp) {
  const shown = isWhole ? meetings : meetings.slice(0, SHOWN_AT_FIRST);
  const isNext = (/** @type {Meeting} */ meeting) =>
    meetings.find((each) => each.series_id === meeting.series_id && !isSignedUp(each)) === meeting;
  const entries = shown.map((meeting) => ({
    lead: dateBadge(meeting.starts_at),
    title: meeting.title,
    about: html`${capitalise(formatDate(meeting.starts_at, { weekday: "long" }))} ${startTimeOf(meeting).toLowerCase()}<br>${placeOf(meeting)}${hosts(meeting)}`,
    end: isSignedUp(meeting)
      ? tag(t("meet.signed_up"), "success")
      : [
          button(t("meet.come"), () => come(meeting), { about: meeting.title }),
          isNext(meeting) ? seriesButton(meeting, meetings, come) : nothing,
        ],
  }));
  const all = button(t("meet.all_meetings", { count: meetings.length }), showAll, { variant: "tertiary" });
  return html`<div class="meetings">${rows(entries)}</div>${shown.length < meetings.length ? all : nothing}`;
}
