/**
 * The public form with which a visitor asks for a call, or signs up for an activity. The API calls both "interest".
 *
 * The server renders these `data-` attributes on the form:
 *
 *     wish            what the visitor wants: to "join", to "come" to an activity, or to "know_more"
 *     activity        the id of the activity, if the form is a sign-up
 *     title, about    the texts for the receipt
 *
 * A receipt is a card that shows what the visitor has sent. The browser makes a random `token` for each request, and the
 * receipt has a link with that token, which withdraws the request.
 *
 * Somebody whom the party already knows may come by a mailed invitation. They get the form "invited" instead, which
 * asks for no contact details.
 */

import * as stored from "../api/visitor.js";
import { offerOwnSignup, recheckActivity } from "./activity.js";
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
const STEP = {
  first: null,
  callForm: "call",
  thanks: "asked",
  /** Thanks a guest without promising a sign-up. */ received: "received",
};

/**
 * `isSignedUp` is true if the page knows that a sign-up counts, and `awaitsMail` if a mail will tell.
 * @typedef {{token: string | null, unit: string, title: string, about: string, wantsMail: boolean, isSignedUp?: boolean, awaitsMail?: boolean}} Receipt
 */

/**
 * What the visitor has sent from this page, the latest first. A later page could not know whether it still holds.
 *
 * @type {Receipt[]}
 */
let receipts = [];

/**
 * @typedef {object} Attempt
 * @property {Omit<Membership["InterestRequest"], "id" | "token">} request What the visitor has entered.
 * @property {{id: string, token: string, replaces: string | null}} keys
 * @property {Omit<Receipt, "token" | "wantsMail">} receipt
 */

/**
 * The attempt that got no response, and may have been saved all the same.
 *
 * @type {stored.Memory<Attempt>}
 */
const unanswered = new stored.Memory("sessionStorage", "attempt");

/**
 * Whether a request that failed with this error may be saved. After a rate limit, an earlier try still may be.
 *
 * @param {unknown} error
 */
const mayBeSaved = (error) => hasErrorCode(error, ERROR_CODE.noResponse) || hasErrorCode(error, ERROR_CODE.rateLimited);

/**
 * Sends an attempt, or repeats it unchanged, and stores its receipt.
 *
 * @param {Attempt} attempt
 */
async function sendAttempt(attempt) {
  const { request, keys, receipt } = attempt;
  unanswered.write(attempt);
  /** @type {Membership["FormResponse"]} */
  const response = await callApi("/membership/interest", { ...request, ...keys }).catch((error) => {
    if (!mayBeSaved(error)) unanswered.write(null);
    throw error;
  });
  unanswered.write(null);
  // The consent to a call includes invitations and mailings, so only a sign-up has a checkbox for them.
  // They begin once the visitor has confirmed the e-mail address by a mailed link.
  const agreesToMail = request.wants_mail || !request.activity_id;
  const mustConfirmEmail = agreesToMail && Boolean(request.email) && !response.is_confirmed;
  storeReceipt({ ...receipt, token: keys.token, wantsMail: mustConfirmEmail }, keys.replaces);
}

/** Repeats the unanswered attempt, if there is one. Returns it if it is saved, and throws if that is still unknown. */
async function settleUnanswered() {
  const earlier = unanswered.read();
  if (!earlier) return null;
  try {
    await sendAttempt(earlier);
    return earlier;
  } catch (error) {
    if (mayBeSaved(error)) throw error;
    return null;
  }
}

/**
 * An attempt that has turned out to be saved, while its form is still being corrected.
 *
 * @type {Attempt | null}
 */
let savedAttempt = null;

/**
 * Sends a request so that it counts once. If an unanswered attempt turns out to be saved, an edit of the same form
 * replaces it, whereas a request for something else counts beside it.
 *
 * @param {Attempt["request"]} request
 * @param {Attempt["receipt"]} receipt
 */
async function sendInterest(request, receipt) {
  savedAttempt = (await settleUnanswered()) ?? savedAttempt;
  const earlier = savedAttempt;
  const isUnchanged = JSON.stringify(earlier?.request) === JSON.stringify(request);
  const isSameForm = earlier?.request.wish === request.wish && earlier.request.activity_id === request.activity_id;
  const keys = { id: newId(), token: newId(), replaces: isSameForm ? earlier.keys.token : null };
  if (!isUnchanged) await sendAttempt({ request, keys, receipt });
  savedAttempt = null;
}

/**
 * @param {HTMLFormElement} form
 * @param {string} unit The code of the branch that gets the request.
 * @returns {Attempt["receipt"]}
 */
function describeRequest(form, unit) {
  const { title = "", about = "" } = form.dataset;
  return { unit, title, about };
}

/**
 * @param {Receipt} receipt
 * @param {string | null} replacedToken
 */
function storeReceipt(receipt, replacedToken = null) {
  receipts = [receipt, ...receipts.filter(({ token }) => !token || token !== replacedToken)];
  if (receipt.token) stored.requestToken.write(receipt.token);
}

/** @type {(form: HTMLFormElement, unit: string, receipt: Attempt["receipt"]) => void} */
function thank(form, unit, { isSignedUp, awaitsMail }) {
  const step = form.dataset.activity && !isSignedUp ? STEP.received : STEP.thanks;
  showTemplate(step, { place: findBranchName(form, unit) || pageData.place, awaitsMail });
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
  const activityState = form.dataset.activity ? await recheckActivity(form) : null;
  if (activityState === "changed") return;
  /** @type {Attempt["request"]} */
  const request = {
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
  };
  // An e-mail address may be over its daily limit, and only a mail to it may say so.
  const outcome = { isSignedUp: activityState === "unchanged" && !email, awaitsMail: Boolean(email) };
  const receipt = { ...describeRequest(form, unit), ...outcome };
  await sendInterest(request, receipt);
  rememberVisitor(contactDetails);
  thank(form, unit, receipt);
};

/** Returns the token in the link of a mailed invitation, `#i=…`, or undefined. */
const readInvitationToken = () => /^[0-9a-f]{64}/.exec(getHashParam("i") ?? "")?.[0];

forms.invited = async (form) => {
  const activityState = await recheckActivity(form);
  if (activityState === "changed") return;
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
  const unit = pageData.unit ?? "";
  // An invited guest's receipt has no link.
  const receipt = { ...describeRequest(form, unit), isSignedUp: activityState === "unchanged" };
  storeReceipt({ ...receipt, token: null, wantsMail: false });
  thank(form, unit, receipt);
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
  for (const list of findAll("[data-receipts]")) list.append(...receipts.map(renderReceipt));
}

afterUpdate.push(showReceipts);

/** On an activity's page, shows the form that suits the visitor. */
export function chooseSignupForm() {
  const activityId = findForm("interest")?.dataset.activity;
  if (!activityId) return;
  updateValues({ isInvited: Boolean(readInvitationToken()) });
  offerOwnSignup(activityId);
}
