/**
 * The selection of a mailing, which says whom it is for among the people of a unit. The forms for mailings and for
 * invitations share its menu and its descriptions. These are the usual selections:
 *
 *     { member_list: "unpaid" }                     a named list of members; `{}` means the list "all"
 *     { member_list: "board" }                      the officers on the unit's board
 *     { member_list: "prospects" }                  people who are not members, but have agreed to be contacted
 *     { role: "treasurer" }                         the holders of a role
 *     { member_list: "new", interest: "school" }    a list, narrowed by an `interest` or a `competence`
 *     { member_ids: […] }                           members who were picked one by one
 *
 * The menu offers the first four. The last two are made on other screens, which pass them on in the mailing's draft.
 * A selection's audience is the server's count of those who would get the mail, and of those who would not.
 */

/** @import { Fields } from "../../ui/fields.js" */
/** @import { Session } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { limits } from "../../api/limits/mail.js";
import { tabStorage } from "../../api/storage.js";
import { withLabels } from "../../texts/names.js";
import { FIRST_LEADER, ROLES, roleInSentence, roleTitle } from "../../texts/roles.js";
import { html, nothing } from "../../ui/html.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Omit<Mail["CountRequest"], "unit" | "sent_as">} Selection */
/**
 * When an officer writes to an activity's participants: how many of them could not be selected, for one reason.
 * @typedef {{reason: "guest" | "waiting" | "other_unit" | "over_limit", count: number}} LeftOut
 */

/** The most members that a selection can name by their ids. */
export const MAX_CHOSEN = limits.MailingRequest.member_ids.maxItems;
/** The named lists that exist both in the member register and as recipients of mail. */
export const MAIL_LISTS = /** @type {const} */ (["all", "new", "never_came", "unpaid", "wants_task", "has_task"]);
/** Members are tagged with words from a vocabulary, such as "school". A word is of one of these kinds. */
export const WORD_KINDS = /** @type {const} */ (["interest", "competence"]);

/** The menu's choices: the named lists, and "holders" for the holders of a role. */
const CHOICES = /** @type {const} */ ([...MAIL_LISTS, "board", "holders", "prospects"]);

/** Returns the options of a form's menu of recipients. */
export function recipientChoices(withProspects = true) {
  const choices = withProspects ? CHOICES : CHOICES.filter((choice) => choice !== "prospects");
  return choices.map((value) => ({ value, label: t(`mailings.list.${value}`) }));
}

/**
 * Returns the selection for a choice in the menu, or undefined if it is not one of `CHOICES`.
 * @param {string} choice
 * @returns {Selection | undefined}
 */
export function selectionOf(choice) {
  // This starts with the chair's role, and `roleField` then lets the user pick another.
  if (choice === "holders") return { role: /** @type {Selection["role"]} */ (FIRST_LEADER) };
  if (choice === "board" || choice === "prospects") return { member_list: choice };
  const member_list = MAIL_LISTS.find((list) => list === choice);
  return member_list ? { member_list } : undefined;
}

/**
 * The reverse of `selectionOf`. It is only for a selection that the menu can make.
 * @param {Selection} selection
 */
export function choiceOf({ role, member_list }) {
  if (role) return "holders";
  return member_list ?? "all";
}

/**
 * Asks which role, if the selection is of a role's holders.
 * @param {Fields} fields
 * @param {Selection} selection
 * @param {(selection: Selection) => void} onChange
 */
export function roleField(fields, { role }, onChange) {
  if (!role) return nothing;
  const roles = ROLES.map((value) => ({ value, label: roleTitle(value) }));
  return fields.select("role", t("mailings.role"), roles, {
    value: role,
    onChange: (value) => onChange({ role: /** @type {Selection["role"]} */ (value) }),
  });
}

/**
 * Says how many will get a message.
 * @param {Mail["AudienceResponse"]} audience
 * @param {Selection} selection
 */
export function describeAudience(audience, selection) {
  const count = audience.recipients;
  if (selection.member_list !== "prospects") return html`<p><b>${t("mailings.will_get", { count })}</b></p>`;
  return html`<p><b>${t("mailings.prospects_get", { count })}</b></p><p class="soft">${t("mailings.prospects_about")}</p>`;
}

/**
 * Says how many can get the message as a printed letter instead, or returns "" if nobody can. Letters are for members who
 * have no e-mail address (`no_address`), or one from which mail has bounced. They are never printed for prospects.
 * @param {Mail["AudienceResponse"]} audience
 * @param {Selection} selection
 */
export function describeLetters(audience, selection) {
  if (selection.member_list === "prospects") return "";
  const count = audience.no_address + audience.bounced_before;
  return count ? t("mailings.by_letter", { count }) : "";
}

/**
 * Returns the key under which `tabStorage` has this user's draft of a mailing. `subject` is their member id.
 * @param {Session} session
 */
export const draftKey = (session) => `mailing:${session.subject}`;

/**
 * Stores a selection in the draft, and opens the form for a new mailing. The text of an earlier draft is kept.
 * @param {Session} session
 * @param {string} unit
 * @param {Selection} selection
 * @param {LeftOut[]} leftOut The form shows these beside the selection.
 */
export function openMailingForm(session, unit, selection, leftOut = []) {
  const draft = JSON.parse(tabStorage.getItem(draftKey(session)) ?? "{}");
  delete draft.customSelection; // The form has kept it from an earlier visit.
  tabStorage.setItem(draftKey(session), JSON.stringify({ ...draft, selection, leftOut }));
  location.assign(buildUrl("/mailings/new", { unit }));
}

/** Fetches the interests and competences by which a selection can be narrowed, with their labels. */
export const fetchVocabulary = async () => withLabels(await getAll("/membership/vocabulary", { query: {} }));

/**
 * Describes a selection, as in "All members · Interest: School" or "12 selected members".
 * @param {Selection} selection
 * @param {Membership["WordResponse"][]} vocabulary A word that is not in it is shown as it is stored.
 */
export function describeSelection(selection, vocabulary = []) {
  if (selection.member_ids) return t("mailings.chosen", { count: selection.member_ids.length });
  const filteredKinds = WORD_KINDS.filter((kind) => selection[kind]);
  const filters = filteredKinds.map((kind) => {
    const word = selection[kind];
    const entry = vocabulary.find((candidate) => candidate.kind === kind && candidate.word === word);
    const kindLabel = t(`members.filter.${kind}`);
    return `${kindLabel}: ${entry?.label ?? word}`;
  });
  const listName = selection.role
    ? t("mailings.holders_of", { role: roleInSentence(selection.role) })
    : t(`mailings.list.${selection.member_list ?? "all"}`);
  return [listName, ...filters].join(" · ");
}
