/** The dialogs in which an officer writes and changes a petition, and what else the petitions' screens share. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { get, patch, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { addDays, today } from "../../../texts/formats.js";
import { publicPaths } from "../../../texts/programme.js";
import { confirm } from "../../../ui/dialog.js";
import { CancelledError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { tag } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";

/** @typedef {Membership["PetitionResponse"]} Petition */

/** @param {string} [petition_id] */
export const fetchPetition = (petition_id = "") =>
  get("/membership/petitions/{petition_id}", { path: { petition_id } });

/** @param {Petition} petition */
export const publicUrl = ({ id }) => `${location.origin}${publicPaths.petition}/${id}`;

/** @param {Petition} petition */
export const renderPetitionStatusTag = ({ is_open }) =>
  is_open ? tag(t("petitions.open"), "success") : tag(t("petitions.closed"));

/** @type {(petition_id: string, body: Membership["PetitionPatch"]) => Promise<unknown>} */
const patchPetition = (petition_id, body) =>
  patch("/membership/petitions/{petition_id}", { path: { petition_id }, body });

/**
 * @param {Fields} fields
 * @param {Petition} [petition]
 */
const renderWordingFields = (fields, petition) => html`
  ${fields.input("title", t("petitions.demand"), { value: petition?.title, hint: t("petitions.demand_hint") })}
  ${fields.textarea("text", t("petitions.text"), { value: petition?.text, rows: 4, hint: t("formatting.links") })}
  ${fields.input("recipient", t("petitions.recipient"), { value: petition?.recipient, hint: t("petitions.recipient_hint") })}`;

/** @type {(fields: Fields, value: string) => unknown} */
const renderLastDayField = (fields, value) =>
  fields.input("last_day", t("petitions.last_day"), {
    type: "date",
    value,
    min: today(),
    errorMessage: t("petitions.last_day_invalid"),
  });

/** @param {Values} values */
const readPetition = (values) => ({
  title: values.text("title"),
  text: values.text("text"),
  recipient: values.text("recipient"),
  last_day: values.text("last_day"),
});

/**
 * @param {string} id
 * @param {Values} values
 * @param {(values: Values) => Membership["PetitionPatch"]} toBody
 */
async function saveChanges(id, values, toBody) {
  const { changes, earlier } = values.diff(toBody);
  await patchPetition(id, changes);
  return { successMessage: t("petitions.saved"), undo: () => patchPetition(id, earlier) };
}

/** @param {Membership["PetitionPatch"]} changes */
const isRewording = (changes) => ["title", "text", "recipient"].some((name) => name in changes);

/**
 * A new wording deletes the signatures that await their code, so it is asked about, and has no undo.
 * @param {string} id
 * @param {Values} values
 */
async function saveAfterAsking(id, values) {
  const { changes, earlier } = values.diff(readPetition);
  const question = {
    title: t("petitions.reword_title"),
    message: t("petitions.reword_about"),
    confirmLabel: t("petitions.reword"),
  };
  if (isRewording(changes) && !(await confirm(question))) throw new CancelledError();
  await patchPetition(id, changes);
  if (isRewording(earlier)) return { successMessage: t("petitions.saved") };
  return { successMessage: t("petitions.saved"), undo: () => patchPetition(id, earlier) };
}

/** @param {string} unit */
export function openNewPetitionForm(unit) {
  return openFormDialog({
    title: t("petitions.new"),
    submitLabel: t("petitions.publish"),
    limits: limits.PetitionRequest,
    fields: (fields) => html`${renderWordingFields(fields)}${renderLastDayField(fields, addDays(today(), 60))}
      <p class="soft">${t("petitions.new_about")}</p>`,
    save: async (values) => {
      const { id } = values;
      await post("/membership/petitions", { body: { id, unit, ...readPetition(values) } });
      return { successMessage: t("petitions.published"), goTo: buildUrl(`/petitions/${id}`) };
    },
    change: async (values) => {
      await saveChanges(values.id, values, readPetition);
      return { successMessage: t("petitions.published") };
    },
  });
}

/**
 * Once somebody has signed, `online` or on `paper`, the wording is fixed, and only the last day can change.
 * @param {Petition} petition
 */
export function openChangeForm(petition) {
  const isSigned = petition.online + petition.paper > 0;
  return openFormDialog({
    title: t("petitions.change"),
    limits: limits.PetitionPatch,
    fields: (fields) => html`${isSigned ? html`<p>${t("petitions.fixed")}</p>` : renderWordingFields(fields, petition)}
      ${renderLastDayField(fields, petition.last_day)}`,
    change: (values) => saveAfterAsking(petition.id, values),
  });
}

/** @param {Petition} petition */
export function openPaperCountForm({ id, paper }) {
  const options = {
    type: "number",
    value: paper || null,
    ...limits.PetitionPatch.paper,
    hint: t("petitions.paper_hint"),
  };
  return openFormDialog({
    title: t("petitions.count_paper"),
    fields: (fields) => fields.input("paper", t("petitions.paper_total"), options),
    change: (values) => saveChanges(id, values, (version) => ({ paper: version.number("paper") })),
  });
}

/** @param {Petition} petition */
export function closePetition({ id }) {
  const question = { title: t("petitions.close_title"), message: t("petitions.close_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("petitions.close") }, async () => {
    await post("/membership/petitions/{petition_id}/close", { path: { petition_id: id }, body: {} });
    return { successMessage: t("petitions.is_closed") };
  });
}

/**
 * The outcome is mailed to those who signed online, unless their details were deleted after `names_until`.
 * @param {Petition} petition
 */
const hasSignersToMail = ({ online, names_until }) => online > 0 && today() <= names_until;

/** @param {Petition} petition */
export function openOutcomeForm(petition) {
  const isMailed = hasSignersToMail(petition);
  const hint = `${t(isMailed ? "petitions.outcome_hint" : "petitions.outcome_unmailed")} ${t("formatting.links")}`;
  return openFormDialog({
    title: t("petitions.tell"),
    submitLabel: t(isMailed ? "petitions.send" : "petitions.publish"),
    fields: (fields) =>
      fields.textarea("outcome", t("petitions.outcome"), { ...limits.OutcomeRequest.outcome, rows: 6, hint }),
    save: async (values) => {
      const body = { outcome: values.text("outcome") };
      const saved = await post("/membership/petitions/{petition_id}/outcome", {
        path: { petition_id: petition.id },
        body,
      });
      return { successMessage: t(hasSignersToMail(saved) ? "petitions.told" : "petitions.saved") };
    },
  });
}
