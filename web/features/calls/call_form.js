/**
 * The form for what came of a call: the answer, and for a new member also interests, course offers, a task and a mentor.
 *
 * A `Person` has either a `member` or a `prospect`. A step is one of the two courses that a new member must be offered:
 * "introduction" or "education".
 *
 * Each filled-in part of the form becomes an `Entry`, which is saved by a request of its own and can be removed again.
 * So an attempt to save can fail midway, for example with the task saved and the mentor refused. `SavedEntries` keeps
 * track of that, so that the officer can correct the form and try again.
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Person } from "./cells.js" */
/** @import { Answer, Entry, Step } from "./entries.js" */
import { getAll, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addDays, earliestDay, formatPhone, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { nearestFirst, sessionChoice } from "../courses/words.js";
import { contactName, coursesToOffer } from "./cells.js";
import { COURSE_KIND_BY_STEP, callEntry, interestsEntry, mentorEntry, offerEntry, taskEntry } from "./entries.js";
import { InterestsField } from "./interests.js";
import { MentorField } from "./mentors.js";
import { t } from "./texts/index.js";

const NEW_MEMBER_DAYS = 366;

/**
 * @param {Person} person
 * @returns {Answer[]}
 */
function answersFor({ member }) {
  if (!member) return ["joined", "later", "no_reply", "declined"];
  /** @type {Answer[]} */
  const others = ["later", "no_reply", "wants_to_leave"];
  return member.fee_due_on ? ["will_pay", "reached", ...others] : ["reached", ...others];
}

/** @param {Person["member"]} member */
const isNew = (member) => Boolean(member && earliestDay(member.joined_on) >= addDays(today(), -NEW_MEMBER_DAYS));

/**
 * The part of the form that an entry comes from. "joiningCall" is the call in which a prospect agrees to join.
 * @typedef {"call" | "joiningCall" | "interests" | "task" | "mentor" | Step} Part
 */

/**
 * The entries that one form has saved, over all its attempts.
 *
 * A part is sent with the same id in every attempt. If the server already has that id with the same values, it reports
 * success and saves nothing twice. If the values differ, it refuses the request.
 */
class SavedEntries {
  /** @type {Map<Part, string>} */
  #ids = new Map();
  /** @type {Map<Part, Entry>} */
  #entries = new Map();

  /** @param {Part} part */
  #idOf(part) {
    const id = this.#ids.get(part) ?? newId();
    this.#ids.set(part, id);
    return id;
  }

  /**
   * @param {Part} part
   * @param {Entry} entry
   */
  async add(part, entry) {
    await entry.add(this.#idOf(part));
    this.#entries.set(part, entry);
  }

  /**
   * Removes the entries that an earlier attempt saved, but that the officer has since cleared or edited. For example, the
   * call with the answer "joined" was saved, the server refused the new member, and the officer has now chosen "declined".
   * @param {Map<Part, Entry>} wanted What the form contains now.
   */
  async removeUnwanted(wanted) {
    for (const [part, entry] of this.#entries) {
      const isUnchanged = JSON.stringify(wanted.get(part)?.details) === JSON.stringify(entry.details);
      if (isUnchanged) continue;
      await entry.remove(this.#idOf(part));
      this.#entries.delete(part);
      // The removed record keeps its id on the server, so saving this part again needs a new id.
      this.#ids.delete(part);
    }
  }

  async removeAll() {
    for (const [part, entry] of this.#entries) await entry.remove(this.#idOf(part));
  }
}

export class CallForm {
  /** Empty until the caller chooses. A new member's other entries can be saved without an answer. */
  #answer = "";
  #mentor;
  #interests;
  /** @type {import("../../ui/resource.js").Resource<Training["UpcomingSession"][]> | undefined} */
  #sessions;
  /** The id that a prospect gets as a member. It is the same in every attempt, so that they are registered only once. */
  #newMemberId = newId();
  #saved = new SavedEntries();
  /** Whether an attempt has saved something, but not everything. If the dialog closes then, the officer must be told. */
  isHalfSaved = false;

  /**
   * @param {Person} person
   * @param {string} caller The member id of the officer who calls.
   */
  constructor(person, caller) {
    this.person = person;
    this.caller = caller;
    this.#mentor = new MentorField(person.id);
    this.#interests = new InterestsField(person.member?.interests ?? []);
    this.form = new Form({
      submitLabel: () => t(this.#answer === "joined" ? "calls.register" : "action.save"),
      fields: (fields) => this.#renderFields(fields),
      save: (values) => (this.#answer === "joined" ? this.#register(values) : this.#saveAll(values)),
    });
  }

  undo = () => this.#saved.removeAll();

  /** @param {Fields} fields */
  #renderFields(fields) {
    const onChange = (/** @type {string} */ answer) => {
      this.#answer = answer;
      rerender();
    };
    const isNewMember = isNew(this.person.member);
    const answers = answersFor(this.person).map((value) => ({ value, label: t(`calls.answer.${value}`) }));
    return html`
      ${fields.choices("answer", t("calls.what_happened"), answers, { onChange, isOptional: isNewMember })}
      ${this.#answer === "joined" ? this.#renderJoinFields(fields) : nothing} ${isNewMember ? this.#renderWelcomeFields(fields) : nothing}`;
  }

  /** @param {Fields} fields */
  #renderJoinFields(fields) {
    const { name, phone, email } = this.person.contact ?? {};
    const number = phone && formatPhone(phone);
    return html`
      ${fields.input("name", t("calls.name"), { value: name, maxLength: 200, errorMessage: t("calls.name_invalid") })}
      ${fields.input("phone", t("calls.phone"), { value: number, type: "tel", isOptional: true, errorMessage: t("members.invalid.phone", { example: programme.phones.example }) })}
      ${fields.input("email", t("calls.email"), { value: email, type: "email", isOptional: true, errorMessage: t("form.email") })}
      <p class="ds-alert" data-color="info">${t("calls.register_about")}</p>`;
  }

  /** @param {Fields} fields */
  #renderWelcomeFields(fields) {
    const { member } = this.person;
    const taskOptions = {
      isOptional: true,
      maxLength: 80,
      hint: t("calls.task_hint"),
      errorMessage: t("calls.task_invalid"),
    };
    return html`
      ${this.#interests.render(fields)}
      ${this.#renderOfferFields(fields)}
      ${member?.task ? nothing : fields.input("title", t("calls.task"), taskOptions)}
      ${member?.mentorship ? nothing : this.#mentor.render(fields)}`;
  }

  /**
   * For each course that is still to be offered, a choice of its coming sessions.
   * @param {Fields} fields
   */
  #renderOfferFields(fields) {
    const steps = coursesToOffer(this.person);
    if (!steps.length) return nothing;
    this.#sessions ??= createStaticResource(() =>
      getAll("/training/upcoming-sessions", { query: { unit: this.person.unit } }),
    );
    return renderResource(this.#sessions, (sessions) =>
      steps.map((step) => {
        const label = t("calls.offered", { training: t(`calls.${step}`).toLowerCase() });
        const choices = nearestFirst(sessions, COURSE_KIND_BY_STEP[step]).map(sessionChoice);
        if (!choices.length) return html`<p class="soft">${t(`calls.${step}`)}: ${t("invite.none.course")}</p>`;
        return fields.select(step, label, [{ value: "", label: "–" }, ...choices], { isOptional: true });
      }),
    );
  }

  /**
   * @param {Part} part
   * @param {Entry} entry
   */
  async #saveEntry(part, entry) {
    await this.#saved.add(part, entry);
    this.isHalfSaved = true;
  }

  /**
   * Makes a member of a prospect who has said yes.
   * @param {Values} values
   */
  async #register(values) {
    const { id: prospect_id, unit, prospect } = this.person;
    if (!prospect) return;
    const contact = { name: values.text("name"), phone: values.optional("phone"), email: values.optional("email") };
    const member = { id: this.#newMemberId, unit, joined_on: today(), source: prospect.source, prospect_id };
    // A prospect's calls cannot be changed once they have joined, so the call comes first.
    const call = callEntry(this.person, { called_on: today(), answer: "joined" }, this.caller);
    await this.#saveEntry("joiningCall", call);
    await post("/membership/members", { body: { ...member, ...contact } });
    this.isHalfSaved = false;
    return { successMessage: t("calls.registered", { name: contact.name }), rowId: prospect_id };
  }

  /**
   * Returns an entry for each filled-in part, in the order of saving. The task and the mentor come first, since the
   * server can refuse them, and it is best if it does so before the rest is saved.
   * @param {Values} values
   */
  #entries(values) {
    const { person } = this;
    const day = today();
    const taskTitle = values.text("title");
    const mentor = this.#mentor.chosen;
    /** @type {Map<Part, Entry>} */
    const entries = new Map();
    if (taskTitle) entries.set("task", taskEntry(person, { unit: person.unit, title: taskTitle, started_on: day }));
    if (mentor)
      entries.set("mentor", mentorEntry(person, { unit: mentor.unit, mentor_id: mentor.member_id, started_on: day }));
    const { changes } = this.#interests;
    if (changes.added.length || changes.removed.length) entries.set("interests", interestsEntry(person, changes));
    for (const step of coursesToOffer(person)) {
      const session_id = values.text(step);
      if (session_id) entries.set(step, offerEntry(person, step, { session_id, offered_on: day }));
    }
    const answer = answersFor(person).find((possibleAnswer) => possibleAnswer === this.#answer);
    if (answer) entries.set("call", callEntry(person, { called_on: day, answer }, this.caller));
    return entries;
  }

  /** @param {Values} values */
  async #saveAll(values) {
    const entries = this.#entries(values);
    if (!entries.size) throw new ValidationError({ answer: t("calls.choose_something") });
    await this.#saved.removeUnwanted(entries);
    for (const [part, entry] of entries) await this.#saveEntry(part, entry);
    this.isHalfSaved = false;
    return {
      successMessage: t("calls.saved", { name: contactName(this.person) }),
      rowId: this.person.id,
      undo: this.undo,
    };
  }
}
