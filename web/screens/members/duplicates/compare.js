/** Two members side by side: merge them, or say that they are two people. Both can be undone. */

import { get, post } from "../../../api/client.js";
import { storedText } from "../../../texts/stored/index.js";
import { openDialog } from "../../../ui/dialog.js";
import { Form, markFormPristine } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { loadStyles, rerender } from "../../../ui/render.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { t } from "../texts/index.js";
import { isRejoin, memberName, renderComparison } from "./details.js";

await loadStyles(new URL("duplicates.css", import.meta.url));

export const DUPLICATES_PURPOSE = storedText("purpose.duplicates");

/** @typedef {Membership["ShownMemberResponse"]} Member */
/** @typedef {{first: string, second: string}} Pair */

/** @param {string} id */
const getMember = (id) =>
  get("/membership/members/{member_id}", { path: { member_id: id }, purpose: DUPLICATES_PURPOSE });

/**
 * Reads both members. A member's access log shows each reading with its purpose, and the purpose "duplicates" could reveal
 * that a similar person is a member. So a pair from a unit's list of duplicates is read through that list, for which the
 * service withholds such entries. The result is empty if the pair is no longer on the list.
 * @param {Pair} pair
 * @param {string | undefined} unit
 * @returns {Promise<Member[]>}
 */
async function getBoth({ first, second }, unit) {
  if (!unit) return Promise.all([getMember(first), getMember(second)]);
  const { items } = await get("/membership/duplicates", {
    query: { unit, first, second },
    purpose: DUPLICATES_PURPOSE,
  });
  return items[0]?.members ?? [];
}

/** @param {Pair} pair */
const listAgain = (pair) => post("/membership/duplicates/dismiss/void", { body: pair });

/**
 * Records that the members are two people.
 * @param {Pair} pair
 */
export const dismiss = ({ first, second }) =>
  runMutation(async () => {
    await post("/membership/duplicates/dismiss", { body: { first, second } });
    return { successMessage: t("duplicates.dismissed"), undo: () => listAgain({ first, second }) };
  });

/**
 * @param {Member} kept
 * @param {Member} dropped
 */
async function merge(kept, dropped) {
  const path = { member_id: dropped.id };
  const rejoins = isRejoin(kept, dropped);
  const body = { into: kept.id, revision: dropped.revision, into_revision: kept.revision, rejoins };
  await post("/membership/members/{member_id}/merge", { path, body });
  const undo = async () => {
    await post("/membership/members/{member_id}/merge/void", { path, body: {} });
    // Voiding also marks the pair as two people. List it again, since the user may only have kept the wrong record.
    await listAgain({ first: kept.id, second: dropped.id });
  };
  return { successMessage: t("duplicates.merged"), undo, undone: t("duplicates.separated") };
}

/**
 * A text that sorts by when the member joined. The date may be only a month or a year, and the padding puts
 * "1998-05-03" before "1998-05" and "1998". An unknown date sorts first, as it probably belongs to a veteran.
 * @param {Member} member
 */
const joiningOrder = ({ joined_on }) => (joined_on ?? "0000").padEnd(10, "z");

/**
 * Returns the record to keep unless the user chooses. Somebody who has left and joined again keeps their former record.
 * Otherwise a current member comes before a former one, and then the one who joined first.
 * @param {Member} first
 * @param {Member} second
 */
function suggest(first, second) {
  if (isRejoin(first, second)) return first;
  if (isRejoin(second, first)) return second;
  if (first.status !== second.status) return second.status === "member" ? second : first;
  return joiningOrder(second) < joiningOrder(first) ? second : first;
}

/**
 * @param {Member} kept
 * @param {Member} dropped
 */
function renderWarnings(kept, dropped) {
  const rejoins = isRejoin(kept, dropped);
  const numbers = new Set([kept, dropped].map((member) => member.personal?.personal_number).filter(Boolean));
  const staysMember = kept.status === "member" || rejoins;
  const sentences = [
    staysMember && [kept.reason, dropped.reason].includes("exclusion") && t("duplicates.readmits"),
    numbers.size > 1 && t("duplicates.other_numbers"),
    rejoins && t("duplicates.rejoins"),
    !rejoins && kept.status === "left" && dropped.status === "member" && t("duplicates.ends_membership"),
  ];
  return sentences.map((sentence) =>
    sentence ? html`<p class="ds-alert" data-color="warning">${sentence}</p>` : nothing,
  );
}

/**
 * Returns why the members cannot be merged, if they cannot.
 * @param {Member[]} members
 */
function obstacle(members) {
  if (!members.length) return t("duplicates.unlisted");
  if (members[0]?.id === members[1]?.id) return t("duplicates.same_record");
  if (members.some((member) => !["member", "left"].includes(member.status))) return t("duplicates.gone");
  return null;
}

/**
 * Opens the dialog. When it has closed, returns the id of the member who remains, or undefined if nothing was merged.
 * @param {string} firstId
 * @param {string} secondId
 * @param {string} [unit] The unit whose list of duplicates has the pair, if it was opened from there.
 * @returns {Promise<string | undefined>}
 */
export async function compareAndMerge(firstId, secondId, unit) {
  const members = createStaticResource(() => getBoth({ first: firstId, second: secondId }, unit));
  /**
   * The record that the user has chosen to keep, or else the first suggestion.
   * @type {string | undefined}
   */
  let keptId;
  /**
   * Undefined until a merge has succeeded.
   * @type {string | undefined}
   */
  let remainingId;

  /** Call this only once the members have loaded without an `obstacle`. */
  function currentChoice() {
    const [first, second] = /** @type {[Member, Member]} */ (members.value);
    keptId ??= suggest(first, second).id;
    return keptId === first.id ? { kept: first, dropped: second } : { kept: second, dropped: first };
  }

  /** @param {string} id */
  function keep(id) {
    keptId = id;
    rerender();
  }

  const form = new Form({
    fields: () => {
      const { kept, dropped } = currentChoice();
      return html`
      ${renderComparison(members.value ?? [], kept, dropped, keep)}
      ${renderWarnings(kept, dropped)}
      <p>${t("duplicates.consequence", { name: memberName(kept) })}</p>`;
    },
    submitLabel: t("duplicates.merge"),
    save: async () => {
      const { kept, dropped } = currentChoice();
      const outcome = await merge(kept, dropped);
      remainingId = keptId;
      return outcome;
    },
    formatError: (error) => {
      if (error.code !== "stale_revision") return undefined;
      members.refetch();
      return t("duplicates.stale");
    },
  });

  /** @param {() => Promise<unknown>} close */
  function view(close) {
    form.options.secondary = button(t("duplicates.dismiss"), () => {
      markFormPristine();
      return close().then(() => dismiss({ first: firstId, second: secondId }));
    });
    return renderResource(members, (both) => (obstacle(both) ? html`<p>${obstacle(both)}</p>` : form.render(close)));
  }

  await openDialog(t("duplicates.question"), view, { isWide: true });
  return remainingId;
}
