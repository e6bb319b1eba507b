/** Whom a mailing is for, and the draft that carries a selection from another screen to the form. */

/** @import { Session } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { withLabels } from "../../texts/names.js";
import { FIRST_LEADER, ROLES, roleInSentence, roleTitle } from "../../texts/roles.js";
import { html, nothing } from "../../ui/html.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Omit<Mail["CountRequest"], "unit" | "sent_as">} Selection */
/**
 * Participants of an activity whom a selection lacks.
 * @typedef {{reason: "guest" | "waiting" | "other_unit" | "over_limit", count: number}} LeftOut
 */

/** The most members that a selection can name by their ids. */
export const MAX_CHOSEN = 1000;
export const MAIL_LISTS = /** @type {const} */ (["all", "new", "never_came", "unpaid", "wants_task", "has_task"]);
export const WORD_KINDS = /** @type {const} */ (["interest", "competence"]);

/**
 * Returns the options of a form's menu of recipients. `selectionOf` turns the chosen option into a selection:
 * "unpaid" becomes `{ member_list: "unpaid" }`, and "holders" becomes a selection with a `role`, at first the chair's.
 */
export const listChoices = (withProspects = true) =>
  [...MAIL_LISTS, .../** @type {const} */ (["board", "holders", "prospects"])]
    .filter((value) => withProspects || value !== "prospects")
    .map((value) => ({ value, label: t(`mailings.list.${value}`) }));

/** @type {(choice: string) => Selection | undefined} */
export function selectionOf(choice) {
  if (choice === "holders") return { role: /** @type {Selection["role"]} */ (FIRST_LEADER) };
  if (choice === "board" || choice === "prospects") return { member_list: choice };
  const member_list = MAIL_LISTS.find((list) => list === choice);
  return member_list ? { member_list } : undefined;
}

/** @param {Selection} selection */
export const choiceOf = ({ role, member_list }) => (role ? "holders" : (member_list ?? "all"));

/**
 * Asks which role, if the selection is of a role's holders.
 * @param {import("../../ui/fields.js").Fields} fields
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
 * @type {(audience: Mail["AudienceResponse"], selection: Selection) => unknown}
 */
export const describeAudience = ({ recipients: count }, { member_list }) =>
  member_list === "prospects"
    ? html`<p><b>${t("mailings.prospects_get", { count })}</b></p><p class="soft">${t("mailings.prospects_about")}</p>`
    : html`<p><b>${t("mailings.will_get", { count })}</b></p>`;

/**
 * Says how many can get a letter, if any.
 * @type {(audience: Mail["AudienceResponse"], selection: Selection) => string}
 */
export function describeLetters({ no_address, bounced_before }, { member_list }) {
  const count = member_list === "prospects" ? 0 : no_address + bounced_before;
  return count ? t("mailings.by_letter", { count }) : "";
}

/** @param {Session} session */
export const draftKey = (session) => `mailing:${session.subject}`;

/**
 * Opens the form for a new mailing. The text of an earlier draft is kept.
 * @param {Session} session
 * @param {string} unit
 * @param {Selection} selection
 * @param {LeftOut[]} leftOut The form shows these beside the selection.
 */
export function writeTo(session, unit, selection, leftOut = []) {
  const draft = JSON.parse(sessionStorage.getItem(draftKey(session)) ?? "{}");
  sessionStorage.setItem(draftKey(session), JSON.stringify({ ...draft, selection, leftOut }));
  location.assign(buildUrl("/mailings/new", { unit }));
}

/** Reads the interests and competences by which a selection can be filtered, with their labels. */
export const fetchVocabulary = async () => withLabels(await getAll("/membership/vocabulary", { query: {} }));

/**
 * `Alla medlemmar · Intresse: Skola`, or the number of chosen members.
 * @param {Selection} selection
 * @param {Membership["WordResponse"][]} words
 */
export function describeSelection(selection, words = []) {
  if (selection.member_ids) return t("mailings.chosen", { count: selection.member_ids.length });
  const filters = WORD_KINDS.filter((kind) => selection[kind]).map((kind) => {
    const known = words.find((word) => word.kind === kind && word.word === selection[kind]);
    return `${t(`members.filter.${kind}`)}: ${known?.label ?? selection[kind]}`;
  });
  const list = selection.role
    ? t("mailings.holders_of", { role: roleInSentence(selection.role) })
    : t(`mailings.list.${selection.member_list ?? "all"}`);
  return [list, ...filters].join(" · ");
}
