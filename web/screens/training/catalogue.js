/**
 * `/courses/catalogue`: the courses that a unit can hold. An officer can add courses here, and edit those that the unit owns.
 *
 * A course has:
 *
 * - a `kind`, such as member education, from the list in the party's configuration (the `programme`);
 * - prerequisites, which are the courses that a member must complete first. The API calls them `required`;
 * - `always_open`, if members take it on their own at any time, for example at its `link`;
 * - `partner_names`, the organisations that run it together with the party.
 */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { getAll, patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/training.js";
import { compareTexts } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { withFinalNotice } from "../../ui/submission.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { OWED_KINDS } from "./kinds.js";
import { t } from "./texts/index.js";

/** @typedef {Training["CourseResponse"]} Course */

const KINDS = /** @type {[Course["kind"], ...Course["kind"][]]} */ (Object.keys(programme.course_kinds));
/** `OWED_KINDS` are those that the party must offer its members. The first is normally member education. */
const SUGGESTED_KIND = OWED_KINDS[0];

/** @param {Unit} unit */
async function fetchCourses(unit) {
  const courses = await getAll("/training/courses", { query: { unit: unit.code } });
  return courses.sort((a, b) => compareTexts(a.title, b.title));
}

/** @type {Screen} */
export default function catalogue({ unit }) {
  const courses = createResource(() => fetchCourses(unit));

  /** @param {Course} course */
  function renderRowButton(course) {
    const isOwner = course.unit === unit.code;
    if (!isOwner) return renderDescriptionButton(course);
    const allCourses = courses.value ?? [];
    const edit = () => openEditDialog(course, allCourses);
    return button(t("courses.change"), edit, { variant: "tertiary", ariaContext: course.title });
  }

  function renderNewButton() {
    const allCourses = courses.value;
    if (!allCourses) return undefined; // The dialog needs the other courses, to offer them as prerequisites.
    const create = () => openCreateDialog(unit, allCourses);
    return button(t("courses.new_course"), create, { variant: "primary", icon: "plus" });
  }

  /** @type {Table<Course>} */
  const table = new Table({
    label: t("tab.catalogue"),
    key: (course) => course.id ?? "",
    empty: emptyState(t("courses.no_course")),
    columns: [
      { label: t("invite.which.course"), cell: renderTitleCell, sortBy: (course) => course.title },
      {
        label: t("courses.kind"),
        cell: (course) => courseKindName(course.kind),
        sortBy: (course) => course.kind,
        onPhone: "unlabelled",
      },
      { label: t("courses.owner"), cell: (course) => unitName(course.unit ?? "") },
      { cell: renderRowButton },
    ],
  });
  return () => {
    const list = renderResource(courses, (rows) => table.render(rows));
    return page({ title: t("courses.title"), actions: renderNewButton() }, card({}, list));
  };
}

/** @param {Course} course */
const renderTitleCell = ({ title, always_open }) =>
  html`${title}${always_open ? html`<small class="detail">${t("invite.any_time")}</small>` : nothing}`;

/** @param {Course} course */
function renderDescriptionButton({ title, description }) {
  if (!description) return nothing;
  const show = () => openDialog(title, () => html`<p class="prose">${description}</p>`);
  return button(t("courses.description"), show, { variant: "tertiary", ariaContext: title });
}

/**
 * @param {Fields} fields
 * @param {Partial<Course>} course
 * @param {Course[]} allCourses
 */
function renderPrerequisitesField(fields, course, allCourses) {
  const otherCourses = allCourses.filter(({ id }) => id !== course.id);
  if (!otherCourses.length) return nothing;
  const choices = otherCourses.map(({ id, title }) => ({ value: id ?? "", label: title }));
  const options = { values: course.required ?? [], isOptional: true, errorMessage: t("courses.required_invalid") };
  return fields.choices("required", t("courses.required"), choices, options);
}

/**
 * Renders the fields that follow the title and the kind.
 *
 * @param {Fields} fields
 * @param {Partial<Course>} course
 * @param {Course[]} allCourses
 */
function renderDetailFields(fields, course, allCourses) {
  const descriptionOptions = { value: course.description, isOptional: true };
  const partnersOptions = { value: course.partner_names?.join(", "), isOptional: true };
  const linkOptions = {
    type: "url",
    value: course.link,
    isOptional: true,
    errorMessage: t("courses.link_invalid"),
  };
  return html`
    ${fields.textarea("description", t("courses.description"), descriptionOptions)}
    ${fields.input("partner_names", t("courses.partners"), partnersOptions)}
    ${fields.checkbox("always_open", t("courses.always_open"), { value: course.always_open })}
    ${fields.input("link", t("courses.course_link"), linkOptions)}
    ${renderPrerequisitesField(fields, course, allCourses)}`;
}

/**
 * Returns all values except the kind, which cannot be changed.
 *
 * @param {Values} values
 */
function readEditable(values) {
  const partnerNames = values.text("partner_names").split(/\s*,\s*/);
  return {
    title: values.text("title"),
    description: values.optional("description"),
    partner_names: [...new Set(partnerNames)].filter(Boolean),
    always_open: values.isChecked("always_open"),
    link: values.optional("link"),
    required: values.all("required"),
  };
}

/**
 * @param {Unit} unit
 * @param {Course[]} allCourses
 */
function openCreateDialog(unit, allCourses) {
  const kindChoices = KINDS.map((value) => ({ value, label: courseKindName(value) }));
  const kindOptions = { value: SUGGESTED_KIND, hint: t("courses.kind_hint") };
  return openFormDialog({
    title: t("courses.new_course"),
    limits: limits.CourseRequest,
    fields: (fields) => html`${fields.input("title", t("calls.name"))}
      ${fields.select("kind", t("courses.kind"), kindChoices, kindOptions)}${renderDetailFields(fields, {}, allCourses)}`,
    async save(values) {
      const kind = KINDS.find((knownKind) => knownKind === values.text("kind")) ?? KINDS[0];
      await post("/training/courses", { body: { id: values.id, unit: unit.code, kind, ...readEditable(values) } });
      return { successMessage: t("courses.created"), stored: kind };
    },
    async change(values, first) {
      if (values.text("kind") !== first?.stored) return withFinalNotice(first);
      await changeCourse(values.id, values);
      return first;
    },
  });
}

/**
 * With `earlier_required`, the server keeps the prerequisites that somebody else has ticked meanwhile.
 *
 * @param {string} course_id
 * @param {Values} values
 */
async function changeCourse(course_id, values) {
  /** @param {Training["CourseChange"]} body */
  const patchCourse = (body) => patch("/training/courses/{course_id}", { path: { course_id }, body });
  const { changes, earlier, replaced } = values.diff(readEditable);
  await patchCourse({ ...changes, earlier_required: replaced.required });
  const undo = () => patchCourse({ ...earlier, earlier_required: values.all("required") });
  return { successMessage: t("courses.changed"), undo };
}

/**
 * @param {Course} course
 * @param {Course[]} allCourses
 */
function openEditDialog(course, allCourses) {
  return openFormDialog({
    title: course.title,
    limits: limits.CourseChange,
    fields: (fields) => html`${fields.input("title", t("calls.name"), { value: course.title })}
      ${renderDetailFields(fields, course, allCourses)}`,
    change: (values) => changeCourse(course.id ?? "", values),
  });
}
