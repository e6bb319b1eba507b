/** Signing up for an open activity, asking for a call, and the receipts that let the visitor take a request back. */

import { confirmed, conversation, Memory, receipts, via } from "../api/visitor.js";
/** @import { Receipt } from "../api/visitor.js" */
import {
  actions,
  all,
  callApi,
  copyOf,
  fieldOf,
  fill,
  findForm,
  forms,
  getHashParam,
  hasErrorCode,
  isChecked,
  newId,
  offeredBranchName,
  onShow,
  pageData,
  Refusal,
  remember,
  showStep,
  textOf,
  update,
} from "./view.js";

/**
 * A request that got no response, and may have arrived.
 * @type {Memory<{id: string, token: string, content: string}>}
 */
const unanswered = new Memory("sessionStorage", "unanswered");

/**
 * Sends the request. A second try replaces one that got no response, so the visitor counts once.
 * @param {Omit<Membership["InterestRequest"], "id" | "token">} request
 */
async function register(request) {
  const content = JSON.stringify(request);
  const earlier = unanswered.read();
  if (earlier && earlier.content !== content) await callApi("/membership/interest/withdraw", { token: earlier.token });
  const { id, token } = earlier?.content === content ? earlier : { id: newId(), token: newId() };
  unanswered.write({ id, token, content });
  try {
    /** @type {Membership["FormResponse"]} */
    const result = await callApi("/membership/interest", { ...request, id, token });
    unanswered.write(null);
    return { token, isConfirmed: result.is_confirmed };
  } catch (error) {
    // Being told to wait says nothing about an earlier try.
    if (!["not_saved", "often"].some((code) => hasErrorCode(error, code))) unanswered.write(null);
    throw error;
  }
}

/** @type {(form: HTMLFormElement, sent: Pick<Receipt, "token" | "unit" | "wantsMail">) => void} */
function thank(form, sent) {
  const { title = "", about = "", activity = "", later = "" } = form.dataset;
  const dates = [activity, ...(isChecked(form, "series") ? later.split(" ") : [])];
  receipts.write([{ ...sent, title, about, dates }, ...(receipts.read() ?? [])]);
  showStep("asked", { place: offeredBranchName(form, sent.unit) || pageData.place });
}

forms.interest = async (form) => {
  const email = textOf(form, "email") || null;
  const phone = textOf(form, "phone") || null;
  const person = { name: textOf(form, "name"), email, phone };
  const unit = textOf(form, "unit") || (pageData.unit ?? "");
  const wantsMail = isChecked(form, "wants_mail");
  if (!email && !phone) throw new Refusal("no_contact");
  if (!email && wantsMail) throw new Refusal("invalid", ["email"]);
  const { token, isConfirmed } = await register({
    ...person,
    unit,
    wish: /** @type {Membership["InterestRequest"]["wish"]} */ (form.dataset.wish),
    consent: true,
    activity_id: form.dataset.activity ?? null,
    series: isChecked(form, "series"),
    conversation_id: conversation.read(),
    wants_mail: wantsMail,
    language: /** @type {Mail["TemplateResponse"]["language"]} */ (document.documentElement.lang),
    via: via.read(),
    notice_version: pageData.noticeVersion,
    proof: confirmed.read()?.proof ?? null,
  });
  remember(person);
  thank(form, { token, unit, wantsMail: Boolean(email) && !isConfirmed && (wantsMail || !form.dataset.activity) });
};

/** The token in the link of a prospect's own invitation. */
const invitationToken = () => /^[0-9a-f]{64}/.exec(getHashParam("i") ?? "")?.[0];

forms.invited = async (form) => {
  /** @type {Membership["InvitedSignupRequest"]} */
  const body = {
    invitation_token: invitationToken() ?? "",
    activity_id: form.dataset.activity ?? "",
    series: isChecked(form, "series"),
  };
  try {
    await callApi("/membership/interest/invited", body);
  } catch (error) {
    if (!hasErrorCode(error, "not_found")) throw error;
    return showStep(null, { isInvited: false, isBadLink: true });
  }
  thank(form, { token: null, unit: pageData.unit ?? "", wantsMail: false });
};

actions.declineInvitation = () => {
  update({ isInvited: false });
  fieldOf(findForm("interest"), "name")?.focus();
};

actions.askForCall = (button) => {
  const joining = findForm("join");
  // "Back" leaves the form, as it would close a dialog.
  history.pushState(null, "");
  addEventListener("popstate", () => showStep(null), { once: true });
  showStep("call");
  const form = findForm("interest");
  const { wish, title } = button.dataset;
  if (form && wish) Object.assign(form.dataset, { wish, title });
  for (const name of ["name", "phone", "unit"]) {
    const field = fieldOf(form, name);
    if (field && joining) field.value = textOf(joining, name) || field.value;
  }
};

onShow.push(() => {
  const sent = receipts.read() ?? [];
  for (const tag of all("[data-signed-up]"))
    tag.hidden = !sent.some(({ dates }) => dates.includes(tag.dataset.signedUp ?? ""));
  for (const list of all("[data-receipts]"))
    for (const receipt of sent) {
      const card = copyOf("receipt");
      const link = receipt.token && `${location.origin}${pageData.addresses.meet}/${receipt.unit}#w=${receipt.token}`;
      fill(card, { ...receipt, link });
      list.append(card);
    }
});

/** Shows an activity's page as the visitor left it, or as their invitation asks. */
export function resumeSignup() {
  const activity = findForm("interest")?.dataset.activity;
  if (!activity) return;
  if (receipts.read()?.some(({ dates }) => dates.includes(activity))) showStep("asked");
  else update({ isInvited: Boolean(invitationToken()) });
}
