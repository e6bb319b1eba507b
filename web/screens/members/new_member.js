/** The form that registers one member. */

/** @import { Values } from "../../ui/fields.js" */
/** @import { MemberList } from "./list.js" */
import { patch, post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { addDays, today } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { storedText } from "../../texts/stored/index.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { withFinalNotice } from "../../ui/submission.js";
import { buildUrl } from "../../ui/url.js";
import { pickHome } from "./pick_home.js";
import { t } from "./texts/index.js";

const RECENT_DAYS = 30;
const SOURCES = /** @type {const} */ (["recruiter", "conversation", "activity", "union", "digital"]);

/** @param {Values} values */
const readDetails = (values) => ({
  name: values.text("name"),
  email: values.optional("email"),
  phone: values.optional("phone"),
  personal_number: values.optional("personal_number"),
});

/** @param {Values} values */
const readMembership = (values) => ({
  unit: values.text("unit"),
  joined_on: values.optional("joined_on"),
  source: SOURCES.find((source) => source === values.text("source")) ?? "recruiter",
});

/** @param {MemberList} list */
export async function registerMember(list) {
  const unit = list.canSortByName ? list.unit : await pickHome(t("members.new_where"), list);
  if (!unit) return;
  const homes = () => [unit, ...(unit === list.unit ? (list.childUnits.value ?? []) : [])];
  const units = () => homes().map(({ code, name }) => ({ value: code, label: name }));
  const sources = SOURCES.filter(isInUse).map((value) => ({ value, label: t(`members.source.${value}`) }));
  const recent = { type: "date", value: today(), min: addDays(today(), -RECENT_DAYS), max: today() };
  const joined = t("members.column.joined");
  const optional = (/** @type {"email" | "phone" | "personal_number"} */ name) => ({
    isOptional: true,
    errorMessage: t(`members.invalid.${name}`, { example: programme.phones.example }),
  });
  await openFormDialog({
    title: t("members.new"),
    submitLabel: t("members.new_save"),
    limits: limits.MemberRequest,
    fields: (fields) => html`
      ${fields.input("name", t("members.column.name"))}
      ${fields.input("email", t("calls.email"), { ...optional("email"), type: "email" })}
      ${fields.input("phone", t("calls.phone"), { ...optional("phone"), type: "tel" })}
      ${list.may("membership:personal") && isInUse("personal_number") ? fields.input("personal_number", t("members.personal_number"), optional("personal_number")) : nothing}
      ${fields.select("unit", t("members.column.unit"), units(), { value: list.filterParams().unit, errorMessage: t("members.invalid.unit") })}
      ${list.may("membership:write") ? fields.partialDate("joined_on", joined, { value: today() }) : fields.input("joined_on", joined, recent)}
      ${fields.select("source", t("members.new_source"), sources)}
      <p class="soft">${t("members.new_about")}</p>`,
    save: async (values) => {
      const { id } = values;
      await post("/membership/members", { body: { id, ...readDetails(values), ...readMembership(values) } });
      return { successMessage: t("members.new_done"), goTo: buildUrl(`/members/${id}`) };
    },
    change: async (values, first) => {
      // Only a registrar may change the details. A membership's start is corrected on the member's page.
      const isRegistrar = list.may("membership:write") && list.may("membership:personal");
      if (!isRegistrar || Object.keys(values.diff(readMembership).changes).length) return withFinalNotice(first);
      const body = values.diff(readDetails).changes;
      const options = { path: { member_id: values.id }, body, purpose: storedText("purpose.correction") };
      if (Object.keys(body).length) await patch("/membership/members/{member_id}", options);
    },
  });
}
