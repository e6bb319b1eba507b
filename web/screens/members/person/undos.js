/** Undoes a merge, and words the result of undoing a merge, a transfer or a departure. */

/** @import { MutationResult } from "../../../ui/mutation.js" */
import { get, post } from "../../../api/client.js";
import { ApiError, hasErrorCode } from "../../../api/requests.js";
import { roleName } from "../../../features/roles/own_roles.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { PERSON_PURPOSES } from "./layout.js";

/**
 * Names the seats, areas and activities that a member has lost to somebody else. The undo is stored by now, so a failure
 * is only mentioned.
 * @param {string} member_id
 */
async function nameLostWork(member_id) {
  const options = { path: { member_id }, purpose: PERSON_PURPOSES.change };
  const { entries, missing } = await get("/membership/members/{member_id}/not-restored", options).catch((error) => ({
    entries: [],
    missing: hasErrorCode(error, "forbidden") ? [] : ["membership"],
  }));
  const names = entries.map(({ kind, title }) =>
    t(`person.lost.${/** @type {"seat" | "area" | "leader"} */ (kind)}`, { title: title ?? "" }),
  );
  return missing.length ? [...names, t("person.lost.unknown")] : names;
}

/**
 * Returns `done`, followed by what the undo could not give back.
 * @param {string} done
 * @param {Membership["EndedResponse"][]} ended The roles and mentorships that stay ended.
 * @param {string[]} memberIds The members whose seats, areas and activities the action may have taken.
 * @param {(id: string, loss: string) => string} withOwner Adds whose loss it is.
 * @returns {Promise<MutationResult>}
 */
export async function describeUndo(done, ended, memberIds = [], withOwner = (_, loss) => loss) {
  const lost = ended.map(({ role, title }) =>
    role ? t("person.lost.role", { title: title ?? roleName(role) }) : t("person.lost.mentorship"),
  );
  for (const id of memberIds) lost.push(...(await nameLostWork(id)).map((loss) => withOwner(id, loss)));
  return { successMessage: [done, ...new Set(lost)].join(" "), isIncomplete: lost.length > 0 };
}

/**
 * @param {string} id The record that was merged away.
 * @param {string} intoId
 * @param {boolean} are_different Whether to keep the pair off the list of possible duplicates.
 * @returns {Promise<MutationResult>}
 */
export async function voidMerge(id, intoId, are_different) {
  try {
    const options = { path: { member_id: id }, body: { are_different } };
    const { not_restored } = await post("/membership/members/{member_id}/merge/void", options);
    // The two records often have the same name, so names would not tell them apart.
    return await describeUndo(t("duplicates.separated"), not_restored, [id, intoId], (ownerId, loss) =>
      t(ownerId === id ? "duplicates.loss.separated" : "duplicates.loss.kept", { loss }),
    );
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== "later_merge_exists" || !error.more.member_id) throw error;
    const href = buildUrl(`/members/${error.more.member_id}`);
    return { successMessage: t("refusal.later_merge_exists"), href, isIncomplete: true };
  }
}
