/** Opens the ordinary form for a mailing, with the members who have a seat at an activity as its selection. */

import { MAX_CHOSEN, openMailingForm } from "../../features/mail/selection.js";
/** @import { Session } from "../../types.js" */
/** @import { LeftOut } from "../../features/mail/selection.js" */
import { describeError } from "../../ui/errors.js";
import { showErrorToast } from "../../ui/toast.js";
import { fetchActivityParticipants } from "./people.js";
import { t } from "./texts/index.js";

/**
 * Returns the ids of the members to write to, and counts the others who have signed up, each for one reason.
 * @param {Awaited<ReturnType<typeof fetchActivityParticipants>>} participants
 */
function selectSeated(participants) {
  const signedUp = participants.filter((person) => person.signup);
  const members = signedUp.filter((person) => person.isMember);
  const seated = members.filter((member) => member.signup?.status === "signed_up");
  const withinReach = seated.filter((member) => member.maySeeName);
  const chosen = withinReach.slice(0, MAX_CHOSEN);
  /** @type {LeftOut[]} */
  const leftOut = [
    { reason: "guest", count: signedUp.length - members.length },
    { reason: "waiting", count: members.length - seated.length },
    { reason: "other_unit", count: seated.length - withinReach.length },
    { reason: "over_limit", count: withinReach.length - chosen.length },
  ];
  return { memberIds: chosen.map((member) => member.id), leftOut: leftOut.filter(({ count }) => count) };
}

/**
 * The sender is the officer's own unit, because a branch's mailing would miss the other members of a district officer's units.
 * @param {Session} session
 * @param {string} activityId
 */
export async function writeToParticipants(session, activityId) {
  try {
    // Somebody may have signed up since the page was opened, so read the list again.
    const { memberIds, leftOut } = selectSeated(await fetchActivityParticipants(activityId));
    if (memberIds.length) openMailingForm(session, session.unit.code, { member_ids: memberIds }, leftOut);
    else showErrorToast(t("activities.write_nobody"));
  } catch (error) {
    showErrorToast(describeError(error));
  }
}
