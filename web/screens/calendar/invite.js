/** The dialog that invites a list of members to one meeting. */

/** @import { Selection } from "../../subjects/mail/selection.js" */
/** @import { Meeting } from "../../subjects/meetings/meeting_form.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { redraw } from "../../parts/drawing.js";
import { Invalid } from "../../parts/errors.js";
import { openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { loadOnce, part } from "../../parts/loading.js";
import { Extras } from "../../subjects/mail/message_fields.js";
import { MAIL_LISTS } from "../../subjects/mail/selection.js";
import { readWords } from "../../subjects/posts/cells.js";
import { t } from "../../texts/app/index.js";

/** @param {Meeting} meeting */
export function inviteMembers({ id: about_id, unit, unit_name }) {
  const id = newId();
  const extras = new Extras();
  /** @type {Selection} */
  const selection = {};
  const count = async () => (await post("/mail/audience", { body: { unit, ...selection } })).recipients;
  const [audience, interests] = [loadOnce(count), loadOnce(() => readWords("interest"))];
  const select = (/** @type {Selection} */ changes) => {
    Object.assign(selection, changes);
    audience.value = undefined;
    audience.reload();
    redraw();
  };
  const lists = MAIL_LISTS.map((value) => ({ value, label: t(`mailings.list.${value}`) }));
  return openForm({
    title: t("invite.title.meeting"),
    submit: t("meetings.send_invitation"),
    fields: (fields) => html`
      ${fields.select("member_list", t("mailings.to", { unit: unit_name }), lists, {
        onChange: (value) => select({ member_list: MAIL_LISTS.find((list) => list === value) ?? "all" }),
      })}
      ${part(interests, (words) =>
        fields.select("interest", t("members.filter.interest"), [{ value: "", label: "–" }, ...words], {
          isOptional: true,
          onChange: (value) => select({ interest: value || null }),
        }),
      )}
      ${extras.view(fields)}
      <div aria-live="polite">${part(audience, (count) => html`<p><b>${t("mailings.will_get", { count })}</b></p>`)}</div>
      <p class="soft">${t("meetings.invitation_about")}</p>`,
    async save() {
      if (!(await count())) throw new Invalid({ member_list: t("mailings.nobody") });
      await extras.invite({ id, unit, kind: "meeting", about_id, ...selection });
      return { done: extras.done(t("invite.done")) };
    },
    explain: ({ status }) => (status === 409 ? t("invite.over") : undefined),
  });
}
