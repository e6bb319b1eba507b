/**
 * The dialogs in which an officer plans or changes a course session, which is one occasion on which a unit holds a course.
 *
 * A session's `mode` says whether people meet on site, remotely, or both. It is `open` if members of other units may
 * enrol. It always has a first day, `starts_on`, but one that was planned through the API may lack `starts_at` and `ends_at`.
 *
 * The party has one branch in each municipality, so the API identifies a session's `municipality` by that branch's code.
 */

/** @import { Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, getAll, patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/training.js";
import { t } from "../../texts/app/index.js";
import { compareTexts, dayOf, instantOf, timeOf } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, emptyState } from "../../ui/layout.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { withFinalNotice } from "../../ui/submission.js";
import { buildUrl } from "../../ui/url.js";
import { whenOf } from "./words.js";

/** @typedef {Training["SessionResponse"] & {id: string}} Session */
/** @typedef {Session["mode"]} Mode */
/** @typedef {{value: string, label: string}} Choice */

const MODES = /** @type {const} */ (["physical", "remote", "hybrid"]);
const NO_MUNICIPALITY = { value: "", label: "–" };

/** @returns {Promise<Choice[]>} */
async function fetchMunicipalities() {
  const { items: branches } = await get("/access/branches", { token: null }); // The list is public.
  const choices = branches.map(({ code, name }) => ({ value: code, label: name }));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  return [NO_MUNICIPALITY, ...choices];
}

/**
 * Renders the first day, the hours, and the last day, which stays empty for a session of one day.
 *
 * @param {Fields} fields
 * @param {Partial<Session>} session
 */
function renderTimeFields(fields, { starts_on, starts_at, ends_at }) {
  const hoursFields = fields.hours(
    ["from", t("courses.from"), { value: starts_at ? timeOf(starts_at) : "18:00" }],
    ["until", t("courses.until"), { value: ends_at ? timeOf(ends_at) : "21:00" }],
  );
  const dayField = fields.input("day", t("courses.day"), {
    type: "date",
    value: starts_on,
    // The API's errors about these are shown at this field. It blames `unit` if the unit is not active on that day.
    apiNames: ["starts_at", "starts_on", "unit"],
  });
  const lastDay = ends_at && dayOf(ends_at) !== starts_on ? dayOf(ends_at) : null;
  // The field has only a day, but is named `ends_at` so that it shows the API's error about a session that is too long.
  const lastDayField = fields.input("ends_at", t("courses.last_day"), {
    type: "date",
    value: lastDay,
    isOptional: true,
    errorMessage: t("courses.too_long"),
  });
  return html`${dayField}${hoursFields}
  ${lastDayField}`;
}

/**
 * @param {Fields} fields
 * @param {Choice[]} municipalities
 * @param {Partial<Session>} session
 */
const renderVenueFields = (fields, municipalities, { address, municipality }) => html`<div class="columns">
    ${fields.input("address", t("courses.address"), { value: address, isOptional: true })}
    ${fields.select("municipality", t("courses.municipality"), municipalities, { value: municipality, isOptional: true })}</div>`;

/**
 * Renders the fields for where people attend, how many can, and who may.
 *
 * @param {Fields} fields
 * @param {Mode} mode
 * @param {Choice[]} municipalities
 * @param {Partial<Session>} session
 */
function renderAttendanceFields(fields, mode, municipalities, session) {
  const { link, capacity, open = true } = session;
  const linkOptions = { type: "url", value: link, errorMessage: t("courses.link_invalid") };
  const capacityOptions = { type: "number", value: capacity, isOptional: true, hint: t("courses.seats_hint") };
  return html`${mode === "remote" ? nothing : renderVenueFields(fields, municipalities, session)}
    ${mode === "physical" ? nothing : fields.input("link", t("courses.link"), linkOptions)}
    ${fields.input("capacity", t("courses.seats"), capacityOptions)}
    ${fields.checkbox("open", t("courses.open_hint"), { value: open })}`;
}

/** @param {Values} values */
function readTimes(values) {
  const firstDay = values.text("day");
  return {
    starts_at: instantOf(firstDay, values.text("from")),
    ends_at: instantOf(values.optional("ends_at") ?? firstDay, values.text("until")),
  };
}

/** @param {Values} values */
const readAttendance = (values) => ({
  address: values.optional("address"),
  municipality: values.optional("municipality"),
  link: values.optional("link"),
  capacity: values.number("capacity") || null,
  open: values.isChecked("open"),
});

/**
 * Returns the values that both dialogs can set.
 *
 * @param {Values} values
 */
const readEditable = (values) => ({ ...readTimes(values), ...readAttendance(values) });

/** @param {Values} values */
function checkEnd(values) {
  const { starts_at, ends_at } = readTimes(values);
  if (ends_at <= starts_at) throw new ValidationError({ until: t("courses.ends_early") });
}

/** @type {(session_id: string, body: Training["SessionChange"]) => Promise<Training["SessionResponse"]>} */
const patchSession = (session_id, body) => patch("/training/sessions/{session_id}", { path: { session_id }, body });

/** @param {Values} values */
const modeOf = (values) => MODES.find((mode) => mode === values.text("mode")) ?? "physical";

/** @param {Values} values */
const readNewSession = (values) => ({
  course_id: values.text("course_id"),
  mode: modeOf(values),
  ...readEditable(values),
});

/** @param {string} unitCode */
async function fetchChoices(unitCode) {
  const [allCourses, municipalities] = await Promise.all([
    getAll("/training/courses", { query: { unit: unitCode } }),
    fetchMunicipalities(),
  ]);
  // Members take an `always_open` course on their own, at any time, so nobody plans sessions for it.
  const courses = allCourses.filter((course) => !course.always_open);
  courses.sort((a, b) => compareTexts(a.title, b.title));
  return { courses, municipalities };
}

/**
 * Opens the dialog for a new session, and resolves when it has closed.
 *
 * @param {Pick<Unit, "code">} unit
 * @param {object} options
 * @param {string} [options.kind] A course of this kind is preselected.
 * @param {string} [options.day] The day to suggest.
 * @param {boolean} [options.staysOnPage] Unless this is set, saving opens the new session's page.
 */
export function planSession(unit, { kind = "member_education", day, staysOnPage = false } = {}) {
  const choices = createStaticResource(() => fetchChoices(unit.code));

  /** @param {Fields} fields */
  function renderFields(fields) {
    const { courses = [], municipalities = [] } = choices.value ?? {};
    const courseChoices = courses.map((course) => ({ value: course.id ?? "", label: course.title }));
    const preselected = courses.find((course) => course.kind === kind);
    const modeChoices = MODES.map((value) => ({ value, label: t(`courses.mode.${value}`) }));
    // A branch gets its own municipality. Any other unit's code matches no choice, which leaves the field empty.
    /** @type {Partial<Session>} */
    const suggested = { municipality: unit.code };
    if (day) suggested.starts_on = day;
    return html`${fields.select("course_id", t("invite.which.course"), courseChoices, { value: preselected?.id })}
        ${renderTimeFields(fields, suggested)}${fields.select("mode", t("courses.mode"), modeChoices)}
        ${renderAttendanceFields(fields, modeOf(fields.values), municipalities, suggested)}`;
  }

  const form = new Form({
    submitLabel: t("courses.plan"),
    limits: limits.SessionRequest,
    fields: renderFields,
    async save(values) {
      checkEnd(values);
      const { id } = values;
      const planned = await post("/training/sessions", { body: { id, unit: unit.code, ...readNewSession(values) } });
      return {
        successMessage: t("courses.planned", { when: whenOf(planned) }),
        goTo: staysOnPage ? undefined : buildUrl(`/courses/sessions/${id}`),
      };
    },
    async change(values, first) {
      checkEnd(values);
      const { course_id, mode, ...changes } = values.diff(readNewSession).changes;
      if (course_id || mode) return withFinalNotice(first);
      const planned = await patchSession(values.id, changes);
      return { ...first, successMessage: t("courses.planned", { when: whenOf(planned) }) };
    },
  });
  const noCourse = emptyState(t("courses.no_course"), button(t("tab.catalogue"), buildUrl("/courses/catalogue")));
  return openDialog(t("courses.plan_session"), (close) =>
    renderResource(choices, ({ courses }) => (courses.length ? form.render(close) : noCourse)),
  );
}

/** @param {Session} session */
export function changeSession(session) {
  const municipalities = createStaticResource(fetchMunicipalities);
  const form = new Form({
    limits: limits.SessionChange,
    fields(fields) {
      const timeFields = renderTimeFields(fields, session);
      const attendanceFields = renderAttendanceFields(fields, session.mode, municipalities.value ?? [], session);
      return html`${timeFields}${attendanceFields}
      <p class="soft">${t("courses.change_about")}</p>`;
    },
    async change(values) {
      checkEnd(values);
      // A session without hours gets those that the form suggests.
      const times = session.starts_at ? values.diff(readTimes).changes : readTimes(values);
      await patchSession(session.id, { ...times, ...values.diff(readAttendance).changes });
      return { successMessage: t("courses.changed") };
    },
  });
  return openDialog(t("courses.change"), (close) => renderResource(municipalities, () => form.render(close)));
}
