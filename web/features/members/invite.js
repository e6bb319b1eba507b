/** Dialogs that invite members to an activity or a course. Each resolves when it has closed, to the confirmation if it invited. */

/** @import { Unit } from "../../types.js" */
/** @import { Selection } from "../mail/selection.js" */
import { getAll } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { t } from "../../texts/app/index.js";
import { formatInstant } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { emptyState } from "../../ui/layout.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl, readQuery } from "../../ui/url.js";
import { renderNoSession } from "../courses/no_session.js";
import { aboutSession } from "../courses/words.js";
import { MessageFields } from "../mail/message_fields.js";

/**
 * Members' ids, or a whole list with its size.
 * @typedef {string[] | {selection: Selection, count: number}} Invited
 */
/** @typedef {{id: string, title: string, when: string, where: string | null | undefined}} Occasion */

const MAX_RADIO_BUTTONS = 6;

/**
 * Returns the unit's own activities, if the user may read them, and the public activities around the unit.
 * @param {string} unit
 * @returns {Promise<Occasion[]>}
 */
async function fetchActivities(unit) {
  const query = /** @type {const} */ ({ unit, stage: "upcoming", own: true });
  const [own, publicActivities] = await Promise.all([
    getAll("/campaign/activities", { query }).catch((error) => {
      if (hasErrorCode(error, "forbidden")) return [];
      throw error;
    }),
    getAll("/campaign/activities/open", { query: { unit }, token: null }),
  ]);
  const ownIds = new Set(own.map(({ id }) => id));
  const others = publicActivities
    .filter(({ id }) => !ownIds.has(id))
    .map((activity) => ({ ...activity, unit_name: activity.organiser?.name }));
  return [...own.filter((activity) => !activity.board_only), ...others].map(
    ({ id, title, starts_at, unit_name, place }) => ({
      id,
      title,
      when: formatInstant(starts_at),
      where: [place, unit_name].filter(Boolean).join(", "),
    }),
  );
}

/**
 * @param {string} unit
 * @returns {Promise<Occasion[]>}
 */
async function fetchCourseSessions(unit) {
  const sessions = await getAll("/training/upcoming-sessions", { query: { unit } });
  return sessions.map((session) => ({
    id: session.id,
    title: session.title,
    when: aboutSession(session),
    where: null,
  }));
}

/**
 * @param {import("../../ui/fields.js").Fields} fields
 * @param {string} label
 * @param {Occasion[]} occasions
 */
function occasionField(fields, label, occasions) {
  const choices = occasions.map(({ id, title, when, where }) => ({
    value: id,
    label: title,
    hint: [when, where].filter(Boolean).join(" · "),
  }));
  const initial = { value: readQuery().get("session") }; // The course session from whose page the officer came.
  if (choices.length <= MAX_RADIO_BUTTONS) return fields.choices("about_id", label, choices, initial);
  const options = choices.map(({ value, label, hint }) => ({ value, label: `${label} · ${hint}` }));
  return fields.select("about_id", label, [{ value: "", label: "–" }, ...options], initial);
}

/**
 * @param {"activity" | "course"} kind
 * @param {Invited} invited
 * @param {Pick<Unit, "code"> | string} unitOrCode
 */
function invite(kind, invited, unitOrCode) {
  const unit = typeof unitOrCode === "string" ? unitOrCode : unitOrCode.code;
  const { selection, count } = Array.isArray(invited)
    ? { selection: { member_ids: invited }, count: invited.length }
    : invited;
  const occasions = createStaticResource(() =>
    kind === "activity" ? fetchActivities(unit) : fetchCourseSessions(unit),
  );
  const message = new MessageFields(unit);
  let confirmation = "";
  const form = new Form({
    submitLabel: t("invite.send", { count }),
    fields: (fields) => html`
      ${occasionField(fields, t(`invite.which.${kind}`), occasions.value ?? [])}
      ${message.render(fields)}
      <p class="soft">${t("invite.about")}</p>`,
    save: async (values) => {
      const invitation = { unit, kind, about_id: values.text("about_id"), ...selection };
      const result = await message.invite(values, invitation);
      confirmation = result.successMessage;
      const rowId = selection.member_ids?.length === 1 ? selection.member_ids[0] : undefined;
      // A whole list has no row to mark, so the notice links to the mailing's page.
      return selection.member_ids ? { ...result, rowId } : { ...result, href: buildUrl(`/mailings/${values.id}`) };
    },
    formatError: ({ errors }) => (errors.member_ids ? t("invite.not_members") : undefined),
  });
  const renderNoOccasion = () =>
    kind === "course" ? renderNoSession(unit, occasions) : emptyState(t("invite.none.activity"));
  return openDialog(t(`invite.title.${kind}`), (close) =>
    renderResource(occasions, (all) => (all.length ? form.render(() => close(confirmation)) : renderNoOccasion())),
  );
}

/**
 * Needs `mail:invite`, and `mail:send` for a whole list.
 * @type {(invited: Invited, unit: Pick<Unit, "code"> | string) => Promise<unknown>}
 */
export const inviteToActivity = (invited, unit) => invite("activity", invited, unit);

/**
 * Also needs `training:offer`.
 * @type {typeof inviteToActivity}
 */
export const inviteToCourse = (invited, unit) => invite("course", invited, unit);
