/** The dialog about one person: how to reach them, what has been recorded, and what came of this call. */

/** @import { Session } from "../../types.js" */
/** @import { Person } from "./cells.js" */
/** @import { Entry } from "./entries.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { formatDay } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, descriptionList, itemList, mailLink, phoneLink } from "../../ui/layout.js";
import { confirmAndMutate, refetchAndShowToast, runMutation } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { inviteToActivity, inviteToCourse } from "../members/invite.js";
import { CallForm } from "./call_form.js";
import { COLUMNS, contactName, newcomerReason } from "./cells.js";
import { callEntry, mentorEntry, STEPS, taskEntry, withdrawOffers } from "./entries.js";
import { fetchMentors } from "./mentors.js";
import { renderTextMessageLink } from "./text_message.js";
import { t } from "./texts/index.js";

/**
 * An entry can be added again, but a withdrawn offer cannot.
 * @typedef {{entry: Entry} | {withdraw: () => Promise<void>}} Removal
 */
/**
 * A line of the history.
 * @typedef {{id: string, title: string, day: string, by?: string | null} & Removal} Recorded
 */

/**
 * Returns what has been recorded about a person, and can be removed.
 * @param {Person} person
 * @param {string} caller
 * @param {string | undefined} mentorName
 */
function recordedAbout(person, caller, mentorName) {
  const { call, member } = person;
  const { task, mentorship } = member ?? {};
  /** @type {Recorded[]} */
  const all = [];
  if (member?.left) return all;
  if (call)
    all.push({
      id: call.id,
      title: t(`calls.answer.${call.answer}`),
      day: call.called_on,
      by: call.caller_name,
      entry: callEntry(person, call, caller),
    });
  // The steps are the courses that a new member must be offered.
  for (const step of STEPS) {
    const { offered_on: day, completed_on: completedOn } = member?.[step] ?? {};
    const title = t("calls.offer_made", { training: t(`calls.${step}`) });
    if (day && !completedOn) all.push({ id: step, title, day, withdraw: () => withdrawOffers(person, step) });
  }
  if (task)
    all.push({
      id: task.id,
      title: `${t("calls.task")}: ${task.title}`,
      day: task.started_on,
      entry: taskEntry(person, task),
    });
  if (mentorship) {
    const title = mentorName ? `${t("calls.mentor")}: ${mentorName}` : t("calls.has_mentor");
    all.push({ id: mentorship.id, title, day: mentorship.started_on, entry: mentorEntry(person, mentorship) });
  }
  return all;
}

/**
 * @param {Person} person
 * @param {Recorded} recorded
 */
function removeRecorded(person, recorded) {
  const { id, title } = recorded;
  const successMessage = t("calls.removed", { name: contactName(person), what: title });
  if ("withdraw" in recorded) {
    const question = { title, message: t("calls.withdraw_offer"), confirmLabel: t("calls.remove") };
    return confirmAndMutate(question, () => recorded.withdraw().then(() => ({ successMessage })));
  }
  return runMutation(async () => {
    await recorded.entry.remove(id);
    const restoredId = newId();
    return { successMessage, undo: () => recorded.entry.add(restoredId) };
  });
}

/**
 * @param {Recorded[]} all
 * @param {(recorded: Recorded) => unknown} remove
 */
function renderHistory(all, remove) {
  const entries = all.map((recorded) => ({
    title: recorded.title,
    description: [formatDay(recorded.day), recorded.by].filter(Boolean).join(", "),
    trailing: button(t("calls.remove"), () => remove(recorded), { variant: "tertiary", ariaContext: recorded.title }),
  }));
  return all.length ? html`<section><h3>${t("calls.so_far")}</h3>${itemList(entries)}</section>` : nothing;
}

/** @param {Person} person */
const renderWarnings = (person) => html`
  ${person.do_not_call ? html`<p class="ds-alert" data-color="danger">${t("calls.do_not_call_about")}</p>` : nothing}
  ${person.email_bounced ? html`<p class="ds-alert" data-color="warning">${t("calls.bounced_about")}</p>` : nothing}`;

/** @param {Person} person */
function renderDetails(person) {
  const { phone, email } = person.contact ?? {};
  const columns = [COLUMNS.wishes, COLUMNS.joined, COLUMNS.fee];
  return descriptionList([
    [t("calls.reason"), person.do_not_call ? null : newcomerReason(person)],
    [
      t("calls.phone"),
      phone && (person.do_not_call ? phone : html`${phoneLink(phone)}${renderTextMessageLink(person)}`),
    ],
    [t("calls.email"), email && (person.email_bounced ? email : mailLink(email))],
    ...columns.map(({ label, cell }) => /** @type {[string, unknown]} */ ([label, cell(person)])),
  ]);
}

/**
 * Returns the function that renders the ways to invite a member by mail.
 * @param {Person} person
 * @param {string[]} scopes
 */
function createInvitationsView({ id, unit, member, contact, email_bounced: hasBounced }, scopes) {
  if (!member || member.left || !contact?.email || hasBounced || !scopes.includes("mail:invite")) return () => nothing;
  let isSent = false;
  const open = (/** @type {typeof inviteToCourse} */ invite) => async () => {
    isSent = false;
    isSent = Boolean(await invite([id], unit));
    rerender();
  };
  // This dialog hides the page's toast, so it says itself that the invitation was sent.
  return () => html`<div>
    <div class="buttons">
      ${scopes.includes("training:offer") ? button(t("invite.title.course"), open(inviteToCourse)) : nothing}
      ${button(t("invite.title.activity"), open(inviteToActivity))}
    </div>
    <p class="soft" role="status">${isSent ? t("invite.done") : nothing}</p></div>`;
}

/**
 * Returns undefined if the name cannot be read. The history then says only that there is a mentor.
 * @param {Person} person
 */
async function fetchMentorName({ id, member }) {
  const mentors = await fetchMentors(id).catch(() => []);
  return mentors.find((mentor) => mentor.member_id === member?.mentorship?.mentor_id)?.contact?.name ?? undefined;
}

/**
 * @param {Person} person
 * @param {Session} session
 */
export async function openPerson(person, { subject: caller, scopes }) {
  const { member, prospect } = person;
  const renderInvitationButtons = createInvitationsView(person, scopes);
  const callForm = new CallForm(person, caller);
  /** @type {string | undefined} */
  let mentorName;
  if (member?.mentorship) {
    fetchMentorName(person).then((name) => {
      mentorName = name;
      rerender();
    });
  }
  await openDialog(contactName(person), (close) => {
    const remove = (/** @type {Recorded} */ recorded) => close().then(() => removeRecorded(person, recorded));
    const discardAsSpam = () => close().then(() => discard([person]));
    return html`
      ${renderWarnings(person)} ${renderDetails(person)} ${renderInvitationButtons()} ${renderHistory(recordedAbout(person, caller, mentorName), remove)}
      ${member?.left || prospect?.declined ? nothing : callForm.form.render(close)}
      ${prospect?.wishes.length ? html`<div>${button(t("calls.spam_one"), discardAsSpam, { variant: "tertiary", icon: "trash", isDestructive: true })}</div>` : nothing}`;
  });
  // A request failed, and the officer closed the dialog without trying again.
  if (callForm.isHalfSaved)
    await refetchAndShowToast({
      successMessage: t("calls.saved_partly", { name: contactName(person) }),
      rowId: person.id,
      undo: callForm.undo,
    });
}

/**
 * Discards requests that are spam. Nothing of them is kept, so it asks first.
 * @param {Person[]} people
 */
export async function discard(people) {
  const count = people.length;
  const title = t("calls.spam_question", { count });
  await confirmAndMutate(
    { title, message: t("calls.spam_consequence"), confirmLabel: t("calls.spam_one") },
    async () => {
      for (const { id } of people) {
        await post("/membership/prospects/{prospect_id}/discard", { path: { prospect_id: id }, body: {} });
      }
      return { successMessage: t("calls.spam_done", { count }), rowId: count === 1 ? people[0]?.id : undefined };
    },
  );
}
