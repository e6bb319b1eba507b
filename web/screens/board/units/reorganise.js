/** Districts and branches are added, renamed, moved and merged here. */

import { getAll, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { compareTexts } from "../../../texts/formats.js";
import { programme } from "../../../texts/programme.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { openPicker } from "../../../ui/pickers.js";
import { withFinalNotice } from "../../../ui/submission.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { checkNameIsFree, hasAssociations, patchUnit, renderAddAssociationButton, saveName } from "./associations.js";

/** @typedef {Access["PlacedUnit"]} PlacedUnit */

/**
 * Returns a code that is readable in the unit's public URL, and that no other unit has.
 * @param {string} name
 * @param {string} id Its end tells units of the same name apart.
 */
function codeOf(name, id) {
  const words = name
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .slice(0, 30)
    .match(/[a-z0-9]+/g);
  return [...(words ?? []), id.slice(-4)].join("-");
}

/**
 * @param {"district" | "branch"} kind
 * @param {string} parent
 */
const create = (kind, parent) =>
  openFormDialog({
    title: t(`reorganise.new_${kind}`),
    limits: limits.UnitRequest,
    fields: (fields) => html`
      ${fields.input("name", t("reorganise.name"))}
      ${fields.input("population", t("targets.population"), { type: "number", isOptional: true, hint: t("reorganise.population_hint") })}
      <p class="soft">${t("reorganise.is_lasting")}</p>`,
    save: async (values) => {
      const name = values.text("name");
      const code = codeOf(name, values.id);
      await checkNameIsFree({ kind }, code, name, t("reorganise.name_taken"));
      const population = values.optional("population") ? values.number("population") : null;
      await post("/membership/units", { body: { code, name, kind, parent, population } });
      return { successMessage: t("reorganise.created", { name }), stored: code };
    },
    change: async (values, first) => {
      // Only the name of a stored unit can be edited.
      const { changes } = values.diff((from) => ({ population: from.text("population") }));
      if ("population" in changes) return withFinalNotice(first);
      await saveName(values, first?.stored, { kind }, t("reorganise.name_taken"));
      return { successMessage: t("reorganise.created", { name: values.text("name") }) };
    },
  });

/** @param {PlacedUnit} unit */
const rename = ({ code, kind, name }) =>
  openFormDialog({
    title: t("associations.rename"),
    limits: limits.UnitPatch,
    fields: (fields) => fields.input("name", t("reorganise.name"), { value: name }),
    change: async (values) => {
      await saveName(values, code, { kind }, t("reorganise.name_taken"));
      return { successMessage: t("reorganise.renamed"), undo: () => patchUnit(code, { name }) };
    },
  });

/**
 * Lets the user choose an open unit.
 * @param {string} title
 * @param {{kind: PlacedUnit["kind"], parent?: string}} query
 * @param {string | undefined} except
 */
function pickOther(title, query, except) {
  const units = getAll("/membership/units", { query });
  return openPicker({
    title,
    label: t("reorganise.search"),
    search: async (text) =>
      (await units)
        .filter((unit) => unit.open && unit.code !== except && unit.name.toLowerCase().includes(text.toLowerCase()))
        .sort((first, second) => compareTexts(first.name, second.name)),
    name: (unit) => unit.name,
  });
}

/** @param {{code: string}} error */
function formatRefusal({ code }) {
  if (code === "member_has_roles_in_unit") return t("reorganise.roles_above");
  return code === "member_holds_role" ? t("reorganise.merge_forbidden") : undefined;
}

/** @param {PlacedUnit} unit */
async function move({ code, name, ancestors: [parent] }) {
  const target = await pickOther(t("reorganise.move_to", { name }), { kind: "district" }, parent);
  if (!target) return;
  const names = { name, other: target.name };
  await confirmAndMutate(
    {
      title: t("reorganise.move_title", names),
      message: t("reorganise.move_consequence", names),
      confirmLabel: t("reorganise.move"),
      isDestructive: false,
    },
    async () => {
      await patchUnit(code, { parent: target.code });
      return { successMessage: t("reorganise.moved", names) };
    },
    formatRefusal,
  );
}

/**
 * @param {PlacedUnit} unit
 * @param {string} roleUnit The unit of the user's role.
 */
async function merge({ code, kind, name }, roleUnit) {
  // Head office chooses among all units of the kind, and a district among its own branches.
  const query = roleUnit === programme.root ? { kind } : { kind, parent: roleUnit };
  const target = await pickOther(t("reorganise.merge_into", { name }), query, code);
  if (!target) return;
  const names = { name, other: target.name };
  await confirmAndMutate(
    {
      title: t("reorganise.merge_title", names),
      message: t("reorganise.merge_consequence", names),
      confirmLabel: t("reorganise.merge"),
    },
    async () => {
      await post("/membership/units/{code}/merge", { path: { code }, body: { into: target.code } });
      return { successMessage: t("reorganise.merged", names), goTo: buildUrl(`/units/${target.code}`) };
    },
    formatRefusal,
  );
}

/**
 * The button that adds a unit one level down, if the programme has such a level.
 * @param {{code: string, kind: string}} parent
 * @param {"primary" | "secondary"} variant The style of the button that adds an association. Adding a higher unit is rare.
 */
export function renderAddButton({ code, kind }, variant) {
  if (kind === "branch") return hasAssociations ? renderAddAssociationButton(code, variant) : nothing;
  if (kind !== "party" && kind !== "district") return nothing;
  const level = kind === "party" ? "district" : "branch";
  return button(t(`reorganise.new_${level}`), () => create(level, code), { icon: "plus" });
}

/**
 * What the user can do with a district or a branch. A move or a merge needs a role above both units.
 * @param {PlacedUnit} unit
 * @param {string} roleUnit The unit of the user's role.
 */
export function renderReorganiseButtons(unit, roleUnit) {
  if (unit.kind !== "district" && unit.kind !== "branch") return [];
  return [
    button(t("associations.rename"), () => rename(unit)),
    unit.kind === "branch" && roleUnit === programme.root && button(t("reorganise.move"), () => move(unit)),
    unit.code !== roleUnit && button(t("reorganise.merge"), () => merge(unit, roleUnit), { isDestructive: true }),
  ];
}
