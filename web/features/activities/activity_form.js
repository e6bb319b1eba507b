/**
 * The dialog in which an officer plans, copies or changes an activity.
 *
 * A series is a repeating activity. Each of its dates is an activity of its own, with the same `series_id`.
 *
 * An activity can have a leader, who is a member, and partners, which are organisations that help to arrange it.
 * `partners` are chosen from a list in the party's configuration (the `programme`), and `other_partners` are typed.
 *
 * The officer's input is kept in three places, which `readEditable` brings together on saving:
 *
 * - `values` has what the fields contain at the moment of saving. An ordinary field needs nothing else.
 * - `draft` starts with the form's initial values. A field writes to it at once if other fields depend on the choice.
 *   For example, choosing "remote" sets `draft.mode`, which replaces the field for a place with one for a link.
 * - `times` renders the fields for the day and the hours, and keeps their values.
 */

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
import { renderActivityFields, renderKindField, renderRepeatFields, renderTemplateField } from "./activity_fields.js";
import { FIRST_KIND, kinds } from "./details.js";
import { createLeaderAndPartnerFields, readLeaderAndPartners } from "./host_fields.js";
import { fetchDates, fetchLaterDates, includesLaterDates, renderWhichDatesField } from "./series.js";
import { t } from "./texts/index.js";
import { TimeFields } from "./times.js";

/** @typedef {Campaign["ListedActivity"]} Activity */
/** @typedef {Campaign["ActivityChange"]} Changes */
/**
 * The initial values that a caller gives a new activity. Those without a field in the form are sent as they are.
 *
 * @typedef {Partial<Campaign["ActivityRequest"]>} Preset
 */
/**
 * @typedef {object} DraftChoices
 * @property {Activity["kind"]} kind
 * @property {Activity["mode"]} mode Whether people meet on site, remotely, or both.
 * @property {boolean} open Whether the public may come. If not, `closed_reason` can say why.
 * @property {boolean} [board_only] Whether a saved activity is a board meeting. The server sets it.
 * @property {Campaign["SeriesRequest"]["every"] | undefined} [every] How often a new activity repeats, if it does.
 */
/** @typedef {Preset & DraftChoices} Draft */

const DAYS_TO_INVITE = 7;
const DAYS_PER_WEEK = 7;
const EVENING = { starts_at: instantOf(today(), "18:00"), ends_at: instantOf(today(), "20:00"), all_day: false };
/** If one of these changes, the server mails those who signed up. See services/campaign/activities/use_cases.py. */
const FIELDS_THAT_NOTIFY = ["starts_at", "ends_at", "place", "link", "mode"];

/**
 * Returns the editable values, as the officer has left them in the form.
 *
 * @param {Draft} draft
 * @param {TimeFields} times
 * @param {Values} values
 */
function readEditable(draft, times, values) {
  const { starts_at, ends_at } = times.toInstants();
  const { leader_id, partners, other_partners } = readLeaderAndPartners(draft, values);
  return {
    title: values.text("title"),
    description: values.optional("description"),
    mode: draft.mode,
    place: values.optional("place"),
    link: values.optional("link"),
    starts_at,
    ends_at,
    open: values.isChecked("open"),
    closed_reason: values.optional("closed_reason"),
    capacity: values.number("capacity") || null,
    leader_id,
    partners,
    other_partners,
  };
}

/**
 * Returns a saved activity's editable values, in the same format as `readEditable`, so that the two can be compared.
 *
 * @param {Activity} activity
 */
function savedValuesOf(activity) {
  // The form lists partners in this order. In any other order, the same partners would look like a change.
  const partnersInFormOrder = /** @type {Partners} */ (Object.keys(programme.partners));
  return {
    title: activity.title,
    description: activity.description ?? null,
    mode: activity.mode,
    place: activity.place ?? null,
    link: activity.link ?? null,
    starts_at: new Date(activity.starts_at).toISOString(),
    ends_at: new Date(activity.ends_at).toISOString(),
    open: activity.open,
    closed_reason: activity.closed_reason ?? null,
    capacity: activity.capacity ?? null,
    leader_id: activity.leader_id ?? null,
    partners: partnersInFormOrder.filter((partner) => activity.partners?.includes(partner)),
    other_partners: activity.other_partners ?? [],
  };
}

// Planning a new activity

/** The first day that leaves time to invite people. Days are strings such as "2026-05-03", and compare with `<`. */
const soonestDay = () => addDays(today(), DAYS_TO_INVITE);

/** @param {string | undefined} notBefore */
function suggestDay(notBefore) {
  const soonest = soonestDay();
  return notBefore && notBefore > soonest ? notBefore : soonest;
}

/**
 * Opens the dialog for a new activity.
 *
 * @param {Pick<Unit, "code">} unit
 * @param {Preset & {day?: string, from?: string}} options `day` is the day to suggest. Without it, the dialog picks a
 *   day, but none before `from`.
 * @param {TimeFields} times The hours to suggest. Its day is overwritten.
 */
export function planActivity(unit, { day, from, ...preset } = {}, times = new TimeFields(EVENING)) {
  const id = newId();
  times.day = day ?? suggestDay(from);
  /** @type {Draft} */
  const draft = { kind: FIRST_KIND, mode: "physical", ...preset, open: preset.open ?? true };
  const templates = createStaticResource(() => getAll("/campaign/templates", { query: { unit: unit.code } }));
  const renderLeaderAndPartners = createLeaderAndPartnerFields(draft, unit.code);
  return openFormDialog({
    title: t("activities.plan"),
    fields(fields) {
      const kindField = renderKindField(fields, draft, unit.code);
      const repeatFields = renderRepeatFields(fields, draft);
      const templateField = renderTemplateField(fields, draft, templates.value ?? []);
      return html`${templateField}${renderActivityFields(fields, draft, times, { kindField, repeatFields })}
        ${renderLeaderAndPartners(fields)}`;
    },
    async save(values) {
      const { every, ...drafted } = draft;
      const body = {
        ...drafted, // Supplies what the form cannot change later, such as `kind` and `template_id`.
        id, // In a series, the first date gets this id.
        unit: unit.code,
        ...readEditable(draft, times, values), // Supplies the rest, and overrides the draft's initial values.
      };
      const successMessage = every ? await createSeries(body, every, values.number("count")) : await createOne(body);
      return { successMessage, href: buildUrl(`/activities/${id}`), undo: () => cancelAsMistake(id) };
    },
  });
}

/**
 * @param {Campaign["ActivityRequest"]} body
 * @returns {Promise<string>} The success message.
 */
async function createOne(body) {
  await post("/campaign/activities", { body });
  return t("activities.planned", { day: formatLongDay(body.starts_at) });
}

/**
 * @param {Campaign["ActivityRequest"]} firstDate
 * @param {Campaign["SeriesRequest"]["every"]} every
 * @param {number} count
 * @returns {Promise<string>} The success message.
 */
async function createSeries(firstDate, every, count) {
  await post("/campaign/activities/series", { body: { ...firstDate, every, count } });
  return t("activities.planned_series", { day: formatLongDay(firstDate.starts_at), count });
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
  const preset = {
    ...savedValuesOf(activity),
    kind: kindStillExists ? activity.kind : FIRST_KIND,
    template_id: activity.template_id ?? null,
    leader_id: null,
  };
  return planActivity({ code: activity.unit }, { ...preset, day }, new TimeFields(activity));
}

// Changing a saved activity

/**
 * @param {Activity} activity
 * @param {boolean} hasInvited Whether an invitation has been mailed.
 */
export function changeActivity(activity, hasInvited) {
  const draft = { ...activity };
  const times = new TimeFields(activity);
  const renderLeaderAndPartners = createLeaderAndPartnerFields(draft, activity.unit);
  return openFormDialog({
    title: t("activities.change_title"),
    fields(fields) {
      const whichDatesField = renderWhichDatesField(fields, activity, t("activities.keeps_own"));
      return html`${renderSignupNotice(activity, hasInvited)}${whichDatesField}
      ${renderActivityFields(fields, draft, times)}${renderLeaderAndPartners(fields)}`;
    },
    async save(values) {
      const { changes, earlier } = diffValues(savedValuesOf(activity), readEditable(draft, times, values));
      if (includesLaterDates(values)) return changeThisAndLaterDates(activity, changes);
      await patchOneDate(activity.id, changes);
      return {
        successMessage: appendMailNotice(t("activities.changed"), activity, changes),
        undo: () => patchOneDate(activity.id, earlier),
      };
    },
  });
}

/**
 * @param {string} activity_id
 * @param {Changes} body
 */
const patchOneDate = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}", { path: { activity_id }, body });

/**
 * @param {string} activity_id
 * @param {Changes} body
 */
const patchThisAndLaterDates = (activity_id, body) =>
  patch("/campaign/activities/{activity_id}/series", { path: { activity_id }, body });

/**
 * @param {Activity} activity
 * @param {Changes} changes
 */
async function changeThisAndLaterDates(activity, changes) {
  const datesBefore = await fetchLaterDates(activity);
  await patchThisAndLaterDates(activity.id, changes);
  const datesAfter = await fetchDates(activity);
  const changedDates = datesBefore.filter((before) =>
    datesAfter.some((after) => after.id === before.id && after.version !== before.version),
  );
  const message = t("activities.changed_series", { count: changedDates.length });
  return { successMessage: appendMailNotice(message, activity, changes), undo: () => restoreDates(datesBefore) };
}

/**
 * Gives each date of a series its earlier values back.
 *
 * `patchOneDate` won't do, because a field that is changed on one date alone stops following the series. So each step
 * also overwrites the later dates, and the following steps correct those. If three dates had the places A, A and B,
 * the first step gives A, A, A, the second changes nothing, and the third gives A, A, B.
 *
 * @param {Activity[]} datesBefore The dates as they were, earliest first.
 */
async function restoreDates(datesBefore) {
  for (const date of datesBefore) await patchThisAndLaterDates(date.id, savedValuesOf(date));
}

/** @param {Activity} activity */
const hasSignups = (activity) => activity.signed_up_members + activity.signed_up_prospects > 0;

/**
 * Adds to a success message that those who signed up are mailed, if they are.
 *
 * @param {string} message
 * @param {Activity} activity
 * @param {Changes} changes
 */
function appendMailNotice(message, activity, changes) {
  const sendsMail = hasSignups(activity) && FIELDS_THAT_NOTIFY.some((name) => name in changes);
  return sendsMail ? `${message} ${t("activities.told")}` : message;
}

/**
 * Says that those who signed up are told of a change, whereas those who were only invited are not.
 *
 * @param {Activity} activity
 * @param {boolean} hasInvited
 */
export function renderSignupNotice(activity, hasInvited) {
  const sentences = [];
  if (hasSignups(activity)) sentences.push(t("activities.notified"));
  if (hasInvited) sentences.push(t("activities.not_notified"));
  if (!sentences.length) return nothing;
  return html`<p class="ds-alert" data-color="info">${sentences.join(" ")}</p>`;
}
