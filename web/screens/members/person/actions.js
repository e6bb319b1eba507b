/** What a registrar can do with a member. */

/** @import { Session } from "../../../types.js" */
/** @import { Action } from "./layout.js" */
/** @import { Member } from "./membership.js" */
import { post } from "../../../api/client.js";
import { erasePerson, exportPerson } from "../../../features/members/rights.js";
import { formatDay } from "../../../texts/formats.js";
import { confirm } from "../../../ui/dialog.js";
import { confirmAndMutate, navigateWithToast } from "../../../ui/mutation.js";
import { openPicker, personQuery } from "../../../ui/pickers.js";
import { unitName } from "../../../ui/unit_name.js";
import { buildUrl } from "../../../ui/url.js";
import { compareAndMerge } from "../duplicates/compare.js";
import { t } from "../texts/index.js";
import { PERSON_PURPOSES, personName } from "./layout.js";
import { correct, end, move, rejoin } from "./membership.js";

/** @type {(member: Member, session: Session) => Promise<unknown>} */
function pseudonymise(member, session) {
  const change = async () => {
    const made = await post("/membership/members/{member_id}/pseudonymise", {
      path: { member_id: member.id },
      body: {},
    });
    // The new record belongs to the branch, so an association's officer cannot open it, and returns to the list.
    const canOpenNewRecord = session.unit.code !== member.unit || made.unit === member.unit;
    const done = t("person.pseudonymised", { name: made.code_name });
    return navigateWithToast(buildUrl(canOpenNewRecord ? `/members/${made.id}` : "/members"), done);
  };
  const title = t("person.pseudonymise_title", { name: personName(member) });
  const question = { title, message: t("person.pseudonymise_consequence"), confirmLabel: t("person.pseudonymise_now") };
  return confirmAndMutate(question, change);
}

/** @param {Member} member */
async function merge(member) {
  const other = await openPicker({
    title: t("person.merge"),
    label: t("picker.person"),
    search: async (text) => {
      const body = personQuery(text);
      const isUnsearchable = !body;
      if (isUnsearchable) return null;
      const { items: members } = await post("/membership/members/search", { body, purpose: PERSON_PURPOSES.merge });
      return members.filter(({ id }) => id !== member.id);
    },
    name: ({ contact }) => contact.name,
    description: ({ contact, unit }) => [unitName(unit), contact.phone ?? contact.email].filter(Boolean).join(", "),
  });
  if (other) await compareAndMerge(member.id, other.id);
}

/** @param {Member} member */
export function voidMerge({ id }) {
  const confirmLabel = t("person.unmerge");
  const change = async () => {
    await post("/membership/members/{member_id}/merge/void", { path: { member_id: id }, body: {} });
    return { successMessage: t("action.undone") };
  };
  const question = {
    title: confirmLabel,
    message: t("person.unmerge_consequence"),
    confirmLabel,
    isDestructive: false,
  };
  return confirmAndMutate(question, change);
}

/** @param {Member} member */
async function endBeforeErasing(member) {
  const question = { title: t("person.erase"), message: t("person.end_first"), confirmLabel: t("person.end") };
  if (await confirm({ ...question, isDestructive: false })) await end(member);
}

/** @type {(name: "move" | "end" | "rejoin" | "correct" | "pseudonymise" | "merge" | "export" | "erase", run: () => unknown) => Action} */
const action = (name, run) => ({
  label: t(`person.${name}`),
  about: t(`person.about.${name}`),
  run,
  isDestructive: ["end", "pseudonymise", "erase"].includes(name),
});

/**
 * Export and erasure, for members and prospects.
 * @param {{kind: "member" | "prospect", id: string, name: string}} person
 * @param {Session} session
 * @param {() => unknown} [instead] What "erase" does while the person cannot be erased.
 */
export function rightsActions(person, { scopes }, instead) {
  const erase = async () => {
    const erasure = await erasePerson(person);
    if (!erasure) return;
    const done = erasure.day ? t("person.erasure_waits", { day: formatDay(erasure.day) }) : t("person.erased");
    await navigateWithToast(buildUrl("/members"), done);
  };
  return [
    ...(scopes.includes("membership:personal") ? [action("export", () => exportPerson(person))] : []),
    ...(scopes.includes("membership:erase") ? [action("erase", instead ?? erase)] : []),
  ];
}

/** @type {(member: Member, session: Session) => Action[]} */
export function memberActions(member, session) {
  if (!session.scopes.includes("membership:write")) return [];
  const { id, left_on: leftOn } = member;
  const actions = [];
  if (!leftOn)
    actions.push(
      action("move", () => move(member, session)),
      action("end", () => end(member)),
    );
  else if (member.reason !== "death" && !member.has_code_name)
    actions.push(action("rejoin", () => rejoin(member, session, leftOn)));
  if (member.has_code_name) return actions;
  actions.push(action("correct", () => correct(member)));
  actions.push(action("merge", () => merge(member)));
  if (!leftOn) actions.push(action("pseudonymise", () => pseudonymise(member, session)));
  // Only a former member can be erased.
  const insteadOfErasing = leftOn ? undefined : () => endBeforeErasing(member);
  return [...actions, ...rightsActions({ kind: "member", id, name: personName(member) }, session, insteadOfErasing)];
}
