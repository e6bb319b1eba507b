/** The dialog that plans, copies or changes an activity. */

/** @import { Unit } from "../../types.js" */
/** @import { Values } from "../../ui/fields.js" */
/** @import { Partners } from "./host_fields.js" */
import { getAll, patch, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addDays, dayOf, formatLongDay, instantOf, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { diffValues, openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { renderActivityFields, renderKindField, renderRepeatFields, templateField } from "./activity_fields.js";
import { FIRST_KIND, kinds } from "./details.js";
import { createHostFields, hostsOf } from "./host_fields.js";
import { fetchDates, fetchLaterDates, reachField } from "./series.js";
import { t } from "./texts/index.js";
import { Times } from "./times.js";

/** @typedef {Campaign["ListedActivity"]} Activity */
/** @typedef {Partial<Campaign["ActivityRequest"]>} Preset */
/**
 * The form's starting values. Those that decide which fields it has, such as `kind` and `mode`, are updated as the
 * officer chooses. The others are read from the fields on saving. `every` is the interval of a new series.
 * @typedef {Preset & Pick<Activity, "kind" | "mode"> & {open: boolean, board_only?: boolean, every?: Campaign["SeriesRequest"]["every"] | undefined}} Draft
 */

/** A suggested day is at least this far ahead, to leave time for invitations. */
const DAYS_TO_INVITE = 7;
/** If one of these changes, those who signed up are told. As in services/campaign/activities/use_cases.py. */
const MOVING_FIELDS = ["starts_at", "ends_at", "place", "link", "mode"];
const EVENING = { starts_at: instantOf(today(), "18:00"), ends_at: instantOf(today(), "20:00"), all_day: false };

/**
 * Opens the dialog for a new activity. It suggests `day`, or else the first day from `from` that leaves time to invite.
 * Preset values that the form has no field for, such as the annual plan's `entry_id`, are sent as they are.
 * @param {Pick<Unit, "code">} unit
 * @param {Preset & {day?: string, from?: string}} preset
 * @param {Times} times The fields for the day and the hours. Only their day is replaced.
 */
export function planActivity(unit, { day: chosenDay, from = "", ...preset } = {}, times = new Times(EVENING)) {
  const id = newId();
  const soonest = addDays(today(), DAYS_TO_INVITE);
  times.day = chosenDay ?? (from > soonest ? from : soonest);
  /** @type {Draft} */
  const draft = { kind: FIRST_KIND, mode: "physical", ...preset, open: preset.open ?? true };
  const templates = createStaticResource(() => getAll("/campaign/templates", { query: { unit: unit.code } }));
  const renderHosts = createHostFields(draft, unit.code);
  return openFormDialog({
    title: t("activities.plan"),
    fields: (fields) => {
      const onlyWhenNew = {
        kind: renderKindField(fields, draft, unit.code),
        repeat: renderRepeatFields(fields, draft),
      };
      return html`${templateField(fields, draft, templates.value ?? [])}${renderActivityFields(fields, draft, times, onlyWhenNew)}
        ${renderHosts(fields)}`;
    },
    async save(values) {
      const { every, ...chosen } = draft;
      const body = { ...chosen, id, unit: unit.code, ...requestOf(draft, times, values) };
      const day = formatLongDay(body.starts_at);
      const count = values.number("count");
      if (every) await post("/campaign/activities/series", { body: { ...body, every, count } });
      else await post("/campaign/activities", { body });
      // The first date of a series gets `id` too. This route cancels all dates from it on, and also takes a single activity.
      const mistake = { path: { activity_id: id }, body: { reason: /** @type {const} */ ("mistake") } };
      return {
        successMessage: every ? t("activities.planned_series", { day, count }) : t("activities.planned", { day }),
        href: buildUrl(`/activities/${id}`),
        undo: () => post("/campaign/activities/{activity_id}/series/cancel", mistake),
      };
    },
  });
}

/**
 * @param {Unit} unit
 * @param {{id?: string, title: string, kind?: string | null}} template
 */
export const planFromTemplate = (unit, { id, title, kind }) =>
  planActivity(unit, { template_id: id ?? null, title, ...(kind && { kind }) });

/**
 * Suggests the same weekday, in the next week that leaves time to invite.
 * @param {Activity} activity
 */
export function copyActivity(activity) {
  const { template_id = null } = activity;
  // The activity's kind may have been removed from the programme since.
  const isKindRemoved = kinds.value?.every(({ word }) => word !== activity.kind);
  const kind = isKindRemoved ? FIRST_KIND : activity.kind;
  let from = addDays(dayOf(activity.starts_at), 7);
  while (from < addDays(today(), DAYS_TO_INVITE)) from = addDays(from, 7);
  const preset = { ...editableOf(activity), kind, template_id, leader_id: null, from };
  return planActivity({ code: activity.unit }, preset, new Times(activity));
}

/**
 * The values that the form can change, written as in `requestOf`, so that the two can be compared.
 * @param {Activity} activity
 */
function editableOf(activity) {
  const {
    title,
    description = null,
    mode,
    place = null,
    link = null,
    open,
    closed_reason = null,
    capacity = null,
    leader_id = null,
    other_partners = [],
  } = activity;
  const times = {
    starts_at: new Date(activity.starts_at).toISOString(),
    ends_at: new Date(activity.ends_at).toISOString(),
  };
  // Put the partners in the order of the form's checkboxes, so that another order does not count as a change.
  const known = /** @type {Partners} */ (Object.keys(programme.partners));
  const partners = known.filter((partner) => activity.partners?.includes(partner));
  const hosts = { leader_id, partners, other_partners };
  return { title, description, mode, place, link, ...times, open, closed_reason, capacity, ...hosts };
}

/** @type {(activity_id: string, body: Campaign["ActivityChange"]) => Promise<unknown>} */
const patchOne = (activity_id, body) => patch("/campaign/activities/{activity_id}", { path: { activity_id }, body });

/** @type {(activity_id: string, body: Campaign["ActivityChange"]) => Promise<unknown>} */
const patchSeries = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}/series", { path: { activity_id }, body });

/**
 * @param {Activity} activity
 * @param {boolean} hasInvited Whether an invitation has been mailed.
 */
export function changeActivity(activity, hasInvited) {
  const draft = { ...activity };
  const times = new Times(activity);
  const renderHosts = createHostFields(draft, activity.unit);
  return openFormDialog({
    title: t("activities.change_title"),
    fields: (
      fields,
    ) => html`${renderSignupNotice(activity, hasInvited)}${reachField(fields, activity, t("activities.keeps_own"))}
      ${renderActivityFields(fields, draft, times)}${renderHosts(fields)}`,
    async save(values) {
      const { changes, earlier } = diffValues(editableOf(activity), requestOf(draft, times, values));
      const includesLaterDates = values.text("reach") === "series"; // The choice in `reachField`.
      if (includesLaterDates) return changeSeries(activity, changes);
      await patchOne(activity.id, changes);
      return {
        successMessage: withWhoIsTold(t("activities.changed"), activity, changes),
        undo: () => patchOne(activity.id, earlier),
      };
    },
  });
}

/**
 * Changes this date and the later ones.
 *
 * The dates may have differed from each other, so the undo gives each date its earlier values, earliest date first. It
 * does so as changes to the series, because a date that is changed alone no longer follows the series afterwards.
 * @param {Activity} activity
 * @param {Campaign["ActivityChange"]} body
 */
async function changeSeries(activity, body) {
  const before = await fetchLaterDates(activity);
  await patchSeries(activity.id, body);
  const after = await fetchDates(activity);
  const changed = before.filter((date) => after.some(({ id, version }) => id === date.id && version !== date.version));
  return {
    successMessage: withWhoIsTold(t("activities.changed_series", { count: changed.length }), activity, body),
    async undo() {
      for (const date of before) await patchSeries(date.id, editableOf(date));
    },
  };
}

/** @param {Activity} activity */
const hasSignups = (activity) => activity.signed_up_members + activity.signed_up_prospects > 0;

/** @type {(done: string, activity: Activity, changes: Campaign["ActivityChange"]) => string} */
function withWhoIsTold(done, activity, changes) {
  const isMoved = MOVING_FIELDS.some((name) => name in changes);
  return isMoved && hasSignups(activity) ? `${done} ${t("activities.told")}` : done;
}

/**
 * Says that those who signed up are told of a change, whereas those who were only invited are not.
 * @type {(activity: Activity, hasInvited: boolean) => unknown}
 */
export function renderSignupNotice(activity, hasInvited) {
  const sentences = [];
  if (hasSignups(activity)) sentences.push(t("activities.notified"));
  if (hasInvited) sentences.push(t("activities.not_notified"));
  return sentences.length ? html`<p class="ds-alert" data-color="info">${sentences.join(" ")}</p>` : nothing;
}

/**
 * @param {Draft} draft
 * @param {Times} times
 * @param {Values} values
 */
const requestOf = (draft, times, values) => ({
  title: values.text("title"),
  description: values.optional("description"),
  mode: draft.mode,
  place: values.optional("place"),
  link: values.optional("link"),
  ...times.request(),
  open: values.isChecked("open"),
  closed_reason: values.optional("closed_reason"),
  capacity: values.number("capacity") || null,
  ...hostsOf(draft, values),
});
