/** An entry of the wheel with its material, and how a unit makes it its own. */

/** @import { Unit } from "../../../types.js" */
/** @import { Entry, Wheel } from "./entries.js" */
import { get, put } from "../../../api/client.js";
import { openDialog } from "../../../parts/dialog.js";
import { difference, openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button } from "../../../parts/layout.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { t } from "../../../texts/app/index.js";
import { inReadersLanguage, materialOf } from "../templates/material.js";
import { entryFields, entryValues, periodOf } from "./entries.js";

/** @typedef {Campaign["EntryWhole"]} Whole */

/** @param {Entry} entry */
const pathOf = ({ wheel_id, id = "" }) => ({ wheel_id, entry_id: id });

/** @type {(unit: Unit, wheel: Wheel, entry: Entry) => Promise<Whole>} */
const getWhole = (unit, wheel, entry) =>
  get("/campaign/wheels/{wheel_id}/entries/{entry_id}", {
    path: pathOf(entry),
    query: wheel.unit === unit.code ? {} : { unit: unit.code },
  });

/**
 * Saves changes on top of what the unit sees, and returns the function that takes them back.
 * @param {Unit} unit
 * @param {Whole} entry
 * @param {Campaign["AdaptationRequest"]} changes
 */
async function adapt(unit, entry, changes) {
  const { title, from, to, material, links, dropped } = entry;
  // What a first adaptation leaves out still follows the wheel.
  const before = entry.adapted_by ? { title, from, to, material, links, dropped } : {};
  const path = { ...pathOf(entry), unit: unit.code };
  /** @param {Campaign["AdaptationRequest"]} body */
  const save = (body) => put("/campaign/wheels/{wheel_id}/entries/{entry_id}/adaptations/{unit}", { path, body });
  await save({ ...before, ...changes });
  return () => save(before);
}

/** @type {(unit: Unit, wheel: Wheel, entry: Entry, dropped: boolean) => Promise<void>} */
export const setDropped = (unit, wheel, entry, dropped) =>
  act(async () => ({
    done: t(dropped ? "wheel.dropped" : "wheel.restored"),
    undo: await adapt(unit, await getWhole(unit, wheel, entry), { dropped }),
  }));

/**
 * @param {Unit} unit
 * @param {Wheel} wheel
 * @param {Whole} entry
 */
function adaptEntry(unit, wheel, entry) {
  const { title, from, to } = entry;
  const material = entry.material ? inReadersLanguage(entry.material) : null;
  const text = { invalid: t("meetings.impersonal"), isOptional: true, rows: 8, maxLength: 20_000, value: material };
  return openForm({
    title: t("wheel.adapt"),
    fields: (fields) => html`
      <p class="soft">${t("wheel.adapt_about", { unit: unit.name })}</p>
      ${entryFields(fields, wheel, entry)} ${fields.textarea("material", t("meetings.material"), text)}`,
    async save(values) {
      const after = { ...entryValues(values), material: values.optional("material") };
      const { changes } = difference({ title, from, to, material }, after);
      return { done: t("wheel.changed"), undo: await adapt(unit, entry, changes) };
    },
  });
}

/**
 * @param {Unit} unit
 * @param {Wheel} wheel
 * @param {Entry} entry
 */
export async function openEntry(unit, wheel, entry) {
  const whole = loadOnce(() => getWhole(unit, wheel, entry));
  const choice = await openDialog(entry.title, (close) => {
    const buttons = html`<div class="buttons">
      ${button(t("wheel.adapt"), () => close("adapt"), { icon: "pencil" })}
      ${button(t("wheel.drop"), () => close("drop"), { variant: "tertiary" })}</div>`;
    return html`<p class="soft">${periodOf(entry)}</p>
      ${part(whole, (loaded) => html`${wheel.unit === unit.code ? nothing : buttons}${materialOf(loaded)}`)}`;
  });
  if (choice === "adapt" && whole.value) await adaptEntry(unit, wheel, whole.value);
  if (choice === "drop") await setDropped(unit, wheel, entry, true);
}
