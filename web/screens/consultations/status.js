import { formatDay, today } from "../../texts/formats.js";
import { nothing } from "../../ui/html.js";
import { tag } from "../../ui/layout.js";
import { t } from "./texts/index.js";

const COLOURS = /** @type {const} */ ({
  draft: "neutral",
  planned: "neutral",
  open: "info",
  closed: "neutral",
  answered: "success",
  withdrawn: "warning",
});

/**
 * @param {{status: keyof typeof COLOURS}} consultation Or a wave.
 */
export const renderConsultationStatusTag = ({ status }) => tag(t(`consultations.status.${status}`), COLOURS[status]);

/**
 * Says by when the board must answer, or that it is late.
 * @param {{answer_due_on: string | null}} consultation
 */
export function renderDueTag({ answer_due_on: due }) {
  if (!due) return nothing;
  const day = formatDay(due);
  return due < today()
    ? tag(t("consultations.overdue", { day }), "warning", "clock")
    : tag(t("consultations.answer_by", { day }), "neutral", "clock");
}
