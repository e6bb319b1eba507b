/**
 * The dialog that ticks who came, and corrects that afterwards.
 *
 * The service counts prospects among the guests, but the dialog ticks them by name. So an activity with five guests, of
 * whom two are prospects, shows two ticks and 3 in the field for guests.
 *
 * A report names the `version` of the activity that the dialog shows. If somebody else has reported since, the server
 * refuses it, and the dialog shows their report, with this officer's own ticks on top.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { hasErrorCode } from "../../api/requests.js";
import { hasRule } from "../../features/activities/details.js";
import { formatLongDay } from "../../texts/formats.js";
import { confirm, openDialog } from "../../ui/dialog.js";
import { CancelledError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing, repeat } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { MemberSearch } from "./member_search.js";
import { voidAttendance } from "./outcomes.js";
import { fetchActivityParticipants, fetchRegulars, idsOf } from "./people.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("activities.css", import.meta.url));

/**
 * @typedef {object} Row
 * @property {string} id
 * @property {boolean} isMember False for a prospect.
 * @property {string} name
 * @property {string} [note]
 * @property {boolean} [came] What the service has recorded so far.
 * @property {boolean} [isExpected] Whether this is a member with a seat, who is ticked in advance in a first report.
 * @property {boolean} [isRegular] Whether this is a member who usually comes, but has not signed up.
 */
/** @typedef {{activity: Campaign["ActivityResponse"], rows: Row[]}} Sheet */
/**
 * The attendance as it is stored, or is to be. `guests` includes the prospects among `present`.
 * @typedef {{present: Row[], guests: number, signatures: number | null}} Attendance
 */

/**
 * @param {string} activity_id
 * @returns {Promise<Sheet>}
 */
async function fetchSheet(activity_id) {
  // Read the version first. A report that comes in between then causes a refusal, instead of being overwritten.
  const activity = await get("/campaign/activities/{activity_id}", { path: { activity_id } });
  const [people, regulars] = await Promise.all([fetchActivityParticipants(activity_id), fetchRegulars(activity_id)]);
  /** @type {Row[]} */
  const rows = people.map(({ signup, ...person }) => {
    const status = signup?.status;
    const signupText = status && t(status === "waiting" ? "activities.in_queue" : "activities.has_signed_up");
    const note = [signupText, !person.isMember && t("activities.prospect")].filter(Boolean).join(" · ");
    return { ...person, note, isExpected: person.isMember && status === "signed_up" };
  });
  for (const regular of without(regulars, people)) rows.push({ ...regular, isMember: true, isRegular: true });
  return { activity, rows };
}

/** @type {<T extends {id: string}>(people: T[], others: {id: string}[]) => T[]} */
const without = (people, others) => people.filter((person) => !others.some(({ id }) => id === person.id));

/** @type {(sheet: Sheet) => Attendance} */
const recordedOf = ({ activity: { guests, signatures }, rows }) => ({
  present: rows.filter((row) => row.came),
  guests,
  signatures,
});

/**
 * Returns the sheet's rows, after the members whom the officer has `added` by searching.
 * @type {(sheet: Sheet, values: Values) => Row[]}
 */
const rowsOf = (sheet, values) => [...without(/** @type {Row[]} */ (values.get("added")), sheet.rows), ...sheet.rows];

/**
 * `ticks` has only the boxes that the officer has touched, so that the others follow a newer report.
 * @type {(sheet: Sheet, values: Values) => Attendance}
 */
function readAttendance(sheet, values) {
  const isCorrection = sheet.activity.status === "held";
  const ticks = values.get("ticks");
  const present = rowsOf(sheet, values).filter((row) => ticks[row.id] ?? (isCorrection ? row.came : row.isExpected));
  const unnamedGuests = Math.max(0, Math.floor(values.number("guests")));
  const signatures = values.optional("signatures") ? values.number("signatures") : null;
  return { present, guests: unnamedGuests + idsOf(present).prospect_ids.length, signatures };
}

/** @type {(sheet: Sheet, values: Values) => number} */
function countAttendees(sheet, values) {
  // Members who came, but have been erased since, have no row but still count.
  const erasedCount = sheet.activity.members - idsOf(recordedOf(sheet).present).member_ids.length;
  const { present, guests } = readAttendance(sheet, values);
  return erasedCount + idsOf(present).member_ids.length + guests;
}

/** @type {(fields: Fields, rows: Row[], present: Row[]) => unknown} */
function renderTickList(fields, rows, present) {
  const presentIds = new Set(present.map(({ id }) => id));
  /** @param {Row} row */
  function renderTick({ id, name, note }) {
    const toggle = () => fields.set("ticks", { ...fields.values.get("ticks"), [id]: !presentIds.has(id) });
    return html`<li><label><input class="ds-input" type="checkbox" .checked=${presentIds.has(id)} @change=${toggle}>
      <span><b>${name}</b><small class="detail">${note}</small></span></label></li>`;
  }
  return rows.length ? html`<ul class="ticks">${repeat(rows, (row) => row.id, renderTick)}</ul>` : nothing;
}

/** @type {(fields: Fields, sheet: Sheet) => unknown} */
function renderCountFields(fields, sheet) {
  const { present, guests, signatures } = recordedOf(sheet);
  const guestsOptions = { type: "number", value: Math.max(0, guests - idsOf(present).prospect_ids.length) };
  const signaturesOptions = {
    type: "number",
    isOptional: true,
    hint: t("activities.signatures_hint"),
    value: signatures,
  };
  /** @type {(label: string, icon: "plus" | "minus", step: number) => unknown} */
  function renderStepButton(label, icon, step) {
    const onClick = () => fields.set("guests", Math.max(0, Math.floor(fields.values.number("guests")) + step));
    return button(label, onClick, { icon, isIconOnly: true, isRepeatable: true });
  }
  return html`
    <div class="stepper">
      ${fields.input("guests", t("activities.guests"), guestsOptions)}
      ${renderStepButton(t("activities.fewer_guests"), "minus", -1)}${renderStepButton(t("activities.more_guests"), "plus", 1)}
    </div>
    ${hasRule(sheet.activity.kind, "signatures") ? fields.input("signatures", t("activities.signatures"), signaturesOptions) : nothing}`;
}

/** @type {(fields: Fields, sheet: Sheet, search: MemberSearch) => unknown} */
function renderFields(fields, sheet, search) {
  const added = fields.state("added", /** @type {Row[]} */ ([]));
  const ticks = fields.state("ticks", {});
  /** @param {{id: string, name: string}} member */
  function add({ id, name }) {
    added.set([{ id, name, isMember: true }, ...without(added.value, [{ id }])]);
    ticks.set({ ...ticks.value, [id]: true });
  }
  const countFields = renderCountFields(fields, sheet);
  const rows = rowsOf(sheet, fields.values);
  const { present } = readAttendance(sheet, fields.values);
  const regulars = rows.filter((row) => row.isRegular);
  return html`${search.render(add)}
    ${rows.length ? nothing : html`<p class="soft">${t("activities.add_first")}</p>`}
    ${renderTickList(fields, without(rows, regulars), present)}
    ${regulars.length ? html`<h3>${t("activities.regulars")}</h3>${renderTickList(fields, regulars, present)}` : nothing}
    ${countFields}`;
}

/**
 * Sends the difference between the attendance that is stored at `version`, and the wanted one.
 * @param {{id: string, version: number}} activity
 * @param {Attendance} stored
 * @param {Attendance} wanted
 */
function postAttendance({ id, version }, stored, { present, guests, signatures }) {
  const absent = without(stored.present, present).map((row) => row.id);
  const body = { ...idsOf(without(present, stored.present)), absent, guests, version };
  if (signatures !== stored.signatures) Object.assign(body, { signatures });
  return post("/campaign/activities/{activity_id}/attendance", { path: { activity_id: id }, body });
}

/**
 * Removing a report deletes the evaluation too, so the report stays if somebody has evaluated the activity since.
 * @param {{id: string, version: number}} reported
 */
async function undoFirstReport(reported) {
  const path = { activity_id: reported.id };
  const { grade, worked, improve } = await get("/campaign/activities/{activity_id}", { path });
  if (grade || worked || improve) return { successMessage: t("activities.report_stays"), isIncomplete: true };
  await voidAttendance(reported);
}

/**
 * @param {Sheet} sheet
 * @param {Values} values
 * @param {{activity: Sheet["activity"], attendance: Attendance}} stored What an earlier attempt has stored, if any.
 */
async function report(sheet, values, stored = { activity: sheet.activity, attendance: recordedOf(sheet) }) {
  const attendance = readAttendance(sheet, values);
  const activity = await postAttendance(stored.activity, stored.attendance, attendance);
  const isCorrection = sheet.activity.status === "held";
  return {
    successMessage: t("activities.reported", { count: activity.members + activity.guests }),
    rowId: activity.id,
    undo: () => (isCorrection ? postAttendance(activity, attendance, recordedOf(sheet)) : undoFirstReport(activity)),
    stored: { activity, attendance },
  };
}

/** A report makes the activity count towards the goals, even if nobody came. */
const confirmHeld = () =>
  confirm({
    title: t("activities.nobody_came"),
    message: t("activities.nobody_came_about", { missed: t("activities.missed") }),
    confirmLabel: t("activities.took_place"),
    isDestructive: false,
  });

/** @param {Activity} activity */
export function reportAttendance({ id, title, starts_at }) {
  const resource = createStaticResource(() => fetchSheet(id));
  const sheet = () => /** @type {Sheet} */ (resource.value); // The form is shown only once it has loaded.
  const search = new MemberSearch();
  /** @type {Form} */
  const form = new Form({
    limits: limits.AttendanceRequest,
    submitLabel: () => t("activities.save_count", { count: countAttendees(sheet(), form.values) }),
    fields: (fields) => renderFields(fields, sheet(), search),
    async change(values, first) {
      const isEmptyFirstReport = sheet().activity.status !== "held" && !countAttendees(sheet(), values);
      if (isEmptyFirstReport && !(await confirmHeld())) throw new CancelledError();
      const isFirstLatest = first?.stored.activity.version >= sheet().activity.version;
      return report(sheet(), values, isFirstLatest ? first?.stored : undefined).catch(async (error) => {
        if (hasErrorCode(error, "stale_revision")) await resource.refetch();
        throw error;
      });
    },
  });
  return openDialog(
    t("activities.who_came"),
    (close) => html`<p class="soft">${title}, ${formatLongDay(starts_at)}</p>
      ${renderResource(resource, () => form.render(close))}`,
  );
}
