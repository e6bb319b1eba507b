/** A branch's associations are created, renamed and closed here. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { getAll, patch, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { today } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { openDialog } from "../../../ui/dialog.js";
import { ValidationError } from "../../../ui/errors.js";
import { openFormDialog } from "../../../ui/form.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { moreMenu } from "../../../ui/menus.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";

/**
 * An association's row in the table of units. Its `unit` is its code.
 * @typedef {Membership["NeedResponse"]} Association
 */

export const hasAssociations = "association" in programme.levels;

/** @type {(code: string, changes: {name?: string, parent?: string, open?: false}) => Promise<unknown>} */
export const patchUnit = (code, changes) =>
  patch("/membership/units/{code}", { path: { code }, body: { on: today(), ...changes } });

/**
 * Throws ValidationError if another open unit that matches `query` has the name, since lists and imports tell units apart by name.
 * @param {{parent: string} | {kind: Access["PlacedUnit"]["kind"]}} query
 * @param {string} code
 * @param {string} name
 * @param {string} errorMessage The error's text.
 */
export async function checkNameIsFree(query, code, name, errorMessage) {
  const units = await getAll("/membership/units", { query });
  const otherUnits = units.filter((unit) => unit.open && unit.code !== code);
  const isTaken = otherUnits.some((unit) => unit.name.toLowerCase() === name.toLowerCase());
  if (isTaken) throw new ValidationError({ name: errorMessage });
}

/**
 * Gives a unit the name in a form, if the user has changed it.
 * @param {Values} values
 * @param {string} code
 * @param {Parameters<typeof checkNameIsFree>[0]} namesakes The units whose names it must differ from.
 * @param {string} errorMessage As for `checkNameIsFree`.
 */
export async function saveName(values, code, namesakes, errorMessage) {
  const { name } = values.diff((from) => ({ name: from.text("name") })).changes;
  if (!name) return;
  await checkNameIsFree(namesakes, code, name, errorMessage);
  await patchUnit(code, { name });
}

/** @type {(fields: Fields, value?: string) => unknown} */
const nameField = (fields, value) =>
  fields.input("name", t("associations.name"), { ...limits.UnitRequest.name, value });

/** @param {string} branch */
function create(branch) {
  const codeOf = (/** @type {Values} */ values) => `${branch}-${values.randomId.slice(0, 8)}`;
  return openFormDialog({
    title: t("associations.new"),
    fields: (fields) => html`${nameField(fields)}<p class="soft">${t("reorganise.is_lasting")}</p>`,
    save: async (values) => {
      const code = codeOf(values);
      const name = values.text("name");
      await checkNameIsFree({ parent: branch }, code, name, t("associations.name_taken"));
      await post("/membership/units", { body: { code, name, kind: "association", parent: branch } });
      return { successMessage: t("associations.created") };
    },
    change: (values) => saveName(values, codeOf(values), { parent: branch }, t("associations.name_taken")),
  });
}

/**
 * @param {string} branch
 * @param {Association} association
 */
const rename = (branch, { unit: code, name }) =>
  openFormDialog({
    title: t("associations.rename"),
    fields: (fields) => nameField(fields, name),
    change: async (values) => {
      await saveName(values, code, { parent: branch }, t("associations.name_taken"));
      return { successMessage: t("associations.renamed"), undo: () => patchUnit(code, { name }) };
    },
  });

/** @param {Association} association */
const explainWhyNotClosable = ({ unit, name, members }) =>
  openDialog(
    t("associations.not_empty", { name }),
    (close) => html`
      <p>${t("associations.members", { count: members })} ${t("associations.remedy")}</p>
      <div class="buttons">
        ${button(t("associations.show_members"), buildUrl("/members", { unit }), { variant: "primary", count: members })}
        ${button(t("action.cancel"), () => close())}
      </div>`,
  );

/** @param {Association} association */
function closeDown(association) {
  if (association.members) return explainWhyNotClosable(association);
  const { unit, name } = association;
  return confirmAndMutate(
    {
      title: t("associations.close_title", { name }),
      message: t("associations.close_about"),
      confirmLabel: t("associations.close"),
    },
    () => patchUnit(unit, { open: false }).then(() => ({ successMessage: t("associations.closed") })),
    (error) =>
      error.more.members
        ? `${t("associations.members", { count: Number(error.more.members) })} ${t("associations.remedy")}`
        : undefined,
  );
}

/**
 * @param {string} branch
 * @param {"primary" | "secondary"} variant
 */
export const renderAddAssociationButton = (branch, variant) =>
  button(t("associations.new"), () => create(branch), { variant, icon: "plus" });

/**
 * @param {string} branch
 * @param {Association} association
 */
export const renderAssociationMenu = (branch, association) =>
  moreMenu(
    [
      button(t("associations.rename"), () => rename(branch, association)),
      button(t("associations.close"), () => closeDown(association), { isDestructive: true }),
    ],
    association.name,
  );
