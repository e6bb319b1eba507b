/** The lists of mentors and mentees. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { NamedList } from "./sections.js" */
/** @import { Column } from "../../ui/table.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
import { get, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { displayName, ROLE_PURPOSES, renderDayCell, renderPersonLink, withUnit } from "../../features/roles/cells.js";
import { today } from "../../texts/formats.js";
import { button, tag } from "../../ui/layout.js";
import { moreMenu } from "../../ui/menus.js";
import { confirmAndMutate, runMutation } from "../../ui/mutation.js";
import { pickMember } from "../../ui/pickers.js";
import { addMentor, renderEndMenu } from "./held_roles.js";
import { createPagedList } from "./sections.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedMentor"]} Mentor */
/** @typedef {Membership["ListedMentorship"]} Mentorship */

const purpose = ROLE_PURPOSES.mentors;

/**
 * @param {NamedUnit} unit
 * @returns {NamedList[]}
 */
export function mentorLists(unit) {
  const actions = button(t("tasks.add.mentor"), () => addMentor(unit, purpose), {
    variant: "primary",
    icon: "plus",
  });
  return [
    { name: "mentors", open: () => createMentorList(unit), actions },
    { name: "mentorships", open: () => createMentorshipList(unit), actions },
  ];
}

/** @param {Mentor} mentor */
const renderMenteesCell = ({ mentees: count }) =>
  count ? t("calls.mentees", { count }) : tag(t("calls.mentor_free"), "success");

/** @param {Mentor} mentor */
const renderMentorButtons = (mentor) => [
  button(t("mentors.add_mentee"), () => addMentee(mentor), {
    variant: "tertiary",
    ariaContext: displayName(mentor.name),
  }),
  renderEndMenu({ id: mentor.id, role: "mentor" }, mentor.name),
];

/** @param {NamedUnit} unit */
const createMentorList = (unit) =>
  createPagedList(
    "mentors",
    (paging) => get("/membership/mentors", { query: { unit: unit.code, ...paging }, purpose }),
    [
      {
        label: t("role.mentor"),
        cell: (mentor) => withUnit(renderPersonLink(mentor.member_id, mentor.name), mentor.unit, unit),
      },
      { label: t("tasks.list.mentorships"), cell: renderMenteesCell },
      { label: t("tasks.since"), cell: (mentor) => renderDayCell(mentor.started_on) },
      { cell: renderMentorButtons },
    ],
  );

/** @type {(unit: NamedUnit) => Column<Mentorship>[]} */
const mentorshipColumns = (unit) => [
  {
    label: t("mentors.mentee"),
    cell: (mentorship) =>
      withUnit(renderPersonLink(mentorship.mentee_id, mentorship.mentee_name), mentorship.unit, unit),
  },
  { label: t("role.mentor"), cell: (mentorship) => renderPersonLink(mentorship.mentor_id, mentorship.mentor_name) },
  { label: t("tasks.since"), cell: (mentorship) => renderDayCell(mentorship.started_on) },
  {
    cell: (mentorship) =>
      moreMenu(
        [button(t("roles.end"), () => askToEnd(mentorship), { isDestructive: true })],
        displayName(mentorship.mentee_name),
      ),
  },
];

/** @param {NamedUnit} unit */
const createMentorshipList = (unit) =>
  createPagedList(
    "mentorships",
    (paging) => get("/membership/mentorships", { query: { unit: unit.code, open: true, ...paging }, purpose }),
    mentorshipColumns(unit),
  );

/**
 * @param {string} mentorship_id
 * @param {string} ended_on
 */
const endMentorship = (mentorship_id, ended_on) =>
  post("/membership/mentorships/{mentorship_id}/end", { path: { mentorship_id }, body: { ended_on } });

/** @param {ApiError} error */
function formatRefusal({ errors }) {
  if (errors.mentor_id) return t("mentors.refused.mentor");
  return errors.mentee_id ? t("roles.refused.not_member") : undefined;
}

/** @param {Mentor} mentor */
async function addMentee({ member_id: mentor_id, unit, name }) {
  const mentee = await pickMember(t("mentors.mentee_of", { name: displayName(name) }), { unit, purpose });
  if (!mentee) return;
  await runMutation(async () => {
    const body = { id: newId(), mentor_id, mentee_id: mentee.id, unit: mentee.unit, started_on: today() };
    await post("/membership/mentorships", { body });
    const started = t("mentors.started", { mentor: displayName(name), mentee: displayName(mentee.contact.name) });
    const successMessage = `${started} ${t("mentors.is_mailed")}`;
    // The undo ends the mentorship on its first day, so that it is never counted.
    return { successMessage, undo: () => endMentorship(body.id, body.started_on) };
  }, formatRefusal);
}

/** @param {Mentorship} mentorship */
function askToEnd({ id, mentor_name, mentee_name }) {
  const params = { mentor: displayName(mentor_name), mentee: displayName(mentee_name) };
  const question = {
    title: t("mentors.end_title"),
    message: t("mentors.end_about", params),
    confirmLabel: t("roles.end"),
  };
  return confirmAndMutate(question, async () => {
    await endMentorship(id, today());
    return { successMessage: t("mentors.ended", params), rowId: id };
  });
}
