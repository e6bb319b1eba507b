/** `/courses/catalogue`: the courses that the unit can hold. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { getAll, patch, post, put } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { compareTexts } from "../../texts/formats.js";
import { courseKindName } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { diffValues, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState, page } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { unitName } from "../../ui/unit_name.js";
import { OWED_KINDS } from "./kinds.js";
import { t } from "./texts/index.js";

/** @typedef {Training["CourseResponse"]} Course */

const KINDS = /** @type {[Course["kind"], ...Course["kind"][]]} */ (Object.keys(programme.course_kinds));

/** @type {Screen} */
export default function catalogue({ unit }) {
  const courses = createResource(async () =>
    (await getAll("/training/courses", { query: { unit: unit.code } })).sort((a, b) => compareTexts(a.title, b.title)),
  );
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
      {
        cell: (course) => (course.unit === unit.code ? renderChangeButton(course, courses) : renderAboutButton(course)),
      },
    ],
  });
  return () => {
    const all = courses.value;
    const actions =
      all && button(t("courses.new_course"), () => create(unit, all), { variant: "primary", icon: "plus" });
    return page(
      { title: t("courses.title"), actions },
      card(
        {},
        renderResource(courses, (rows) => table.render(rows)),
      ),
    );
  };
}

/** @param {Course} course */
const renderTitleCell = ({ title, always_open }) =>
  html`${title}${always_open ? html`<small class="detail">${t("invite.any_time")}</small>` : nothing}`;

/** @param {Course} course */
function renderAboutButton({ title, description }) {
  const show = () => openDialog(title, () => html`<p class="prose">${description}</p>`);
  return description ? button(t("courses.description"), show, { variant: "tertiary", ariaContext: title }) : nothing;
}

/** @type {(course: Course, courses: {value: Course[] | undefined}) => unknown} */
const renderChangeButton = (course, { value: all }) =>
  all && button(t("courses.change"), () => change(course, all), { variant: "tertiary", ariaContext: course.title });

/** @type {(fields: Fields, course: Partial<Course>, all: Course[]) => unknown} */
function renderCourseFields(fields, { id, description, partner_names, always_open, link, required = [] }, all) {
  const others = all
    .filter((otherCourse) => otherCourse.id !== id)
    .map((otherCourse) => ({ value: otherCourse.id ?? "", label: otherCourse.title }));
  const linkOptions = {
    type: "url",
    value: link,
    isOptional: true,
    maxLength: 500,
    errorMessage: t("courses.link_invalid"),
  };
  const requiredOptions = { values: required, isOptional: true, errorMessage: t("courses.required_invalid") };
  return html`
    ${fields.textarea("description", t("courses.description"), { value: description, isOptional: true, maxLength: 20_000 })}
    ${fields.input("partner_names", t("courses.partners"), { value: partner_names?.join(", "), isOptional: true })}
    ${fields.checkbox("always_open", t("courses.always_open"), { value: always_open })}
    ${fields.input("link", t("courses.course_link"), linkOptions)}
    ${others.length ? fields.choices("required", t("courses.required"), others, requiredOptions) : nothing}`;
}

/** @param {Values} values */
const readCourse = (values) => ({
  title: values.text("title"),
  description: values.optional("description"),
  partner_names: [...new Set(values.text("partner_names").split(/\s*,\s*/))].filter(Boolean),
  always_open: values.isChecked("always_open"),
  link: values.optional("link"),
});

/** @type {(unit: Unit, all: Course[]) => Promise<unknown>} */
function create(unit, all) {
  const id = newId();
  const kinds = KINDS.map((value) => ({ value, label: courseKindName(value) }));
  return openFormDialog({
    title: t("courses.new_course"),
    fields: (fields) => html`${fields.input("title", t("calls.name"), { maxLength: 200 })}
      ${fields.select("kind", t("courses.kind"), kinds, { value: OWED_KINDS[0], hint: t("courses.kind_hint") })}${renderCourseFields(fields, {}, all)}`,
    save: async (values) => {
      const kind = KINDS.find((knownKind) => knownKind === values.text("kind")) ?? KINDS[0];
      const body = { id, unit: unit.code, kind, required: values.all("required"), ...readCourse(values) };
      await post("/training/courses", { body });
      return { successMessage: t("courses.created") };
    },
  });
}

/** @type {(course: Course, all: Course[]) => Promise<unknown>} */
function change(course, all) {
  const path = { course_id: course.id ?? "" };
  const { title, description = null, partner_names = [], always_open = false, link = null, required = [] } = course;
  /** @type {(body: Training["CourseChange"], required: string[]) => Promise<unknown>} */
  const save = async (body, required) => {
    await put("/training/courses/{course_id}/required", { path, body: { required } });
    return patch("/training/courses/{course_id}", { path, body });
  };
  return openFormDialog({
    title,
    fields: (fields) =>
      html`${fields.input("title", t("calls.name"), { value: title, maxLength: 200 })}${renderCourseFields(fields, course, all)}`,
    save: async (values) => {
      const { changes, earlier } = diffValues(
        { title, description, partner_names, always_open, link },
        readCourse(values),
      );
      await save(changes, values.all("required"));
      return { successMessage: t("courses.changed"), undo: () => save(earlier, required) };
    },
  });
}
