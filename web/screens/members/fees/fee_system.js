/**
 * Two actions on the fees screen, with which an officer keeps the member register in step with the fee system. The fee
 * system is the party's external billing system, and it has its own list of members. The two exchange spreadsheets.
 *
 * 1. Download a spreadsheet of the new members and changed details that the fee system does not have yet.
 * 2. End several memberships at once. This is for members who were missing from the fee system's latest imported list,
 *    and so have probably left. The screen lists them with checkboxes.
 */

/** @import { Unit } from "../../../types.js" */
import { download, post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { today } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { describeUndo } from "../person/undos.js";
import { t } from "../texts/index.js";

/** @typedef {{id: string, name: string}} Member */

const DEPARTURE_REASONS = /** @type {const} */ (["unpaid", "own_request", "death", "exclusion"]);

/**
 * Asks for a confirmation, because the spreadsheet has personal data, and then downloads it.
 *
 * @param {Unit} unit
 * @param {number} count
 * @param {boolean} mayExportContactDetails
 */
function downloadChanges(unit, count, mayExportContactDetails) {
  const question = {
    title: t("members.export_ask", { count }),
    message: t(mayExportContactDetails ? "fees.system.has_details" : "fees.system.has_names"),
    confirmLabel: t("fees.system.download"),
    isDestructive: false,
  };
  return confirmAndMutate(question, async () => {
    const purpose = storedText("purpose.fee_system"); // Members see this in the log of who has read their details.
    const fileName = `${t("fees.system.file")}-${today()}.xlsx`;
    await download("/membership/fee-system/changes.xlsx", { query: { unit: unit.code }, purpose }, fileName);
    return { successMessage: t("fees.system.downloaded") };
  });
}

/**
 * Returns null if there is nothing to download.
 *
 * @param {Unit} unit The part of the party whose members are on screen.
 * @param {number | undefined} count How many members the spreadsheet would have. Undefined while that is loading.
 * @param {boolean} mayExportContactDetails Without this permission, the server leaves contact details out.
 */
export function renderDownloadChangesButton(unit, count, mayExportContactDetails) {
  if (!count) return null;
  return button(t("fees.system.download"), () => downloadChanges(unit, count, mayExportContactDetails));
}

/**
 * Ends the memberships, and returns the toast's message and undo. If the server passes over one, for example because that
 * member holds an office, it still ends the others.
 *
 * @param {Member[]} members
 * @param {Membership["DeparturesRequest"]["reason"]} reason
 */
async function endMemberships(members, reason) {
  const left_on = today();
  const body = { id: newId(), member_ids: members.map(({ id }) => id), left_on, reason };
  const { ended_ids, already_ended_ids } = await post("/membership/departures", { body });
  /** @param {(id: string) => boolean} isNamed */
  const namesOf = (isNamed) => members.flatMap(({ id, name }) => (isNamed(id) ? name : [])).join(", ");
  const endedBefore = namesOf((id) => already_ended_ids.includes(id));
  const refused = namesOf((id) => !ended_ids.includes(id) && !already_ended_ids.includes(id));
  const sentences = [
    ended_ids.length ? t("fees.end.done", { count: ended_ids.length }) : "",
    endedBefore && t("fees.end.before", { names: endedBefore }),
    refused && t("fees.end.refused", { names: refused }),
  ];
  const successMessage = sentences.filter(Boolean).join(" ");
  if (!ended_ids.length) return { successMessage };
  const undo = async () => {
    const { not_restored } = await post("/membership/departures/void", { body: { member_ids: ended_ids, left_on } });
    return describeUndo(t("action.undone"), not_restored, ended_ids);
  };
  return { successMessage, undo };
}

/**
 * Asks for the reason, and then ends the memberships as of today.
 *
 * @param {Member[]} members The members whose checkboxes are checked.
 * @param {() => void} clearCheckboxes Called once memberships have ended.
 */
export function openEndMembershipsForm(members, clearCheckboxes) {
  const choices = DEPARTURE_REASONS.map((reason) => ({ value: reason, label: t(`members.reason.${reason}`) }));
  const count = members.length;
  return openFormDialog({
    title: t("fees.end.ask", { count }),
    submitLabel: t("fees.end.submit", { count }),
    fields: (fields) => html`<p>${t("fees.end.about")}</p>
      ${fields.choices("reason", t("person.reason"), choices, { value: "unpaid" })}`,
    save: async (values) => {
      const reason = DEPARTURE_REASONS.find((knownReason) => knownReason === values.text("reason")) ?? "unpaid";
      const result = await endMemberships(members, reason);
      clearCheckboxes();
      return result;
    },
  });
}
