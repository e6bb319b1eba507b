/** `/me/meetings/{id}`: a meeting as its leader sees it, with those who signed up. */

/** @import { Screen } from "../../types.js" */
/** @import { Fields } from "../../parts/fields.js" */
import { get, post } from "../../api/client.js";
import { Form } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, deadEnd, empty, page, rows, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, askAndAct } from "../../parts/notice.js";
import { switches } from "../../parts/switches.js";
import { readContactAddress } from "../../subjects/mail/contact_address.js";
import { askLine } from "../../subjects/members/contacts.js";
import { t } from "../../texts/app/index.js";
import { answer, canTick, explain, guideLink, meetingFacts, postAnswer, readLedMeetings } from "./leading.js";

/** @typedef {Campaign["LedMeeting"]} Meeting */
/** @typedef {Membership["NamedSheet"]} Sheet */

/** The leader comes first. People of other units are numbered. @param {Sheet} sheet */
function people({ entries }) {
  let number = 0;
  return entries.map((each, index) => ({
    ...each,
    name: index ? (each.name ?? t("meetings.no_name", { number: ++number })) : t("leading.self"),
    about: [each.is_waiting && t("meetings.in_queue"), !each.is_member && t("meetings.prospect")]
      .filter(Boolean)
      .join(" · "),
  }));
}

/** @type {(fields: Fields, meeting: Meeting, sheet: Sheet) => unknown} */
function sheetFields(fields, { status }, sheet) {
  const ticked = sheet.entries.filter((each) => (status === "held" ? each.came : each.is_member && !each.is_waiting));
  const choices = people(sheet).map(({ id, name, about }) => ({ value: id, label: name, hint: about }));
  const guests = { type: "number", min: 0, max: 99_000, value: sheet.guests, hint: t("leading.guests_hint") };
  return html`
    ${fields.choices("present", t("leading.present"), choices, { values: ticked.map(({ id }) => id), hint: status === "held" ? null : t("leading.present_hint"), invalid: t("leading.list_changed") })}
    ${fields.input("guests", t("leading.guests"), guests)}`;
}

/** @param {Sheet} sheet */
function signupList(sheet) {
  const entries = people(sheet).slice(1);
  return entries.length
    ? rows(entries.map(({ name, about }) => ({ title: name, about })))
    : empty(t("leading.no_signups"));
}

/** @param {Meeting} meeting */
function publicSwitch(meeting) {
  const onChange = () =>
    act(async () => {
      await postAnswer(meeting, { accepts: true, is_public: !meeting.leader_is_public, series: true });
      return { done: t("me.choice_saved") };
    }, explain);
  const [label, about] = [t("leading.public"), t("leading.public_about")];
  return switches([{ id: "is-public", label, about, isOn: meeting.leader_is_public, onChange }]);
}

/** @param {Meeting} meeting */
function stepDown(meeting) {
  const question = {
    title: t("leading.step_down"),
    consequence: t("leading.step_down_about"),
    action: t("leading.decline"),
  };
  const change = async () => {
    await postAnswer(meeting, { accepts: false });
    return { done: t("leading.declined") };
  };
  return askAndAct(question, change, explain);
}

/** @param {Meeting} meeting */
function statusOf({ status, leader_answer }) {
  if (status === "cancelled") return tag(t("own_meetings.called_off"), "danger");
  return status === "held" ? tag(t("meetings.status.held"), "success") : t(`leading.status.${leader_answer}`);
}

/** @type {Screen} */
export default function ledMeetingPage({ path }) {
  const activity_id = path.id?.toLowerCase() ?? "";
  const led = load(async () => {
    const meeting = (await readLedMeetings()).find(({ id }) => id === activity_id);
    if (!meeting) return null;
    const [sheet, { email }] = await Promise.all([
      meeting.has_sheet ? get("/membership/me/led-meetings/{activity_id}/sheet", { path: { activity_id } }) : null,
      readContactAddress(meeting.unit),
    ]);
    return { meeting, sheet, email };
  });
  const form = new Form({
    submit: t("leading.save"),
    explain,
    fields: (fields) => (led.value?.sheet ? sheetFields(fields, led.value.meeting, led.value.sheet) : nothing),
    async save(values) {
      const version = led.value?.meeting.version ?? 0;
      const body = { present: values.all("present"), guests: values.number("guests"), version };
      await post("/campaign/me/led-meetings/{activity_id}/sheet", { path: { activity_id }, body });
      return { done: t("leading.saved") };
    },
  });

  /** @param {NonNullable<typeof led.value>} value */
  function cards({ meeting, sheet, email }) {
    const isLeading = meeting.leader_answer === "accepted" && meeting.status === "planned";
    const signups = { title: t("meetings.signups", { count: meeting.signed_up }) };
    const tickLater = html`<p class="soft">${t("leading.tick_later")}</p>`;
    const list = sheet ? html`${signupList(sheet)}${tickLater}` : html`<p class="soft">${t("leading.names_later")}</p>`;
    const about = html`${meetingFacts(meeting)}${askLine([], email)}
      ${isLeading && meeting.open ? publicSwitch(meeting) : nothing}${guideLink()}`;
    return html`<div class="split">
      ${canTick(meeting) ? card({ title: t("meetings.who_came") }, form.view()) : isLeading ? card(signups, list) : nothing}
      ${card({ title: t("meetings.details") }, about)}</div>`;
  }

  return () => {
    const back = { label: t("me.title"), address: "/me" };
    const heading = { title: t("meetings.meeting"), tabTitle: t("meetings.meeting"), back };
    if (led.value === null) return deadEnd(t("leading.not_yours"), t("leading.not_yours_about"));
    const content = part(led, (value) => value && cards(value));
    const meeting = led.value?.meeting;
    if (!meeting) return page(heading, content);
    const [isPlanned, hasAccepted] = [meeting.status === "planned", meeting.leader_answer === "accepted"];
    const actions =
      isPlanned && !hasAccepted && button(t("leading.answer"), () => answer(meeting), { variant: "primary" });
    const more = isPlanned && hasAccepted ? [button(t("leading.step_down"), () => stepDown(meeting))] : [];
    return page({ ...heading, title: meeting.title, subtitle: statusOf(meeting), actions, more }, content);
  };
}
