/** The dialog that invites a list of members, or the prospects, to one activity. */

/** @import { Selection } from "../../subjects/mail/selection.js" */
/** @import { Activity } from "../../subjects/activities/activity_form.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addressOf } from "../../parts/address.js";
import { redraw } from "../../parts/drawing.js";
import { Invalid } from "../../parts/errors.js";
import { openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { loadOnce, part } from "../../parts/loading.js";
import { hasRule } from "../../subjects/activities/details.js";
import { MessageFields } from "../../subjects/mail/message_fields.js";
import {
  describeAudience,
  describeLetters,
  listChoices,
  roleField,
  selectionOf,
} from "../../subjects/mail/selection.js";
import { readWords } from "../../subjects/roles/cells.js";
import { t } from "./texts/index.js";

/** @param {Activity} activity */
export function inviteMembers({ id: about_id, kind, unit, unit_name, board_only, open }) {
  const id = newId();
  const message = new MessageFields(unit);
  /** @type {Selection} */
  const selection = board_only ? { member_list: "board" } : {};
  const sent_as = hasRule(kind, "decides") ? "summons" : "invitation";
  const count = () => post("/mail/audience", { body: { unit, sent_as, ...selection } });
  const audience = loadOnce(count);
  const interests = loadOnce(() => readWords("interest"));
  const summary = (/** @type {Mail["AudienceResponse"]} */ counts) =>
    html`${describeAudience(counts, selection)}<p>${describeLetters(counts, selection)}</p>`;
  const select = (/** @type {Selection} */ changes) => {
    Object.assign(selection, changes);
    audience.value = undefined;
    audience.reload();
    redraw();
  };
  /** @param {import("../../parts/fields.js").Fields} fields */
  const listFields = (fields) => html`
    ${fields.select("member_list", t("mailings.to", { unit: unit_name }), listChoices(open), {
      onChange: (value) => select({ member_list: "all", role: null, ...selectionOf(value) }),
    })}
    ${roleField(fields, selection, select)}
    ${part(interests, (words) =>
      fields.select("interest", t("members.filter.interest"), [{ value: "", label: "–" }, ...words], {
        isOptional: true,
        onChange: (value) => select({ interest: value || null }),
      }),
    )}`;
  return openForm({
    title: t(board_only ? "activities.call_board" : "invite.title.activity"),
    submit: t(board_only ? "activities.send_notice" : "activities.send_invitation"),
    fields: (fields) => html`
      ${board_only ? html`<p>${t("activities.call_board_about")}</p>` : listFields(fields)}
      ${message.view(fields)}
      <div aria-live="polite">${part(audience, summary)}</div>
      <p class="soft">${t("activities.invitation_about")}</p>`,
    async save() {
      const counts = await count();
      if (!counts.recipients && !describeLetters(counts, selection))
        throw new Invalid({ member_list: t("mailings.nobody") });
      await message.invite({ id, unit, kind: "activity", about_id, ...selection });
      return { done: message.describeSending(t("invite.done")), address: addressOf(`/mailings/${id}`) };
    },
  });
}
