/**
 * The dialog that ticks who came, and corrects that afterwards.
 *
 * The service counts prospects among the guests, but the dialog ticks them by name. So an activity with five guests, of
 * whom two are prospects, shows two ticks and 3 in the field for guests.
 */

/** @import { Fields, Values } from "../../parts/fields.js" */
/** @import { Activity } from "../../subjects/activities/activity_form.js" */
import { get, post } from "../../api/client.js";
import { openDialog } from "../../parts/dialog.js";
import { loadStyles, redraw } from "../../parts/drawing.js";
import { Form, noteChange } from "../../parts/form.js";
import { html, nothing, repeat } from "../../parts/html.js";
import { button } from "../../parts/layout.js";
import { loadOnce, part } from "../../parts/loading.js";
import { hasRule } from "../../subjects/activities/details.js";
import { formatLongDay } from "../../texts/formats.js";
import { MemberSearch } from "./member_search.js";
import { postVoid } from "./outcomes.js";
import { idsOf, readParticipants, readRegulars } from "./people.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("activities.css", import.meta.url));

const MAX_GUESTS = 100_000;

/**
 * @typedef {object} Row
 * @property {string} id
 * @property {boolean} isMember False for a prospect.
 * @property {string} name
 * @property {string} about
 * @property {boolean} came What the service has recorded so far.
 * @property {boolean} isTicked What the dialog shows now.
 * @property {boolean} [isRegular] Whether this is a member who usually comes, but has not signed up.
 */

class AttendanceSheet {
  #search = new MemberSearch((member) => this.#add(member));

  /**
   * @param {Campaign["ActivityResponse"]} activity
   * @param {Awaited<ReturnType<typeof readParticipants>>} people
   * @param {Awaited<ReturnType<typeof readRegulars>>} regulars
   */
  constructor(activity, people, regulars) {
    this.activity = activity;
    this.isCorrection = activity.status === "held";
    /** @type {Row[]} */
    this.rows = people.map(({ signup, ...person }) => {
      const status = signup?.status;
      const signupText = status && t(status === "waiting" ? "activities.in_queue" : "activities.has_signed_up");
      const about = [signupText, !person.isMember && t("activities.prospect")].filter(Boolean).join(" · ");
      const isExpected = person.isMember && status === "signed_up";
      return { ...person, about, isTicked: this.isCorrection ? person.came : isExpected };
    });
    for (const regular of regulars.filter(({ id }) => !people.some((person) => person.id === id)))
      this.rows.push({ ...regular, isMember: true, about: "", came: false, isTicked: false, isRegular: true });
    const recorded = idsOf(people.filter((person) => person.came));
    /** How many members came, but have been erased since. They have no row, but still count. */
    this.erasedCount = activity.members - recorded.member_ids.length;
    this.unnamedGuests = Math.max(0, activity.guests - recorded.prospect_ids.length);
    this.form = new Form({ fields: (fields) => this.#fields(fields), save: (values) => this.#save(values) });
  }

  get #count() {
    return this.erasedCount + this.rows.filter((row) => row.isTicked).length + this.unnamedGuests;
  }

  /** @param {() => Promise<unknown>} close */
  view(close) {
    this.form.options.submit = t("activities.save_count", { count: this.#count });
    return html`${this.#search.view()}${this.form.view(close)}`;
  }

  /** @param {{id: string, name: string}} member */
  #add({ id, name }) {
    const row = this.rows.find((candidate) => candidate.id === id);
    if (row) row.isTicked = true;
    else this.rows.unshift({ id, name, isMember: true, about: "", came: false, isTicked: true });
    noteChange();
  }

  /** @param {Row} row */
  #tickBox(row) {
    const toggle = () => {
      row.isTicked = !row.isTicked;
      redraw();
    };
    return html`<li><label><input class="ds-input" type="checkbox" .checked=${row.isTicked} @change=${toggle}>
      <span><b>${row.name}</b><small class="detail">${row.about}</small></span></label></li>`;
  }

  /** @param {Row[]} rows */
  #tickList(rows) {
    const ticks = repeat(
      rows,
      (row) => row.id,
      (row) => this.#tickBox(row),
    );
    return rows.length ? html`<ul class="ticks">${ticks}</ul>` : nothing;
  }

  /** @param {Fields} fields */
  #fields(fields) {
    const onChange = (/** @type {string} */ value) => {
      this.unnamedGuests = Math.max(0, Math.floor(Number(value)));
      redraw();
    };
    /** @type {(label: string, icon: "plus" | "minus", change: number) => unknown} */
    const stepButton = (label, icon, change) => {
      const onClick = () => {
        const input = /** @type {HTMLInputElement} */ (document.getElementById(fields.idOf("guests")));
        input.value = String(Math.max(0, this.unnamedGuests + change));
        onChange(input.value);
        noteChange();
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
      ${this.#tickList(this.rows.filter((row) => !row.isRegular))}
      ${regulars.length ? html`<h3>${t("activities.regulars")}</h3>${this.#tickList(regulars)}` : nothing}
      <div class="stepper">
        ${fields.input("guests", t("activities.guests"), { ...count, value: this.unnamedGuests, onChange })}
        ${stepButton(t("activities.fewer_guests"), "minus", -1)}${stepButton(t("activities.more_guests"), "plus", 1)}
      </div>
      ${hasRule(this.activity.kind, "signatures") ? fields.input("signatures", t("activities.signatures"), signatures) : nothing}`;
  }

  /** @param {Values} values */
  async #save(values) {
    const { id, guests: earlierGuests, signatures: earlierSignatures } = this.activity;
    const path = { activity_id: id };
    /** @param {Campaign["AttendanceRequest"]} body */
    const send = (body) => post("/campaign/activities/{activity_id}/attendance", { path, body });
    if (!this.isCorrection) {
      // Somebody else may have reported since the dialog opened. Our undo would then void their report too.
      const { status } = await get("/campaign/activities/{activity_id}", { path });
      if (status === "held") return { done: t("activities.already_reported") };
    }
    // The request has only the changes: the ids of those who came, and `absent` for those who no longer count.
    const added = this.rows.filter((row) => row.isTicked && !row.came);
    const removed = this.rows.filter((row) => !row.isTicked && row.came);
    const prospects = this.rows.filter((row) => row.isTicked && !row.isMember);
    const guests = this.unnamedGuests + prospects.length;
    const signatures = values.optional("signatures") ? values.number("signatures") : null;
    const saved = await send({ ...idsOf(added), absent: removed.map((row) => row.id), guests, signatures });
    const reversal = {
      ...idsOf(removed),
      absent: added.map((row) => row.id),
      guests: earlierGuests,
      signatures: earlierSignatures,
    };
    return {
      done: t("activities.reported", { count: saved.members + saved.guests }),
      rowId: id,
      undo: () => (this.isCorrection ? send(reversal) : postVoid(this.activity)),
    };
  }
}

/** @param {Activity} activity */
export function reportAttendance({ id, title, starts_at }) {
  const sheet = loadOnce(async () => {
    const activity = get("/campaign/activities/{activity_id}", { path: { activity_id: id } });
    return new AttendanceSheet(...(await Promise.all([activity, readParticipants(id), readRegulars(id)])));
  });
  return openDialog(
    t("activities.who_came"),
    (close) => html`<p class="soft">${title}, ${formatLongDay(starts_at)}</p>
      ${part(sheet, (loaded) => loaded.view(close))}`,
  );
}
