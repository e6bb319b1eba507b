/** Ends a role, or sends its holder a new invitation. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, NamedUnit } from "../../features/roles/holders.js" */
import { patch, post } from "../../api/client.js";
import { loadEmailAddress, renderAddressFacts } from "../../features/roles/address.js";
import { holderName, placeName, ROLES_PURPOSE } from "../../features/roles/holders.js";
import { today } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {ApiError} error */
function formatInvitationRefusal({ code, errors }) {
  if (code === "forbidden" || code === "member_holds_role") return t("roles.refused.higher_role");
  return code === "invalid" && errors.member_id ? t("roles.refused.no_invitation") : undefined;
}

/** @param {Holder} holder */
export function openInvitationDialog(holder) {
  const name = holderName(holder);
  const address = loadEmailAddress(holder.member_id);
  const needsAddress = () => address.value && (address.value.is_shared || !address.value.email);
  const options = { type: "email", hint: t("roles.own_address_hint"), errorMessage: t("form.email") };
  return openFormDialog({
    title: t("roles.invite_title", { name }),
    submitLabel: t("roles.invite_submit"),
    fields: (f) => html`<p>${t("roles.invite_about", { name })}</p>${renderResource(address, renderAddressFacts)}
      ${needsAddress() ? f.input("email", t("roles.own_address"), options) : nothing}`,
    formatError: formatInvitationRefusal,
    save: async (values) => {
      const member = { member_id: holder.member_id };
      if (needsAddress()) {
        const body = { email: values.text("email") };
        await patch("/membership/members/{member_id}", { path: member, body, purpose: ROLES_PURPOSE });
      }
      await post("/access/invitations", { body: member });
      return { successMessage: t("roles.invited", { name }) };
    },
  });
}

/**
 * @param {Holder} holder
 * @param {NamedUnit} unit
 * @param {boolean} isOwn
 */
export function endRole(holder, unit, isOwn) {
  const params = { name: holderName(holder), role: roleInSentence(holder.role), unit: placeName(unit) };
  return openFormDialog({
    title: t("roles.end_title"),
    submitLabel: t("roles.end_submit"),
    fields: () => html`<p>${t(isOwn ? "roles.end_own" : "roles.end_about", params)}</p><p>${t("roles.end_keys")}</p>`,
    save: async () => {
      const body = { ended_on: today() };
      await post("/membership/roles/{role_id}/end", { path: { role_id: holder.id }, body });
      return isOwn ? navigateWithToast("/", t("roles.ended_own")) : { successMessage: t("roles.ended", params) };
    },
  });
}
