/** The form that enters people from a paper list, one after the other. */

/** @import { Unit } from "../../types.js" */
/** @import { Values } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { isInUse, programme } from "../../texts/programme.js";
import { openDialog } from "../../ui/dialog.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, keyed } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { pickUnit } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { isAboveBranches } from "./counts.js";
import { t } from "./texts/index.js";

const MAX_AGE_DAYS = 90;
const SOURCES = /** @type {const} */ (["conversation", "activity", "union"]);

/** @type {(id: string, unit: string, values: Values) => Promise<Membership["ProspectResponse"]>} */
function registerProspect(id, unit, values) {
  const person = { name: values.text("name"), phone: values.optional("phone"), email: values.optional("email") };
  if (!person.phone && !person.email) throw new ValidationError({ phone: t("paper_list.no_contact") });
  if (!values.isChecked("consent")) throw new ValidationError({ consent: t("paper_list.no_consent") });
  const source = SOURCES.find((knownSource) => knownSource === values.text("source")) ?? "conversation";
  const consent_at = instantOf(values.text("consent_at"));
  return post("/membership/prospects", { body: { id, unit, source, consent_at, ...person } });
}

/** @param {Unit} shownUnit */
export async function openPaperListForm(shownUnit) {
  const unit = isAboveBranches(shownUnit) ? await pickUnit(t("paper_list.where"), shownUnit) : shownUnit;
  if (!unit) return;
  const sources = SOURCES.filter(isInUse).map((value) => ({ value, label: t(`members.source.${value}`) }));
  const day = { type: "date", value: today(), min: addDays(today(), -MAX_AGE_DAYS), max: today() };
  const optional = (/** @type {"email" | "phone"} */ name) => ({
    isOptional: true,
    errorMessage: t(`members.invalid.${name}`, { example: programme.phones.example }),
  });
  let id = newId();
  let status = t("paper_list.about");
  /** @type {(() => unknown) | undefined} */
  let close;
  const form = new Form({
    submitLabel: t("paper_list.save"),
    secondary: button(t("paper_list.close"), () => close?.()),
    // A new id empties the person's fields. The day and the occasion stay for the next row.
    fields: (fields) => html`
      <p role="status">${status}</p>
      ${keyed(
        id,
        html`${fields.input("name", t("members.column.name"), { maxLength: 100 })}
          ${fields.input("phone", t("calls.phone"), { ...optional("phone"), type: "tel" })}
          ${fields.input("email", t("calls.email"), { ...optional("email"), type: "email" })}
          ${fields.checkbox("consent", t("paper_list.consent"))}`,
      )}
      <div class="columns">
        ${fields.input("consent_at", t("paper_list.day"), day)} ${fields.select("source", t("paper_list.source"), sources)}
      </div>`,
    save: async (values) => {
      const prospect = await registerProspect(id, unit.code, values);
      status = t(prospect.id === id ? "paper_list.done" : "paper_list.known", { name: values.text("name") });
      id = newId();
      rerender();
      document.querySelector("dialog")?.querySelector("input")?.focus();
    },
  });
  await openDialog(t("paper_list.title", { unit: unit.name }), (closeDialog) => {
    close = closeDialog;
    return form.render();
  });
}
