/** The cards with a member's roles and courses. */

/** @import { Content, Session, Unit } from "../../../types.js" */
/** @import { Member } from "./membership.js" */
import { get } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { getUnit } from "../../../api/session.js";
import { roleName } from "../../../features/roles/own_roles.js";
import { formatDay } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, itemList } from "../../../ui/layout.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";

/** @param {Member["held_roles"][number]} heldRole */
export const heldRoleName = ({ title, role }) => title ?? roleName(role);

/** @type {(member: Member, session: Session, unit: Unit) => Content} */
export function renderHeldRolesCard(member, session, unit) {
  const { held_roles, left_on: leftOn } = member;
  if (leftOn && !held_roles.length) return nothing;
  const entries = held_roles.map((heldRole) => {
    const from = heldRole.is_start_known ? formatDay(heldRole.started_on) : "";
    const since = from && t("person.since", { day: from });
    const period = heldRole.ended_on ? `${from || "?"} – ${formatDay(heldRole.ended_on)}` : since;
    return { title: heldRoleName(heldRole), description: [unitName(heldRole.unit), period].filter(Boolean).join(", ") };
  });
  const canAppoint = !leftOn && session.scopes.includes("membership:appoint");
  const appoint = async () => {
    const { openAppointment } = await import("../../../features/roles/appoint.js");
    // The member may be outside the unit that is chosen in the menu, for example just after a transfer.
    const memberUnit = await getUnit(member.unit).catch(() => null);
    const isInChosenUnit = member.unit === unit.code || memberUnit?.ancestors.includes(unit.code);
    return openAppointment({ ...member, contact: member }, isInChosenUnit ? unit : session.unit, undefined);
  };
  const actions = canAppoint && button(t("person.appoint"), appoint, { variant: "tertiary" });
  const none = html`<p class="soft">${t("person.no_held_roles")}</p>`;
  return card({ title: t("person.held_roles"), actions }, entries.length ? itemList(entries) : none);
}

/**
 * Starts to load a member's courses, and returns the function that renders them.
 * @param {string} id
 */
export function createCoursesCard(id) {
  const response = createResource(() =>
    get("/training/members/{member_id}/courses", { path: { member_id: id } }).catch((error) => {
      // Training learns of a new member a moment later, and never of one who was imported as a former member.
      if (hasErrorCode(error, "not_found")) return { courses: [] };
      throw error;
    }),
  );
  /** @param {Training["MemberCoursesResponse"]} response */
  const renderList = ({ courses }) =>
    courses.length
      ? itemList(
          courses.map(({ title, state, day }) => ({
            title,
            description: t(`person.course.${state}`, { day: formatDay(day) }),
          })),
        )
      : html`<p class="soft">${t("person.no_courses")}</p>`;
  return () => card({ title: t("person.courses") }, renderResource(response, renderList));
}
