/** What both the list and a meeting's page say about a meeting. */

/** @import { MeetingRule } from "../../texts/programme.js" */
/** @import { Meeting } from "./meeting_form.js" */
import { getAll } from "../../api/client.js";
import { load } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatNumber } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";

export const REASONS = /** @type {const} */ (["too_few", "no_leader", "no_venue", "weather", "other", "mistake"]);

/** The party's kinds of meeting. */
export const kinds = load(async () =>
  (await getAll("/campaign/activity-kinds", {})).map(({ word, label }) => ({
    word,
    label: translate(programme.meeting_kinds[word]?.name) || label,
  })),
);

/** @type {(kind: string, ...rules: MeetingRule[]) => boolean} Whether the programme gives the kind one of these rules. */
export const hasRule = (kind, ...rules) => rules.some((rule) => programme.meeting_kinds[kind]?.[rule]);

/** @param {MeetingRule} rule */
export const kindWith = (rule) => Object.keys(programme.meeting_kinds).find((kind) => hasRule(kind, rule));

/** The kind that a form starts with. */
export const FIRST_KIND = Object.keys(programme.meeting_kinds)[0] ?? "";

/** Whether such a meeting is never open to the public. @param {string} kind */
export const isForMembers = (kind) => hasRule(kind, "decides", "board_only", "members_only");

/** @param {string | null} word */
export const reasonOf = (word) => REASONS.find((reason) => reason === word) ?? "other";

/** A kind that the programme has dropped is shown by its key. @param {{kind: string | null}} meeting */
export const kindOf = ({ kind }) =>
  kinds.value && kind
    ? (kinds.value.find(({ word }) => word === kind)?.label ?? capitalise(kind.replaceAll("_", " ")))
    : undefined;

/** @param {Pick<Meeting, "mode" | "place">} meeting */
export const placeOf = (meeting) => (meeting.mode === "remote" ? t("meetings.mode.remote") : meeting.place);

/** @param {Meeting} meeting */
export const cancelReasonOf = (meeting) => t(`meetings.reason.${reasonOf(meeting.cancel_reason)}`);

/** @param {{grade: number | null}} meeting */
export const gradeOf = ({ grade }) => (grade === null ? null : t("meetings.grade_of", { grade: formatNumber(grade) }));
