/** The dialog that invites a list of members, or the prospects, to one activity. */

/** @import { Selection } from "../../features/mail/selection.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
import { lookUp } from "../../api/client.js";
import { hasRule } from "../../features/activities/details.js";
import { MessageFields } from "../../features/mail/message_fields.js";
import {
  describeAudience,
  describeLetters,
  recipientChoices,
  roleField,
  selectionOf,
} from "../../features/mail/selection.js";
import { fetchVocabularyChoices } from "../../features/roles/cells.js";
import { ValidationError } from "../../ui/errors.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @param {Activity} activity */
export function openInvitationForm({ id: about_id, kind, unit, unit_name, board_only, open }) {
  const message = new MessageFields(unit);
  /** @type {Selection} */
  const selection = board_only ? { member_list: "board" } : {};
  const sent_as = hasRule(kind, "decides") ? "summons" : "invitation";
  const count = () => lookUp("/mail/audience", { body: { unit, sent_as, ...selection } });
  const audience = createStaticResource(count);
  const interests = createStaticResource(() => fetchVocabularyChoices("interest"));
  const renderSummary = (/** @type {Mail["AudienceResponse"]} */ counts) =>
    html`${describeAudience(counts, selection)}<p>${describeLetters(counts, selection)}</p>`;
  const select = (/** @type {Selection} */ changes) => {
    Object.assign(selection, changes);
    audience.value = undefined;
    audience.refetch();
    rerender();
  };
  /** @param {import("../../ui/fields.js").Fields} fields */
  const renderListFields = (fields) => html`
    ${fields.select("member_list", t("mailings.to", { unit: unit_name }), recipientChoices(open), {
      onChange: (value) => select({ member_list: "all", role: null, ...selectionOf(value) }),
    })}
    ${roleField(fields, selection, select)}
    ${renderResource(interests, (words) =>
      fields.select("interest", t("members.filter.interest"), [{ value: "", label: "–" }, ...words], {
        isOptional: true,
        onChange: (value) => select({ interest: value || null }),
      }),
    )}`;
  return openFormDialog({
    title: t(board_only ? "activities.call_board" : "invite.title.activity"),
    submitLabel: t(board_only ? "activities.send_notice" : "activities.send_invitation"),
    fields: (fields) => html`
      ${board_only ? html`<p>${t("activities.call_board_about")}</p>` : renderListFields(fields)}
      ${message.render(fields)}
      <div aria-live="polite">${renderResource(audience, renderSummary)}</div>
      <p class="soft">${t("activities.invitation_about")}</p>`,
    async save(values) {
      const counts = await count();
      if (!counts.recipients && !describeLetters(counts, selection))
        throw new ValidationError({ member_list: t("mailings.nobody") });
      await message.invite(values, { unit, kind: "activity", about_id, ...selection });
      return {
        successMessage: message.describeSending(values, t("invite.done")),
        href: buildUrl(`/mailings/${values.id}`),
      };
    },
  });
}
