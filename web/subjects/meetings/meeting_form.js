/** The dialog that plans, copies or changes a meeting. */

/** @import { Unit } from "../../types.js" */
/** @import { Values } from "../../parts/fields.js" */
/** @import { Partners } from "./host_fields.js" */
import { getAll, patch, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addressOf } from "../../parts/address.js";
import { difference, openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { loadOnce } from "../../parts/loading.js";
import { t } from "../../texts/app/index.js";
import { addDays, dayOf, formatLongDay, instantOf, today } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { FIRST_KIND, kinds } from "./details.js";
import { hostFields, hostsOf } from "./host_fields.js";
import { kindField, meetingFields, repeatFields, templateField } from "./meeting_fields.js";
import { reachField, readDates, readLaterDates } from "./series.js";
import { Times } from "./times.js";

/** @typedef {Campaign["ListedActivity"]} Meeting */
/** @typedef {Partial<Campaign["ActivityRequest"]>} Preset */
/**
 * What the form starts with. Values that decide which fields it has follow the input.
 * @typedef {Preset & Pick<Meeting, "kind" | "mode"> & {open: boolean, board_only?: boolean, every?: Campaign["SeriesRequest"]["every"] | undefined}} Draft
 */

const DAYS_TO_INVITE = 7;
/** As in services/campaign/meetings/use_cases.py. */
const MOVING_FIELDS = ["starts_at", "ends_at", "place", "link", "mode"];
const EVENING = { starts_at: instantOf(today(), "18:00"), ends_at: instantOf(today(), "20:00"), all_day: false };

/**
 * Opens the dialog for a new meeting. `from` is the first day that suits. Preset values without a field are sent as they are.
 * @param {Pick<Unit, "code">} unit
 * @param {Preset & {from?: string}} preset
 */
export function planMeeting(unit, { from = "", ...preset } = {}, times = new Times(EVENING)) {
  const id = newId();
  const soonest = addDays(today(), DAYS_TO_INVITE);
  times.day = from > soonest ? from : soonest;
  /** @type {Draft} */
  const draft = { kind: FIRST_KIND, mode: "physical", ...preset, open: preset.open ?? true };
  const templates = loadOnce(() => getAll("/campaign/templates", { query: { unit: unit.code } }));
  const hosts = hostFields(draft, unit.code);
  return openForm({
    title: t("meetings.plan"),
    fields: (fields) => {
      const more = { kind: kindField(fields, draft, unit.code), repeat: repeatFields(fields, draft) };
      return html`${templateField(fields, draft, templates.value ?? [])}${meetingFields(fields, draft, times, more)}
        ${hosts(fields)}`;
    },
    async save(values) {
      const { every, ...chosen } = draft;
      const body = { ...chosen, id, unit: unit.code, ...requestOf(draft, times, values) };
      const [day, count] = [formatLongDay(body.starts_at), values.number("count")];
      if (every) await post("/campaign/activities/series", { body: { ...body, every, count } });
      else await post("/campaign/activities", { body });
      const mistake = { path: { activity_id: id }, body: { reason: /** @type {const} */ ("mistake") } };
      return {
        done: every ? t("meetings.planned_series", { day, count }) : t("meetings.planned", { day }),
        address: addressOf(`/meetings/${id}`),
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
  planMeeting(unit, { template_id: id ?? null, title, ...(kind && { kind }) });

/** Suggests the same weekday, in the next week that leaves time to invite. @param {Meeting} meeting */
export function copyMeeting(meeting) {
  const { template_id = null } = meeting;
  // The programme may have dropped what the meeting has.
  const kind = kinds.value?.every(({ word }) => word !== meeting.kind) ? FIRST_KIND : meeting.kind;
  let from = addDays(dayOf(meeting.starts_at), 7);
  while (from < addDays(today(), DAYS_TO_INVITE)) from = addDays(from, 7);
  const preset = { ...editableOf(meeting), kind, template_id, leader_id: null, from };
  return planMeeting({ code: meeting.unit }, preset, new Times(meeting));
}

/** @param {Meeting} meeting */
function editableOf(meeting) {
  const {
    title,
    description = null,
    mode,
    place = null,
    link = null,
    open,
    closed_reason = null,
    limit = null,
    leader_id = null,
    other_partners = [],
  } = meeting;
  const times = {
    starts_at: new Date(meeting.starts_at).toISOString(),
    ends_at: new Date(meeting.ends_at).toISOString(),
  };
  const known = /** @type {Partners} */ (Object.keys(programme.partners));
  const partners = known.filter((partner) => meeting.partners?.includes(partner));
  const hosts = { leader_id, partners, other_partners };
  return { title, description, mode, place, link, ...times, open, closed_reason, limit, ...hosts };
}

/** @type {(activity_id: string, body: Campaign["ActivityChange"]) => Promise<unknown>} */
const patchOne = (activity_id, body) => patch("/campaign/activities/{activity_id}", { path: { activity_id }, body });

/**
 * @param {Meeting} meeting
 * @param {boolean} hasInvited
 */
export function changeMeeting(meeting, hasInvited) {
  const [draft, times] = [{ ...meeting }, new Times(meeting)];
  const hosts = hostFields(draft, meeting.unit);
  return openForm({
    title: t("meetings.change_title"),
    fields: (fields) => html`${signupNotice(meeting, hasInvited)}${reachField(fields, meeting, t("meetings.keeps_own"))}
      ${meetingFields(fields, draft, times)}${hosts(fields)}`,
    async save(values) {
      const { changes, earlier } = difference(editableOf(meeting), requestOf(draft, times, values));
      if (values.text("reach") === "series") return changeSeries(meeting, changes);
      await patchOne(meeting.id, changes);
      return {
        done: withWhoIsTold(t("meetings.changed"), meeting, changes),
        undo: () => patchOne(meeting.id, earlier),
      };
    },
  });
}

/**
 * @param {Meeting} meeting
 * @param {Campaign["ActivityChange"]} body
 */
async function changeSeries(meeting, body) {
  const before = await readLaterDates(meeting);
  await patch("/campaign/activities/{activity_id}/series", { path: { activity_id: meeting.id }, body });
  const after = await readDates(meeting);
  const changed = before.flatMap((date) => {
    const now = after.find(({ id, version }) => id === date.id && version !== date.version);
    return now ? { id: date.id, earlier: difference(editableOf(date), editableOf(now)).earlier } : [];
  });
  return {
    done: withWhoIsTold(t("meetings.changed_series", { count: changed.length }), meeting, body),
    async undo() {
      for (const { id, earlier } of changed) await patchOne(id, earlier);
    },
  };
}

/** @type {(done: string, meeting: Meeting, changes: Campaign["ActivityChange"]) => string} */
function withWhoIsTold(done, meeting, changes) {
  const isMoved = MOVING_FIELDS.some((name) => name in changes);
  return isMoved && meeting.signed_up_members + meeting.signed_up_prospects ? `${done} ${t("meetings.told")}` : done;
}

/** @type {(meeting: Meeting, hasInvited: boolean) => unknown} */
export function signupNotice(meeting, hasInvited) {
  const hasSignups = meeting.signed_up_members + meeting.signed_up_prospects > 0;
  const sentences = [hasSignups && t("meetings.notified"), hasInvited && t("meetings.not_notified")].filter(Boolean);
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
  open: values.isTicked("open"),
  closed_reason: values.optional("closed_reason"),
  limit: values.number("limit") || null,
  ...hostsOf(draft, values),
});
