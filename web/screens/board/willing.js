/** Members who have said that they want a task, or will stand for election. */

/** @import { Column } from "../../ui/table.js" */
/** @import { Values } from "../../ui/fields.js" */
/** @import { Name } from "../../features/roles/cells.js" */
/** @import { NamedUnit } from "../../features/roles/holders.js" */
import { get, patch } from "../../api/client.js";
import {
  displayName,
  fetchVocabularyChoices,
  labelsOf,
  renderDayCell,
  renderPersonLink,
  withUnit,
} from "../../features/roles/cells.js";
import { instantOf, today } from "../../texts/formats.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { button } from "../../ui/layout.js";
import { createResource, createStaticResource, renderResource } from "../../ui/resource.js";
import { chooseMember } from "./held_roles.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["WillingMember"]} WillingMember */
/** @typedef {"tasks" | "offices"} Wish */

const WISHES = /** @type {const} */ (["tasks", "offices"]);

/**
 * @param {NamedUnit} unit
 * @param {(member: WillingMember) => unknown} [renderExtraButton]
 * @returns {Column<WillingMember>[]}
 */
export function createWillingColumns(unit, renderExtraButton) {
  const interests = createResource(() => fetchVocabularyChoices("interest"));
  const competences = createResource(() => fetchVocabularyChoices("competence"));
  /** @param {WillingMember} member */
  const renderChange = (member) =>
    button(t("tasks.change"), () => openWishes(member, member.name), {
      variant: "tertiary",
      ariaContext: displayName(member.name),
    });
  return [
    {
      label: t("roles.who"),
      cell: (member) => withUnit(renderPersonLink(member.member_id, member.name), member.unit, unit),
    },
    { label: t("tasks.interests"), cell: (member) => labelsOf(member.interests, interests.value) },
    { label: t("tasks.competences"), cell: (member) => labelsOf(member.competences, competences.value) },
    { label: t("tasks.holds"), cell: ({ held_roles: count }) => (count ? t("tasks.held", { count }) : null) },
    { label: t("tasks.agreed_on"), cell: (member) => renderDayCell(member.consent_at) },
    { cell: (member) => [renderExtraButton?.(member), renderChange(member)] },
  ];
}

/**
 * @param {NamedUnit} unit
 * @param {Wish} wish
 * @param {string} purpose
 */
export async function addWilling(unit, wish, purpose) {
  const member = await chooseMember(t(`tasks.add.${wish}`), unit, purpose);
  if (member) await openWishes({ member_id: member.id, unit: member.unit }, member.contact.name, wish);
}

/** @param {Values} values */
const wishesOf = (values) => ({
  tasks: values.all("wishes").includes("tasks"),
  offices: values.all("wishes").includes("offices"),
});

/**
 * @param {{member_id: string, unit: string}} member
 * @param {Name} name
 * @param {Wish} [added] A wish that is checked in advance, besides those that are stored.
 */
function openWishes({ member_id, unit }, name, added) {
  // The register refuses a consent from the future, and the browser's clock can be fast, so we send the start of today.
  const consent_at = instantOf(today());
  const stored = createStaticResource(async () => {
    const [member] = (await get("/membership/willing-members", { query: { unit, member_id } })).items;
    return {
      tasks: member?.tasks ?? false,
      offices: member?.offices ?? false,
      consent_at: member?.consent_at ?? consent_at,
    };
  });
  /** @param {Membership["WillingnessPatch"]} body */
  const store = (body) => patch("/membership/members/{member_id}/willingness", { path: { member_id }, body });
  const choices = WISHES.map((value) => ({ value, label: t(`tasks.wish.${value}`) }));
  return openFormDialog({
    title: displayName(name),
    fields: (f) =>
      renderResource(stored, (before) => {
        const values = WISHES.filter((wish) => before[wish] || wish === added);
        return f.choices("wishes", t("tasks.wishes"), choices, { values, hint: t("tasks.wishes_hint") });
      }),
    change: async (values) => {
      const before = stored.value;
      if (!before) throw new ValidationError({ wishes: t("error.not_saved") });
      const { changes, earlier } = values.diff(wishesOf);
      // The wish that is checked in advance is a change too, although the user has not touched it.
      if (added) {
        changes[added] = wishesOf(values)[added];
        earlier[added] = before[added];
      }
      if (!Object.keys(changes).length) return undefined;
      await store({ ...changes, consent_at });
      const undo = () => store({ ...earlier, consent_at: before.consent_at });
      return { successMessage: t("tasks.wishes_saved", { name: displayName(name) }), undo };
    },
  });
}
