/** What both the list and an activity's page say about an activity. */

/** @import { ActivityRule } from "../../texts/programme.js" */
/** @import { Activity } from "./activity_form.js" */
import { getAll } from "../../api/client.js";
import { t } from "../../texts/app/index.js";
import { capitalise, formatNumber } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { createResource } from "../../ui/resource.js";

export const REASONS = /** @type {const} */ (["too_few", "no_leader", "no_venue", "weather", "other", "mistake"]);

/** The party's kinds of activity. */
export const kinds = createResource(async () =>
  (await getAll("/campaign/activity-kinds", {})).map(({ word, label }) => ({
    word,
    label: translate(programme.activity_kinds[word]?.name) || label,
  })),
);

/**
 * Whether the programme gives the kind one of these rules.
 * @type {(kind: string, ...rules: ActivityRule[]) => boolean}
 */
export const hasRule = (kind, ...rules) => rules.some((rule) => programme.activity_kinds[kind]?.[rule]);

/** @param {ActivityRule} rule */
export const kindWith = (rule) => Object.keys(programme.activity_kinds).find((kind) => hasRule(kind, rule));

/** The kind that a form starts with. */
export const FIRST_KIND = Object.keys(programme.activity_kinds)[0] ?? "";

/**
 * Whether such an activity is never open to the public.
 * @param {string} kind
 */
export const isForMembers = (kind) => hasRule(kind, "decides", "board_only", "members_only");

/** @param {string | null} word */
export const knownReasonOrOther = (word) => REASONS.find((reason) => reason === word) ?? "other";

/**
 * A kind that the programme has dropped is shown by its key.
 * @param {{kind: string | null}} activity
 */
export const kindOf = ({ kind }) =>
  kinds.value && kind
    ? (kinds.value.find(({ word }) => word === kind)?.label ?? capitalise(kind.replaceAll("_", " ")))
    : undefined;

/** @param {Pick<Activity, "mode" | "place">} activity */
export const venueOf = (activity) => (activity.mode === "remote" ? t("activities.mode.remote") : activity.place);

/** @param {Activity} activity */
export const cancelReasonOf = (activity) => t(`activities.reason.${knownReasonOrOther(activity.cancel_reason)}`);

/** @param {{grade: number | null}} activity */
export const gradeOf = ({ grade }) =>
  grade === null ? null : t("activities.grade_of", { grade: formatNumber(grade) });
