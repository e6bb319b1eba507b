/** Records that a member has told an officer that they want no mail or no calls. */

/** @import { Action } from "./layout.js" */
import { post } from "../../../api/client.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { t } from "../texts/index.js";
import { mayChange } from "./layout.js";

/** @param {string} id */
function recordOptOut(id) {
  const choices = [
    { value: "mail", label: t("person.opt_out_mail") },
    { value: "calls", label: t("person.opt_out_calls") },
  ];
  return openFormDialog({
    title: t("person.opt_out"),
    submitLabel: t("person.opt_out"),
    fields: (fields) => html`${fields.choices("channels", t("person.opt_out_what"), choices, { values: [] })}
      <p>${t("person.opt_out_consequence")}</p>`,
    save: async (values) => {
      const channels = values.all("channels");
      if (!channels.length) throw new ValidationError({ channels: t("person.opt_out_none") });
      const body = { mail: channels.includes("mail"), calls: channels.includes("calls") };
      await post("/membership/members/{member_id}/opt-out", { path: { member_id: id }, body });
      return { successMessage: t("person.opt_out_done") };
    },
  });
}

/** @type {(member: import("./membership.js").Member, scopes: string[]) => Action[]} */
export function optOutActions(member, scopes) {
  if (!mayChange(scopes) || member.left_on || member.has_code_name) return [];
  const run = () => recordOptOut(member.id);
  return [{ label: t("person.opt_out"), description: t("person.opt_out_about"), run, isDestructive: false }];
}
