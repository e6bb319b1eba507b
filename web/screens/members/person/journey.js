/** A member's journey: the steps from joining to the first task, each done or not, and some with a button to invite. */

/** @import { Unit } from "../../../types.js" */
/** @import { Step } from "./layout.js" */
/** @import { Member } from "./membership.js" */
import { inviteToActivity, inviteToCourse } from "../../../features/members/invite.js";
import { addDays, earliestDay, formatDay, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { t } from "../texts/index.js";
import { renderStepList, renderTextButton } from "./layout.js";

const NEW_MEMBER_DAYS = 366;

/**
 * `meanwhile` is what a step says until it is done, such as its due date.
 * @type {(title: string, doneOn: string | null | undefined, meanwhile?: string | null) => Step}
 */
export const buildStep = (title, doneOn, meanwhile) => ({
  title,
  isDone: Boolean(doneOn),
  description: doneOn ? formatDay(doneOn) : meanwhile || t("person.not_yet"),
});

/** @type {(key: "person.offered" | "person.due" | "person.tried", day: string | null | undefined) => string | null} */
const dated = (key, day) => (day ? t(key, { day: formatDay(day) }) : null);

/**
 * Renders the steps. Due dates are shown only during a member's first year.
 * @param {Membership["JourneyResponse"]} journey
 * @param {Member} member
 * @param {string[]} scopes
 * @param {Unit} unit The unit in whose name the officer invites.
 */
export function renderJourneySteps(journey, member, scopes, unit) {
  const isInFirstYear = earliestDay(member.joined_on) >= addDays(today(), -NEW_MEMBER_DAYS);
  const isUnderWay = isInFirstYear && !member.left_on && !journey.has_unknown_past;
  const due = (/** @type {string | null | undefined} */ day) => (isUnderWay ? dated("person.due", day) : null);
  /** @type {(title: string, state: Membership["Step"] | null) => Step} */
  const training = (title, state) =>
    buildStep(title, state?.completed_on, dated("person.offered", state?.offered_on) ?? due(state?.due_on));
  const mayInvite = !member.left_on && (scopes.includes("mail:invite") || scopes.includes("mail:send"));
  const mayOfferCourse = mayInvite && (scopes.includes("training:offer") || scopes.includes("training:write"));
  /** @type {(base: Step, invite: typeof inviteToActivity, isAllowed: boolean) => Step} */
  const withInvitation = (base, invite, isAllowed) => ({
    ...base,
    action: isAllowed ? renderTextButton(t("person.invite"), () => invite([member.id], unit), base.title) : null,
  });
  const call = journey.welcome_call;
  const owed = programme.obligations;
  const steps = [
    { ...buildStep(t("person.joined"), journey.joined_on, t("person.unknown_day")), isDone: true },
    call &&
      buildStep(t("person.welcome_call"), call.completed_on, dated("person.tried", call.called_on) ?? due(call.due_on)),
    owed.digital_introduction && training(t("calls.introduction"), journey.introduction),
    owed.member_education &&
      withInvitation(training(t("person.education"), journey.education), inviteToCourse, mayOfferCourse),
    withInvitation(buildStep(t("person.first_activity"), journey.first_activity_on), inviteToActivity, mayInvite),
    buildStep(t("calls.task"), journey.first_task_on),
  ];
  /**
   * "Not yet" would be wrong for a former member, and for a member whose past is unknown.
   * @param {Step} journeyStep
   */
  const descriptionOf = ({ isDone, description }) => {
    if (member.left_on && !isDone) return "–";
    if (journey.has_unknown_past && description === t("person.not_yet")) return t("person.unknown");
    return description;
  };
  const shown = steps
    .filter((journeyStep) => !!journeyStep)
    .map((journeyStep) => ({ ...journeyStep, description: descriptionOf(journeyStep) }));
  return renderStepList(shown, isUnderWay);
}
