/** The form that registers one member. */

/** @import { MemberList } from "./list.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addDays, today } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { buildUrl } from "../../ui/url.js";
import { pickHome } from "./pick_home.js";
import { t } from "./texts/index.js";

const RECENT_DAYS = 30;
const SOURCES = /** @type {const} */ (["recruiter", "conversation", "activity", "union", "digital"]);

/** @param {MemberList} list */
export async function registerMember(list) {
  const unit = list.canSortByName ? list.unit : await pickHome(t("members.new_where"), list);
  if (!unit) return;
  const homes = () => [unit, ...(unit === list.unit ? (list.childUnits.value ?? []) : [])];
  const units = () => homes().map(({ code, name }) => ({ value: code, label: name }));
  const sources = SOURCES.filter(isInUse).map((value) => ({ value, label: t(`members.source.${value}`) }));
  const recent = { type: "date", value: today(), min: addDays(today(), -RECENT_DAYS), max: today() };
  const joined = t("members.column.joined");
  const id = newId();
  const optional = (/** @type {"email" | "phone" | "personal_number"} */ name) => ({
    isOptional: true,
    errorMessage: t(`members.invalid.${name}`, { example: programme.phones.example }),
  });
  await openFormDialog({
    title: t("members.new"),
    submitLabel: t("members.new_save"),
    fields: (fields) => html`
      ${fields.input("name", t("members.column.name"), { maxLength: 200 })}
      ${fields.input("email", t("calls.email"), { ...optional("email"), type: "email" })}
      ${fields.input("phone", t("calls.phone"), { ...optional("phone"), type: "tel" })}
      ${list.may("membership:personal") && isInUse("personal_number") ? fields.input("personal_number", t("members.personal_number"), optional("personal_number")) : nothing}
      ${fields.select("unit", t("members.column.unit"), units(), { value: list.filterParams().unit, errorMessage: t("members.invalid.unit") })}
      ${list.may("membership:write") ? fields.partialDate("joined_on", joined, { value: today() }) : fields.input("joined_on", joined, recent)}
      ${fields.select("source", t("members.new_source"), sources)}
      <p class="soft">${t("members.new_about")}</p>`,
    save: async (values) => {
      const body = {
        id,
        name: values.text("name"),
        email: values.optional("email"),
        phone: values.optional("phone"),
        personal_number: values.optional("personal_number"),
        unit: values.text("unit"),
        joined_on: values.optional("joined_on"),
        source: SOURCES.find((source) => source === values.text("source")) ?? "recruiter",
      };
      await post("/membership/members", { body });
      await navigateWithToast(buildUrl(`/members/${id}`), t("members.new_done"));
    },
  });
}
