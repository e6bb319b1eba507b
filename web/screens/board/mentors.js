/** The lists of mentors and mentees. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { listsScreen } from "./sections.js" */
/** @import { Column } from "../../parts/table.js" */
/** @import { NamedUnit } from "../../subjects/roles/holders.js" */
import { get, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { button, tag } from "../../parts/layout.js";
import { moreMenu } from "../../parts/menus.js";
import { act, askAndAct } from "../../parts/notice.js";
import { pickMember } from "../../parts/pickers.js";
import { dayCell, PURPOSES, personLink, shown, withUnit } from "../../subjects/roles/cells.js";
import { today } from "../../texts/formats.js";
import { addHolder, endMenu } from "./held_roles.js";
import { pagedList } from "./sections.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["ListedMentor"]} Mentor */
/** @typedef {Membership["ListedMentorship"]} Mentorship */

const purpose = PURPOSES.mentors;

/** @type {(unit: NamedUnit) => Parameters<typeof listsScreen>[2]} */
export function mentorLists(unit) {
  const actions = button(t("tasks.add.mentor"), () => addHolder("mentor", unit, purpose), {
    variant: "primary",
    icon: "plus",
  });
  return [
    { name: "mentors", open: () => mentorList(unit), actions },
    { name: "mentorships", open: () => menteeList(unit), actions },
  ];
}

/** @param {Mentor} mentor */
const menteesCell = ({ mentees: count }) =>
  count ? t("calls.mentees", { count }) : tag(t("calls.mentor_free"), "success");

/** @param {Mentor} mentor */
const mentorButtons = (mentor) => [
  button(t("mentors.add_mentee"), () => addMentee(mentor), { variant: "tertiary", about: shown(mentor.name) }),
  endMenu({ id: mentor.id, role: "mentor" }, mentor.name),
];

/** @param {NamedUnit} unit */
const mentorList = (unit) =>
  pagedList("mentors", (paging) => get("/membership/mentors", { query: { unit: unit.code, ...paging }, purpose }), [
    {
      label: t("role.mentor"),
      cell: (mentor) => withUnit(personLink(mentor.member_id, mentor.name), mentor.unit, unit),
    },
    { label: t("tasks.list.mentorships"), cell: menteesCell },
    { label: t("tasks.since"), cell: (mentor) => dayCell(mentor.started_on) },
    { cell: mentorButtons },
  ]);

/** @type {(unit: NamedUnit) => Column<Mentorship>[]} */
const menteeColumns = (unit) => [
  {
    label: t("mentors.mentee"),
    cell: (mentorship) => withUnit(personLink(mentorship.mentee_id, mentorship.mentee_name), mentorship.unit, unit),
  },
  { label: t("role.mentor"), cell: (mentorship) => personLink(mentorship.mentor_id, mentorship.mentor_name) },
  { label: t("tasks.since"), cell: (mentorship) => dayCell(mentorship.started_on) },
  {
    cell: (mentorship) =>
      moreMenu(
        [button(t("roles.end"), () => askToEnd(mentorship), { isDestructive: true })],
        shown(mentorship.mentee_name),
      ),
  },
];

/** @param {NamedUnit} unit */
const menteeList = (unit) =>
  pagedList(
    "mentorships",
    (paging) => get("/membership/mentorships", { query: { unit: unit.code, open: true, ...paging }, purpose }),
    menteeColumns(unit),
  );

/**
 * @param {string} mentorship_id
 * @param {string} ended_on
 */
const end = (mentorship_id, ended_on) =>
  post("/membership/mentorships/{mentorship_id}/end", { path: { mentorship_id }, body: { ended_on } });

/** @param {ApiError} error */
function explainRefusal({ errors }) {
  if (errors.mentor_id) return t("mentors.refused.mentor");
  return errors.mentee_id ? t("roles.refused.not_member") : undefined;
}

/** @param {Mentor} mentor */
async function addMentee({ member_id: mentor_id, unit, name }) {
  const mentee = await pickMember(t("mentors.mentee_of", { name: shown(name) }), { unit, purpose });
  if (!mentee) return;
  const body = { id: newId(), mentor_id, mentee_id: mentee.id, unit: mentee.unit, started_on: today() };
  await act(async () => {
    await post("/membership/mentorships", { body });
    const started = t("mentors.started", { mentor: shown(name), mentee: shown(mentee.contact.name) });
    const done = `${started} ${t("mentors.tell")}`;
    // The undo ends the mentorship on its first day, so that it is never counted.
    return { done, undo: () => end(body.id, body.started_on) };
  }, explainRefusal);
}

/** @param {Mentorship} mentorship */
function askToEnd({ id, mentor_name, mentee_name }) {
  const words = { mentor: shown(mentor_name), mentee: shown(mentee_name) };
  const question = {
    title: t("mentors.end_title"),
    consequence: t("mentors.end_about", words),
    action: t("roles.end"),
  };
  return askAndAct(question, async () => {
    await end(id, today());
    return { done: t("mentors.ended", words), rowId: id };
  });
}
