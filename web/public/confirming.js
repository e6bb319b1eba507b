/**
 * The public forms for signing a petition and for joining the party. A page has one of them, and the form counts only
 * when the visitor has confirmed their e-mail address:
 *
 * 1. The browser sends the form with a random `token`, which identifies that submission.
 * 2. The server mails a `code`, and a link that has both the code and the server's own id of the submission, `form_id`.
 * 3. The visitor types the code here, or opens the link on any device. The browser sends the code with a token.
 *    That is the submission's token if this tab has it, and otherwise a new one, since the code is what proves the
 *    e-mail address. A new member can then sign in with that same token.
 * 4. The response has a `proof`. For half an hour, another form with the same e-mail address can send the proof, and
 *    then needs no code (`is_confirmed`).
 *
 * `stored` is what the browser remembers about the visitor. `stored.confirmed` has the latest proof, with its e-mail
 * address and form. `forms.x` sends `<form data-form="x">`, and `actions.x` handles a button. A `unit` is the code of a
 * local branch.
 */

import * as stored from "../api/visitor.js";
import {
  actions,
  callApi,
  fieldOf,
  findBranchName,
  findForm,
  forms,
  getHashParam,
  hasErrorCode,
  isChecked,
  newId,
  pageData,
  rememberVisitor,
  showTemplate,
  textOf,
  updateValues,
} from "./view.js";

const MAIL_CHECK_MS = 10_000;

/** The page shows one step at a time. These are the ids of their templates. The first step has no template. */
const STEP = {
  first: null,
  enterCode: "waiting",
  /** Shows what the mailed link would confirm, and waits for a tap, because mail scanners open links too. */
  confirmLink: "linked",
  signed: "signed",
  joined: "joined",
  /** An officer must approve the application to join. */
  awaitsApproval: "applied",
  /** Thanks a joiner, and leaves it to a mail to tell the result. */
  resultByMail: "mailed",
  tooYoung: "young",
};

const mainForm = findForm("sign") ?? findForm("join");
const petitionId = mainForm?.dataset.petition;
const isPetition = Boolean(petitionId);
/** Tells this page's form from the others in the browser's storage. */
const formKey = petitionId ?? "joining";
const language = /** @type {Mail["TemplateResponse"]["language"]} */ (document.documentElement.lang);

/**
 * A submission that awaits its code.
 *
 * @typedef {object} Submission
 * @property {string} token
 * @property {string} [email] Missing if the form was sent from another tab or device.
 */

/**
 * It is kept in storage, because a phone may unload the page while its owner reads the mail. It expires after a while.
 *
 * @type {stored.Memory<Submission>}
 */
const pending = new stored.Memory("sessionStorage", `pending ${formKey}`);

// Sending the form

const NO_ATTEMPT = { token: "", content: "" };
/** The token and the JSON of the latest try, until the server has accepted it. */
let lastAttempt = NO_ATTEMPT;

/**
 * Adds the token. A form that is sent again unchanged, as after an outage, keeps its token, so that it counts once.
 *
 * @param {object} request
 */
function withToken(request) {
  const content = JSON.stringify(request);
  if (lastAttempt.content !== content) lastAttempt = { token: newId(), content };
  return { ...request, token: lastAttempt.token };
}

/** @param {HTMLFormElement} form */
const commonFields = (form) => ({
  name: textOf(form, "name"),
  email: textOf(form, "email"),
  notice_version: pageData.noticeVersion,
  language,
  // The token of the member whose personal link brought the visitor, if any.
  via: stored.via.read(),
  proof: stored.confirmed.read()?.proof ?? null,
});

forms.sign = async (form) => {
  /** @type {Omit<Membership["SignatureRequest"], "token">} */
  const request = {
    ...commonFields(form),
    petition_id: petitionId ?? "",
    // The version of the petition's text that the visitor has read.
    revision: Number(form.dataset.revision),
    may_contact: isChecked(form, "may_contact"),
  };
  const body = withToken(request);
  const { is_confirmed } = await callApi("/membership/signatures", body);
  rememberVisitor({ name: request.name, email: request.email });
  if (is_confirmed) await thankSigner();
  else askForCode({ token: body.token, email: request.email });
};

/**
 * @param {HTMLFormElement} form
 * @returns {Omit<Membership["JoiningRequest"], "token">}
 */
function buildJoiningRequest(form) {
  /** @param {string} name */
  const optional = (name) => textOf(form, name) || null;
  // A conversation with a volunteer at the door may have brought the visitor here.
  const source = stored.conversation.read() ? "conversation" : "digital";
  return {
    ...commonFields(form),
    unit: textOf(form, "unit"),
    phone: optional("phone"),
    birth_date: textOf(form, "birth_date"),
    street: optional("street"),
    postal_code: optional("postal_code"),
    city: optional("city"),
    country: optional("country"),
    gender: /** @type {"woman" | "man" | "other" | null} */ (optional("gender")),
    union: optional("union"),
    union_consent: isChecked(form, "union_consent"),
    consent: true,
    source,
    interest_token: stored.requestToken.read(),
  };
}

forms.join = async (form) => {
  const request = buildJoiningRequest(form);
  const { name, email, phone, unit } = request;
  const body = withToken(request);
  try {
    /** @type {Membership["JoiningResponse"]} */
    const response = await callApi("/membership/joining", body);
    rememberVisitor({ name, email, phone });
    // The response is the same for members and strangers, so that it does not reveal who is a member already.
    if (response.is_confirmed) thankJoiner(STEP.resultByMail, unit);
    else askForCode({ token: body.token, email });
  } catch (error) {
    if (!hasErrorCode(error, "too_young")) throw error;
    await showTooYoung(unit);
  }
};

// Confirming with the code or the link

/** While the page waits for a code, it warns the visitor if the server cannot send such mail at present. */
async function checkMailStatus() {
  if (!findForm("code") || !pending.read()) return;
  const purpose = isPetition ? "signature" : "joining";
  /** @type {Access["MailStatus"] | null} */
  const status = await callApi(`/access/mail-status?purpose=${purpose}`).catch(() => null);
  if (status) updateValues({ isMailStopped: status.is_stopped });
}

/** @param {Submission} submission */
function askForCode(submission) {
  lastAttempt = NO_ATTEMPT;
  pending.write(submission);
  const { email } = submission;
  // The last two values hide any warning that `previewLink` has shown.
  showTemplate(STEP.enterCode, { email, isBadLink: false, isLinkUnread: false });
  checkMailStatus();
}

/**
 * Signs the new member in only when they ask for their own pages, because the device may be a stall's. If the token no
 * longer works, they sign in with a mailed code.
 *
 * @param {string} token
 */
function offerOwnPages(token) {
  actions.openOwnPages = async (button) => {
    button.setAttribute("disabled", "");
    const session = await callApi("/access/sign-in/joining", { token }).catch(() => null);
    if (session) stored.isSignedIn.write(true);
    location.assign(session ? "/me" : "/start?next=%2Fme");
  };
}

/**
 * Keeps the proof and the contact details for the visitor's next form.
 *
 * @param {{name: string, email: string, proof: string}} confirmed
 */
function rememberConfirmed(confirmed) {
  const { name, email } = confirmed;
  const earlierDetails = stored.visitor();
  // The response has no phone number, so the remembered number stays if it belongs to the same e-mail address.
  const phone = earlierDetails?.email === email ? earlierDetails.phone : null;
  stored.confirmed.write({ ...confirmed, form: formKey });
  rememberVisitor({ name, email, phone });
}

/**
 * @param {{token: string, code: string, form_id?: string}} confirmation
 * @param {string} email
 */
async function sendConfirmation(confirmation, email) {
  const response = isPetition
    ? await callApi("/membership/signatures/confirm", confirmation)
    : await callApi("/membership/joining/confirm", { ...confirmation, email });
  const hasJoined = response.status === "joined";
  if (hasJoined) offerOwnPages(confirmation.token);
  pending.write(null);
  // Remove the mailed link's code from the URL.
  history.replaceState(null, "", location.origin + location.pathname + location.search);
  // `confirmed` is null if the request was a repetition.
  if (response.confirmed) {
    rememberConfirmed(response.confirmed);
    stored.announceConfirmed({ ...response.confirmed, form: formKey });
  }
  if (isPetition) await thankSigner();
  else thankJoiner(hasJoined ? STEP.joined : STEP.awaitsApproval, response.unit);
}

/** @param {HTMLFormElement} form */
const codeDigitsOf = (form) => textOf(form, "code").replace(/\D/g, "");

forms.code = (form) => {
  const submission = pending.read(); // Null if it has expired.
  const token = submission?.token ?? newId();
  const email = submission?.email ?? textOf(form, "email");
  return sendConfirmation({ token, code: codeDigitsOf(form) }, email);
};

// For a visitor who has sent the form from another tab or device. The step then asks for the e-mail address too.
actions.haveCode = () => askForCode({ token: newId() });

actions.startAgain = () => {
  pending.write(null);
  showTemplate(STEP.first);
};

/**
 * Shows whose form a mailed link would confirm. If it cannot, the first step warns that the link is wrong or too old
 * (`isBadLink`), or that the server could not be asked about it (`isLinkUnread`).
 *
 * @param {string} form_id
 * @param {string} code
 */
async function previewLink(form_id, code) {
  let preview;
  try {
    const body = { form_id, code };
    preview = isPetition
      ? await callApi("/membership/signatures/preview", body)
      : await callApi("/membership/joining/preview", body);
  } catch (error) {
    if (hasErrorCode(error, "invalid")) return updateValues({ isBadLink: true });
    return updateValues({ isLinkUnread: true });
  }
  if (isPetition && preview.petition_id !== petitionId) return updateValues({ isBadLink: true });
  const token = newId();
  // The step's button submits the form "link", in which the code is already filled in.
  forms.link = (form) => sendConfirmation({ token, code: codeDigitsOf(form), form_id }, preview.email);
  showTemplate(STEP.confirmLink, { ...preview, place: preview.unit_name });
  const codeInGroupsOfFour = code.replace(/(\d{4})(?=\d)/g, "$1 ");
  fieldOf(findForm("link"), "code")?.setAttribute("value", codeInGroupsOfFour);
}

/**
 * The mailed link opens in another tab. Once the visitor has confirmed there, this tab stops asking for the code.
 *
 * @param {StorageEvent} event
 */
function finishIfConfirmedInOtherTab({ key, newValue }) {
  if (key !== stored.CONFIRMED_KEY || !newValue) return;
  /** @type {stored.Confirmed & {email: string}} */
  const confirmed = JSON.parse(newValue);
  if (confirmed.form !== formKey || confirmed.email !== pending.read()?.email) return;
  pending.write(null);
  rememberConfirmed(confirmed);
  if (isPetition) thankSigner();
  // Only the other tab knows whether the visitor has joined or awaits approval.
  else showTemplate(STEP.resultByMail);
}

/** When the page loads, this opens the step for a mailed link, or else the step at which the visitor left the page. */
export async function resumeConfirming() {
  if (!mainForm) return;
  const linkCode = getHashParam("code");
  const submission = pending.read();
  setInterval(checkMailStatus, MAIL_CHECK_MS);
  addEventListener("storage", finishIfConfirmedInOtherTab);
  if (linkCode !== null) return previewLink(getHashParam("form") ?? "", linkCode);
  if (submission) askForCode(submission);
}

// The last steps

async function thankSigner() {
  lastAttempt = NO_ATTEMPT;
  // The page was rendered with a count that lacks this signature, so no count is shown until a new one has come.
  showTemplate(STEP.signed, { count: null });
  /** @type {Membership["PetitionResponse"] | null} */
  const petition = await callApi(`/membership/petitions/${petitionId}`).catch(() => null);
  if (!petition) return;
  const signatureCount = petition.online + petition.paper;
  updateValues({ count: signatureCount.toLocaleString(language) });
}

/**
 * Shows a step that names the joiner's branch, or links to the branch's public page.
 *
 * @param {string} step
 * @param {string} unit
 * @param {object} [values]
 */
function showStepWithBranch(step, unit, values) {
  const branchName = mainForm && findBranchName(mainForm, unit);
  const branchPagePath = `${pageData.addresses.meet}/${unit}`;
  showTemplate(step, { place: branchName, meetPath: branchPagePath, ...values });
}

/**
 * @param {string} step
 * @param {string} unit
 */
function thankJoiner(step, unit) {
  // The member's link, the conversation or the request that brought the visitor has now been credited.
  stored.via.write(null);
  stored.conversation.write(null);
  stored.requestToken.write(null);
  showStepWithBranch(step, unit);
}

/**
 * Tells the minimum age, and the branch's e-mail address if it can be fetched.
 *
 * @param {string} unit
 */
async function showTooYoung(unit) {
  const contact = await callApi(`/membership/units/${unit}/contact-address`).catch(() => null);
  showStepWithBranch(STEP.tooYoung, unit, { contact: contact?.email, mailto: `mailto:${contact?.email}` });
}
