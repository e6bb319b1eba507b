/** The dialogs that the week's buttons open. */

/** @import { Unit } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { ROLES, roleInSentence } from "../../texts/roles.js";
import { openDialog } from "../../ui/dialog.js";
import { html, nothing } from "../../ui/html.js";
import { button, emptyState, itemList } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { COURSE_PURPOSES, withNames } from "../courses/names.js";
import { openOfferDialog } from "../courses/offers.js";
import { nearestFirst } from "../courses/words.js";
import { openAppointment } from "../roles/appoint.js";
import { displayName } from "../roles/cells.js";
import { placeName, ROLES_PURPOSE } from "../roles/holders.js";
import { t } from "./texts/index.js";

export { planSession } from "../courses/session_form.js";

const KIND = "member_education";
const MAX_INVITED = 1000;
const MAX_WILLING = 10;

/**
 * Opens an invitation to the nearest session, for everybody who is owed member education.
 * @param {Unit} unit
 */
export async function inviteToMemberEducation({ code: unit }) {
  /** @type {string[]} */
  let chosen = [];
  await runMutation(async () => {
    const owed = await getAll("/training/obligations", { query: { unit, kind: KIND, stage: "owed" } });
    // A member without a name has just moved away or been erased.
    const named = (await withNames(owed.slice(0, MAX_INVITED), COURSE_PURPOSES.owed)).filter(
      ({ name }) => name !== undefined,
    );
    chosen = named.map(({ member_id }) => member_id);
  });
  const sessions = async () => nearestFirst(await getAll("/training/upcoming-sessions", { query: { unit } }), KIND);
  if (chosen.length) await openOfferDialog("invite", { unit, kind: KIND, chosen, sessions });
}

/**
 * Lists the members who want a task, each with a button that appoints them.
 * @param {Unit} unit
 * @param {string | null | undefined} vacancy
 */
export async function appointWillingMember(unit, vacancy) {
  const role = ROLES.find((knownRole) => knownRole === vacancy);
  const query = { unit: unit.code, tasks: true, limit: MAX_WILLING };
  const willing = createStaticResource(() => get("/membership/willing-members", { query, purpose: ROLES_PURPOSE }));
  const all = html`<p><a href=${buildUrl("/roles/tasks", { list: "willing" })}>${t("week.all_willing")}</a></p>`;
  /** @type {Membership["WillingMember"] | undefined} */
  const member = await openDialog(
    t("roles.appoint_to", { role: roleInSentence(role ?? ""), unit: placeName(unit) }),
    (close) =>
      renderResource(willing, ({ items, next }) => {
        const entries = items.map((candidate) => ({
          title: displayName(candidate.name),
          description: candidate.held_roles ? t("tasks.held", { count: candidate.held_roles }) : undefined,
          trailing: button(t("roles.appoint"), () => close(candidate), { ariaContext: displayName(candidate.name) }),
        }));
        return entries.length
          ? html`${itemList(entries)}${next ? all : nothing}`
          : emptyState(t("tasks.empty.willing"));
      }),
  );
  if (member) await openAppointment({ ...member, id: member.member_id, contact: member }, unit, role);
}
