/**
 * The public form with which a visitor asks for a call, or signs up for an activity. The API calls both "interest".
 *
 * The server renders these `data-` attributes on the form:
 *
 *     wish            what the visitor wants: to "join", to "come" to an activity, or to "know_more"
 *     activity        the id of the activity, if the form is a sign-up
 *     later           the ids of a repeating activity's later dates, which the checkbox `series` signs up for too
 *     title, about    the texts for the receipt
 *
 * A receipt is a card that shows what this tab has sent. The browser makes a random `token` for each request, and the
 * receipt has a link with that token, which withdraws the request.
 *
 * Somebody whom the party already knows may come by a mailed invitation. They get the form "invited" instead, which
 * asks for no contact details.
 */

/** @import { Receipt } from "../api/visitor.js" */
import * as stored from "../api/visitor.js";
import {
  actions,
  afterUpdate,
  callApi,
  cloneTemplate,
  ERROR_CODE,
  fieldOf,
  fill,
  findAll,
  findBranchName,
  findForm,
  forms,
  getHashParam,
  hasErrorCode,
  isChecked,
  newId,
  pageData,
  Refusal,
  rememberVisitor,
  showTemplate,
  textOf,
  updateValues,
} from "./view.js";

/** The page shows one step at a time. These are the ids of their templates. The first step has no template. */
const STEP = { first: null, callForm: "call", thanks: "asked" };

/**
 * A request that got no response, and may have been saved all the same. `content` is its JSON.
 *
 * @type {stored.Memory<{id: string, token: string, content: string}>}
 */
const unanswered = new stored.Memory("sessionStorage", "unanswered");

/**
 * Sends a request so that the visitor counts once, even if an earlier try is unanswered. An unchanged request reuses
 * that try's id and token, and a changed request first withdraws that try.
 *
 * @param {Omit<Membership["InterestRequest"], "id" | "token">} request
 */
async function sendInterest(request) {
  const content = JSON.stringify(request);
  const earlier = unanswered.read();
  const isUnchanged = earlier?.content === content;
  if (earlier && !isUnchanged) await callApi("/membership/interest/withdraw", { token: earlier.token });
  const { id, token } = isUnchanged ? earlier : { id: newId(), token: newId() };
  unanswered.write({ id, token, content });
  try {
    /** @type {Membership["FormResponse"]} */
    const response = await callApi("/membership/interest", { ...request, id, token });
    unanswered.write(null);
    return { token, isEmailConfirmed: response.is_confirmed };
  } catch (error) {
    // Without a response, this try may have been saved. After a rate limit, an earlier try still may have been.
    const mayBeSaved = hasErrorCode(error, ERROR_CODE.noResponse) || hasErrorCode(error, ERROR_CODE.rateLimited);
    if (!mayBeSaved) unanswered.write(null);
    throw error;
  }
}

/**
 * @param {HTMLFormElement} form
 * @param {object} sent
 * @param {string | null} sent.token Null for an invited guest, whose receipt has no link.
 * @param {string} sent.unit The code of the branch that got the request.
 * @param {boolean} sent.mustConfirmEmail Whether the receipt asks the visitor to confirm their e-mail address.
 */
function storeReceiptAndThank(form, { token, unit, mustConfirmEmail }) {
  const { title = "", about = "", activity = "", later = "" } = form.dataset;
  const laterActivityIds = isChecked(form, "series") ? later.split(" ") : [];
  const activityIds = [activity, ...laterActivityIds];
  /** @type {Receipt} */
  const receipt = { token, unit, wantsMail: mustConfirmEmail, title, about, dates: activityIds };
  const earlierReceipts = stored.receipts.read() ?? [];
  stored.receipts.write([receipt, ...earlierReceipts]);
  const branchName = findBranchName(form, unit) || pageData.place;
  showTemplate(STEP.thanks, { place: branchName });
}

forms.interest = async (form) => {
  const email = textOf(form, "email") || null;
  const phone = textOf(form, "phone") || null;
  const contactDetails = { name: textOf(form, "name"), email, phone };
  // A branch's own page does not ask for the branch.
  const unit = textOf(form, "unit") || (pageData.unit ?? "");
  const hasTickedMail = isChecked(form, "wants_mail");
  if (!email && !phone) throw new Refusal("no_contact");
  if (!email && hasTickedMail) throw new Refusal("invalid", ["email"]);
  const { token, isEmailConfirmed } = await sendInterest({
    ...contactDetails,
    unit,
    wish: /** @type {Membership["InterestRequest"]["wish"]} */ (form.dataset.wish),
    consent: true,
    activity_id: form.dataset.activity ?? null,
    series: isChecked(form, "series"),
    // The conversation at the door that brought the visitor, if any.
    conversation_id: stored.conversation.read(),
    wants_mail: hasTickedMail,
    language: /** @type {Mail["TemplateResponse"]["language"]} */ (document.documentElement.lang),
    // The token of the member whose personal link brought the visitor, if any.
    via: stored.via.read(),
    notice_version: pageData.noticeVersion,
    // If this browser has just confirmed the e-mail address for another form, the proof spares a second confirmation.
    proof: stored.confirmed.read()?.proof ?? null,
  });
  rememberVisitor(contactDetails);
  // The consent to a call includes invitations and mailings, so only a sign-up has a checkbox for them.
  // They begin once the visitor has confirmed the e-mail address by a mailed link.
  const isSignup = Boolean(form.dataset.activity);
  const agreesToMail = hasTickedMail || !isSignup;
  const mustConfirmEmail = agreesToMail && Boolean(email) && !isEmailConfirmed;
  storeReceiptAndThank(form, { token, unit, mustConfirmEmail });
};

/** Returns the token in the link of a mailed invitation, `#i=…`, or undefined. */
const readInvitationToken = () => /^[0-9a-f]{64}/.exec(getHashParam("i") ?? "")?.[0];

forms.invited = async (form) => {
  /** @type {Membership["InvitedSignupRequest"]} */
  const body = {
    invitation_token: readInvitationToken() ?? "",
    activity_id: form.dataset.activity ?? "",
    series: isChecked(form, "series"),
  };
  try {
    await callApi("/membership/interest/invited", body);
  } catch (error) {
    if (!hasErrorCode(error, "not_found")) throw error;
    // The token is not valid, so say that, and offer the ordinary form.
    return showTemplate(STEP.first, { isInvited: false, isBadLink: true });
  }
  storeReceiptAndThank(form, { token: null, unit: pageData.unit ?? "", mustConfirmEmail: false });
};

// The visitor is not the invited person, and gets the ordinary form. Nothing is sent.
actions.declineInvitation = () => {
  updateValues({ isInvited: false });
  fieldOf(findForm("interest"), "name")?.focus();
};

// Opens the form for a call. On the page for joining, it takes over what the visitor has typed so far.
actions.askForCall = (button) => {
  const joiningForm = findForm("join");
  // The browser's "Back" leaves the form, as it would close a dialog.
  history.pushState(null, "");
  addEventListener("popstate", () => showTemplate(STEP.first), { once: true });
  showTemplate(STEP.callForm);
  const callForm = findForm("interest");
  // A button can give the form a wish of its own, with the receipt's title for that wish.
  const { wish, title } = button.dataset;
  if (callForm && wish) Object.assign(callForm.dataset, { wish, title });
  if (!joiningForm) return;
  for (const name of ["name", "phone", "unit"]) {
    const field = fieldOf(callForm, name);
    if (field) field.value = textOf(joiningForm, name) || field.value;
  }
};

/** @param {string} activityId */
function hasSignedUpFor(activityId) {
  const receipts = stored.receipts.read() ?? [];
  return receipts.some(({ dates: activityIds }) => activityIds.includes(activityId));
}

/** A listed activity has a tag, `data-signed-up="<its id>"`, which is shown once the visitor has signed up. */
function showSignedUpTags() {
  for (const tag of findAll("[data-signed-up]")) tag.hidden = !hasSignedUpFor(tag.dataset.signedUp ?? "");
}

/** @param {Receipt} receipt */
function renderReceipt(receipt) {
  const branchPageUrl = `${location.origin}${pageData.addresses.meet}/${receipt.unit}`;
  const withdrawalUrl = receipt.token && `${branchPageUrl}#w=${receipt.token}`;
  const card = cloneTemplate("receipt");
  fill(card, { ...receipt, link: withdrawalUrl });
  return card;
}

/** `updateValues` has just emptied the list. */
function showReceipts() {
  const receipts = stored.receipts.read() ?? [];
  for (const list of findAll("[data-receipts]")) list.append(...receipts.map(renderReceipt));
}

afterUpdate.push(showSignedUpTags, showReceipts);

/** On an activity's page, thanks a visitor who has signed up already, or else shows the right one of the two forms. */
export function resumeSignup() {
  const activityId = findForm("interest")?.dataset.activity;
  if (!activityId) return;
  if (hasSignedUpFor(activityId)) showTemplate(STEP.thanks);
  else updateValues({ isInvited: Boolean(readInvitationToken()) });
}
