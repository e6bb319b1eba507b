/** `/activities/{id}`: one activity. This module has the page's heading and buttons, and `activity_cards.js` its content. */

/** @import { Screen, Session } from "../../types.js" */
/** @import { PageData } from "./activity_cards.js" */
import { get, post } from "../../api/client.js";
import { holdsScope } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { button, page, tag } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { changeActivity, copyActivity } from "../../subjects/activities/activity_form.js";
import { hasRule } from "../../subjects/activities/details.js";
import { isRemoved, takedownButton } from "../../subjects/takedown.js";
import { dayOf } from "../../texts/formats.js";
import { activityCards, hasBegun, loadRelated, stageOf } from "./activity_cards.js";
import { reportAttendance } from "./attendance.js";
import { inviteMembers } from "./invite.js";
import { cancelActivity, removeReport, restoreActivity } from "./outcomes.js";
import { activityPicture } from "./picture.js";
import { t } from "./texts/index.js";
import { writeToParticipants } from "./write.js";

/** @typedef {Campaign["ActivitySummary"]} Activity */

const STAGE_COLOURS = /** @type {const} */ ({
  upcoming: "info",
  unreported: "warning",
  held: "success",
  cancelled: "violet",
});

/** @type {Screen} */
export default function activityPage({ path, session }) {
  const id = path.id?.toLowerCase() ?? "";
  const summary = load(() => get("/campaign/activities/{activity_id}/summary", { path: { activity_id: id } }));
  const canChange = session.scopes.includes("campaign:activities");
  const canInvite = session.scopes.includes("mail:send");
  const data = {
    ...loadRelated(id, canInvite),
    canChange,
    canInvite,
    picture: canChange ? activityPicture(id) : null,
  };
  return () => {
    const activity = summary.value;
    const content = part(summary, (loaded) => activityCards(loaded, data));
    const back = canChange ? { back: backLink(activity) } : {};
    if (!activity) return page({ title: t("activities.activity"), ...back }, content);
    const stage = stageOf(activity);
    const subtitle = tag(t(`activities.status.${stage}`), STAGE_COLOURS[stage]);
    const heading = { title: activity.title, tabTitle: t("activities.activity"), subtitle };
    const buttons = canChange ? buttonsOf(activity, data, session) : {};
    return page({ ...heading, ...back, ...buttons }, content);
  };
}

/** Leads to the list of the activity's stage, or to the calendar's first view if it is upcoming. @param {Activity | undefined} activity */
function backLink(activity) {
  const stage = activity ? stageOf(activity) : "upcoming";
  const list = stage === "upcoming" ? null : stage;
  return { label: t("activities.title"), address: addressOf("/activities", { list }) };
}

/** A meeting at which the members vote needs a voting roll. @param {Activity} activity */
function rollButton({ kind, unit, starts_at, board_only }) {
  if (!hasRule(kind, "decides") || board_only || !holdsScope("membership:roll")) return nothing;
  return button(t("roll.title"), addressOf("/members/voting-roll", { unit, day: dayOf(starts_at) }));
}

/**
 * The heading's `actions` and `more`, which depend on the activity's stage.
 * @param {Activity} activity
 * @param {PageData} data
 * @param {Session} session
 */
function buttonsOf(activity, { canInvite, invitations }, session) {
  const hasInvited = Boolean(invitations.value?.length);
  const primary = /** @type {const} */ ({ variant: "primary" });
  const destructive = { isDestructive: true };
  // A takedown has replaced the title, so the activity gets no button that restores or changes it.
  const isTakenDown = isRemoved(activity.title);
  const stage = stageOf(activity);
  const copy = button(t("activities.copy"), () => copyActivity(activity), { icon: "copy" });
  const takedown = takedownButton(t("takedown.activity"), [], () =>
    post("/campaign/activities/{activity_id}/take-down", { path: { activity_id: activity.id } }),
  );
  if (stage === "cancelled" && isTakenDown) return { more: [takedown] };
  if (stage === "cancelled")
    return {
      actions: button(t("activities.restore"), () => restoreActivity(activity), primary),
      more: [copy, takedown],
    };
  if (stage === "held")
    return { more: [copy, button(t("activities.remove_report"), () => removeReport(activity), destructive), takedown] };
  const inviteLabel = t(activity.board_only ? "activities.call_board" : "activities.invite");
  const inviteLook = hasInvited ? {} : primary;
  const invite = canInvite
    ? button(inviteLabel, () => inviteMembers(activity), { ...inviteLook, icon: "mail" })
    : nothing;
  const actions = html`
    ${hasBegun(activity) ? button(t("activities.who_came"), () => reportAttendance(activity), primary) : invite}
    ${isTakenDown ? nothing : button(t("activities.change"), () => changeActivity(activity, hasInvited), { icon: "pencil" })}`;
  const cancelLabel = t(stage === "upcoming" ? "activities.cancel" : "activities.missed");
  const canWrite = canInvite && stage === "upcoming" && activity.signed_up_members > 0;
  return {
    actions,
    more: [
      canWrite && button(t("activities.write"), () => writeToParticipants(session, activity.id), { icon: "mail" }),
      copy,
      rollButton(activity),
      button(cancelLabel, () => cancelActivity(activity, hasInvited), destructive),
      takedown,
    ],
  };
}
