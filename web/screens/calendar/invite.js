/** The dialog that invites a list of members, or the prospects, to one activity. */

/** @import { Selection } from "../../features/mail/selection.js" */
/** @import { Activity } from "../../features/activities/activity_form.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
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
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * @param {Values} values
 * @returns {Selection}
 */
function readSelection(values) {
  const list = selectionOf(values.text("member_list")) ?? {};
  const role = /** @type {Selection["role"]} */ (values.optional("role") ?? list.role);
  return { ...(list.role ? { role } : list), interest: values.optional("interest") };
}

/** @param {Activity} activity */
export function openInvitationForm({ id: about_id, kind, unit, unit_name, board_only, open }) {
  const message = new MessageFields(unit);
  /** @type {(values: Values) => Selection} */
  const selectionIn = (values) => (board_only ? { member_list: "board" } : readSelection(values));
  const sent_as = hasRule(kind, "decides") ? "summons" : "invitation";
  /** @param {Selection} selection */
  const count = (selection) => lookUp("/mail/audience", { body: { unit, sent_as, is_for_all: open, ...selection } });
  const interests = createStaticResource(() => fetchVocabularyChoices("interest"));

  function recount() {
    // Show "Loading" instead of the previous selection's numbers.
    audience.value = undefined;
    rerender();
    audience.refetch();
  }

  /** @param {Fields} fields */
  const renderListFields = (fields) => html`
    ${fields.select("member_list", t("mailings.to", { unit: unit_name }), recipientChoices(open), { onChange: recount })}
    ${roleField(fields, readSelection(fields.values), recount)}
    ${renderResource(interests, (words) =>
      fields.select("interest", t("members.filter.interest"), [{ value: "", label: "–" }, ...words], {
        isOptional: true,
        onChange: recount,
      }),
    )}`;
  /** @type {(counts: Mail["AudienceResponse"], selection: Selection) => unknown} */
  const renderSummary = (counts, selection) =>
    html`${describeAudience(counts, selection)}<p>${describeLetters(counts, selection)}</p>`;

  /** @type {Form} */
  const form = new Form({
    submitLabel: t(board_only ? "activities.send_notice" : "activities.send_invitation"),
    fields: (fields) => html`
      ${board_only ? html`<p>${t("activities.call_board_about")}</p>` : renderListFields(fields)}
      ${message.render(fields)}
      <div aria-live="polite">${renderResource(audience, (counts) => renderSummary(counts, selectionIn(fields.values)))}</div>
      <p class="soft">${t("activities.invitation_about")}</p>`,
    async save(values) {
      const selection = selectionIn(values);
      const counts = await count(selection);
      if (!counts.recipients && !describeLetters(counts, selection))
        throw new ValidationError({ member_list: t("mailings.nobody") });
      const result = await message.invite(values, { unit, kind: "activity", about_id, ...selection });
      return { ...result, href: buildUrl(`/mailings/${values.id}`) };
    },
  });
  const audience = createStaticResource(() => count(selectionIn(form.values)));
  return openDialog(t(board_only ? "activities.call_board" : "invite.title.activity"), (close) => form.render(close));
}
