/** The reminder of the fee: what it says, who gets it, and the button that sends it. */

/** @import { Unit } from "../../types.js" */
import { get, post } from "../../api/client.js";
import { programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { runMutation } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

const NOT_MAILED = /** @type {const} */ (["letters", "reminded", "unsubscribed", "stale"]);

/** @param {Unit} unit */
export const previewReminder = (unit) => get("/mail/fee-reminders/preview", { query: { unit: unit.code } });

/** @param {Mail["FeeReminderPreview"]} preview */
const describe = (preview) => html`
  <p><b>${preview.recipients || preview.letters ? t("mailings.will_get", { count: preview.recipients }) : t("fee_reminder.nobody")}</b></p>
  <p class="soft">${t("fee_reminder.about", { count: programme.fees.grace_days })}</p>
  ${NOT_MAILED.map((name) => (preview[name] ? html`<p>${t(`fee_reminder.${name}`, { count: preview[name] })}</p>` : nothing))}`;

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
        await post("/mail/fee-reminders", { body: { id, unit: unit.code } });
        return { successMessage: t(preview.letters ? "fee_reminder.done_letters" : "fee_reminder.done") };
      },
    });
  });
