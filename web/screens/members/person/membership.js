/** Moves, ends, corrects and restarts a membership. */

/** @import { Session } from "../../../types.js" */
/** @import { Fields, Values } from "../../../ui/fields.js" */
import { post } from "../../../api/client.js";
import { PARTY } from "../../../api/session.js";
import { fetchUnitsLeftWithoutLeader } from "../../../features/roles/holders.js";
import { earliestDay, formatDay, today } from "../../../texts/formats.js";
import { isInUse } from "../../../texts/programme.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { unitName } from "../../../ui/unit_name.js";
import { pickHome } from "../pick_home.js";
import { t } from "../texts/index.js";
import { askForMove } from "./ask_for_move.js";
import { heldRoleName } from "./cards.js";
import { saveChanges, shownMember } from "./changes.js";
import { personName, renderBanner } from "./layout.js";
import { describeUndo } from "./undos.js";

/** @typedef {Membership["MemberProfile"]} Member */

const REASONS = /** @type {const} */ (["own_request", "unpaid", "death", "exclusion"]);
const SOURCES = /** @type {const} */ (["digital", "recruiter", "conversation", "activity", "union", "import"]);

/** @param {Member} member */
const pathOf = ({ id }) => ({ member_id: id });
/** @param {Member} member */
const currentRoles = ({ held_roles }) => held_roles.filter((heldRole) => !heldRole.ended_on);
/** @param {Values} values */
const reasonIn = (values) => /** @type {(typeof REASONS)[number]} */ (values.text("reason"));
/** @param {Values} values */
const sourceIn = (values) => /** @type {Member["source"]} */ (values.text("source"));

/** @type {(fields: Fields, name: string, label: string, value: string, min?: string) => unknown} */
const dayField = (fields, name, label, value, min) =>
  fields.input(name, label, { type: "date", value, max: today(), ...(min && { min }) });

/** @type {(fields: Fields, value?: Member["reason"]) => unknown} */
function reasonField(fields, value) {
  const choices = REASONS.map((reason) => ({ value: reason, label: t(`members.reason.${reason}`) }));
  return fields.choices("reason", t("person.reason"), choices, { value });
}

/** @type {(fields: Fields, value: Member["source"]) => unknown} */
function sourceField(fields, value) {
  // A stored source is offered even if it is not in use, because saving would otherwise change it.
  const sources = SOURCES.filter((source) => isInUse(source) || source === value);
  const choices = sources.map((source) => ({ value: source, label: t(`person.source.${source}`) }));
  return fields.select("source", t("person.source"), choices, { value });
}

/**
 * @param {Member["held_roles"]} roles
 * @param {boolean} isOwn
 * @param {string[]} leaderless The codes of the units that lose their last leader.
 */
function renderEndingRoles(roles, isOwn, leaderless) {
  if (!roles.length) return nothing;
  const sentences = [
    t("person.ending", { list: roles.map(heldRoleName).join(", ") }),
    leaderless.length && t("person.ending_last_leader"),
    isOwn && t("person.ending_own"),
    t("person.links_end"),
  ];
  return renderBanner("warning", sentences.filter(Boolean).join(" "));
}

/** @type {(member: Member, session: Session) => Promise<unknown>} */
export async function openMoveForm(member, session) {
  const newUnit = await pickHome(t("person.move"), session, member.unit, { code: PARTY, name: t("roles.party") });
  if (!newUnit) return;
  const newUnitAndAbove = [newUnit.code, ...newUnit.ancestors];
  const isWithinReach = newUnitAndAbove.includes(session.unit.code);
  if (!isWithinReach) return askForMove(member, newUnit);
  const shown = shownMember(member);
  // The move ends the member's roles in all other units.
  const endingRoles = () => currentRoles(shown.person).filter(({ unit }) => !newUnitAndAbove.includes(unit));
  const leaderless = await fetchUnitsLeftWithoutLeader(endingRoles());
  /** @param {Membership["TransferRequest"]} body */
  const send = (body) => post("/membership/members/{member_id}/transfer", { path: pathOf(member), body });
  return openFormDialog({
    title: t("person.move_to", { name: personName(member), unit: newUnit.name }),
    submitLabel: t("person.move"),
    fields: (fields) => html`
      ${dayField(fields, "on", t("person.moved_on"), today(), shown.person.moved_on ?? earliestDay(member.joined_on))}
      <p>${t("person.move_mentorships")}</p>
      ${renderEndingRoles(endingRoles(), member.id === session.subject, leaderless)}`,
    save: async (values) => {
      const on = values.text("on");
      const moved = await shown.send((revision) => send({ unit: newUnit.code, on, revision }));
      const undo = async () => {
        const { not_restored } = await send({ unit: shown.person.unit, on, revision: shown.revision });
        return describeUndo(t("action.undone"), not_restored);
      };
      // A move back on the same day is an undo too.
      return { ...(await describeUndo(t("person.moved", { unit: newUnit.name }), moved.not_restored)), undo };
    },
  });
}

/** @type {(member: Member, left_on: string, revision: string) => ReturnType<typeof describeUndo>} */
async function voidDeparture(member, left_on, revision) {
  const options = { path: pathOf(member), body: { left_on, revision } };
  const { not_restored } = await post("/membership/members/{member_id}/leave/void", options);
  return describeUndo(t("person.restored"), not_restored, [member.id]);
}

/** @param {Values} values */
const readDeparture = (values) => ({ left_on: values.text("left_on"), reason: reasonIn(values) });

/**
 * The form has no `change`, because the member is mailed the first version.
 * @param {Member} member
 * @param {Session} session
 */
export async function openDepartureForm(member, session) {
  const shown = shownMember(member);
  const leaderless = await fetchUnitsLeftWithoutLeader(currentRoles(member));
  const dayOptions = {
    type: "date",
    value: today(),
    min: earliestDay(member.joined_on),
    max: today(),
    hint: t("person.left_on_hint"),
  };
  return openFormDialog({
    title: t("person.end_of", { name: personName(member) }),
    submitLabel: t("person.end"),
    fields: (fields) => html`${reasonField(fields)} ${fields.input("left_on", t("person.left_on"), dayOptions)}
      <p>${t("person.end_consequence")}</p>
      ${renderEndingRoles(currentRoles(shown.person), member.id === session.subject, leaderless)}`,
    save: async (values) => {
      const departure = readDeparture(values);
      const ended = await shown.send((revision) =>
        post("/membership/members/{member_id}/leave", { path: pathOf(member), body: { ...departure, revision } }),
      );
      const leftOn = ended.left_on ?? departure.left_on;
      const undo = () => voidDeparture(member, leftOn, shown.revision);
      return { successMessage: t("person.ended", { day: formatDay(leftOn) }), undo };
    },
  });
}

/**
 * Voids a departure that was a mistake, so that the same membership continues.
 * @type {(member: Member, leftOn: string) => unknown}
 */
export function restoreMembership(member, leftOn) {
  const message = t("person.restore_consequence", { name: personName(member), day: formatDay(leftOn) });
  const confirmLabel = t("person.restore");
  const change = () => voidDeparture(member, leftOn, member.revision);
  return confirmAndMutate({ title: confirmLabel, message, confirmLabel, isDestructive: false }, change);
}

/**
 * Starts a new membership for a former member.
 * @type {(member: Member, session: Session, leftOn: string) => unknown}
 */
export function openRejoinForm(member, session, leftOn) {
  const shown = shownMember(member);
  /** @param {Values} values */
  const toBody = (values) => ({
    unit: values.text("unit"),
    joined_on: values.text("joined_on"),
    source: sourceIn(values),
  });
  /** @param {Fields} fields */
  function renderUnitField(fields) {
    const unit = fields.state("unit", member.unit);
    const choose = async () => unit.set((await pickHome(t("person.other_home"), session))?.code ?? unit.value);
    return html`<div class="heading"><b>${unitName(unit.value)}</b>${button(t("person.other_home"), choose)}</div>`;
  }
  return openFormDialog({
    title: t("person.rejoin_of", { name: personName(member) }),
    submitLabel: t("person.rejoin"),
    fields: (fields) => html`
      ${shown.person.reason === "exclusion" ? renderBanner("warning", t("person.was_excluded")) : nothing}
      ${renderUnitField(fields)}
      ${dayField(fields, "joined_on", t("person.joined"), today(), leftOn)} ${sourceField(fields, "recruiter")}
      ${renderBanner("warning", t("person.rejoin_consequence"))}`,
    save: async (values) => {
      await shown.send((revision) =>
        post("/membership/members/{member_id}/rejoin", { path: pathOf(member), body: { ...toBody(values), revision } }),
      );
      return { successMessage: t("person.rejoined") };
    },
  });
}

/** @param {Member} member */
export function openCorrectionForm(member) {
  const shown = shownMember(member);
  /** @param {Values} values */
  const toBody = (values) => ({
    joined_on: values.optional("joined_on"),
    source: sourceIn(values),
    ...(values.text("reason") ? readDeparture(values) : {}),
  });
  return openFormDialog({
    title: t("person.correct"),
    fields: (fields) => {
      const { joined_on, source, left_on, reason } = shown.person;
      return html`
        ${fields.partialDate("joined_on", t("person.joined"), { value: joined_on })} ${sourceField(fields, source)}
        ${left_on && reason ? html`${dayField(fields, "left_on", t("person.left_on"), left_on)} ${reasonField(fields, reason)}` : nothing}`;
    },
    change: (values) =>
      saveChanges(shown, values, toBody, (body) =>
        post("/membership/members/{member_id}/correct", { path: pathOf(member), body }),
      ),
  });
}

/**
 * Records that the party has verified who a member is, after they joined through the public form.
 *
 * @param {Member} member
 */
export function confirmMember(member) {
  const message = t("person.confirm_consequence", { name: personName(member) });
  const confirmLabel = t("person.confirm");
  const change = async () => {
    await post("/membership/members/{member_id}/confirm", { path: { member_id: member.id }, body: {} });
    return { successMessage: t("person.confirmed") };
  };
  return confirmAndMutate({ title: confirmLabel, message, confirmLabel, isDestructive: false }, change);
}
