/** What an officer can do about one member's fee: record a payment, exempt the member, or reinstate an ended membership. */

import { get, post, put } from "../../../api/client.js";
import { addDays, earliestDay, formatDay, today } from "../../../texts/formats.js";
import { storedText } from "../../../texts/stored/index.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { pickByName } from "../../../ui/pickers.js";
import { withFinalNotice } from "../../../ui/submission.js";
import { Shown } from "../person/changes.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["ListedFee"]} Fee */

/** Members see this in the log of who has read their details. */
export const FEES_PURPOSE = storedText("purpose.fees");
const NOVEMBER_AND_DECEMBER_DAYS = 61;
/** The server refuses a later day, as a typing error. */
const LAST_PAYABLE_DAY = `${Number(today().slice(0, 4)) + 10}-12-31`;

/**
 * The day until which a row's button records a payment. The officer can change it in `renderPaidUntilField`, above the table.
 * It starts as the end of this year, or of the next in November and December, when payments are usually for that.
 */
let chosenPaidUntil = `${addDays(today(), NOVEMBER_AND_DECEMBER_DAYS).slice(0, 4)}-12-31`;
/** Whether the field holds a whole day, from today until `LAST_PAYABLE_DAY`. */
let isChosenDayValid = true;

/** @type {(unit: string, member_id: string) => Promise<Fee | undefined>} */
const fetchFee = async (unit, member_id) =>
  (await get("/membership/fees", { query: { unit, member_id }, purpose: FEES_PURPOSE })).items[0];

/** @param {Fee} member */
const shownFee = (member) => new Shown(member, () => fetchFee(member.unit, member.id));

/**
 * A payment does not reinstate a membership that was ended as unpaid, so the toast then has a button for that.
 * @param {Shown<Fee>} shown
 * @param {string | null} day The last day that is paid for, or null to remove the payment.
 */
async function savePayment(shown, day) {
  const member = shown.person;
  const { id, name, paid_until: before } = member;
  /**
   * The server moves `paid_until` backwards, as a correction or an undo does, only if it gets the `revision`.
   * @param {Membership["FeeRequest"]} body
   */
  const set = (body) =>
    put("/membership/members/{member_id}/fee", { path: { member_id: id }, body, purpose: FEES_PURPOSE });
  const saved = await shown.send((revision) => set({ paid_until: day, revision }));
  const successMessage = saved.paid_until
    ? t("fees.recorded", { name, day: formatDay(saved.paid_until) })
    : t("fees.removed", { name });
  const undo = () => set({ paid_until: before, revision: saved.revision });
  if (!saved.awaits_reinstatement) return { successMessage, undo, rowId: id };
  const reinstateButton = button(t("fees.reinstate"), () => runMutation(() => reinstate(member)), {
    variant: "primary",
  });
  return { successMessage: t("fees.awaits", { name }), next: reinstateButton, undo, rowId: id };
}

/**
 * @param {Fee} member
 * @param {boolean} isExempt
 */
async function saveExemption({ id, name, is_fee_exempt: wasExempt }, isExempt) {
  /** @param {boolean} is_fee_exempt */
  const set = (is_fee_exempt) =>
    put("/membership/members/{member_id}/fee-exemption", { path: { member_id: id }, body: { is_fee_exempt } });
  await set(isExempt);
  const successMessage = t(isExempt ? "fees.exempted" : "fees.exemption_ended", { name });
  return { successMessage, undo: () => set(wasExempt), rowId: id };
}

/** @param {Fee} member */
export async function reinstate({ id, name }) {
  await post("/membership/members/{member_id}/reinstate", { path: { member_id: id }, body: {} });
  return { successMessage: t("fees.reinstated", { name }), rowId: id };
}

/**
 * @param {Fee} member
 * @param {string | null} suggestedDay
 */
export function openFeeForm(member, suggestedDay) {
  const shown = shownFee(member);
  const field = {
    type: "date",
    value: suggestedDay,
    min: earliestDay(member.joined_on),
    max: LAST_PAYABLE_DAY,
    // Emptying the field removes the payment. A field that opens empty must not do that.
    isOptional: Boolean(member.paid_until && suggestedDay),
    errorMessage: t("person.paid_invalid"),
  };
  const wasExempt = member.is_fee_exempt;
  const canExempt = member.status !== "left";
  /**
   * The form saves either a payment or an exemption, so that granting or ending an exemption never records the suggested day.
   * @param {import("../../../ui/fields.js").Values} values
   */
  const isAboutExemption = (values) => canExempt && (wasExempt || values.isChecked("is_fee_exempt"));
  const note = member.is_confirmed ? nothing : html`<p class="ds-alert" data-color="info">${t("fees.confirms")}</p>`;
  return openFormDialog({
    title: member.name,
    fields: (f) => html`
      <p>${shown.person.paid_until ? t("fees.now", { day: formatDay(shown.person.paid_until) }) : t("fees.now_unknown")}</p>
      ${isAboutExemption(f.values) ? nothing : html`${f.input("paid_until", t("person.paid_until"), field)}${note}`}
      ${canExempt ? f.checkbox("is_fee_exempt", t("fees.exempt"), { value: wasExempt }) : nothing}`,
    change: async (values, first) => {
      const kind = isAboutExemption(values) ? "exemption" : "payment";
      if (first && first.stored !== kind) return withFinalNotice(first);
      const result =
        kind === "exemption"
          ? await saveExemption(member, values.isChecked("is_fee_exempt"))
          : await savePayment(shown, values.optional("paid_until"));
      return { ...result, stored: kind };
    },
  });
}

/**
 * Records a payment with one tap, except where the form is needed. The form says that a payment confirms an
 * unconfirmed member, and lets the officer check a day in the past, or correct a mistyped year.
 * @param {Fee} member
 */
export function recordPayment(member) {
  const needsForm = !member.is_confirmed || !isChosenDayValid;
  if (needsForm) return openFeeForm(member, chosenPaidUntil);
  return runMutation(() => savePayment(shownFee(member), chosenPaidUntil));
}

/** @param {string} unit */
export async function findAndOpenFee(unit) {
  const hit = await pickByName(t("fees.find"), { unit, purpose: FEES_PURPOSE });
  if (!hit) return;
  await runMutation(async () => {
    const member = await fetchFee(unit, hit.id);
    if (!member) return { successMessage: t("fees.not_listed"), isIncomplete: true };
    const laterDay = chosenPaidUntil > (member.paid_until ?? "") ? chosenPaidUntil : member.paid_until;
    openFeeForm(member, laterDay);
    return undefined;
  });
}

/** @param {Event & {target: HTMLInputElement}} event */
function chooseDay(event) {
  chosenPaidUntil = event.target.value;
  isChosenDayValid = event.target.validity.valid;
}

export const renderPaidUntilField = () => html`<label class="buttons"><span class="soft">${t("fees.day")}</span>
  <input class="ds-input day" type="date" required min=${today()} max=${LAST_PAYABLE_DAY} .value=${chosenPaidUntil} @input=${chooseDay}></label>`;
