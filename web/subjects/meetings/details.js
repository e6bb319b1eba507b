/** What both the list and a meeting's page say about a meeting. */

/** @import { Meeting } from "./meeting_form.js" */
import { getAll } from "../../api/client.js";
import { load } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { formatNumber } from "../../texts/formats.js";

export const REASONS = /** @type {const} */ (["too_few", "no_leader", "no_venue", "weather", "other", "mistake"]);

/** The party's kinds of meeting. */
export const kinds = load(() => getAll("/campaign/activity-kinds", {}));

/** @param {string | null} word */
export const reasonOf = (word) => REASONS.find((reason) => reason === word) ?? "other";

/** @param {{kind: string | null}} meeting */
export const kindOf = (meeting) => kinds.value?.find(({ word }) => word === meeting.kind)?.label;

/** @param {Pick<Meeting, "mode" | "place">} meeting */
export const placeOf = (meeting) => (meeting.mode === "remote" ? t("meetings.mode.remote") : meeting.place);

/** @param {Meeting} meeting */
export const cancelReasonOf = (meeting) => t(`meetings.reason.${reasonOf(meeting.cancel_reason)}`);

/** @param {{grade: number | null}} meeting */
export const gradeOf = ({ grade }) => (grade === null ? null : t("meetings.grade_of", { grade: formatNumber(grade) }));
