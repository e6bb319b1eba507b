/**
 * The dialog in which a registrar, who maintains the member register, compares two records that may be the same person.
 * The registrar either merges them, or dismisses the pair as two different people. Both can be undone.
 *
 * A merge has a `kept` record, which remains, and a `dropped` record, which is merged into it. A record's `status` is
 * "member", or "left" for a former member. Any other status means that it has already been merged or erased.
 *
 * A merge is a rejoin if the kept record is a former member, and the dropped record is a membership that began after
 * they left. The server then makes the former member a member again, with the dropped record's contact details.
 *
 * The dialog opens from a member's page, or from the list of possible duplicates in a unit (a part of the party).
 */

import { get, post } from "../../../api/client.js";
import { storedText } from "../../../texts/stored/index.js";
import { openDialog } from "../../../ui/dialog.js";
import { Form, markFormPristine } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { loadStyles, rerender } from "../../../ui/render.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { isRejoin, memberName, renderComparison } from "./details.js";

await loadStyles(new URL("duplicates.css", import.meta.url));

/** Members can see a log of who has read their details, and why. This is the reason that it gives. */
export const DUPLICATES_PURPOSE = storedText("purpose.duplicates");

/** @typedef {Membership["ShownMemberResponse"]} Member */
/**
 * The ids of two records.
 *
 * @typedef {{first: string, second: string}} Pair
 */

/** @param {string} id */
const fetchMember = (id) =>
  get("/membership/members/{member_id}", { path: { member_id: id }, purpose: DUPLICATES_PURPOSE });

/**
 * Fetches two records that the registrar has paired by hand.
 *
 * @param {Pair} pair
 * @returns {Promise<Member[]>}
 */
const fetchHandPickedPair = ({ first, second }) => Promise.all([fetchMember(first), fetchMember(second)]);

/**
 * Fetches two records that the server has listed as similar. Returns no records if the pair is no longer listed.
 *
 * The server pairs records automatically, so a stranger could join under Eva's name, find "duplicates" in their own
 * log, and conclude that Eva is a member. Unlike `fetchMember`, this endpoint hides its log entry in such cases.
 *
 * @param {Pair} pair
 * @param {string} unit
 * @returns {Promise<Member[]>}
 */
async function fetchListedPair({ first, second }, unit) {
  const { items } = await get("/membership/duplicates", {
    query: { unit, first, second },
    purpose: DUPLICATES_PURPOSE,
  });
  return items[0]?.members ?? [];
}

/** @param {Pair} pair */
const undoDismissal = (pair) => post("/membership/duplicates/dismiss/void", { body: pair });

/**
 * Records that the pair is two different people, which takes it off the list of possible duplicates.
 *
 * @param {Pair} pair
 */
export const dismiss = ({ first, second }) =>
  runMutation(async () => {
    await post("/membership/duplicates/dismiss", { body: { first, second } });
    return { successMessage: t("duplicates.dismissed"), undo: () => undoDismissal({ first, second }) };
  });

/**
 * Merges the records, and returns what the toast shows. `undone` is its message after an undo.
 *
 * @param {Member} kept
 * @param {Member} dropped
 */
async function merge(kept, dropped) {
  const path = { member_id: dropped.id };
  const body = {
    into: kept.id,
    // If either record has changed since these revisions were fetched, the server answers "stale_revision".
    revision: dropped.revision,
    into_revision: kept.revision,
    rejoins: isRejoin({ kept, dropped }),
  };
  await post("/membership/members/{member_id}/merge", { path, body });
  const undo = async () => {
    await post("/membership/members/{member_id}/merge/void", { path, body: {} });
    // That request also dismisses the pair. List it again, since the user may only have kept the wrong record.
    await undoDismissal({ first: kept.id, second: dropped.id });
  };
  return { successMessage: t("duplicates.merged"), undo, undone: t("duplicates.separated") };
}

/**
 * Returns a text that sorts by when the member joined. The date may be only a month or a year, and the padding puts
 * "1998-05-03" before "1998-05" and "1998". An unknown date sorts first, as it probably belongs to a veteran.
 *
 * @param {Member} member
 */
const joiningSortKey = ({ joined_on }) => (joined_on ?? "0000").padEnd(10, "z");

/**
 * Somebody who has left and joined again keeps their former record. Otherwise a current member comes before a former
 * member, and then the record that joined first.
 *
 * @param {Member} first
 * @param {Member} second
 */
function suggestRecordToKeep(first, second) {
  if (isRejoin({ kept: first, dropped: second })) return first;
  if (isRejoin({ kept: second, dropped: first })) return second;
  if (first.status !== second.status) return second.status === "member" ? second : first;
  return joiningSortKey(second) < joiningSortKey(first) ? second : first;
}

/**
 * @param {Member} kept
 * @param {Member} dropped
 */
function renderWarnings(kept, dropped) {
  const rejoins = isRejoin({ kept, dropped });
  const isMemberAfterwards = kept.status === "member" || rejoins;
  const wasExpelled = kept.reason === "exclusion" || dropped.reason === "exclusion"; // The reason for leaving.
  const identityNumbers = [kept, dropped].map((member) => member.personal?.personal_number).filter(Boolean);

  const warnings = [];
  if (isMemberAfterwards && wasExpelled) warnings.push(t("duplicates.readmits"));
  if (new Set(identityNumbers).size > 1) warnings.push(t("duplicates.other_numbers"));
  if (rejoins) warnings.push(t("duplicates.rejoins"));
  else if (kept.status === "left" && dropped.status === "member") warnings.push(t("duplicates.ends_membership"));
  return warnings.map((warning) => html`<p class="ds-alert" data-color="warning">${warning}</p>`);
}

/**
 * Returns a sentence for the user, or null if the records can be merged.
 *
 * @param {Member[]} members
 */
function whyUnmergeable(members) {
  if (!members.length) return t("duplicates.unlisted");
  if (members[0]?.id === members[1]?.id) return t("duplicates.same_record");
  if (members.some((member) => !["member", "left"].includes(member.status))) return t("duplicates.gone");
  return null;
}

/**
 * Opens the dialog, and resolves when it has closed.
 *
 * @param {string} firstId
 * @param {string} secondId
 * @param {string} [unit] The code of the unit whose list of duplicates has the pair, if it was opened from there.
 * @returns {Promise<string | undefined>} The id of the record that remains, or undefined if nothing was merged.
 */
export async function compareAndMerge(firstId, secondId, unit) {
  const pair = { first: firstId, second: secondId };
  const members = createStaticResource(() => (unit ? fetchListedPair(pair, unit) : fetchHandPickedPair(pair)));
  /**
   * The record that the user has chosen to keep, or else the first suggestion.
   *
   * @type {string | undefined}
   */
  let keptId;
  /**
   * Undefined until a merge has succeeded.
   *
   * @type {string | undefined}
   */
  let remainingId;

  /** Only the form calls this, and the form is shown only once two mergeable records have loaded. */
  function currentChoice() {
    const [first, second] = /** @type {[Member, Member]} */ (members.value);
    keptId ??= suggestRecordToKeep(first, second).id;
    return keptId === first.id ? { kept: first, dropped: second } : { kept: second, dropped: first };
  }

  /** @param {string} id */
  function chooseKept(id) {
    keptId = id;
    rerender();
  }

  const form = new Form({
    fields: () => {
      const { kept, dropped } = currentChoice();
      return html`
      ${renderComparison(members.value ?? [], { kept, dropped }, chooseKept)}
      ${renderWarnings(kept, dropped)}
      <p>${t("duplicates.consequence", { name: memberName(kept) })}</p>`;
    },
    submitLabel: t("duplicates.merge"),
    save: async () => {
      const { kept, dropped } = currentChoice();
      const result = await merge(kept, dropped);
      remainingId = keptId;
      return result;
    },
    formatError: (error) => {
      if (error.code !== "stale_revision") return undefined;
      members.refetch();
      return t("duplicates.stale");
    },
  });

  /** @param {() => Promise<unknown>} close */
  function renderDialog(close) {
    const closeAndDismiss = async () => {
      markFormPristine(); // Otherwise closing would warn that the choice of record is unsaved.
      await close();
      await dismiss(pair);
    };
    form.options.secondary = button(t("duplicates.dismiss"), closeAndDismiss);
    return renderResource(members, (loadedMembers) => {
      const problem = whyUnmergeable(loadedMembers);
      return problem ? html`<p>${problem}</p>` : form.render(close);
    });
  }

  await openDialog(t("duplicates.question"), renderDialog, { isWide: true });
  return remainingId;
}
