/** One meeting: its details and sign-ups, and what became of it. */

/** @import { Screen } from "../frame/types.js" */
import { get } from "../api/client.js";
import { addressOf } from "../frame/address.js";
import { html, nothing } from "../parts/html.js";
import { button, card, facts, page, tag } from "../parts/layout.js";
import { load, part } from "../parts/loading.js";
import { sharedLink } from "../parts/share.js";
import { capitalise, dayOf, formatDay, formatLongDay, formatNumber, formatTime } from "../texts/formats.js";
import { t } from "../texts/text.js";
import { cancelReasonOf, gradeOf, kindOf, placeOf } from "./details.js";
import { changeMeeting } from "./meeting_form.js";
import { cancelMeeting, correctCount, evaluate, removeReport, reportAttendance, restoreMeeting } from "./outcomes.js";

/** @typedef {Campaign["ActivitySummary"]} Meeting */

const COLOURS = /** @type {const} */ ({
  upcoming: "info",
  unreported: "warning",
  held: "success",
  cancelled: "danger",
});

/** @type {Screen} */
export default function meetingPage({ path, session }) {
  const summary = load(() =>
    get("/campaign/activities/{activity_id}/summary", { path: { activity_id: path.id?.toLowerCase() ?? "" } }),
  );
  const canChange = session.scopes.includes("campaign:write");
  return () => {
    const meeting = summary.value;
    const content = part(summary, (loaded) => cards(loaded, canChange));
    const list = meeting && stageOf(meeting) !== "upcoming" ? stageOf(meeting) : null;
    const back = canChange ? { back: { label: t("meetings.title"), address: addressOf("/meetings", { list }) } } : {};
    if (!meeting) return page({ title: t("meetings.meeting"), ...back }, content);
    const stage = stageOf(meeting);
    const subtitle = tag(t(`meetings.status.${stage}`), COLOURS[stage]);
    const heading = { title: meeting.title, tabTitle: t("meetings.meeting"), subtitle };
    return page({ ...heading, ...back, actions: canChange ? actionsOf(meeting) : null }, content);
  };
}

/** @param {Meeting} meeting */
function stageOf({ status, ends_at }) {
  if (status !== "planned") return status;
  return Date.parse(ends_at) > Date.now() ? "upcoming" : "unreported";
}

/** @param {Meeting} meeting */
function actionsOf(meeting) {
  const primary = /** @type {const} */ ({ variant: "primary" });
  const quiet = /** @type {const} */ ({ variant: "tertiary" });
  const stage = stageOf(meeting);
  if (stage === "cancelled") return button(t("meetings.restore"), () => restoreMeeting(meeting), primary);
  if (stage === "held") return null;
  const hasBegun = Date.parse(meeting.starts_at) <= Date.now();
  return html`
    ${button(t(stage === "upcoming" ? "meetings.cancel" : "meetings.missed"), () => cancelMeeting(meeting), quiet)}
    ${button(t("meetings.change"), () => changeMeeting(meeting), { icon: "pencil", ...(hasBegun ? {} : primary) })}
    ${hasBegun ? button(t("meetings.who_came"), () => reportAttendance(meeting), primary) : nothing}`;
}

/**
 * @param {Meeting} meeting
 * @param {boolean} canChange
 */
function cards(meeting, canChange) {
  const isUpcoming = stageOf(meeting) === "upcoming";
  const hasSignups = isUpcoming || meeting.signed_up_members + meeting.signed_up_prospects > 0;
  const about = [detailsCard(meeting), hasSignups ? signupsCard(meeting) : nothing];
  const [main, side] =
    meeting.status === "held"
      ? [[attendanceCard(meeting, canChange), evaluationCard(meeting, canChange)], about]
      : [about, isUpcoming && meeting.open ? shareCard(meeting) : nothing];
  return html`<div class="split"><div class="stack">${main}</div><div class="stack">${side}</div></div>`;
}

/** `18:00–20:00`, with the last day if it is another. @param {Meeting} meeting */
function hoursOf({ starts_at: start, ends_at: end }) {
  const dash = dayOf(start) === dayOf(end) ? "–" : ` – ${formatDay(end)} `;
  return `${formatTime(start)}${dash}${formatTime(end)}`;
}

/** @param {Meeting} meeting */
function detailsCard(meeting) {
  const { link, open, closed_reason, description } = meeting;
  const closed = html`${t("meetings.members")}<small class="detail">${closed_reason}</small>`;
  return card(
    { title: t("meetings.details") },
    facts([
      [t("meetings.status.cancelled"), meeting.status === "cancelled" ? cancelReasonOf(meeting) : null],
      [t("meetings.day"), capitalise(formatLongDay(meeting.starts_at))],
      [t("meetings.time"), hoursOf(meeting)],
      [t("meetings.place"), placeOf(meeting)],
      [t("meetings.link"), link && html`<a href=${link} rel="noreferrer">${link}</a>`],
      [t("meetings.kind"), kindOf(meeting)],
      [t("meetings.organiser"), meeting.unit_name],
      [t("meetings.audience"), open ? t("meetings.everybody") : closed],
      [t("meetings.description"), description?.split("\n").map((line) => html`<p>${line}</p>`)],
    ]),
  );
}

/** @param {Meeting} meeting */
function signupsCard({ signed_up_members: members, signed_up_prospects: prospects, waiting, limit }) {
  const counts = facts([
    [t("meetings.members"), formatNumber(members)],
    [t("meetings.prospects"), formatNumber(prospects)],
    [t("meetings.waiting"), waiting ? formatNumber(waiting) : null],
    [t("meetings.seats"), limit && formatNumber(limit)],
  ]);
  const note = prospects ? html`<p class="soft">${t("meetings.names")}</p>` : nothing;
  return card({ title: t("meetings.signed_up") }, html`${counts}${note}`);
}

/** Only branches have a public page of their own. For other units, people choose where they live first. @param {Meeting} meeting */
function shareCard({ id, unit, unit_kind }) {
  const address = `${location.origin}/mot-oss${unit_kind === "branch" ? `/${unit}` : ""}#a=${id}`;
  return card(
    { title: t("meetings.share") },
    html`<p class="soft">${t("meetings.share_about")}</p>${sharedLink(address)}`,
  );
}

/**
 * @param {Meeting} meeting
 * @param {boolean} canChange
 */
function attendanceCard(meeting, canChange) {
  const { members, guests, signatures } = meeting;
  const actions = html`${button(t("meetings.correct"), () => correctCount(meeting))}
    ${button(t("meetings.remove_report"), () => removeReport(meeting), { variant: "tertiary" })}`;
  return card(
    { title: t("meetings.attendees", { count: members + guests }), actions: canChange && actions },
    facts([
      [t("meetings.named_members"), formatNumber(members)],
      [t("meetings.others"), formatNumber(guests)],
      [t("meetings.signatures"), signatures && formatNumber(signatures)],
    ]),
  );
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
