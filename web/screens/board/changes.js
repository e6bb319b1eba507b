/** Ends a post, or sends its holder a new invitation. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, Place } from "../../subjects/posts/holders.js" */
import { patch, post } from "../../api/client.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { part } from "../../parts/loading.js";
import { leaveFor } from "../../parts/notice.js";
import { addressFacts, readAddress } from "../../subjects/posts/address.js";
import { nameOf, PURPOSE, placeName } from "../../subjects/posts/holders.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { postName } from "../../texts/posts.js";

/** @param {ApiError} error */
function explainNoInvitation({ code, errors }) {
  if (code === "forbidden" || code === "member_holds_role") return t("posts.refused.higher_post");
  return code === "invalid" && errors.member_id ? t("posts.refused.no_invitation") : undefined;
}

/** @param {Holder} holder */
export function inviteAgain(holder) {
  const name = nameOf(holder);
  const address = readAddress(holder.member_id);
  const needsAddress = () => address.value && (address.value.is_shared || !address.value.email);
  const look = { type: "email", hint: t("posts.own_address_hint"), invalid: t("form.email") };
  return openForm({
    title: t("posts.invite_title", { name }),
    submit: t("posts.invite_submit"),
    fields: (f) => html`<p>${t("posts.invite_about", { name })}</p>${part(address, addressFacts)}
      ${needsAddress() ? f.input("email", t("posts.own_address"), look) : nothing}`,
    explain: explainNoInvitation,
    save: async (values) => {
      const member = { member_id: holder.member_id };
      if (needsAddress()) {
        const body = { email: values.text("email") };
        await patch("/membership/members/{member_id}", { path: member, body, purpose: PURPOSE });
      }
      await post("/access/invitations", { body: member });
      return { done: t("posts.invited", { name }) };
    },
  });
}

/**
 * @param {Holder} holder
 * @param {Place} unit
 * @param {boolean} isOwn
 */
export function endPost(holder, unit, isOwn) {
  const words = { name: nameOf(holder), post: postName(holder.role), unit: placeName(unit) };
  return openForm({
    title: t("posts.end_title"),
    submit: t("posts.end_submit"),
    fields: () => html`<p>${t(isOwn ? "posts.end_own" : "posts.end_about", words)}</p><p>${t("posts.end_keys")}</p>`,
    save: async () => {
      const body = { ended_on: today() };
      await post("/membership/assignments/{assignment_id}/end", { path: { assignment_id: holder.id }, body });
      return isOwn ? leaveFor("/", t("posts.ended_own")) : { done: t("posts.ended", words) };
    },
  });
}
