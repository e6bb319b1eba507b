/** Nominates somebody by name, without saying who is a member. */

import { get, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** Returns the member's own unit and those above it, as choices. */
async function fetchUnits() {
  const { items } = await get("/membership/me/units", {});
  return items.map(({ code, name }) => ({ value: code, label: name }));
}

export function nominate() {
  const units = createStaticResource(fetchUnits);
  return openFormDialog({
    title: t("nominate.action"),
    submitLabel: t("nominate.send"),
    limits: limits.NominationRequest,
    fields: (f) => html`<p>${t("nominate.about")}</p>
      ${f.input("name", t("nominate.name"), { hint: t("nominate.name_hint") })}
      ${f.input("role", t("roles.role"), { hint: t("nominate.role_hint") })}
      ${renderResource(units, (choices) => f.select("unit", t("roles.unit"), choices, { value: choices[0]?.value }))}
      ${f.textarea("reason", t("nominate.reason"), { isOptional: true })}
      <p class="soft">${t("nominate.who_sees")}</p>`,
    save: async (values) => {
      const texts = { name: values.text("name"), role: values.text("role"), reason: values.text("reason") || null };
      await post("/membership/me/nominees", { body: { id: values.id, unit: values.text("unit"), ...texts } });
      return { successMessage: t("nominate.sent") };
    },
  });
}
