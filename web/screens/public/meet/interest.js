/** The form with which a visitor asks to be contacted, and the receipts that let them take it back. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Activity } from "./activities.js" */
import { post } from "../../../api/client.js";
import { ApiError, hasCode, newId, Unreachable } from "../../../api/requests.js";
import { linkValue } from "../../../parts/address.js";
import { openDialog } from "../../../parts/dialog.js";
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button } from "../../../parts/layout.js";
import { act } from "../../../parts/notice.js";
import { nameIn } from "../../../parts/organisation.js";
import { shownNotice } from "../../../parts/privacy_notice.js";
import { via } from "../../../parts/via.js";
import { programme } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { activityFacts, description } from "./activities.js";

/** @typedef {Membership["InterestRequest"]["wish"]} Wish */
/** @typedef {{token: string, unit: string, wish: Wish, activity: Activity | undefined, isInvited?: boolean, wantsMail?: boolean}} Receipt */

const RECEIPTS = "receipts";

/** What this tab has sent, the latest first. A receipt holds no name or number. @returns {Receipt[]} */
export const receipts = () => JSON.parse(sessionStorage.getItem(RECEIPTS) ?? "[]");

const VISITOR = "visitor";

/** What the visitor typed last, for the tab's next form. @returns {{name?: string, phone?: string | null, email?: string | null}} */
export const visitor = () => JSON.parse(sessionStorage.getItem(VISITOR) ?? "{}");

export const forgetVisitor = () => sessionStorage.removeItem(VISITOR);

/** Joining ends the requests, so their links would delete nothing. */
export const forgetReceipts = () => sessionStorage.removeItem(RECEIPTS);

/** Returns an id in the link, or null if it is missing or cut. @param {string} name */
export const idInLink = (name) =>
  /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/.exec(linkValue(name)?.toLowerCase() ?? "")?.[0] ?? null;

/** Deletes the request that was sent with the token. @param {string} token */
export async function withdraw(token) {
  await post("/membership/interest/withdraw", { body: { token }, token: null });
  forgetVisitor();
  sessionStorage.setItem(RECEIPTS, JSON.stringify(receipts().filter((receipt) => receipt.token !== token)));
}

/** A request that got no response. It may have arrived. @type {{id: string, token: string, content: string} | null} */
let unanswered = null;

/**
 * Sends the request, and returns its token. A second try replaces the first, so the visitor counts once.
 * @param {Omit<Membership["InterestRequest"], "id" | "token">} request
 */
async function register(request) {
  const content = JSON.stringify(request);
  if (unanswered && unanswered.content !== content) {
    await withdraw(unanswered.token);
    unanswered = null;
  }
  unanswered ??= { id: newId(), token: newId(), content };
  const { id, token } = unanswered;
  try {
    await post("/membership/interest", { body: { ...request, id, token }, token: null });
  } catch (error) {
    if (error instanceof ApiError) unanswered = null;
    throw error;
  }
  unanswered = null;
  return token;
}

/** The token in the link of a prospect's own invitation. */
export const invitationToken = () => /^[0-9a-f]{64}/.exec(linkValue("i") ?? "")?.[0] ?? null;

/** @param {Receipt} receipt */
const addReceipt = (receipt) => sessionStorage.setItem(RECEIPTS, JSON.stringify([receipt, ...receipts()]));

/**
 * Signs up the prospect whom the link was mailed to. Returns false if the link no longer works.
 * @param {string} invitation_token
 * @param {string} unit
 * @param {Activity} activity
 */
async function signUpInvited(invitation_token, unit, activity) {
  const body = { invitation_token, activity_id: activity.id, series: Boolean(activity.dates) };
  try {
    await post("/membership/interest/invited", { body, token: null });
  } catch (error) {
    if (hasCode(error, "not_found")) return false;
    throw error;
  }
  addReceipt({ token: newId(), unit, wish: "come", activity, isInvited: true });
  return true;
}

/**
 * Asks whose invitation it is, since it may have been forwarded. Returns whether the form is needed.
 * @param {Parameters<typeof signUpInvited>} signup
 */
export async function answerInvitation(...signup) {
  const isOwn = await openDialog(
    t("meet.is_own_link"),
    (close) => html`<p>${t("meet.own_link")}</p>
      <div class="buttons">
        ${button(t("meet.sign_me_up"), () => close(true), { variant: "primary" })}
        ${button(t("meet.somebody_else"), () => close(false))}
      </div>`,
  );
  let needsForm = isOwn === false;
  if (isOwn)
    await act(async () => {
      needsForm = !(await signUpInvited(...signup));
      return undefined;
    });
  return needsForm;
}

/** @param {unknown} error @returns {never} */
export function explainLimit(error) {
  if (!(error instanceof Unreachable && error.isOften)) throw error;
  throw new Invalid({ limit: t(error.seconds > 60 ? "meet.full" : "meet.often") });
}

/**
 * @param {Fields} fields
 * @param {string} place
 * @param {boolean} isGuest A guest agrees to invitations and mailings by a choice of its own.
 */
const personFields = (fields, place, isGuest) => html`
  ${fields.input("name", t("meet.name"), { value: visitor().name, maxLength: 100, autocomplete: "name", invalid: t("meet.name_invalid") })}
  <p class="soft">${t("meet.contact_hint")}</p>
  ${fields.input("phone", t("meet.phone"), { value: visitor().phone, type: "tel", autocomplete: "tel", isOptional: true, invalid: t("meet.phone_invalid", { example: programme.phones.example }) })}
  ${fields.input("email", t("meet.email"), { value: visitor().email, type: "email", autocomplete: "email", isOptional: true, invalid: t("form.email") })}
  ${fields.checkbox("consent", t("meet.consent", { organisation: nameIn(place) }), { hint: `${isGuest ? "" : t("meet.consent_mail")} ${t("meet.consent_hint")}` })}
  ${isGuest ? fields.checkbox("wants_mail", t("meet.wants_mail")) : nothing}`;

/**
 * Opens the form. Returns whether it was sent.
 * @param {Access["Branch"]} branch
 * @param {Wish} wish
 * @param {Activity} [activity]
 */
export async function askForContact({ code: unit, name: place }, wish, activity) {
  let isSent = false;
  const privacy = shownNotice();
  const save = async (/** @type {Values} */ values) => {
    const person = { name: values.text("name"), phone: values.optional("phone"), email: values.optional("email") };
    if (!person.phone && !person.email) throw new Invalid({ phone: t("meet.no_contact") });
    if (!values.isTicked("consent")) throw new Invalid({ consent: t("meet.no_consent") });
    if (values.isTicked("wants_mail") && !person.email) throw new Invalid({ email: t("meet.no_email") });
    const origin = {
      activity_id: activity?.id ?? null,
      series: Boolean(activity?.dates),
      conversation_id: idInLink("c"),
      wants_mail: values.isTicked("wants_mail"),
      via: via(),
      notice_version: privacy.version(),
    };
    const token = await register({ unit, wish, ...person, consent: true, ...origin }).catch(explainLimit);
    addReceipt({ token, unit, wish, activity, wantsMail: Boolean(person.email) && (origin.wants_mail || !activity) });
    sessionStorage.setItem(VISITOR, JSON.stringify(person));
    isSent = true;
  };
  await openForm({
    title: t(`meet.wish.${wish}`),
    submit: t("meet.send"),
    fields: (fields) => html`
      ${activity ? activityFacts(activity) : html`<p>${t(`meet.about.${wish}`)}</p>`}
      ${activity ? description(activity) : nothing}
      ${personFields(fields, place, Boolean(activity))}
      ${privacy.link()}`,
    save,
  });
  return isSent;
}
