/**
 * The form for what came of a call: the answer, and for a new member also interests, course offers, a task and a mentor.
 *
 * A `Person` has either a `member` or a `prospect`. A step is one of the two courses that a new member must be offered:
 * "introduction" or "education".
 */

/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { MutationResult } from "../../ui/mutation.js" */
/** @import { Person } from "./cells.js" */
/** @import { Answer } from "./notes.js" */
import { getAll, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { addDays, earliestDay, today } from "../../texts/formats.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { withFinalNotice } from "../../ui/submission.js";
import { nearestFirst, sessionChoice } from "../courses/words.js";
import { readContactFields, renderContactFields } from "../members/contact_fields.js";
import { contactName, coursesToOffer } from "./cells.js";
import { interestsField } from "./interests.js";
import { saveMemberCall } from "./member_call.js";
import { MentorField } from "./mentors.js";
import { COURSE_KIND_BY_STEP, recordAsk, toAsk, voidAsk } from "./notes.js";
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

/** @param {Values} values */
const isJoining = (values) => values.text("answer") === "joined";

/**
 * Returns the function that renders, for each course that is still to be offered, a choice of its coming sessions.
 * @param {Person} person
 * @returns {(fields: Fields) => unknown}
 */
function createOfferFields(person) {
  const steps = coursesToOffer(person);
  if (!steps.length) return () => nothing;
  const upcoming = createStaticResource(() => getAll("/training/upcoming-sessions", { query: { unit: person.unit } }));
  return (fields) =>
    renderResource(upcoming, (sessions) =>
      steps.map((step) => {
        const label = t("calls.offered", { training: t(`calls.${step}`).toLowerCase() });
        const choices = nearestFirst(sessions, COURSE_KIND_BY_STEP[step]).map(sessionChoice);
        if (!choices.length) return html`<p class="soft">${t(`calls.${step}`)}: ${t("invite.none.course")}</p>`;
        return fields.select(step, label, [{ value: "", label: "–" }, ...choices], { isOptional: true });
      }),
    );
}

/**
 * Returns the function that renders the fields that only a new member gets.
 * @param {Person} person
 * @returns {(fields: Fields) => unknown}
 */
function createWelcomeFields(person) {
  const { member } = person;
  const renderOfferFields = createOfferFields(person);
  const mentor = new MentorField(person.id);
  const taskOptions = {
    ...limits.NotedTask.title,
    isOptional: true,
    hint: t("calls.task_hint"),
    apiNames: ["task.title"],
  };
  return (fields) => html`
    ${interestsField(fields, member?.interests ?? [], { apiNames: ["added_interests"] })} ${renderOfferFields(fields)}
    ${member?.task ? nothing : fields.input("title", t("calls.task"), taskOptions)}
    ${member?.mentorship ? nothing : mentor.render(fields)}`;
}

/** @type {(fields: Fields, person: Person) => unknown} */
const renderJoinFields = (fields, { contact }) =>
  html`${renderContactFields(fields, contact ?? {})}<p class="ds-alert" data-color="info">${t("calls.register_about")}</p>`;

/**
 * Records the call, and makes a member of a prospect who has said yes.
 * @param {Person} person
 * @param {string} callerId
 * @param {Values} values
 * @param {MutationResult} [first] The result of the form's attempt that is stored, if any.
 * @returns {Promise<MutationResult>}
 */
async function saveProspectCall(person, callerId, values, first) {
  /** @type {{askId: string | null, hasJoined: boolean}} */
  const stored = first?.stored ?? { askId: null, hasJoined: false };
  if (stored.hasJoined) return withFinalNotice(first);
  const askId = values.idFor(`ask after ${stored.askId}`);
  const ask = { ...toAsk(askId, today(), values.text("answer"), callerId), replaces: stored.askId };
  const rowId = person.id;
  if (isJoining(values)) {
    const body = { id: values.id, prospect_id: person.id, ask, ...readContactFields(values) };
    await post("/membership/members/after-call", { body });
    Object.assign(stored, { askId, hasJoined: true });
    // Joining cannot be undone, and it has voided the answer that the first attempt's undo is for.
    delete first?.undo;
    return { successMessage: t("calls.registered", { name: body.name }), rowId, stored };
  }
  await recordAsk(person, ask);
  stored.askId = askId;
  const undo = () => voidAsk(stored.askId ?? askId);
  return { successMessage: t("calls.saved", { name: contactName(person) }), rowId, undo, stored };
}

/**
 * @param {Person} person
 * @param {string} callerId The member id of the officer who calls.
 */
export function createCallForm(person, callerId) {
  // A new member's other notes can be saved without an answer.
  const isOptional = isNew(person.member);
  const renderWelcomeFields = isOptional ? createWelcomeFields(person) : () => nothing;
  const answers = answersFor(person).map((value) => ({ value, label: t(`calls.answer.${value}`) }));
  /** @type {import("../../ui/submission.js").Change} */
  const save = (values, first) =>
    person.prospect ? saveProspectCall(person, callerId, values, first) : saveMemberCall(person, values, first);
  /** @type {Form} */
  const form = new Form({
    submitLabel: () => t(isJoining(form.values) ? "calls.register" : "action.save"),
    limits: limits.JoinAfterCallRequest,
    fields: (fields) => html`
      ${fields.choices("answer", t("calls.what_happened"), answers, { isOptional, apiNames: ["call.answer"] })}
      ${isJoining(fields.values) ? renderJoinFields(fields, person) : nothing} ${renderWelcomeFields(fields)}`,
    save,
    change: save,
  });
  return form;
}
