/** The monthly routine with the fee system: its file comes in, and what it lacks goes out. */

/** @import { Unit } from "../../../types.js" */
import { download, post } from "../../../api/client.js";
import { today } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";

const REASONS = /** @type {const} */ (["unpaid", "own_request", "death", "exclusion"]);

/**
 * @param {Unit} unit
 * @param {number} count
 * @param {boolean} hasDetails
 */
function downloadChanges(unit, count, hasDetails) {
  const question = {
    title: t("members.export_ask", { count }),
    message: t(hasDetails ? "fees.system.has_details" : "fees.system.has_names"),
    confirmLabel: t("fees.system.download"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    const options = { query: { unit: unit.code }, purpose: storedText("purpose.fee_system") };
    await download("/membership/fee-system/changes.xlsx", options, `${t("fees.system.file")}-${today()}.xlsx`);
    return { successMessage: t("fees.system.downloaded") };
  });
}

/**
 * @param {Unit} unit
 * @param {number | undefined} count How many members the download has.
 * @param {boolean} hasDetails Whether the user may export contact details.
 */
export const renderFeeSystemButtons = (unit, count, hasDetails) => [
  count ? button(t("fees.system.download"), () => downloadChanges(unit, count, hasDetails)) : null,
];

/**
 * Ends the memberships one by one. If the service refuses one, such as a role holder's, the rest are still ended.
 * Throws the first refusal only if no membership was ended.
 * @param {{id: string, name: string}[]} members
 * @param {Membership["DepartureRequest"]} body
 */
async function endAll(members, body) {
  /** @type {string[]} */
  const ended = [];
  const refused = [];
  for (const { id, name } of members) {
    try {
      await post("/membership/members/{member_id}/leave", { path: { member_id: id }, body });
      ended.push(id);
    } catch (error) {
      refused.push({ name, error });
    }
  }
  if (refused[0] && !ended.length) throw refused[0].error;
  const undo = async () => {
    for (const member_id of ended)
      await post("/membership/members/{member_id}/leave/void", {
        path: { member_id },
        body: { left_on: body.left_on },
      });
  };
  const names = refused.map(({ name }) => name).join(", ");
  const rest = names ? t("fees.end.refused", { names }) : "";
  return { successMessage: `${t("fees.end.done", { count: ended.length })} ${rest}`.trim(), undo };
}

/**
 * Asks why, and then ends the memberships of the checked members.
 * @param {{id: string, name: string}[]} members
 * @param {Set<string>} selected
 */
export function endMemberships(members, selected) {
  const reasons = REASONS.map((value) => ({ value, label: t(`members.reason.${value}`) }));
  const count = members.length;
  return openFormDialog({
    title: t("fees.end.ask", { count }),
    submitLabel: t("fees.end.submit", { count }),
    fields: (fields) => html`<p>${t("fees.end.about")}</p>
      ${fields.choices("reason", t("person.reason"), reasons, { value: "unpaid" })}`,
    save: async (values) => {
      const reason = REASONS.find((knownReason) => knownReason === values.text("reason")) ?? "unpaid";
      const outcome = await endAll(members, { left_on: today(), reason });
      selected.clear();
      return outcome;
    },
  });
}
