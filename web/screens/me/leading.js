/** The activities that a member leads or is asked to lead: the card that lists them, and the dialog that answers. */

import { getAll, post } from "../../api/client.js";
import { descriptionOf } from "../../features/activities/description.js";
/** @import { ErrorFormatter } from "../../ui/errors.js" */
/** @import { Card } from "./cards.js" */
import { describeSignups } from "../../features/activities/signup_counts.js";
import { hoursOf } from "../../features/activities/times.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, descriptionList } from "../../ui/layout.js";
import { withLinks } from "../../ui/links.js";
import { runMutation } from "../../ui/mutation.js";
import { currentNoticeVersion } from "../../ui/privacy_notice.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["LedActivity"]} Activity */

export const fetchLedActivities = () => getAll("/campaign/me/led-activities", {});

/**
 * Whether the leader can check who came. `has_sheet` is true while they may see the participants' names.
 * @param {Activity} activity
 */
export const canRecordAttendance = ({ has_sheet, starts_at }) => has_sheet && Date.parse(starts_at) <= Date.now();

export const renderGuideLink = () =>
  programme.guides.includes("activity_leader")
    ? html`<p><a href="/guides?guide=activity_leader">${t("leading.guide")}</a></p>`
    : nothing;

/**
 * Showing the leader's name in public needs consent, so the privacy notice's version is sent with it.
 * @type {(activity: Activity, body: Campaign["LeaderAnswerRequest"]) => Promise<unknown>}
 */
export const postAnswer = async ({ id }, answer) => {
  const body = { ...answer, notice_version: answer.is_public ? await currentNoticeVersion() : null };
  return post("/campaign/me/led-activities/{activity_id}/answer", { path: { activity_id: id }, body });
};

/** @type {ErrorFormatter} */
export const formatLeadingError = ({ code }) => (code === "not_found" ? t("leading.changed") : undefined);

/** @type {(activity: Activity, dates?: Activity[]) => unknown} */
export function renderActivityFacts(activity, dates = [activity]) {
  const description = descriptionOf(activity);
  return descriptionList([
    [
      t("own_activities.when"),
      dates.map((date) => html`<div>${capitalise(formatLongDay(date.starts_at))} ${hoursOf(date)}</div>`),
    ],
    [t("own_activities.where"), activity.place ?? t(`activities.mode.${activity.mode}`)],
    [
      t("own_activities.link"),
      activity.link && html`<a href=${activity.link} rel="noreferrer">${t("own_activities.open_link")}</a>`,
    ],
    [t("own_activities.organiser"), activity.unit_name],
    [t("activities.description"), description ? html`<span class="prose">${withLinks(description)}</span>` : null],
  ]);
}

/**
 * The answer is for all `dates`: the activity and the later ones of its series.
 * @type {(activity: Activity, dates?: Activity[]) => unknown}
 */
export function openAnswerDialog(activity, dates = [activity]) {
  const series = dates.length > 1;
  const decline = () =>
    runMutation(async () => {
      await postAnswer(activity, { accepts: false, series });
      return { successMessage: t("leading.declined"), href: `/me/activities/${activity.id}` };
    }, formatLeadingError);
  const form = new Form({
    submitLabel: t("leading.accept"),
    formatError: formatLeadingError,
    fields: (fields) => html`${renderActivityFacts(activity, dates)}<p>${t("leading.accept_about")}</p>
      ${activity.open ? fields.checkbox("is_public", t("leading.public"), { hint: t("leading.public_about") }) : nothing}`,
    async change(values) {
      await postAnswer(activity, { accepts: true, is_public: values.isChecked("is_public"), series });
      return { successMessage: t("leading.accepted") };
    },
  });
  return openDialog(t("leading.question", { title: activity.title }), (close) => {
    // The button must close this dialog, so it is added to the form only here.
    form.options.secondary = button(t("leading.decline"), () => close().then(decline));
    return form.render(close);
  });
}

/**
 * Shows a group of dates by its first.
 * @param {Activity[]} dates
 */
function renderEntry(dates) {
  const [activity] = dates;
  const { title, unit_name: unit, signed_up_prospects: guests } = activity;
  const day = formatLongDay(activity.starts_at);
  if (activity.leader_answer === "asked")
    return html`<p>${t("leading.asked", { unit, title, day })}</p>
      <div class="buttons">${button(t("leading.answer"), () => openAnswerDialog(activity, dates), { ariaContext: title })}</div>`;
  const isOver = activity.status === "held" || Date.parse(activity.ends_at) <= Date.now();
  const text = isOver ? t("leading.led", { title, day }) : t("leading.leads", { title, day });
  const signups = describeSignups(activity.signed_up - guests, guests);
  return html`<p>${text} ${isOver || !signups ? "" : `${signups}.`}</p>
    <p><a href="/me/activities/${activity.id}">${linkLabel(activity)}</a></p>`;
}

/** @param {Activity} activity */
function linkLabel(activity) {
  if (activity.status === "held") return t("leading.correct");
  return t(canRecordAttendance(activity) ? "leading.tick" : "leading.see");
}

/**
 * Whether the member has yet to answer or to lead, or can still correct the attendance.
 * @param {Activity} activity
 */
const isCurrent = ({ status, leader_answer, has_sheet }) =>
  status === "planned" ? leader_answer !== "declined" : has_sheet;

/**
 * Groups the dates of a series that have the same answer and status, so that ten weekly meetings are one question.
 * @param {Activity[]} activities
 */
function groupDates(activities) {
  /** @type {Map<string, Activity[]>} */
  const groups = new Map();
  for (const activity of activities) {
    const key = `${activity.series_id ?? activity.id} ${activity.leader_answer} ${activity.status}`;
    groups.set(key, [...(groups.get(key) ?? []), activity]);
  }
  return [...groups.values()];
}

/**
 * @param {{value: Activity[] | undefined}} activities
 * @returns {Card}
 */
export function createLeadingCard(activities) {
  return () => {
    const current = (activities.value ?? []).filter(isCurrent);
    const entries = groupDates(current).map(renderEntry);
    if (!entries.length) return nothing;
    return card({ title: t("leading.title", { count: entries.length }) }, html`${entries}${renderGuideLink()}`);
  };
}
