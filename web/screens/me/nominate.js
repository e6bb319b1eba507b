/** Nominates somebody by name, without saying who is a member. */

import { get, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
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
  const id = newId();
  const units = createStaticResource(fetchUnits);
  return openFormDialog({
    title: t("nominate.action"),
    submitLabel: t("nominate.send"),
    fields: (f) => html`<p>${t("nominate.about")}</p>
      ${f.input("name", t("nominate.name"), { maxLength: 100, hint: t("nominate.name_hint") })}
      ${f.input("role", t("roles.role"), { maxLength: 80, hint: t("nominate.role_hint") })}
      ${renderResource(units, (choices) => f.select("unit", t("roles.unit"), choices, { value: choices[0]?.value }))}
      ${f.textarea("reason", t("nominate.reason"), { maxLength: 1000, isOptional: true })}
      <p class="soft">${t("nominate.who_sees")}</p>`,
    save: async (values) => {
      const texts = { name: values.text("name"), role: values.text("role"), reason: values.text("reason") || null };
      await post("/membership/me/nominees", { body: { id, unit: values.text("unit"), ...texts } });
      return { successMessage: t("nominate.sent") };
    },
  });
}
