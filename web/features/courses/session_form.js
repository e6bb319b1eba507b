/** The forms that plan and change a course session. */

/** @import { Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, getAll, patch, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { compareTexts, dayOf, instantOf, timeOf } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { diffValues, Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, emptyState } from "../../ui/layout.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";

/** @typedef {Training["SessionResponse"] & {id: string}} Session */
/** @typedef {Session["mode"]} Mode */
/** @typedef {{value: string, label: string}[]} Places */

const MODES = /** @type {const} */ (["physical", "remote", "hybrid"]);

/** @returns {Promise<Places>} */
async function fetchPlaces() {
  const { items } = await get("/access/branches", { token: null });
  const places = items.map(({ code, name }) => ({ value: code, label: name }));
  return [{ value: "", label: "–" }, ...places.sort((a, b) => compareTexts(a.label, b.label))];
}

/** @type {(fields: Fields, session: Partial<Session>) => unknown} */
function renderTimeFields(fields, { starts_on, starts_at, ends_at }) {
  const lastDay = ends_at && dayOf(ends_at) !== starts_on ? dayOf(ends_at) : null;
  const day = { type: "date", value: starts_on, apiNames: ["starts_at", "starts_on", "unit"] };
  const hours = fields.hours(
    ["from", t("courses.from"), { value: starts_at ? timeOf(starts_at) : "18:00" }],
    ["until", t("courses.until"), { value: ends_at ? timeOf(ends_at) : "21:00" }],
  );
  return html`${fields.input("day", t("courses.day"), day)}${hours}
  ${fields.input("ends_at", t("courses.last_day"), { type: "date", value: lastDay, isOptional: true, errorMessage: t("courses.too_long") })}`;
}

/** @type {(fields: Fields, mode: Mode, places: Places, session: Partial<Session>) => unknown} */
function renderVenueFields(fields, mode, places, { address, municipality, link, capacity, open = true }) {
  const renderVenue = () => html`<div class="columns">
    ${fields.input("address", t("courses.address"), { value: address, isOptional: true, maxLength: 200 })}
    ${fields.select("municipality", t("courses.municipality"), places, { value: municipality, isOptional: true })}</div>`;
  const linkOptions = { type: "url", value: link, maxLength: 500, errorMessage: t("courses.link_invalid") };
  const seats = {
    type: "number",
    value: capacity,
    min: 1,
    max: 10_000,
    isOptional: true,
    hint: t("courses.seats_hint"),
  };
  return html`${mode === "remote" ? nothing : renderVenue()}
    ${mode === "physical" ? nothing : fields.input("link", t("courses.link"), linkOptions)}
    ${fields.input("capacity", t("courses.seats"), seats)}
    ${fields.checkbox("open", t("courses.open_hint"), { value: open })}`;
}

/** @param {Values} values */
function readDetails(values) {
  const starts_at = instantOf(values.text("day"), values.text("from"));
  const ends_at = instantOf(values.optional("ends_at") ?? values.text("day"), values.text("until"));
  if (ends_at <= starts_at) throw new ValidationError({ until: t("courses.ends_early") });
  return {
    starts_at,
    ends_at,
    address: values.optional("address"),
    municipality: values.optional("municipality"),
    link: values.optional("link"),
    capacity: values.number("capacity") || null,
    open: values.isChecked("open"),
  };
}

/**
 * Opens the form for a new session, and resolves when the form has closed. Saving opens the session's page, unless
 * `staysOnPage` is set, in which case the caller shows the new session. `kind` is that of the course that is chosen at first.
 * @param {Pick<Unit, "code">} unit
 * @param {{kind?: string, day?: string, staysOnPage?: boolean}} options
 */
export function planSession(unit, { kind = "member_education", day, staysOnPage = false } = {}) {
  const choices = createStaticResource(async () => {
    const [all, places] = await Promise.all([
      getAll("/training/courses", { query: { unit: unit.code } }),
      fetchPlaces(),
    ]);
    const courses = all.filter((course) => !course.always_open).sort((a, b) => compareTexts(a.title, b.title));
    return { courses, places };
  });
  const id = newId();
  /** @type {Mode} */
  let mode = "physical";
  const onChange = (/** @type {string} */ value) => {
    mode = MODES.find((knownMode) => knownMode === value) ?? mode;
    rerender();
  };
  const form = new Form({
    submitLabel: t("courses.plan"),
    fields: (fields) => {
      const { courses = [], places = [] } = choices.value ?? {};
      const titles = courses.map((course) => ({ value: course.id ?? "", label: course.title }));
      const modes = MODES.map((value) => ({ value, label: t(`courses.mode.${value}`) }));
      return html`${fields.select("course_id", t("invite.which.course"), titles, { value: courses.find((course) => course.kind === kind)?.id })}
        ${renderTimeFields(fields, day ? { starts_on: day } : {})}${fields.select("mode", t("courses.mode"), modes, { onChange })}
        ${renderVenueFields(fields, mode, places, { municipality: unit.code })}`;
    },
    save: async (values) => {
      const body = { id, unit: unit.code, course_id: values.text("course_id"), mode, ...readDetails(values) };
      await post("/training/sessions", { body });
      if (!staysOnPage) await navigateWithToast(buildUrl(`/courses/sessions/${id}`), t("courses.planned"));
    },
  });
  const noCourse = emptyState(t("courses.no_course"), button(t("tab.catalogue"), buildUrl("/courses/catalogue")));
  return openDialog(t("courses.plan_session"), (close) =>
    renderResource(choices, ({ courses }) => (courses.length ? form.render(close) : noCourse)),
  );
}

/** @param {Session} session */
export function changeSession(session) {
  const places = createStaticResource(fetchPlaces);
  const { id: session_id, address = null, municipality = null, link = null, capacity = null, open = true } = session;
  const starts_at = session.starts_at ? new Date(session.starts_at).toISOString() : "";
  const ends_at = session.ends_at ? new Date(session.ends_at).toISOString() : "";
  const form = new Form({
    fields: (
      fields,
    ) => html`${renderTimeFields(fields, session)}${renderVenueFields(fields, session.mode, places.value ?? [], session)}
      <p class="soft">${t("courses.change_about")}</p>`,
    save: async (values) => {
      const { changes } = diffValues(
        { starts_at, ends_at, address, municipality, link, capacity, open },
        readDetails(values),
      );
      if (changes.capacity && changes.capacity < session.enrolled)
        throw new ValidationError({ capacity: t("courses.too_few_seats") });
      await patch("/training/sessions/{session_id}", { path: { session_id }, body: changes });
      return { successMessage: t("courses.changed") };
    },
  });
  return openDialog(t("courses.change"), (close) => renderResource(places, () => form.render(close)));
}
