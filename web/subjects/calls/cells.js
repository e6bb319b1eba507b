/** What the lists say about a person. */

/** @import { Column } from "../../parts/table.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { mailLink, phoneLink, tag } from "../../parts/layout.js";
import { formatDate, formatDay, today } from "../../texts/formats.js";
import { storedText } from "../../texts/stored/index.js";
import { STEPS } from "./entries.js";
import { textMessageLink } from "./text_message.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["PersonToCall"]} Person */

export const PURPOSES = {
  all: storedText("purpose.calls"),
  prospects: storedText("purpose.prospects"),
  newcomers: storedText("purpose.newcomers"),
  offers: storedText("purpose.newcomers"),
  fees: storedText("purpose.fee_calls"),
  leaving: storedText("purpose.follow_up"),
  done: storedText("purpose.follow_up"),
  requests: storedText("purpose.spam"),
  search: storedText("purpose.call_search"),
  mentors: storedText("purpose.mentor_choice"),
};

/** @param {Pick<Person, "contact">} person */
export const nameOf = ({ contact }) => contact?.name ?? t("calls.unnamed");

/** @param {Person} person */
const nameLink = (person) =>
  html`<a href=${addressOf(`/${person.member ? "members" : "prospects"}/${person.id}`)}>${nameOf(person)}</a>`;

/** @param {Person} person */
export const missingSteps = ({ member }) =>
  STEPS.filter((step) => member?.[step] && !member[step].offered_on && !member[step].completed_on);

/** @param {Person} person */
function contactLink({ contact, do_not_call: doNotCall, email_bounced: hasBounced }) {
  if (contact?.phone && !doNotCall) return phoneLink(contact.phone);
  if (contact?.email && !hasBounced)
    return html`<span .style=${"overflow-wrap: anywhere"}>${mailLink(contact.email)}</span>`;
  return doNotCall || hasBounced ? nothing : html`<span class="soft">${t("calls.no_contact")}</span>`;
}

/**
 * Shows the best way to reach a person, and tags the ways that must not be used.
 * @param {Person} person
 */
export function contactCell(person) {
  const flags = [];
  if (person.do_not_call) flags.push(tag(t("calls.do_not_call"), "danger"));
  if (person.email_bounced) flags.push(tag(t("calls.bounced"), "warning"));
  return html`${contactLink(person)}${textMessageLink(person)}${tags(flags)}`;
}

/** @param {string} when */
const day = (when) => html`<span class="nowrap">${formatDay(when)}</span>`;

/** @param {unknown[]} all */
const tags = (all) => (all.length ? html`<div class="buttons">${all}</div>` : null);

/** @type {Intl.DateTimeFormatOptions} */
const ACTIVITY_TIME = { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" };

/** @type {Map<string, Campaign["ActivityResponse"] | null>} */
const activities = new Map();

/**
 * Names an activity once it has been fetched. The list never waits for that, and does without it if it fails.
 * @param {string} activity_id
 */
function describeActivity(activity_id) {
  if (!activities.has(activity_id)) {
    activities.set(activity_id, null);
    get("/campaign/activities/{activity_id}", { path: { activity_id } })
      .then((activity) => activities.set(activity_id, activity))
      .then(redraw, () => {});
  }
  const activity = activities.get(activity_id);
  if (!activity) return nothing;
  const isOver = Date.parse(activity.ends_at) < Date.now();
  const key =
    activity.status === "cancelled" ? "calls.activity_cancelled" : isOver ? "calls.activity_over" : "calls.activity";
  return html`<small class="detail">${t(key, { title: activity.title, time: formatDate(activity.starts_at, ACTIVITY_TIME) })}</small>`;
}

const WISH_COLOURS = /** @type {const} */ ({ join: "success", come: "info", know_more: "neutral" });

/** @param {Person} person */
function wishes({ prospect }) {
  if (!prospect) return null;
  const kinds = new Set(prospect.wishes.map(({ wish }) => wish));
  if (!kinds.size) kinds.add("know_more");
  const ids = prospect.wishes.flatMap(({ wish, activity_id: id }) => (wish === "come" && id ? [id] : []));
  return html`${tags([...kinds].map((wish) => tag(t(`calls.wish.${wish}`), WISH_COLOURS[wish])))}${ids.map(describeActivity)}`;
}

/**
 * @param {string} step
 * @param {string | null | undefined} dueOn
 */
const stepTag = (step, dueOn, late = t("calls.late", { step })) =>
  dueOn && dueOn < today() ? tag(late, "warning") : tag(step, "info");

/** @param {Person} person */
function toDo(person) {
  if (person.prospect) return wishes(person);
  const dueOn = person.member?.welcome_due_on;
  const offers = missingSteps(person).map((step) => stepTag(t(`calls.${step}`), person.member?.[step]?.due_on));
  const welcome = dueOn && stepTag(t("calls.welcome_call"), dueOn, t("calls.welcome_late"));
  const reminder = person.member?.fee_due_on && tag(t("calls.fee_due"), "warning");
  return tags([welcome, ...offers, reminder].filter(Boolean));
}

/** @param {NonNullable<Person["prospect"]>} prospect */
const prospectSince = (prospect) => prospect.wishes[0]?.sent_on ?? prospect.registered_on;

/** For the list that mixes members and prospects. @param {Person} person */
function toDoSince(person) {
  const { prospect, member } = person;
  const since = prospect ? prospectSince(prospect) : member?.joined_on;
  const text = since && t(prospect ? "calls.prospect_since" : "calls.member_since", { day: formatDay(since) });
  return html`${toDo(person)}${text ? html`<small class="detail">${text}</small>` : nothing}`;
}

/** @param {Person} person */
function fee({ member }) {
  const dueOn = member?.fee_due_on;
  if (!dueOn || member.left) return null;
  return tag(t("calls.fee_lapsed", { day: formatDay(dueOn) }), "warning");
}

/** @param {Person} person */
function status({ prospect, member }) {
  if (prospect) return prospect.declined ? tag(t("calls.status.declined")) : tag(t("calls.status.prospect"), "info");
  return member?.left ? tag(t("calls.status.left")) : tag(t("calls.status.member"), "success");
}

/** @param {Person} person */
function task({ member }) {
  if (!member?.task && !member?.mentorship) return null;
  return html`${member.task?.title}${member.mentorship ? html`<small class="detail">${t("calls.has_mentor")}</small>` : nothing}`;
}

/** @param {Person} person */
const latest = ({ call }) =>
  call &&
  html`${t(`calls.answer.${call.answer}`)}<small class="detail">${day(call.called_on)}${call.caller_name ? `, ${call.caller_name}` : nothing}</small>`;

/** @satisfies {Record<string, Column<Person>>} */
export const COLUMNS = {
  name: { label: t("calls.name"), cell: nameLink },
  branch: { label: t("unit.branch"), cell: (person) => person.branch_name, onPhone: "unlabelled" },
  contact: { label: t("calls.contact"), cell: contactCell, onPhone: "unlabelled" },
  wishes: { label: t("calls.wish"), cell: wishes, onPhone: "unlabelled" },
  since: {
    label: t("calls.since"),
    cell: ({ prospect }) => prospect && day(prospectSince(prospect)),
  },
  joined: {
    label: t("calls.joined_on"),
    cell: ({ member }) => member && (member.joined_on ? day(member.joined_on) : t("person.unknown")),
  },
  toDo: { label: t("calls.to_do"), cell: toDo, onPhone: "unlabelled" },
  toDoSince: { label: t("calls.to_do"), cell: toDoSince, onPhone: "unlabelled" },
  fee: { label: t("calls.fee"), cell: fee, onPhone: "unlabelled" },
  status: { label: t("calls.status"), cell: status, onPhone: "unlabelled" },
  task: { label: t("calls.tasks"), cell: task },
  latest: { label: t("calls.latest"), cell: latest, onPhone: "unlabelled" },
};
