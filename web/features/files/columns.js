/** The fields in which the user says what each column of a file holds. Every form that reads a table uses them. */

import { t } from "../../texts/app/index.js";
import { html, live } from "../../ui/html.js";
/** @import { Choice, Fields } from "../../ui/fields.js" */
import { loadStyles } from "../../ui/render.js";

await loadStyles(new URL("columns.css", import.meta.url));

/**
 * Renders a select for each column, named `fields.0`, `fields.1` and so on, beside a few of the column's values.
 * @param {Fields} fields
 * @param {{name: string, field?: string | null, examples: string[]}[]} columns
 * @param {Choice[]} known The fields to choose from.
 * @param {(index: number, field: string) => void} [onChange]
 */
export function renderColumnFields(fields, columns, known, onChange) {
  const choices = [{ value: "", label: t("import.skip") }, ...known];
  const selects = columns.map(({ name, field, examples }, index) => {
    const id = `fields.${index}`;
    const control = fields.declare(id, name, { hint: examples.filter(Boolean).slice(0, 3).join(" · ") || "–" });
    const chosen = fields.state(id, field ?? "");
    const change = (/** @type {Event & {target: HTMLSelectElement}} */ { target: { value } }) => {
      chosen.set(value);
      onChange?.(index, value);
    };
    return html`<div class="import-column">
      <label class="ds-label" for=${control.id}>${name}</label>${control.hint}
      <select class="ds-input" id=${control.id} name=${id} aria-invalid=${control.isInvalid} aria-describedby=${control.describedBy}
        @change=${change}>
        ${choices.map(({ value, label }) => html`<option value=${value} .selected=${live(value === chosen.value)}>${label}</option>`)}
      </select>${control.error}</div>`;
  });
  return html`<div>${selects}</div>`;
}
