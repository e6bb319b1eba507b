/** What both the list and a meeting's page say about a meeting. */

/** @import { Meeting } from "./meeting_form.js" */
import { t } from "../texts/text.js";
import { kinds } from "./meeting_form.js";
import { reasonOf } from "./outcomes.js";

/** @param {Meeting} meeting */
export const kindOf = (meeting) => kinds.value?.find(({ word }) => word === meeting.kind)?.label;

/** @param {Meeting} meeting */
export const placeOf = (meeting) => (meeting.mode === "remote" ? t("meetings.mode.remote") : meeting.place);

/** @param {Meeting} meeting */
export const cancelReasonOf = (meeting) => t(`meetings.reason.${reasonOf(meeting.cancel_reason)}`);

/** @param {Meeting} meeting */
export const gradeOf = ({ grade }) => (grade === null ? null : t("meetings.grade_of", { grade }));
