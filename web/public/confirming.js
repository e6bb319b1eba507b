/**
 * Signing a petition and joining: the two forms that a mailed code confirms. Each step is a template:
 *
 * 1. The form is sent with a random `token`, and the page shows "waiting", where the visitor enters the mailed `code`.
 *    The mail's link has the code and the `form_id`, and opens "linked" instead, on any device.
 * 2. The code is confirmed. A signer gets "signed". A joiner gets "joined", or "applied" if a registrar must approve.
 *
 * A browser that has just confirmed the same e-mail address sends its `proof`, and needs no code. A joiner then gets
 * "mailed", since the page must not reveal who is a member already.
 * "Terms" in web/README.md explains the tokens and what is `stored`.
 */

import * as stored from "../api/visitor.js";
import {
  actions,
  callApi,
  fieldOf,
  findForm,
  forms,
  getHashParam,
  hasErrorCode,
  isChecked,
  newId,
  offeredBranchName,
  pageData,
  remember,
  showStep,
  textOf,
  update,
} from "./view.js";

const MAIL_CHECK_MS = 10_000;

const firstForm = findForm("sign") ?? findForm("join");
const petitionId = firstForm?.dataset.petition;
const isPetition = Boolean(petitionId);
const formName = petitionId ?? "joining";
const language = /** @type {Mail["TemplateResponse"]["language"]} */ (document.documentElement.lang);

/** @typedef {{token: string, email?: string, requestId?: string, isOverLimit?: boolean, at: number}} Pending */

/**
 * What was sent and awaits its code. A phone may drop the page while its owner reads mail.
 * @type {stored.Memory<Pending>}
 */
const pending = new stored.Memory("sessionStorage", `pending ${formName}`);

const NO_ATTEMPT = { token: "", content: "" };
/** A form that is sent again unchanged, as after an outage, keeps its token, so that it counts once. */
let lastAttempt = NO_ATTEMPT;

/** @param {object} request */
function withToken(request) {
  const content = JSON.stringify(request);
  if (lastAttempt.content !== content) lastAttempt = { token: newId(), content };
  return { ...request, token: lastAttempt.token };
}

/** Says on the page if an outage or the quota stops the mail. */
async function checkMail() {
  if (!findForm("code") || !pending.read()) return;
  const purpose = isPetition ? "signature" : "joining";
  /** @type {Access["MailStatus"] | null} */
  const status = await callApi(`/access/mail-status?purpose=${purpose}`).catch(() => null);
  if (status) update({ isMailStopped: status.is_stopped });
}

/** @param {Pending} sent */
function waitForCode(sent) {
  lastAttempt = NO_ATTEMPT;
  pending.write(sent);
  showStep("waiting", { email: sent.email, isOverLimit: sent.isOverLimit, isBadLink: false, isLinkUnread: false });
  checkMail();
}

async function thankSigner() {
  lastAttempt = NO_ATTEMPT;
  showStep("signed", { count: null });
  /**
   * The cached page's count lacks this signature.
   * @type {Membership["PetitionResponse"] | null}
   */
  const petition = await callApi(`/membership/petitions/${petitionId}`).catch(() => null);
  if (petition) update({ count: (petition.online + petition.paper).toLocaleString(language) });
}

/** @type {(step: string, unit: string, values?: object) => void} */
function showInBranch(step, unit, values) {
  showStep(step, {
    place: firstForm && offeredBranchName(firstForm, unit),
    meetPath: `${pageData.addresses.meet}/${unit}`,
    ...values,
  });
}

/** @type {(step: string, unit: string, values?: object) => void} */
function thankJoiner(step, unit, values) {
  // Forget the member's link or the conversation that brought the visitor.
  stored.via.write(null);
  stored.conversation.write(null);
  // A member no longer needs the receipts of their requests to be contacted.
  if (step !== "applied") stored.receipts.write(null);
  showInBranch(step, unit, values);
}

/** @param {HTMLFormElement} form */
const commonFields = (form) => ({
  name: textOf(form, "name"),
  email: textOf(form, "email"),
  notice_version: pageData.noticeVersion,
  language,
  via: stored.via.read(),
  proof: stored.confirmed.read()?.proof ?? null,
});

forms.sign = async (form) => {
  /** @type {Omit<Membership["SignatureRequest"], "token">} */
  const request = {
    ...commonFields(form),
    petition_id: petitionId ?? "",
    revision: Number(form.dataset.revision),
    may_contact: isChecked(form, "may_contact"),
  };
  const body = withToken(request);
  const { is_confirmed } = await callApi("/membership/signatures", body);
  remember({ name: request.name, email: request.email });
  if (is_confirmed) await thankSigner();
  else waitForCode({ token: body.token, email: request.email, at: Date.now() });
};

/**
 * Also says who can help, if the contact address can be read.
 * @param {string} unit
 */
async function explainMinimumAge(unit) {
  const contact = await callApi(`/membership/units/${unit}/contact-address`).catch(() => null);
  showInBranch("young", unit, { contact: contact?.email, mailto: `mailto:${contact?.email}` });
}

forms.join = async (form) => {
  const optional = (/** @type {string} */ name) => textOf(form, name) || null;
  /** @type {Omit<Membership["JoiningRequest"], "token">} */
  const request = {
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
    source: stored.conversation.read() ? "conversation" : "digital",
    // The latest token from a request to be contacted, if any.
    interest_token: stored.receipts.read()?.find(({ token }) => token)?.token ?? null,
  };
  const body = withToken(request);
  const requestId = newId();
  try {
    /** @type {Membership["JoiningResponse"]} */
    const result = await callApi("/membership/joining", body, { "X-Request-Id": requestId });
    const { name, email, phone } = request;
    remember({ name, email, phone });
    if (result.is_confirmed) thankJoiner("mailed", request.unit);
    else waitForCode({ token: body.token, email, requestId, isOverLimit: result.is_over_limit, at: Date.now() });
  } catch (error) {
    if (!hasErrorCode(error, "too_young")) throw error;
    await explainMinimumAge(request.unit);
  }
};

/**
 * Confirms the form, and remembers the e-mail address for the next forms.
 * @param {{token: string, code: string, form_id?: string}} confirmation Its token then signs a new member in.
 * @param {string} email
 * @param {string} [requestId] The id of the form's own request, for the log.
 */
async function confirm(confirmation, email, requestId = newId()) {
  const result = await (isPetition
    ? callApi("/membership/signatures/confirm", confirmation)
    : callApi("/membership/joining/confirm", { ...confirmation, email }, { "X-Request-Id": requestId }));
  const hasJoined = result.status === "joined";
  // Somebody who cannot be signed in is a member all the same.
  const session =
    hasJoined && (await callApi("/access/sign-in/joining", { token: confirmation.token }).catch(() => null));
  if (session) stored.isSignedIn.write(true);
  pending.write(null);
  // Remove the code from the URL.
  history.replaceState(null, "", location.origin + location.pathname + location.search);
  if (result.confirmed) {
    const { name, email } = result.confirmed;
    const earlier = stored.visitor();
    stored.confirmed.write({ ...result.confirmed, form: formName, at: Date.now() });
    remember({ name, email, phone: earlier?.email === email ? earlier?.phone : null });
  }
  if (isPetition) await thankSigner();
  else thankJoiner(hasJoined ? "joined" : "applied", result.unit, { isSignedIn: Boolean(session) });
}

/** @param {HTMLFormElement} form */
const codeOf = (form) => textOf(form, "code").replace(/\D/g, "");

forms.code = (form) => {
  const sent = pending.read(); // Null if it has expired.
  const email = sent?.email ?? textOf(form, "email"); // Typed after `haveCode`.
  return confirm({ token: sent?.token ?? newId(), code: codeOf(form) }, email, sent?.requestId);
};

/** For a visitor who has sent the form elsewhere. The step then asks for the e-mail address too. */
actions.haveCode = () => waitForCode({ token: newId(), at: Date.now() });

actions.startAgain = () => {
  pending.write(null);
  showStep(null); // The first step.
};

/**
 * Shows what a mail's link is about to confirm, and waits for a tap.
 * @type {(form_id: string, code: string) => Promise<void>}
 */
async function openLink(form_id, code) {
  let preview;
  try {
    const body = { form_id, code };
    preview = await (isPetition
      ? callApi("/membership/signatures/preview", body)
      : callApi("/membership/joining/preview", body));
  } catch (error) {
    return update(hasErrorCode(error, "invalid") ? { isBadLink: true } : { isLinkUnread: true });
  }
  if (isPetition && preview.petition_id !== petitionId) return update({ isBadLink: true });
  const token = newId();
  const { email } = preview;
  // The tap submits the form "link".
  forms.link = (form) => confirm({ token, code: codeOf(form), form_id }, email);
  showStep("linked", { ...preview, place: preview.unit_name });
  fieldOf(findForm("link"), "code")?.setAttribute("value", code.replace(/(\d{4})(?=\d)/g, "$1 "));
}

/** Leaves the step that waits for a code, if the mail's link was tapped in another tab. */
function followOtherTab() {
  const sent = pending.read();
  const latest = stored.confirmed.read();
  if (!sent || !latest) return;
  const isSameForm = latest.form === formName && latest.email === sent.email;
  const isConfirmedSince = latest.at >= sent.at;
  if (!isSameForm || !isConfirmedSince) return;
  pending.write(null);
  if (isPetition) thankSigner();
  else showStep("mailed");
}

/** Opens the step that the link asks for, or else the step at which the visitor left the page. */
export async function resumeConfirming() {
  if (!firstForm) return;
  const code = getHashParam("code");
  const sent = pending.read();
  setInterval(checkMail, MAIL_CHECK_MS);
  addEventListener("storage", followOtherTab);
  if (code !== null) return openLink(getHashParam("form") ?? "", code);
  if (sent) waitForCode(sent);
  followOtherTab();
}
