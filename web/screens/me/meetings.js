/** The meetings near a member, and their own sign-ups. */

/** @import { Explain } from "../../parts/errors.js" */
/** @import { Card } from "./cards.js" */
import { get, getAll, post } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, dateBadge, empty, facts, rows, tag } from "../../parts/layout.js";
import { load, loadOnce, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { organisation } from "../../parts/organisation.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { descriptionOf } from "../../subjects/meetings/description.js";
import { hostLines, withLeaders } from "../../subjects/meetings/hosts.js";
import { askLine } from "../../subjects/members/contacts.js";
import { personalLink } from "../../subjects/members/personal_link.js";
import { t } from "../../texts/app/index.js";
import { capitalise, dayOf, formatDate, formatLongDay, formatTime } from "../../texts/formats.js";
import { shortList } from "./short_list.js";

/**
 * `dates` are this date and the later ones of its series. `isNext` marks the first of them without a sign-up.
 * @typedef {Campaign["OwnMeeting"] & {dates: Campaign["OwnMeeting"][], isNext: boolean, leader?: Membership["NamedLeader"] | undefined}} Meeting
 */

const NEAREST = 3;

/** @param {Meeting} meeting */
function timeOf({ starts_at, ends_at, all_day }) {
  const last = Date.parse(ends_at) - 1;
  const isOneDay = dayOf(starts_at) === dayOf(last);
  const first = capitalise(formatLongDay(starts_at));
  if (all_day) return isOneDay ? first : `${first} – ${formatLongDay(last)}`;
  return `${first} ${formatTime(starts_at)}${isOneDay ? "–" : ` – ${formatLongDay(ends_at)} `}${formatTime(ends_at)}`;
}

/** @param {Meeting} meeting */
const placeOf = ({ mode, place }) =>
  mode === "remote" ? t("meetings.mode.remote") : mode === "hybrid" ? hybridPlace(place) : place;

/** @param {string | null} place */
const hybridPlace = (place) => (place ? t("own_meetings.or_remote", { place }) : t("meetings.mode.hybrid"));

/** @param {Meeting} meeting */
const organiserOf = ({ organiser }) => (organiser?.kind === "party" && organisation.name) || organiser?.name;

/** Tells the dates of a series apart for a screen reader. @param {Meeting} meeting */
const nameOf = (meeting) => `${meeting.title}, ${formatLongDay(meeting.starts_at)}`;

/** @type {(id: string, series: boolean) => Promise<unknown>} */
const postCancel = (id, series) =>
  post("/campaign/me/signups/{signup_id}/cancel", { path: { signup_id: id }, body: { series } });

/** @type {Explain} */
const explain = ({ code }) => (code === "not_found" ? t("own_meetings.closed") : undefined);

/** Returns undefined if the member closes the dialog. @param {Meeting} meeting @returns {Promise<boolean | undefined>} */
const askIfRemote = (meeting) =>
  openDialog(
    t("own_meetings.how"),
    (close) => html`<p>${nameOf(meeting)}</p>
      <div class="buttons">
        ${button(t(meeting.free_seats === 0 ? "own_meetings.wait_on_site" : "meetings.mode.physical"), () => close(false))}
        ${button(t("meetings.mode.remote"), () => close(true))}
      </div>`,
  );

/** @type {(meeting: Meeting, series?: boolean) => Promise<void>} */
async function signUp(meeting, series = false) {
  const remote = meeting.mode === "hybrid" ? await askIfRemote(meeting) : null;
  if (remote === undefined) return;
  await act(async () => {
    const { id, status } = await post("/campaign/me/signups", { body: { activity_id: meeting.id, remote, series } });
    const undo = () => postCancel(id, series);
    if (!series)
      return { done: t(status === "waiting" ? "own_meetings.now_waiting" : "own_meetings.now_signed_up"), undo };
    const isFull = !remote && meeting.dates.some((each) => !each.signup && each.free_seats === 0);
    const done = t(isFull ? "own_meetings.now_in_full_series" : "own_meetings.now_in_series");
    // Undoing would also withdraw the sign-ups that the member had before.
    return meeting.dates.some((each) => each.signup) ? { done } : { done, undo };
  }, explain);
}

/** Somebody else may get the seat, so there is no undo. @type {(meeting: Meeting, signupId: string) => Promise<void>} */
async function cancel(meeting, signupId) {
  const loss = meeting.free_seats === null ? "" : t("own_meetings.cancel_about");
  const question = {
    title: t("own_meetings.cancel_title"),
    consequence: `${nameOf(meeting)}. ${loss}`,
    action: t("own_meetings.cancel"),
  };
  const change = async (series = false) => {
    await postCancel(signupId, series);
    return { done: t("own_meetings.now_cancelled") };
  };
  if (meeting.dates.filter((each) => each.signup).length < 2) return askAndAct(question, () => change(), explain);
  /** @type {boolean | undefined} */
  const series = await openDialog(
    question.title,
    (close) => html`<p>${question.consequence}</p>
      <div class="buttons">
        ${button(t("meetings.only_this"), () => close(false))}${button(t("meetings.this_and_later"), () => close(true))}
      </div>`,
  );
  if (series !== undefined) await act(() => change(series), explain);
}

/** @param {Meeting} meeting */
function statusOf({ is_cancelled, is_leader, signup, waiting_position }) {
  if (is_cancelled) return tag(t("own_meetings.called_off"), "danger");
  if (is_leader) return tag(t("own_meetings.leading"), "success");
  if (waiting_position) return tag(t("own_meetings.waiting", { position: waiting_position }), "warning");
  return signup ? tag(t("own_meetings.signed_up"), "success") : null;
}

/** @type {(meeting: Meeting, first?: () => Promise<unknown>) => unknown} */
function actionOf(meeting, first = async () => {}) {
  const { signup, free_seats, mode, is_cancelled } = meeting;
  const look = { about: nameOf(meeting) };
  if (is_cancelled || (meeting.is_leader && !signup)) return nothing;
  if (signup) return button(t("own_meetings.cancel"), () => first().then(() => cancel(meeting, signup.id)), look);
  const label = t(free_seats === 0 && mode !== "hybrid" ? "own_meetings.wait" : "own_meetings.come");
  const one = button(label, () => first().then(() => signUp(meeting)), look);
  if (!meeting.isNext || meeting.dates.filter((each) => !each.signup).length < 2) return one;
  const all = t("own_meetings.come_to_series", { count: meeting.dates.length });
  return [one, button(all, () => first().then(() => signUp(meeting, true)), look)];
}

/** @param {Meeting} meeting */
function linkOf({ link, mode, is_cancelled }) {
  if (mode === "physical" || is_cancelled) return null;
  return link ? html`<a href=${link} rel="noreferrer">${t("own_meetings.open_link")}</a>` : t("own_meetings.no_link");
}

/** Names the leader, or else the organiser's officer or address. Failing those, the member's own officers can pass a question on. @param {Meeting} meeting */
async function readAskLine({ unit, organiser, leader }) {
  const [{ items }, { email }] = await Promise.all([get("/membership/me/contacts", {}), readContactAddress(unit)]);
  const officers = items.filter((each) => each.relation === "officer");
  const hosts = officers.filter((each) => !organiser || each.unit_name === organiser.name);
  if (leader && (leader.phone || leader.email || email)) return askLine([leader], email);
  return askLine(hosts.length || email ? hosts : officers, email);
}

/** @param {Meeting} meeting */
function showDetails(meeting) {
  const ask = loadOnce(() => readAskLine(meeting));
  const { public_path: path, title } = meeting;
  const share = path ? personalLink() : null;
  return openDialog(
    meeting.title,
    (close) => html`
      ${facts([
        [t("own_meetings.when"), timeOf(meeting)],
        [t("own_meetings.where"), placeOf(meeting)],
        [t("own_meetings.link"), linkOf(meeting)],
        [t("own_meetings.organiser"), organiserOf(meeting)],
        [t("own_meetings.free_seats"), meeting.is_cancelled ? null : meeting.free_seats],
        [t("own_meetings.status"), statusOf(meeting)],
      ])}
      ${hostLines(meeting).map((line) => html`<p>${line}</p>`)}
      ${descriptionOf(meeting)
        .split(/\n+/)
        .map((text) => (text ? html`<p>${text}</p>` : nothing))}
      ${part(ask, (line) => line)}
      <div class="buttons">${actionOf(meeting, close)}${path && share?.(t("friends.title"), { path, title })}</div>`,
  );
}

/** @type {(meeting: Meeting, canCancel?: boolean) => Parameters<typeof rows>[0][number]} */
function row(meeting, canCancel) {
  const start = meeting.all_day ? t("own_meetings.all_day") : formatTime(meeting.starts_at);
  const when = `${capitalise(formatDate(meeting.starts_at, { weekday: "long" }))} ${start.toLowerCase()}`;
  const host = meeting.organiser?.kind === "branch" ? null : organiserOf(meeting);
  const status = statusOf(meeting);
  return {
    lead: dateBadge(meeting.starts_at),
    title: html`<button class="as-link" type="button" aria-haspopup="dialog" @click=${() => showDetails(meeting)}>${meeting.title}</button>`,
    about: html`${when}<br>${[placeOf(meeting), host].filter(Boolean).join(" · ")}
      ${hostLines(meeting).map((line) => html`<br>${line}`)}
      ${meeting.link && !meeting.is_cancelled ? html`<br>${linkOf(meeting)}` : nothing}
      ${canCancel && status ? html`<br>${status}` : nothing}`,
    end: canCancel ? actionOf(meeting) : (status ?? actionOf(meeting)),
  };
}

/** @param {Campaign["OwnMeeting"][]} meetings @returns {Meeting[]} */
const withSeries = (meetings) =>
  meetings.map((meeting) => {
    const series = meetings.filter(
      (each) => each.series_id && each.series_id === meeting.series_id && !each.is_cancelled,
    );
    const dates = series.slice(series.indexOf(meeting));
    return { ...meeting, dates, isNext: series.find((each) => !each.signup && !each.is_leader) === meeting };
  });

const loadMeetings = () =>
  load(async () => withSeries(await withLeaders(await getAll("/campaign/me/meetings", {}), (each) => each.has_leader)));

/** The next few meetings, for the first page. @returns {Card} */
export function nearCard() {
  const meetings = loadMeetings();
  /** @param {Meeting[]} all */
  function view(all) {
    if (!all.length) return empty(t("own_meetings.none"));
    const more = button(t("own_meetings.all", { count: all.length }), "/me/calendar", { variant: "tertiary" });
    return html`${rows(all.slice(0, NEAREST).map((meeting) => row(meeting)))}${all.length > NEAREST ? more : nothing}`;
  }
  return () => card({ title: t("own_meetings.near") }, part(meetings, view));
}

/** @returns {Card} */
export function meetingsCard() {
  const meetings = loadMeetings();
  const list = shortList(10);
  /** @param {Meeting[]} all */
  const view = (all) => (all.length ? list(all.map((meeting) => row(meeting, true))) : empty(t("own_meetings.none")));
  return () => card({ title: t("own_meetings.title") }, part(meetings, view));
}
