/** The reminder of the fee: what it says, who gets it, and the button that sends it. */

/** @import { Unit } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

const NOT_MAILED = /** @type {const} */ (["letters", "reminded", "unsubscribed", "stale"]);

/** @param {Unit} unit */
export const previewReminder = (unit) => get("/mail/fee-reminders/preview", { query: { unit: unit.code } });

/** @param {Mail["FeeReminderAudience"]} audience */
const describeNotMailed = (audience) =>
  NOT_MAILED.filter((name) => audience[name]).map((name) => t(`fee_reminder.${name}`, { count: audience[name] }));

/** @param {Mail["FeeReminderAudience"]} audience */
function describeResult(audience) {
  const { recipients, letters } = audience;
  const notMailed = describeNotMailed(audience);
  const withoutEmail = t(letters ? "fee_reminder.done_letters" : "fee_reminder.nobody");
  const outcome = recipients ? t("fee_reminder.done", { count: recipients }) : withoutEmail;
  return { successMessage: [outcome, ...notMailed].join(" "), isIncomplete: !recipients || notMailed.length > 0 };
}

/** @param {Mail["FeeReminderPreview"]} preview */
const describe = (preview) => html`
  <p><b>${preview.recipients || preview.letters ? t("mailings.will_get", { count: preview.recipients }) : t("fee_reminder.nobody")}</b></p>
  <p class="soft">${t("fee_reminder.about", { count: programme.fees.grace_days })}</p>
  ${describeNotMailed(preview).map((sentence) => html`<p>${sentence}</p>`)}`;

/** @param {Unit} unit */
export const openReminder = (unit) =>
  runMutation(async () => {
    const title = t("fee_reminder.title");
    const preview = await previewReminder(unit);
    if (!preview.recipients && !preview.letters) {
      openDialog(title, () => describe(preview));
      return;
    }
    openFormDialog({
      title,
      submitLabel: t("fee_reminder.send"),
      fields: () =>
        html`${describe(preview)}<div class="text-panel"><b>${preview.subject}</b><br>${preview.text}</div>`,
      save: async ({ id }) => {
        const { audience } = await post("/mail/fee-reminders", { body: { id, unit: unit.code } });
        return describeResult(audience);
      },
    });
  });
