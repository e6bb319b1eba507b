/** The form that enters people from a paper list, one after the other. */

/** @import { Unit } from "../../types.js" */
/** @import { Values } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { pickUnit } from "../../ui/pickers.js";
import { isAboveBranches } from "./counts.js";
import { t } from "./texts/index.js";

const MAX_AGE_DAYS = 90;
const SOURCES = /** @type {const} */ (["conversation", "activity", "union"]);

/** @type {(unit: string, values: Values) => Promise<Membership["ProspectResponse"]>} */
function registerProspect(unit, values) {
  const person = { name: values.text("name"), phone: values.optional("phone"), email: values.optional("email") };
  if (!person.phone && !person.email) throw new ValidationError({ phone: t("paper_list.no_contact") });
  if (!values.isChecked("consent")) throw new ValidationError({ consent: t("paper_list.no_consent") });
  const source = SOURCES.find((knownSource) => knownSource === values.text("source")) ?? "conversation";
  const consent_at = instantOf(values.text("consent_at"));
  return post("/membership/prospects", { body: { id: values.id, unit, source, consent_at, ...person } });
}

/** @param {Unit} shownUnit */
export async function openPaperListForm(shownUnit) {
  const unit = isAboveBranches(shownUnit) ? await pickUnit(t("paper_list.where"), shownUnit) : shownUnit;
  if (!unit) return;
  const sources = SOURCES.filter(isInUse).map((value) => ({ value, label: t(`members.source.${value}`) }));
  const day = { type: "date", min: addDays(today(), -MAX_AGE_DAYS), max: today() };
  const optional = (/** @type {"email" | "phone"} */ name) => ({
    isOptional: true,
    errorMessage: t(`members.invalid.${name}`, { example: programme.phones.example }),
  });
  // Saving empties the fields, but the next row starts with the same day and occasion.
  let occasion = { day: today(), source: "" };
  let status = t("paper_list.about");
  /** @type {(() => unknown) | undefined} */
  let close;
  const form = new Form({
    submitLabel: t("paper_list.save"),
    secondary: button(t("paper_list.close"), () => close?.()),
    limits: limits.ProspectRequest,
    fields: (fields) => html`
      <p role="status">${status}</p>
      ${fields.input("name", t("members.column.name"))}
      ${fields.input("phone", t("calls.phone"), { ...optional("phone"), type: "tel" })}
      ${fields.input("email", t("calls.email"), { ...optional("email"), type: "email" })}
      ${fields.checkbox("consent", t("paper_list.consent"))}
      <div class="columns">
        ${fields.input("consent_at", t("paper_list.day"), { ...day, value: occasion.day })}
        ${fields.select("source", t("paper_list.source"), sources, { value: occasion.source })}
      </div>`,
    // There is no `change`, because an edit may be the list's next person, who must not replace the stored one.
    save: async (values) => {
      const prospect = await registerProspect(unit.code, values);
      status = t(prospect.id === values.id ? "paper_list.done" : "paper_list.known", { name: values.text("name") });
      occasion = { day: values.text("consent_at"), source: values.text("source") };
      document.querySelector("dialog")?.querySelector("input")?.focus();
    },
  });
  await openDialog(t("paper_list.title", { unit: unit.name }), (closeDialog) => {
    close = closeDialog;
    return form.render();
  });
}
