/** Whom a mailing is for, and the draft that carries a selection from `/members` to the form. */

/** @import { Session } from "../../types.js" */
import { getAll } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { t } from "../../texts/app/index.js";
import { withLabels } from "../../texts/names.js";

/** @typedef {Omit<Mail["Addressees"], "unit">} Selection */

export const MAIL_LISTS = /** @type {const} */ (["all", "new", "never_came", "unpaid", "wants_task", "has_task"]);
export const WORD_KINDS = /** @type {const} */ (["interest", "competence"]);

/** @param {Session} session */
export const draftKey = (session) => `mailing:${session.subject}`;

/**
 * Opens the form for a new mailing. The text of an earlier draft is kept.
 * @param {Session} session
 * @param {string} unit
 * @param {Selection} selection
 */
export function writeTo(session, unit, selection) {
  const draft = JSON.parse(sessionStorage.getItem(draftKey(session)) ?? "{}");
  sessionStorage.setItem(draftKey(session), JSON.stringify({ ...draft, selection }));
  location.assign(addressOf("/mailings/new", { unit }));
}

export const readWords = async () => withLabels(await getAll("/membership/vocabulary", { query: {} }));

/**
 * `Alla medlemmar · Intresse: Skola`, or the number of chosen members.
 * @param {Selection} selection
 * @param {Membership["WordResponse"][]} words
 */
export function describeSelection(selection, words = []) {
  if (selection.member_ids) return t("mailings.chosen", { count: selection.member_ids.length });
  const filters = WORD_KINDS.filter((kind) => selection[kind]).map((kind) => {
    const known = words.find((each) => each.kind === kind && each.word === selection[kind]);
    return `${t(`members.filter.${kind}`)}: ${known?.label ?? selection[kind]}`;
  });
  return [t(`mailings.list.${selection.member_list ?? "all"}`), ...filters].join(" · ");
}
