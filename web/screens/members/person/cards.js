/** A member's journey, roles and courses. */

/** @import { Content, Unit } from "../../../types.js" */
/** @import { Step } from "./layout.js" */
/** @import { Member } from "./membership.js" */
import { get } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, rows } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { unitName } from "../../../parts/unit_name.js";
import { inviteToActivity, inviteToCourse } from "../../../subjects/members/invite.js";
import { roleName } from "../../../subjects/roles/own_roles.js";
import { addDays, firstDay, formatDay, today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { t } from "../texts/index.js";
import { stepList, textButton } from "./layout.js";

const NEW_MEMBER_DAYS = 366;

/** @type {(title: string, doneOn: string | null | undefined, meanwhile?: string | null) => Step} */
export const step = (title, doneOn, meanwhile) => ({
  title,
  isDone: Boolean(doneOn),
  about: doneOn ? formatDay(doneOn) : meanwhile || t("person.not_yet"),
});

/**
 * Draws the steps from joining to the first task. Due dates are shown only during a member's first year.
 * @param {Membership["JourneyResponse"]} journey
 * @param {Member} member
 * @param {string[]} scopes
 * @param {Unit} unit The unit in whose name the officer invites.
 */
export function journeySteps(journey, member, scopes, unit) {
  const isUnderWay =
    !member.left_on && !journey.has_unknown_past && firstDay(member.joined_on) >= addDays(today(), -NEW_MEMBER_DAYS);
  /** @type {(key: "person.offered" | "person.due" | "person.tried", day: string | null | undefined) => string | null} */
  const dated = (key, day) => {
    if (!day) return null;
    if (key === "person.due" && !isUnderWay) return null;
    return t(key, { day: formatDay(day) });
  };
  /** @type {(title: string, state: Membership["Step"] | null) => Step} */
  const training = (title, state) =>
    step(title, state?.completed_on, dated("person.offered", state?.offered_on) ?? dated("person.due", state?.due_on));
  const mayInvite = !member.left_on && (scopes.includes("mail:invite") || scopes.includes("mail:send"));
  const mayOfferCourse = mayInvite && (scopes.includes("training:offer") || scopes.includes("training:write"));
  /** @type {(base: Step, invite: typeof inviteToActivity, isAllowed: boolean) => Step} */
  const withInvitation = (base, invite, isAllowed) => ({
    ...base,
    action: isAllowed ? textButton(t("person.invite"), () => invite([member.id], unit), base.title) : null,
  });
  const call = journey.welcome_call;
  const owed = programme.obligations;
  const steps = [
    { ...step(t("person.joined"), journey.joined_on, t("person.unknown_day")), isDone: true },
    call &&
      step(
        t("person.welcome_call"),
        call.completed_on,
        dated("person.tried", call.called_on) ?? dated("person.due", call.due_on),
      ),
    owed.digital_introduction && training(t("calls.introduction"), journey.introduction),
    owed.member_education &&
      withInvitation(training(t("person.education"), journey.education), inviteToCourse, mayOfferCourse),
    withInvitation(step(t("person.first_activity"), journey.first_activity_on), inviteToActivity, mayInvite),
    step(t("calls.task"), journey.first_task_on),
  ];
  /** "Not yet" would be wrong for a former member, and for a member whose past is unknown. @param {Step} journeyStep */
  const aboutOf = ({ isDone, about }) => {
    if (member.left_on && !isDone) return "–";
    if (journey.has_unknown_past && about === t("person.not_yet")) return t("person.unknown");
    return about;
  };
  const shown = steps
    .filter((journeyStep) => !!journeyStep)
    .map((journeyStep) => ({ ...journeyStep, about: aboutOf(journeyStep) }));
  return stepList(shown, isUnderWay);
}

/** @param {Member["held_roles"][number]} heldRole */
export const heldRoleName = ({ title, role }) => title ?? roleName(role);

/** @type {(member: Member, scopes: string[], unit: Unit) => Content} */
export function heldRolesCard(member, scopes, unit) {
  const { held_roles, left_on: leftOn } = member;
  if (leftOn && !held_roles.length) return nothing;
  const entries = held_roles.map((heldRole) => {
    const from = heldRole.is_start_known ? formatDay(heldRole.started_on) : "";
    const since = from && t("person.since", { day: from });
    const period = heldRole.ended_on ? `${from || "?"} – ${formatDay(heldRole.ended_on)}` : since;
    return { title: heldRoleName(heldRole), about: [unitName(heldRole.unit), period].filter(Boolean).join(", ") };
  });
  const canAppoint = !leftOn && scopes.includes("membership:appoint");
  const appoint = async () =>
    (await import("../../../subjects/roles/appoint.js")).openAppointment(
      { ...member, contact: member },
      unit,
      undefined,
    );
  const actions = canAppoint && button(t("person.appoint"), appoint, { variant: "tertiary" });
  const none = html`<p class="soft">${t("person.no_held_roles")}</p>`;
  return card({ title: t("person.held_roles"), actions }, entries.length ? rows(entries) : none);
}

/** Starts to load a member's courses, and returns the function that draws them. @param {string} id */
export function coursesCard(id) {
  const response = load(() =>
    get("/training/members/{member_id}/courses", { path: { member_id: id } }).catch((error) => {
      // Training learns of a new member a moment later, and never of one who was imported as a former member.
      if (hasCode(error, "not_found")) return { courses: [] };
      throw error;
    }),
  );
  /** @param {Training["MemberCoursesResponse"]} response */
  const list = ({ courses }) =>
    courses.length
      ? rows(
          courses.map(({ title, state, day }) => ({
            title,
            about: t(`person.course.${state}`, { day: formatDay(day) }),
          })),
        )
      : html`<p class="soft">${t("person.no_courses")}</p>`;
  return () => card({ title: t("person.courses") }, part(response, list));
}
