/** Ends a role, or sends its holder a new invitation. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, NamedUnit } from "../../features/roles/holders.js" */
import { patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { loadEmailAddress, renderAddressFacts } from "../../features/roles/address.js";
import { fetchUnitsLeftWithoutLeader, holderName, placeName, ROLES_PURPOSE } from "../../features/roles/holders.js";
import { stepDown } from "../../features/roles/stepping_down.js";
import { today } from "../../texts/formats.js";
import { roleInSentence } from "../../texts/roles.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { secondStep } from "../../ui/mutation.js";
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
    limits: limits.RevisedMemberPatch,
    fields: (f) => html`<p>${t("roles.invite_about", { name })}</p>${renderResource(address, renderAddressFacts)}
      ${needsAddress() ? f.input("email", t("roles.own_address"), options) : nothing}`,
    formatError: formatInvitationRefusal,
    // An invitation works only for the address that it was sent to, so a corrected address gets a new one.
    change: async (values) => {
      const path = { member_id: holder.member_id };
      const email = values.optional("email");
      const id = values.idFor(`invitation to ${email}`);
      const invite = () => post("/access/invitations", { body: { id, ...path } });
      const done = { successMessage: t("roles.invited", { name }) };
      if (!email) return invite().then(() => done);
      await patch("/membership/members/{member_id}", { path, body: { email }, purpose: ROLES_PURPOSE });
      const stillToDo = t("roles.not_invited_yet", { name });
      return secondStep(invite, { done, stillToDo, formatError: formatInvitationRefusal });
    },
  });
}

/**
 * @param {Holder} holder
 * @param {NamedUnit} unit
 * @param {boolean} isOwn
 */
export async function endRole(holder, unit, isOwn) {
  const [leaderless] = await fetchUnitsLeftWithoutLeader([holder]);
  const params = { name: holderName(holder), role: roleInSentence(holder.role), unit: placeName(unit) };
  return openFormDialog({
    title: t("roles.end_title"),
    submitLabel: t("roles.end_submit"),
    fields: () => html`<p>${t(isOwn ? "roles.end_own" : "roles.end_about", params)}</p>
      ${leaderless ? html`<p><b>${t("roles.end_last_leader", params)}</b></p>` : nothing}<p>${t("roles.end_keys")}</p>`,
    save: async () => {
      const body = { ended_on: today() };
      const ending = post("/membership/roles/{role_id}/end", { path: { role_id: holder.id }, body });
      if (isOwn) return stepDown(ending, { goTo: "/" });
      await ending;
      return { successMessage: t("roles.ended", params) };
    },
  });
}
