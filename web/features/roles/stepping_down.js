/** Ends an action in which the user gives up a role of her own. */

/** @import { MutationResult } from "../../ui/mutation.js" */
import { hasErrorCode } from "../../api/requests.js";
import { t } from "./texts/index.js";

/**
 * Waits for the write, and leads away from the screen, which the user may no longer open. Such a write cannot be
 * repeated: once it is stored, her token is refused. The page then knows only that her role has ended, and says that.
 * @param {Promise<unknown>} write
 * @param {{goTo: string, successMessage?: string}} result
 * @returns {Promise<MutationResult>}
 */
export async function stepDown(write, { goTo, successMessage = t("roles.ended_own") }) {
  try {
    await write;
    return { goTo, successMessage };
  } catch (error) {
    if (!hasErrorCode(error, "access_ended")) throw error;
    return { goTo, successMessage: t("roles.ended_own") };
  }
}
