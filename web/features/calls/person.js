/**
 * The dialog that an officer opens to phone somebody: to welcome a new member, to remind a member of the fee, or to ask a
 * prospect to join. It shows how to reach the person, what has been recorded so far, and the form for this call.
 *
 * A `Person` has either `member` or `prospect` set. A prospect is not a member, but has agreed to be contacted.
 *
 *     member.left          they have left the party
 *     prospect.declined    they have said no to joining
 *     prospect.wishes      what they have asked for on a public form, such as to come to an activity
 *     do_not_call          they have asked not to be phoned
 *     email_bounced        their e-mail address does not work
 */

/** @import { Session } from "../../types.js" */
/** @import { Person } from "./cells.js" */
import { post } from "../../api/client.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, descriptionList, mailLink, phoneLink } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { inviteToActivity, inviteToCourse } from "../members/invite.js";
import { createCallForm } from "./call_form.js";
import { COLUMNS, contactName, newcomerReason } from "./cells.js";
import { listHistory, renderHistory } from "./history.js";
import { fetchMentors } from "./mentors.js";
import { renderTextMessageLink } from "./text_message.js";
import { t } from "./texts/index.js";

/** @param {Person} person */
const renderWarnings = (person) => html`
  ${person.do_not_call ? html`<p class="ds-alert" data-color="danger">${t("calls.do_not_call_about")}</p>` : nothing}
  ${person.email_bounced ? html`<p class="ds-alert" data-color="warning">${t("calls.bounced_about")}</p>` : nothing}`;

/** @param {Person} person */
function renderPhone(person) {
  const phone = person.contact?.phone;
  if (!phone || person.do_not_call) return phone;
  return html`${phoneLink(phone)}${renderTextMessageLink(person)}`;
}

/** @param {Person} person */
function renderEmail(person) {
  const email = person.contact?.email;
  if (!email || person.email_bounced) return email;
  return mailLink(email);
}

/**
 * A row without a value is left out. The last three rows are rendered as in the call lists' table.
 *
 * @param {Person} person
 */
function renderDetails(person) {
  const { wishes, joined, fee } = COLUMNS;
  return descriptionList([
    [t("calls.reason"), person.do_not_call ? null : newcomerReason(person)],
    [t("calls.phone"), renderPhone(person)],
    [t("calls.email"), renderEmail(person)],
    [wishes.label, wishes.cell(person)],
    [joined.label, joined.cell(person)],
    [fee.label, fee.cell(person)],
  ]);
}

/**
 * Returns the function that renders the buttons for mailing a member an invitation to a course or an activity.
 *
 * @param {Person} person
 * @param {string[]} scopes The officer's permissions.
 */
function createInvitationsView({ id, unit, member, contact, email_bounced }, scopes) {
  const isCurrentMember = member && !member.left;
  const hasWorkingEmail = contact?.email && !email_bounced;
  if (!isCurrentMember || !hasWorkingEmail || !scopes.includes("mail:invite")) return () => nothing;
  const mayOfferCourses = scopes.includes("training:offer");
  let confirmation = "";

  /** @param {typeof inviteToCourse} openInvitationDialog */
  async function invite(openInvitationDialog) {
    confirmation = "";
    confirmation = String((await openInvitationDialog([id], unit)) || "");
    rerender();
  }

  // The person's dialog hides the page's toast, so it repeats the confirmation.
  return () => html`<div>
    <div class="buttons">
      ${mayOfferCourses ? button(t("invite.title.course"), () => invite(inviteToCourse)) : nothing}
      ${button(t("invite.title.activity"), () => invite(inviteToActivity))}
    </div>
    <p class="soft" role="status">${confirmation}</p></div>`;
}

/**
 * Returns undefined if the name cannot be fetched. The history then says only that there is a mentor.
 *
 * @param {Person} person
 */
async function fetchMentorName({ id, member }) {
  const possibleMentors = await fetchMentors(id).catch(() => []);
  const mentor = possibleMentors.find(({ member_id }) => member_id === member?.mentorship?.mentor_id);
  return mentor?.contact?.name ?? undefined;
}

/**
 * Anybody can fill in a public form, so a prospect who has done so may be spam. Only such a prospect has wishes.
 *
 * @param {Person} person
 * @param {() => unknown} onDiscard
 */
function renderSpamButton({ prospect }, onDiscard) {
  if (!prospect?.wishes.length) return nothing;
  return html`<div>${button(t("calls.spam_one"), onDiscard, { variant: "tertiary", icon: "trash", isDestructive: true })}</div>`;
}

/**
 * @param {Person} person
 * @param {Session} session
 */
export async function openPerson(person, { subject: officerId, scopes }) {
  const { member, prospect } = person;
  const canRecordCall = !member?.left && !prospect?.declined;
  const renderInvitationButtons = createInvitationsView(person, scopes);
  const callForm = canRecordCall ? createCallForm(person, officerId) : null;
  /** @type {string | undefined} */
  let mentorName;
  if (member?.mentorship) {
    fetchMentorName(person).then((name) => {
      mentorName = name;
      rerender();
    });
  }
  await openDialog(contactName(person), (close) => {
    const closeAndDiscard = () => close().then(() => discardAsSpam([person]));
    const history = listHistory(person, mentorName);
    return html`
      ${renderWarnings(person)} ${renderDetails(person)} ${renderInvitationButtons()} ${renderHistory(history, close)}
      ${callForm?.render(close)}
      ${renderSpamButton(person, closeAndDiscard)}`;
  });
}

/**
 * Deletes all that these prospects have sent through the public forms. That cannot be undone, so it asks first.
 *
 * @param {Person[]} prospects
 */
export async function discardAsSpam(prospects) {
  const count = prospects.length;
  const question = {
    title: t("calls.spam_question", { count }),
    message: t("calls.spam_consequence"),
    confirmLabel: t("calls.spam_one"),
  };
  await confirmAndMutate(question, async () => {
    const body = { prospect_ids: prospects.map(({ id }) => id) };
    const { erased, kept } = await post("/membership/prospects/discard", { body });
    const sentences = [
      erased && t("calls.spam_done", { count: erased }),
      kept && t("calls.spam_kept", { count: kept }),
    ];
    // If a single row has changed, a long list need not return to its first page.
    const rowId = count === 1 ? prospects[0]?.id : undefined;
    return { successMessage: sentences.filter(Boolean).join(" "), isIncomplete: kept > 0, rowId };
  });
}
