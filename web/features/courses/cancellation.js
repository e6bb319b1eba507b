/** The form that cancels a course session. */

import { post } from "../../api/client.js";
import { t } from "../../texts/app/index.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";

const REASONS = /** @type {const} */ (["too_few", "illness", "weather", "premises", "moved", "other"]);

/** @param {string} session_id */
export function cancelSession(session_id) {
  const reasons = REASONS.map((value) => ({ value, label: t(`courses.reason.${value}`) }));
  return openFormDialog({
    title: t("courses.cancel"),
    submitLabel: t("courses.cancel"),
    cancelLabel: t("action.keep"),
    fields: (fields) =>
      html`<p>${t("courses.cancel_about")}</p>${fields.choices("reason", t("courses.reason"), reasons)}`,
    save: async (values) => {
      const reason = REASONS.find((knownReason) => knownReason === values.text("reason")) ?? "other";
      await post("/training/sessions/{session_id}/cancel", { path: { session_id }, body: { reason } });
      return { successMessage: t("courses.cancelled") };
    },
  });
}
