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
import { forgetUnsaved } from "../../../api/unsaved.js";
import { storedText } from "../../../texts/stored/index.js";
import { openDialog } from "../../../ui/dialog.js";
import { Form } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { loadStyles } from "../../../ui/render.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { voidMerge } from "../person/undos.js";
import { t } from "../texts/index.js";
import { memberName, renderComparison } from "./details.js";

await loadStyles(new URL("duplicates.css", import.meta.url));

/** Members can see a log of who has read their details, and why. This is the reason that it gives. */
export const DUPLICATES_PURPOSE = storedText("purpose.duplicates");
/** The members may see the comparison in their logs, so its purpose does not tell them of a similar record. */
const COMPARISON_PURPOSE = storedText("purpose.correction");

/** @typedef {Membership["ComparedMember"]} Member */
/** @typedef {Membership["MergePreviews"]} Previews */
/** @typedef {Membership["MergePreview"] & {kept: Member, dropped: Member}} Merge */
/**
 * The ids of two records.
 *
 * @typedef {{first: string, second: string}} Pair
 */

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
 * @param {Merge} chosen
 */
async function merge({ kept, dropped, rejoins }) {
  const path = { member_id: dropped.id };
  const body = {
    into: kept.id,
    // If either record has changed since these revisions were fetched, the server answers "stale_revision".
    revision: dropped.revision,
    into_revision: kept.revision,
    rejoins,
  };
  await post("/membership/members/{member_id}/merge", { path, body });
  // The pair is listed again, since the user may only have kept the wrong record.
  const undo = () => voidMerge(dropped.id, kept.id, false);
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
 * @param {Previews} previews
 */
function suggestIdToKeep({ members, merges }) {
  const [first, second] = /** @type {[Member, Member]} */ (members);
  const rejoin = merges.find(({ rejoins }) => rejoins);
  if (rejoin) return rejoin.into;
  if (first.status !== second.status) return second.status === "member" ? second.id : first.id;
  return joiningSortKey(second) < joiningSortKey(first) ? second.id : first.id;
}

/** @type {(previews: Previews, keptId: string) => Merge} */
function mergeInto({ members, merges }, keptId) {
  const index = merges.findIndex(({ into }) => into === keptId);
  return /** @type {Merge} */ ({ ...merges[index], kept: members[index], dropped: members[1 - index] });
}

/** @param {Merge} merge */
function renderWarnings({ kept, dropped, rejoins, result }) {
  const isMemberAfterwards = !result.left_on;
  const wasExpelled = kept.reason === "exclusion" || dropped.reason === "exclusion"; // The reason for leaving.
  const identityNumbers = [kept, dropped].map((member) => member.personal.personal_number).filter(Boolean);

  const warnings = [];
  if (isMemberAfterwards && wasExpelled) warnings.push(t("duplicates.readmits"));
  if (new Set(identityNumbers).size > 1) warnings.push(t("duplicates.other_numbers"));
  if (rejoins) warnings.push(t("duplicates.rejoins"));
  if (!isMemberAfterwards && dropped.status === "member") warnings.push(t("duplicates.ends_membership"));
  return warnings.map((warning) => html`<p class="ds-alert" data-color="warning">${warning}</p>`);
}

/**
 * Returns a sentence for the user, or null if the records can be merged.
 *
 * @param {Previews} previews
 */
function whyUnmergeable({ members, merges }) {
  if (!members.length) return t("duplicates.unlisted");
  if (members[0]?.id === members[1]?.id) return t("duplicates.same_record");
  return merges.length ? null : t("duplicates.gone");
}

/**
 * Opens the dialog, and resolves when it has closed.
 *
 * @param {string} first The id of a record.
 * @param {string} second
 * @param {string} [unit] The code of the unit whose list of duplicates has the pair, if it was opened from there. The
 *   server then hides an entry in the access log that would tell a stranger that somebody like them is a member.
 */
export async function compareAndMerge(first, second, unit) {
  const previews = createStaticResource(() =>
    get("/membership/duplicates/preview", { query: { first, second, unit }, purpose: COMPARISON_PURPOSE }),
  );
  /** The form is shown only once the previews have loaded. */
  const loaded = () => /** @type {Previews} */ (previews.value);
  const form = new Form({
    fields: (fields) => {
      const keptId = fields.state("kept", suggestIdToKeep(loaded()));
      const chosen = mergeInto(loaded(), keptId.value);
      return html`
        ${renderComparison(loaded().members, chosen, keptId.set)} ${renderWarnings(chosen)}
        <p>${t("duplicates.consequence", { name: memberName(chosen.kept) })}</p>`;
    },
    submitLabel: t("duplicates.merge"),
    save: (values) => merge(mergeInto(loaded(), values.text("kept"))),
    formatError: (error) => {
      if (error.code !== "stale_revision") return undefined;
      previews.refetch();
      return t("duplicates.stale");
    },
  });

  /** @param {() => Promise<unknown>} close */
  function renderDialog(close) {
    const closeAndDismiss = async () => {
      forgetUnsaved(); // Otherwise closing would warn that the choice of record is unsaved.
      await close();
      await dismiss({ first, second });
    };
    form.options.secondary = button(t("duplicates.dismiss"), closeAndDismiss);
    return renderResource(previews, (loadedPreviews) => {
      const problem = whyUnmergeable(loadedPreviews);
      return problem ? html`<p>${problem}</p>` : form.render(close);
    });
  }

  await openDialog(t("duplicates.question"), renderDialog, { isWide: true });
}
