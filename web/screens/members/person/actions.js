/**
 * The actions in the menu on a person's page. They are for the registrar, the officer who maintains the member register.
 * The person is a member, a former member (`left_on` is set), or a prospect, who is thinking of joining.
 *
 * A member belongs to a `unit`, which is a local branch of the party, or an association or club inside a branch.
 * An officer's `session` has a unit too, and they can open only the members in that unit and below it.
 *
 * A member whose identity is protected, for example because of threats, can be pseudonymised. That erases their record,
 * and creates a new one in their branch with only a code name (`has_code_name`), so that they are still counted.
 */

/** @import { Session } from "../../../types.js" */
/** @import { Action } from "./layout.js" */
/** @import { Member } from "./membership.js" */
import { post } from "../../../api/client.js";
import { randomId } from "../../../api/requests.js";
import { exportPerson } from "../../../features/members/rights.js";
import { formatDay } from "../../../texts/formats.js";
import { confirm } from "../../../ui/dialog.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { openPicker, searchRegister } from "../../../ui/pickers.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { compareAndMerge } from "../duplicates/compare.js";
import { t } from "../texts/index.js";
import { PERSON_PURPOSES, personName } from "./layout.js";
import { openCorrectionForm, openDepartureForm, openMoveForm, openRejoinForm } from "./membership.js";
import { voidMerge } from "./undos.js";

/** @typedef {"move" | "end" | "rejoin" | "correct" | "pseudonymise" | "merge" | "export" | "erase"} ActionName */

/**
 * @param {ActionName} name
 * @param {() => unknown} run
 * @returns {Action}
 */
const buildAction = (name, run) => ({
  label: t(`person.${name}`),
  description: t(`person.about.${name}`),
  run,
  isDestructive: ["end", "pseudonymise", "erase"].includes(name),
});

/**
 * Pseudonymises the member after a confirmation, and leaves their page, which no longer exists.
 *
 * @param {Member} member
 * @param {Session} session
 */
function pseudonymise(member, session) {
  const question = {
    title: t("person.pseudonymise_title", { name: personName(member) }),
    message: t("person.pseudonymise_consequence"),
    confirmLabel: t("person.pseudonymise_now"),
  };
  return confirmAndMutate(question, async () => {
    const newRecord = await post("/membership/members/{member_id}/pseudonymise", {
      path: { member_id: member.id },
      body: { id: randomId() },
    });
    // An officer of an association or club cannot open a record in the branch above it, and so returns to the list.
    const hasMovedUpToBranch = newRecord.unit !== member.unit;
    const isOutOfReach = hasMovedUpToBranch && session.unit.code === member.unit;
    const nextPage = isOutOfReach ? "/members" : `/members/${newRecord.id}`;
    return { successMessage: t("person.pseudonymised", { name: newRecord.code_name }), goTo: buildUrl(nextPage) };
  });
}

/**
 * Lets the registrar search for a second record of the same person, and then compare and merge the two.
 *
 * @param {Member} member
 */
async function pickDuplicateAndMerge(member) {
  const duplicate = await openPicker({
    title: t("person.merge"),
    label: t("picker.person"),
    search: async (text) => {
      const purpose = PERSON_PURPOSES.merge; // Members see this in the log of who has read their details.
      const hits = await searchRegister(text, { purpose });
      return hits?.filter(({ id }) => id !== member.id) ?? null;
    },
    name: ({ contact }) => contact.name,
    description: ({ contact, unit }) => [unitName(unit), contact.phone ?? contact.email].filter(Boolean).join(", "),
  });
  if (duplicate) await compareAndMerge(member.id, duplicate.id);
}

/**
 * Undoes a merge after a confirmation.
 *
 * @param {string} id The record that was merged away.
 * @param {string} intoId
 */
export function unmerge(id, intoId) {
  const question = {
    title: t("person.unmerge"),
    message: t("person.unmerge_consequence"),
    confirmLabel: t("person.unmerge"),
    isDestructive: false,
  };
  return confirmAndMutate(question, () => voidMerge(id, intoId, true));
}

/**
 * Explains that a current member cannot be erased, and offers to end the membership first.
 *
 * @param {Member} member
 * @param {Session} session
 */
async function offerToEndMembership(member, session) {
  const question = {
    title: t("person.erase"),
    message: t("person.end_first"),
    confirmLabel: t("person.end"),
    isDestructive: false,
  };
  if (await confirm(question)) await openDepartureForm(member, session);
}

/** @typedef {{kind: "member" | "prospect", id: string, name: string}} Person */

/**
 * Erases a former member or a prospect after a confirmation, and returns to the list of members.
 *
 * @param {Person} person
 */
function eraseAndLeavePage({ kind, id, name }) {
  const question = {
    title: t("rights.erase_title", { name }),
    message: t(`rights.erase_about.${kind}`),
    confirmLabel: t("rights.erase"),
  };
  const erased = { successMessage: t("person.erased"), goTo: buildUrl("/members") };
  return confirmAndMutate(question, async () => {
    if (kind === "prospect") {
      await post("/membership/prospects/{prospect_id}/erase", { path: { prospect_id: id }, body: {} });
      return erased;
    }
    const { erases_on } = await post("/membership/members/{member_id}/erase", { path: { member_id: id }, body: {} });
    // For 14 days after a departure was recorded, the server only schedules the erasure, in case the departure was false.
    return erases_on ? { ...erased, successMessage: t("person.erasure_waits", { day: formatDay(erases_on) }) } : erased;
  });
}

/**
 * Returns the actions for a person's data protection rights: to get a copy of their data, and to be erased.
 *
 * @param {Person} person
 * @param {Session} session
 * @param {() => unknown} onErase What the action "Erase" does.
 */
export function exportAndEraseActions(person, { scopes }, onErase = () => eraseAndLeavePage(person)) {
  const actions = [];
  if (scopes.includes("membership:personal")) actions.push(buildAction("export", () => exportPerson(person)));
  if (scopes.includes("membership:erase")) actions.push(buildAction("erase", onErase));
  return actions;
}

/**
 * @param {Member} member
 * @param {Session} session
 */
function currentMemberActions(member, session) {
  const actions = [
    buildAction("move", () => openMoveForm(member, session)),
    buildAction("end", () => openDepartureForm(member, session)),
  ];
  // The other actions concern the person's details, and a record with a code name has none.
  if (member.has_code_name) return actions;
  /** @type {Person} */
  const person = { kind: "member", id: member.id, name: personName(member) };
  return [
    ...actions,
    buildAction("correct", () => openCorrectionForm(member)),
    buildAction("merge", () => pickDuplicateAndMerge(member)),
    buildAction("pseudonymise", () => pseudonymise(member, session)),
    ...exportAndEraseActions(person, session, () => offerToEndMembership(member, session)),
  ];
}

/**
 * @param {Member} member
 * @param {Session} session
 * @param {string} leftOn
 */
function formerMemberActions(member, session, leftOn) {
  if (member.has_code_name) return [];
  const actions = [];
  if (member.reason !== "death") actions.push(buildAction("rejoin", () => openRejoinForm(member, session, leftOn)));
  /** @type {Person} */
  const person = { kind: "member", id: member.id, name: personName(member) };
  return [
    ...actions,
    buildAction("correct", () => openCorrectionForm(member)),
    buildAction("merge", () => pickDuplicateAndMerge(member)),
    ...exportAndEraseActions(person, session),
  ];
}

/**
 * @param {Member} member
 * @param {Session} session
 * @returns {Action[]}
 */
export function memberActions(member, session) {
  const isRegistrar = session.scopes.includes("membership:write");
  if (!isRegistrar) return [];
  if (member.left_on) return formerMemberActions(member, session, member.left_on);
  return currentMemberActions(member, session);
}
