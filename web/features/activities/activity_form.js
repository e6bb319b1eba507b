/**
 * The dialog in which an officer plans, copies or changes an activity.
 *
 * A series is a repeating activity. Each of its dates is an activity of its own, with the same `series_id`.
 *
 * An activity can have a leader, who is a member, and partners, which are organisations that help to arrange it.
 * `partners` are chosen from a list in the party's configuration (the `programme`), and `other_partners` are typed.
 */

/** @import { Unit } from "../../types.js" */
/** @import { Values } from "../../ui/fields.js" */
/** @import { Period } from "./times.js" */
import { getAll, post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { addDays, dayOf, formatDay, formatLongDay, instantOf, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { withFinalNotice } from "../../ui/submission.js";
import { buildUrl } from "../../ui/url.js";
import { isSame } from "../../ui/values.js";
import { readEditable, renderActivityFields, renderKindField, renderTemplateField } from "./activity_fields.js";
import { changeDates, patchDates, readChanges } from "./changes.js";
import { FIRST_KIND, hasRule, kinds } from "./details.js";
import { createLeaderAndPartnerFields } from "./host_fields.js";
import { createRepeatFields, readInterval } from "./repeat_fields.js";
import { includesLaterDates, renderWhichDatesField } from "./series.js";
import { t } from "./texts/index.js";
import { timeValuesOf } from "./times.js";

/** @typedef {Campaign["ListedActivity"]} Activity */
/**
 * The initial values that a caller gives a new activity. Those without a field in the form are sent as they are.
 *
 * @typedef {Partial<Campaign["ActivityRequest"]>} Preset
 */
/**
 * What the fields start with. The server sets `board_only`, which says that a saved activity is a board meeting.
 *
 * @typedef {Preset & {kind: string, board_only?: boolean}} Initial
 */

const DAYS_TO_INVITE = 7;
const DAYS_PER_WEEK = 7;
const EVENING = { starts_at: instantOf(today(), "18:00"), ends_at: instantOf(today(), "20:00"), all_day: false };

// Planning a new activity

/** The first day that leaves time to invite people. Days are strings such as "2026-05-03", and compare with `<`. */
const soonestDay = () => addDays(today(), DAYS_TO_INVITE);

/**
 * @param {string | undefined} notBefore
 * @param {string | undefined} notAfter It wins over the time to invite.
 */
function suggestDay(notBefore, notAfter) {
  const soonest = soonestDay();
  const day = notBefore && notBefore > soonest ? notBefore : soonest;
  return notAfter && notAfter < day ? notAfter : day;
}

/**
 * Shows the period of the annual plan's entry, and warns if the chosen day is outside it.
 *
 * @param {string} day
 * @param {string} from
 * @param {string} to
 */
function renderEntryPeriod(day, from, to) {
  const isOutside = day !== "" && (day < from || day > to);
  const period = t("activities.entry_period", { from: formatDay(from), to: formatDay(to) });
  return html`<p class="ds-alert" data-color=${isOutside ? "warning" : "info"} role="status">
    ${period} ${isOutside ? t("activities.outside_period") : nothing}</p>`;
}

/**
 * Opens the dialog for a new activity.
 *
 * @param {Pick<Unit, "code">} unit
 * @param {Preset & {day?: string, from?: string, to?: string}} options `day` is the day to suggest. Without it, the dialog picks a
 *   day, but none before `from` or after `to`.
 * @param {Period} period The hours and the length to suggest.
 */
export function planActivity(unit, { day, from, to, ...preset } = {}, period = EVENING) {
  const initial = { kind: FIRST_KIND, ...preset };
  const times = { ...timeValuesOf(period), day: day ?? suggestDay(from, to) };
  const templates = createStaticResource(() => getAll("/campaign/templates", { query: { unit: unit.code } }));
  const renderLeaderAndPartners = createLeaderAndPartnerFields(initial, unit.code);
  const renderRepeatFields = createRepeatFields();
  return openFormDialog({
    title: t("activities.plan"),
    limits: limits.SeriesRequest,
    fields(fields) {
      const templateField = renderTemplateField(fields, initial.template_id, templates.value ?? []);
      const onlyWhenNew = {
        kindField: renderKindField(fields, initial.kind, unit.code),
        dayNote: () =>
          preset.entry_id && from && to ? renderEntryPeriod(fields.values.text("day"), from, to) : nothing,
        repeatFields: () => renderRepeatFields(fields),
      };
      const { kind } = readFixed(fields.values, initial);
      return html`${templateField}${renderActivityFields(fields, { ...initial, kind }, times, onlyWhenNew)}
        ${renderLeaderAndPartners(fields, kind)}`;
    },
    async save(values) {
      const { id } = values; // In a series, the first date gets this id.
      const stored = readFixed(values, initial);
      const { every, count, ...fixed } = stored;
      const body = { ...preset, id, unit: unit.code, ...fixed, ...readEditable(values) };
      const { held_on } = every
        ? await post("/campaign/activities/series", { body: { ...body, every, count } })
        : await post("/campaign/activities", { body });
      const successMessage = describePlanned(values, held_on);
      return { successMessage, href: buildUrl(`/activities/${id}`), undo: () => cancelAsMistake(id), stored };
    },
    async change(values, first) {
      if (!isSame(readFixed(values, initial), first?.stored)) return withFinalNotice(first);
      const { days } = await patchDates(values.id, readChanges(values));
      return { successMessage: describePlanned(values, days[0] ?? values.text("day")) };
    },
  });
}

/**
 * Returns the values that cannot be changed once the activity is saved. The fields for the kind and the template are
 * missing until their choices have loaded.
 *
 * @param {Values} values
 * @param {Initial} initial
 */
const readFixed = (values, initial) => ({
  kind: values.text("kind") || initial.kind,
  template_id: (values.get("template_id") ?? initial.template_id) || null,
  every: readInterval(values),
  count: values.number("count"),
});

/**
 * The server plans all the dates or none.
 *
 * @param {Values} values
 * @param {string} firstDay
 */
function describePlanned(values, firstDay) {
  const day = formatLongDay(firstDay);
  const count = values.number("count");
  return values.text("every") ? t("activities.planned_series", { day, count }) : t("activities.planned", { day });
}

/**
 * Cancels an activity and, if it is in a series, all later dates.
 *
 * @param {string} activity_id
 */
const cancelAsMistake = (activity_id) =>
  post("/campaign/activities/{activity_id}/series/cancel", { path: { activity_id }, body: { reason: "mistake" } });

/**
 * @param {Unit} unit
 * @param {{id?: string, title: string, kind?: string | null}} template A reusable description of an activity.
 */
export function planFromTemplate(unit, { id, title, kind }) {
  /** @type {Preset} */
  const preset = { template_id: id ?? null, title };
  if (kind) preset.kind = kind;
  return planActivity(unit, preset);
}

/**
 * Opens the dialog for a new activity like this one, on the same weekday of a later week, and without its leader.
 *
 * @param {Activity} activity
 */
export function copyActivity(activity) {
  let day = addDays(dayOf(activity.starts_at), DAYS_PER_WEEK);
  while (day < soonestDay()) day = addDays(day, DAYS_PER_WEEK);
  // The party may have removed the activity's kind since. Until its `kinds` have loaded, assume that it has not.
  const kindIds = kinds.value?.map((kind) => kind.word);
  const kindStillExists = kindIds?.includes(activity.kind) ?? true;
  const { title, description, mode, place, link, open, closed_reason, capacity, partners, other_partners } = activity;
  const texts = { title, description, place, link, closed_reason, partners, other_partners };
  const kind = kindStillExists ? activity.kind : FIRST_KIND;
  const preset = { ...texts, kind, template_id: activity.template_id, mode, open, capacity, day };
  return planActivity({ code: activity.unit }, preset, activity);
}

// Changing a saved activity

/**
 * @param {Activity} activity
 * @param {boolean} hasInvited Whether an invitation has been mailed.
 */
export function changeActivity(activity, hasInvited) {
  const renderLeaderAndPartners = createLeaderAndPartnerFields(activity, activity.unit);
  return openFormDialog({
    title: t("activities.change_title"),
    limits: limits.ActivityChange,
    fields(fields) {
      const whichDatesField = renderWhichDatesField(fields, activity, t("activities.keeps_own"));
      return html`${renderSignupNotice(activity, hasInvited)}${whichDatesField}
      ${renderActivityFields(fields, activity, timeValuesOf(activity))}${renderLeaderAndPartners(fields, activity.kind)}`;
    },
    async change(values, first) {
      const hasOtherReach = first && includesLaterDates(values) !== Boolean(first.stored);
      if (hasOtherReach) return withFinalNotice(first);
      return { ...(await changeDates(activity, values)), stored: includesLaterDates(values) };
    },
  });
}

/** @param {Activity} activity */
const hasSignups = (activity) => activity.signed_up_members + activity.signed_up_prospects > 0;

/**
 * Says that those who signed up or were summoned are told of a change, whereas those who were only invited are not.
 *
 * @param {Activity} activity
 * @param {boolean} hasInvited
 */
export function renderSignupNotice(activity, hasInvited) {
  const sentences = [];
  if (hasSignups(activity)) sentences.push(t("activities.notified"));
  if (hasInvited)
    sentences.push(t(hasRule(activity.kind, "decides") ? "activities.summoned_notified" : "activities.not_notified"));
  if (!sentences.length) return nothing;
  return html`<p class="ds-alert" data-color="info">${sentences.join(" ")}</p>`;
}
