/**
 * The dialog that ticks who came, and corrects that afterwards.
 *
 * The service counts prospects among the guests, but the dialog ticks them by name. So an activity with five guests, of
 * whom two are prospects, shows two ticks and 3 in the field for guests.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
import { get, post } from "../../api/client.js";
import { hasRule } from "../../features/activities/details.js";
import { formatLongDay } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { Form, markFormDirty } from "../../ui/form.js";
import { html, nothing, repeat } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { MemberSearch } from "./member_search.js";
import { voidAttendance } from "./outcomes.js";
import { fetchActivityParticipants, fetchRegulars, idsOf } from "./people.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("activities.css", import.meta.url));

const MAX_GUESTS = 100_000;

/**
 * @typedef {object} Row
 * @property {string} id
 * @property {boolean} isMember False for a prospect.
 * @property {string} name
 * @property {string} note
 * @property {boolean} came What the service has recorded so far.
 * @property {boolean} isChecked What the dialog shows now.
 * @property {boolean} [isRegular] Whether this is a member who usually comes, but has not signed up.
 */

class AttendanceSheet {
  #search = new MemberSearch((member) => this.#add(member));

  /**
   * @param {Campaign["ActivityResponse"]} activity
   * @param {Awaited<ReturnType<typeof fetchActivityParticipants>>} people
   * @param {Awaited<ReturnType<typeof fetchRegulars>>} regulars
   */
  constructor(activity, people, regulars) {
    this.activity = activity;
    this.isCorrection = activity.status === "held";
    /** @type {Row[]} */
    this.rows = people.map(({ signup, ...person }) => {
      const status = signup?.status;
      const signupText = status && t(status === "waiting" ? "activities.in_queue" : "activities.has_signed_up");
      const note = [signupText, !person.isMember && t("activities.prospect")].filter(Boolean).join(" · ");
      const isExpected = person.isMember && status === "signed_up";
      return { ...person, note, isChecked: this.isCorrection ? person.came : isExpected };
    });
    for (const regular of regulars.filter(({ id }) => !people.some((person) => person.id === id)))
      this.rows.push({ ...regular, isMember: true, note: "", came: false, isChecked: false, isRegular: true });
    const recorded = idsOf(people.filter((person) => person.came));
    /** How many members came, but have been erased since. They have no row, but still count. */
    this.erasedCount = activity.members - recorded.member_ids.length;
    this.unnamedGuests = Math.max(0, activity.guests - recorded.prospect_ids.length);
    this.form = new Form({ fields: (fields) => this.#renderFields(fields), save: (values) => this.#save(values) });
  }

  get #count() {
    return this.erasedCount + this.rows.filter((row) => row.isChecked).length + this.unnamedGuests;
  }

  /** @param {() => Promise<unknown>} close */
  render(close) {
    this.form.options.submitLabel = t("activities.save_count", { count: this.#count });
    return html`${this.#search.render()}${this.form.render(close)}`;
  }

  /** @param {{id: string, name: string}} member */
  #add({ id, name }) {
    const row = this.rows.find((candidate) => candidate.id === id);
    if (row) row.isChecked = true;
    else this.rows.unshift({ id, name, isMember: true, note: "", came: false, isChecked: true });
    markFormDirty();
  }

  /** @param {Row} row */
  #checkbox(row) {
    const toggle = () => {
      row.isChecked = !row.isChecked;
      rerender();
    };
    return html`<li><label><input class="ds-input" type="checkbox" .checked=${row.isChecked} @change=${toggle}>
      <span><b>${row.name}</b><small class="detail">${row.note}</small></span></label></li>`;
  }

  /** @param {Row[]} rows */
  #renderTickList(rows) {
    const ticks = repeat(
      rows,
      (row) => row.id,
      (row) => this.#checkbox(row),
    );
    return rows.length ? html`<ul class="ticks">${ticks}</ul>` : nothing;
  }

  /** @param {Fields} fields */
  #renderFields(fields) {
    const onChange = (/** @type {string} */ value) => {
      this.unnamedGuests = Math.max(0, Math.floor(Number(value)));
      rerender();
    };
    /** @type {(label: string, icon: "plus" | "minus", change: number) => unknown} */
    const renderStepButton = (label, icon, change) => {
      const onClick = () => {
        const input = /** @type {HTMLInputElement} */ (document.getElementById(fields.idOf("guests")));
        input.value = String(Math.max(0, this.unnamedGuests + change));
        onChange(input.value);
        markFormDirty();
      };
      return button(label, onClick, { icon, isIconOnly: true, isRepeatable: true });
    };
    const count = { type: "number", min: 0, max: MAX_GUESTS };
    const signatures = {
      ...count,
      max: 10_000_000,
      isOptional: true,
      hint: t("activities.signatures_hint"),
      value: this.activity.signatures,
    };
    const regulars = this.rows.filter((row) => row.isRegular);
    return html`
      ${this.rows.length ? nothing : html`<p class="soft">${t("activities.add_first")}</p>`}
      ${this.#renderTickList(this.rows.filter((row) => !row.isRegular))}
      ${regulars.length ? html`<h3>${t("activities.regulars")}</h3>${this.#renderTickList(regulars)}` : nothing}
      <div class="stepper">
        ${fields.input("guests", t("activities.guests"), { ...count, value: this.unnamedGuests, onChange })}
        ${renderStepButton(t("activities.fewer_guests"), "minus", -1)}${renderStepButton(t("activities.more_guests"), "plus", 1)}
      </div>
      ${hasRule(this.activity.kind, "signatures") ? fields.input("signatures", t("activities.signatures"), signatures) : nothing}`;
  }

  /** @param {Values} values */
  async #save(values) {
    const { id, guests: earlierGuests, signatures: earlierSignatures } = this.activity;
    const path = { activity_id: id };
    /** @param {Campaign["AttendanceRequest"]} body */
    const postAttendance = (body) => post("/campaign/activities/{activity_id}/attendance", { path, body });
    if (!this.isCorrection) {
      // Somebody else may have reported since the dialog opened. Our undo would then void their report too.
      const { status } = await get("/campaign/activities/{activity_id}", { path });
      if (status === "held") return { successMessage: t("activities.already_reported") };
    }
    // The request has only the changes: the ids of those who came, and `absent` for those who no longer count.
    const added = this.rows.filter((row) => row.isChecked && !row.came);
    const removed = this.rows.filter((row) => !row.isChecked && row.came);
    const prospects = this.rows.filter((row) => row.isChecked && !row.isMember);
    const guests = this.unnamedGuests + prospects.length;
    const signatures = values.optional("signatures") ? values.number("signatures") : null;
    const saved = await postAttendance({ ...idsOf(added), absent: removed.map((row) => row.id), guests, signatures });
    const reversal = {
      ...idsOf(removed),
      absent: added.map((row) => row.id),
      guests: earlierGuests,
      signatures: earlierSignatures,
    };
    return {
      successMessage: t("activities.reported", { count: saved.members + saved.guests }),
      rowId: id,
      undo: () => (this.isCorrection ? postAttendance(reversal) : voidAttendance(this.activity)),
    };
  }
}

/** @param {Activity} activity */
export function reportAttendance({ id, title, starts_at }) {
  const sheet = createStaticResource(async () => {
    const activity = get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
    return new AttendanceSheet(...(await Promise.all([activity, fetchActivityParticipants(id), fetchRegulars(id)])));
  });
  return openDialog(
    t("activities.who_came"),
    (close) => html`<p class="soft">${title}, ${formatLongDay(starts_at)}</p>
      ${renderResource(sheet, (loaded) => loaded.render(close))}`,
  );
}
