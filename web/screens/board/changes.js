/** Ends a role, or sends its holder a new invitation. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, NamedUnit } from "../../subjects/roles/holders.js" */
import { patch, post } from "../../api/client.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { part } from "../../parts/loading.js";
import { leaveFor } from "../../parts/notice.js";
import { addressFacts, readAddress } from "../../subjects/roles/address.js";
import { nameOf, PURPOSE, placeName } from "../../subjects/roles/holders.js";
import { today } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { t } from "./texts/index.js";

/** @param {ApiError} error */
function explainNoInvitation({ code, errors }) {
  if (code === "forbidden" || code === "member_holds_role") return t("roles.refused.higher_role");
  return code === "invalid" && errors.member_id ? t("roles.refused.no_invitation") : undefined;
}

/** @param {Holder} holder */
export function inviteAgain(holder) {
  const name = nameOf(holder);
  const address = readAddress(holder.member_id);
  const needsAddress = () => address.value && (address.value.is_shared || !address.value.email);
  const look = { type: "email", hint: t("roles.own_address_hint"), invalid: t("form.email") };
  return openForm({
    title: t("roles.invite_title", { name }),
    submit: t("roles.invite_submit"),
    fields: (f) => html`<p>${t("roles.invite_about", { name })}</p>${part(address, addressFacts)}
      ${needsAddress() ? f.input("email", t("roles.own_address"), look) : nothing}`,
    explain: explainNoInvitation,
    save: async (values) => {
      const member = { member_id: holder.member_id };
      if (needsAddress()) {
        const body = { email: values.text("email") };
        await patch("/membership/members/{member_id}", { path: member, body, purpose: PURPOSE });
      }
      await post("/access/invitations", { body: member });
      return { done: t("roles.invited", { name }) };
    },
  });
}

/**
 * @param {Holder} holder
 * @param {NamedUnit} unit
 * @param {boolean} isOwn
 */
export function endRole(holder, unit, isOwn) {
  const words = { name: nameOf(holder), role: roleInSentence(holder.role), unit: placeName(unit) };
  return openForm({
    title: t("roles.end_title"),
    submit: t("roles.end_submit"),
    fields: () => html`<p>${t(isOwn ? "roles.end_own" : "roles.end_about", words)}</p><p>${t("roles.end_keys")}</p>`,
    save: async () => {
      const body = { ended_on: today() };
      await post("/membership/roles/{role_id}/end", { path: { role_id: holder.id }, body });
      return isOwn ? leaveFor("/", t("roles.ended_own")) : { done: t("roles.ended", words) };
    },
  });
}
