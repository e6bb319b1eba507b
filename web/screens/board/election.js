/** The form that records that a member has been elected to an office, such as auditor or councillor. */

/** @import { NamedUnit } from "../../features/roles/holders.js" */
import { limits } from "../../api/limits/membership.js";
import { displayName, ROLE_PURPOSES } from "../../features/roles/cells.js";
import { earliestDay, today } from "../../texts/formats.js";
import { openFormDialog } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { chooseMember, startRole } from "./held_roles.js";
import { t } from "./texts/index.js";

const SPHERES = /** @type {const} */ (["party", "off_board", "public"]);

/** @param {NamedUnit} unit */
export async function recordElection(unit) {
  const member = await chooseMember(t("nominations.elect"), unit, ROLE_PURPOSES.nominations);
  if (!member) return;
  const { name } = member.contact;
  const seat = /** @type {const} */ ({ member_id: member.id, unit: unit.code, role: "elected_office" });
  const spheres = SPHERES.map((value) => ({ value, label: t(`nominations.sphere.${value}`) }));
  const title = { hint: t("nominations.title_hint") };
  await openFormDialog({
    title: t("nominations.elect_title", { name: displayName(name) }),
    limits: limits.RoleRequest,
    fields: (f) => html`
      ${f.input("title", t("roles.role"), title)}
      ${f.choices("sphere", t("nominations.sphere"), spheres, {})}
      ${f.input("started_on", t("nominations.from"), { type: "date", value: today(), min: earliestDay(member.joined_on), max: today() })}
      ${f.input("mandate_until", t("nominations.until"), { type: "date", isOptional: true, errorMessage: t("nominations.until_invalid") })}
      <p class="soft">${t("nominations.no_rights")}</p>`,
    formatError: ({ code }) => (code === "role_taken" ? t("nominations.refused.taken") : undefined),
    save: (values) => {
      const sphere = SPHERES.find((knownSphere) => knownSphere === values.text("sphere")) ?? "party";
      const days = { started_on: values.text("started_on"), mandate_until: values.optional("mandate_until") };
      return startRole({ id: values.id, ...seat, title: values.text("title"), sphere, ...days }, name);
    },
  });
}
