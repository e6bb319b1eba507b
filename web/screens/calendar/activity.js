/** `/activities/{id}`: one activity. This module has the page's heading and buttons, and `activity_cards.js` its content. */

/** @import { Screen, Session } from "../../types.js" */
/** @import { PageData } from "./activity_cards.js" */
import { get, post } from "../../api/client.js";
import { sessionHasScope } from "../../api/session.js";
import { changeActivity, copyActivity } from "../../features/activities/activity_form.js";
import { hasRule } from "../../features/activities/details.js";
import { isRemoved, renderTakedownButton } from "../../features/takedown.js";
import { dayOf } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { button, page, tag } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { activityStage, hasActivityBegun, loadRelated, renderActivityCards } from "./activity_cards.js";
import { reportAttendance } from "./attendance.js";
import { openInvitationForm } from "./invite.js";
import { cancelActivity, removeReport, restoreActivity } from "./outcomes.js";
import { createActivityPictureView } from "./picture.js";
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
  const summary = createResource(() =>
    get("/campaign/activities/{activity_id}/summary", { path: { activity_id: id } }),
  );
  const canChange = session.scopes.includes("campaign:activities");
  const canInvite = session.scopes.includes("mail:send");
  const pageData = {
    ...loadRelated(id, canInvite),
    canChange,
    canInvite,
    picture: canChange ? createActivityPictureView(id) : null,
  };
  return () => {
    const activity = summary.value;
    const content = renderResource(summary, (loaded) => renderActivityCards(loaded, pageData));
    const back = canChange ? { back: backLink(activity) } : {};
    if (!activity) return page({ title: t("activities.activity"), ...back }, content);
    const stage = activityStage(activity);
    const subtitle = tag(t(`activities.status.${stage}`), STAGE_COLOURS[stage]);
    const heading = { title: activity.title, tabTitle: t("activities.activity"), subtitle };
    const buttons = canChange ? renderHeadingButtons(activity, pageData, session) : {};
    return page({ ...heading, ...back, ...buttons }, content);
  };
}

/**
 * Leads to the list of the activity's stage, or to the calendar's first view if it is upcoming.
 * @param {Activity | undefined} activity
 */
function backLink(activity) {
  const stage = activity ? activityStage(activity) : "upcoming";
  const list = stage === "upcoming" ? null : stage;
  return { label: t("activities.title"), href: buildUrl("/activities", { list }) };
}

/**
 * A meeting at which the members vote needs a voting roll.
 * @param {Activity} activity
 */
function renderRollButton({ kind, unit, starts_at, board_only }) {
  if (!hasRule(kind, "decides") || board_only || !sessionHasScope("membership:roll")) return nothing;
  return button(t("roll.title"), buildUrl("/members/voting-roll", { unit, day: dayOf(starts_at) }));
}

/**
 * The heading's `actions` and `menuItems`, which depend on the activity's stage.
 * @param {Activity} activity
 * @param {PageData} pageData
 * @param {Session} session
 */
function renderHeadingButtons(activity, { canInvite, invitations }, session) {
  const hasInvited = Boolean(invitations.value?.length);
  const primary = /** @type {const} */ ({ variant: "primary" });
  const destructive = { isDestructive: true };
  // A takedown has replaced the title, so the activity gets no button that restores or changes it.
  const isTakenDown = isRemoved(activity.title);
  const stage = activityStage(activity);
  const copy = button(t("activities.copy"), () => copyActivity(activity), { icon: "copy" });
  const takedown = renderTakedownButton(t("takedown.activity"), [], () =>
    post("/campaign/activities/{activity_id}/take-down", { path: { activity_id: activity.id } }),
  );
  if (stage === "cancelled" && isTakenDown) return { menuItems: [takedown] };
  if (stage === "cancelled")
    return {
      actions: button(t("activities.restore"), () => restoreActivity(activity), primary),
      menuItems: [copy, takedown],
    };
  if (stage === "held")
    return {
      menuItems: [copy, button(t("activities.remove_report"), () => removeReport(activity), destructive), takedown],
    };
  const inviteLabel = t(activity.board_only ? "activities.call_board" : "activities.invite");
  const inviteOptions = hasInvited ? {} : primary;
  const invite = canInvite
    ? button(inviteLabel, () => openInvitationForm(activity), { ...inviteOptions, icon: "mail" })
    : nothing;
  const actions = html`
    ${hasActivityBegun(activity) ? button(t("activities.who_came"), () => reportAttendance(activity), primary) : invite}
    ${isTakenDown ? nothing : button(t("activities.change"), () => changeActivity(activity, hasInvited), { icon: "pencil" })}`;
  const cancelLabel = t(stage === "upcoming" ? "activities.cancel" : "activities.missed");
  const canWrite = canInvite && stage === "upcoming" && activity.signed_up_members > 0;
  return {
    actions,
    menuItems: [
      canWrite && button(t("activities.write"), () => writeToParticipants(session, activity.id), { icon: "mail" }),
      copy,
      renderRollButton(activity),
      button(cancelLabel, () => cancelActivity(activity, hasInvited), destructive),
      takedown,
    ],
  };
}
