/** The dialog that plans or changes a meeting. */

/** @import { Unit } from "../frame/types.js" */
/** @import { Fields, Values } from "../parts/fields.js" */
import { getAll, patch, post } from "../api/client.js";
import { newId } from "../api/requests.js";
import { redraw } from "../frame/drawing.js";
import { difference, openForm } from "../parts/form.js";
import { html, nothing } from "../parts/html.js";
import { load, part } from "../parts/loading.js";
import { addDays, compareTexts, dayOf, formatLongDay, instantOf, timeOf, today } from "../texts/formats.js";
import { t } from "../texts/text.js";

/** @typedef {Campaign["ListedActivity"]} Meeting */
/**
 * What the form starts with. `kind`, `mode` and `open` follow the input, since they decide which fields it has.
 * @typedef {Partial<Meeting> & Pick<Meeting, "kind" | "mode" | "open" | "starts_at" | "ends_at">} Draft
 */

const MODES = /** @type {const} */ (["physical", "remote", "hybrid"]);
const DAYS_TO_INVITE = 7;

/** The party's kinds of meeting. */
export const kinds = load(() => getAll("/campaign/activity-kinds", {}));

/**
 * Opens the dialog for a new meeting. `from` is the first day that suits, and `entry_id` its entry in the wheel.
 * @param {Pick<Unit, "code">} unit
 * @param {{title?: string, kind?: string, place?: string, description?: string | null, from?: string, entry_id?: string}} prefill
 */
export function planMeeting(unit, { from = "", entry_id, ...prefill } = {}) {
  const id = newId();
  const soonest = addDays(today(), DAYS_TO_INVITE);
  const day = from > soonest ? from : soonest;
  const times = { starts_at: instantOf(day, "18:00"), ends_at: instantOf(day, "20:00") };
  /** @type {Draft} */
  const draft = { kind: "theme_meeting", ...prefill, ...times, mode: "physical", open: true };
  return openForm({
    title: t("meetings.plan"),
    fields: (fields) => meetingFields(fields, draft, kindField(fields, draft, unit.code)),
    async save(values) {
      const body = { id, unit: unit.code, kind: draft.kind, entry_id: entry_id ?? null, ...requestOf(draft, values) };
      await post("/campaign/activities", { body });
      return {
        done: t("meetings.planned", { day: formatLongDay(body.starts_at) }),
        undo: () =>
          post("/campaign/activities/{activity_id}/cancel", { path: { activity_id: id }, body: { reason: "mistake" } }),
      };
    },
    explain: ({ status }) =>
      status === 409 && draft.kind === "conference" ? t("meetings.other_conference") : undefined,
  });
}

/** @param {Meeting} meeting */
export function changeMeeting(meeting) {
  const draft = { ...meeting };
  const path = { activity_id: meeting.id };
  const { title, description, mode, place, link, open, closed_reason } = meeting;
  const times = {
    starts_at: new Date(meeting.starts_at).toISOString(),
    ends_at: new Date(meeting.ends_at).toISOString(),
  };
  const before = { title, description, mode, place, link, ...times, open, closed_reason };
  return openForm({
    title: t("meetings.change_title"),
    fields: (fields) => html`${signupWarning(meeting)}${meetingFields(fields, draft, nothing)}`,
    async save(values) {
      const { changes, earlier } = difference(before, requestOf(draft, values));
      await patch("/campaign/activities/{activity_id}", { path, body: changes });
      return {
        done: t("meetings.changed"),
        undo: () => patch("/campaign/activities/{activity_id}", { path, body: earlier }),
      };
    },
  });
}

/** @param {Meeting} meeting */
export const signupWarning = (meeting) =>
  meeting.signed_up_members + meeting.signed_up_prospects
    ? html`<p class="ds-alert" data-color="info">${t("meetings.not_notified")}</p>`
    : nothing;

/**
 * @param {Draft} draft
 * @param {Partial<Draft>} changes
 */
function update(draft, changes) {
  Object.assign(draft, changes);
  redraw();
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {string} unit
 */
const kindField = (fields, draft, unit) =>
  part(kinds, (all) => {
    const choices = all
      .filter(({ word }) => word !== "conference" || unit === "SE" || draft.kind === word)
      .map(({ word, label }) => ({ value: word, label }))
      .sort((a, b) => compareTexts(a.label, b.label));
    const options = { value: draft.kind, invalid: t("meetings.invalid_kind"), apiNames: ["unit"] };
    return fields.select("kind", t("meetings.kind"), choices, {
      ...options,
      onChange: (kind) => update(draft, { kind }),
    });
  });

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {unknown} kind
 */
function meetingFields(fields, draft, kind) {
  const impersonal = { maxLength: 200, invalid: t("meetings.impersonal") };
  const day = { type: "date", min: "2015-01-02", max: "2099-12-01", apiNames: ["starts_at"] };
  const end = { type: "time", apiNames: ["ends_at"], invalid: t("meetings.invalid_end") };
  const description = { ...impersonal, maxLength: 5000, isOptional: true, value: draft.description };
  return html`
    ${fields.input("title", t("meetings.what"), { ...impersonal, value: draft.title })}
    <div class="columns">
      ${kind}
      ${fields.input("day", t("meetings.day"), { ...day, value: dayOf(draft.starts_at) })}
    </div>
    <div class="columns">
      ${fields.input("from", t("meetings.from"), { type: "time", value: timeOf(draft.starts_at) })}
      ${fields.input("to", t("meetings.to"), { ...end, value: timeOf(draft.ends_at) })}
    </div>
    ${placeFields(fields, draft)}
    ${fields.textarea("description", t("meetings.description"), { ...description, rows: 2 })}
    ${draft.kind === "decision_meeting" ? nothing : openFields(fields, draft)}`;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
function placeFields(fields, draft) {
  const modes = MODES.map((value) => ({ value, label: t(`meetings.mode.${value}`) }));
  const onChange = (/** @type {string} */ value) =>
    update(draft, { mode: MODES.find((m) => m === value) ?? "physical" });
  // A meeting that was planned through the API may have no place.
  const isOptional = Boolean(draft.id) && draft.mode === "physical" && !draft.place;
  const place = { value: draft.place, isOptional, maxLength: 200, invalid: t("meetings.impersonal") };
  const link = { value: draft.link, maxLength: 500, invalid: t("meetings.invalid_link") };
  return html`
    <div class="columns">
      ${fields.select("mode", t("meetings.mode"), modes, { value: draft.mode, onChange })}
      ${draft.mode === "remote" ? nothing : fields.input("place", t("meetings.place"), place)}
    </div>
    ${draft.mode === "physical" ? nothing : fields.input("link", t("meetings.link"), link)}`;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
function openFields(fields, draft) {
  const reason = { value: draft.closed_reason, maxLength: 200, invalid: t("meetings.impersonal") };
  return html`
    ${fields.checkbox("open", t("meetings.open"), { value: draft.open, onChange: (open) => update(draft, { open }) })}
    ${draft.open ? nothing : fields.input("closed_reason", t("meetings.why_closed"), reason)}`;
}

/**
 * @param {Draft} draft
 * @param {Values} values
 */
function requestOf(draft, values) {
  const day = values.text("day");
  // A meeting of several days stays as long when it is moved.
  const moreDays = (Date.parse(dayOf(draft.ends_at)) - Date.parse(dayOf(draft.starts_at))) / 86_400_000;
  return {
    title: values.text("title"),
    description: values.optional("description"),
    mode: draft.mode,
    place: values.optional("place"),
    link: values.optional("link"),
    starts_at: instantOf(day, values.text("from")),
    ends_at: instantOf(addDays(day, moreDays), values.text("to")),
    open: values.isTicked("open"),
    closed_reason: values.optional("closed_reason"),
  };
}
