/**
 * The fields of the dialog that plans or changes an activity. A choice that decides which other fields there are, such as
 * the kind or the mode, is written to the shared `draft` at once. `hasRule` tests what the programme says about a kind.
 */

/** @import { Fields } from "../../ui/fields.js" */
/** @import { Draft } from "./activity_form.js" */
/** @import { Times } from "./times.js" */
import { actsOnBoard } from "../../api/session.js";
import { compareTexts } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, keyed, nothing } from "../../ui/html.js";
import { rerender } from "../../ui/render.js";
import { renderResource } from "../../ui/resource.js";
import { aboutKind } from "./description.js";
import { hasRule, isForMembers, kinds } from "./details.js";
import { t } from "./texts/index.js";

const MODES = /** @type {const} */ (["physical", "remote", "hybrid"]);
const INTERVALS = /** @type {const} */ (["week", "two_weeks", "month"]);

/**
 * @param {Draft} draft
 * @param {Partial<Draft>} changes
 */
function update(draft, changes) {
  Object.assign(draft, changes);
  rerender();
}

/**
 * @param {string} kind
 * @param {string} unit
 */
function mayPlan(kind, unit) {
  if (hasRule(kind, "conference")) return unit === programme.root;
  return !hasRule(kind, "board_only") || actsOnBoard(unit);
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {string} unit
 */
export const renderKindField = (fields, draft, unit) =>
  renderResource(kinds, (all) => {
    const choices = all
      .filter(({ word }) => draft.kind === word || mayPlan(word, unit))
      .map(({ word, label }) => ({ value: word, label }))
      .sort((a, b) => compareTexts(a.label, b.label));
    const options = { value: draft.kind, errorMessage: t("activities.invalid_kind"), apiNames: ["unit"] };
    return fields.select("kind", t("activities.kind"), choices, {
      ...options,
      onChange: (kind) => update(draft, { kind }),
    });
  });

/**
 * `kind` and `repeat` are the fields that only a new activity has.
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {Times} times
 * @param {{kind?: unknown, repeat?: unknown}} more
 */
export function renderActivityFields(fields, draft, times, { kind, repeat } = {}) {
  // The service refuses a text that seems to contain personal details.
  const impersonal = { maxLength: 200, errorMessage: t("activities.impersonal") };
  const title = {
    ...impersonal,
    value: draft.title,
    onChange: (/** @type {string} */ title) => update(draft, { title }),
  };
  // A kind may have a standard description, and the officer's own is then optional.
  const about = aboutKind(draft.kind);
  const hint = about ? t("activities.description_hint", { about }) : undefined;
  const description = { ...impersonal, maxLength: 5000, isOptional: Boolean(about), hint, value: draft.description };
  const capacity = { type: "number", min: 1, max: 100_000, isOptional: true, value: draft.capacity };
  // A field that has been typed in ignores a new `value`, so `keyed` replaces these two when a template is chosen.
  return html`
    ${keyed(draft.template_id, html`${fields.input("title", t("activities.what"), title)}${kind}`)}
    ${times.render(fields)} ${repeat} ${renderPlaceFields(fields, draft)}
    ${fields.input("capacity", t("activities.seats"), capacity)}
    ${fields.textarea("description", t("activities.description"), { ...description, rows: 2 })}
    ${renderAudienceFields(fields, draft)}`;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
function renderPlaceFields(fields, draft) {
  const modes = MODES.map((value) => ({ value, label: t(`activities.mode.${value}`) }));
  const onChange = (/** @type {string} */ value) =>
    update(draft, { mode: MODES.find((m) => m === value) ?? "physical" });
  // An activity that was planned through the API may have no place.
  const isOptional = Boolean(draft.id) && draft.mode === "physical" && !draft.place;
  const place = { value: draft.place, isOptional, maxLength: 200, errorMessage: t("activities.impersonal") };
  const link = { value: draft.link, maxLength: 500, errorMessage: t("activities.invalid_link") };
  return html`
    <div class="columns">
      ${fields.select("mode", t("activities.mode"), modes, { value: draft.mode, onChange })}
      ${draft.mode === "remote" ? nothing : fields.input("place", t("activities.place"), place)}
    </div>
    ${draft.mode === "physical" ? nothing : fields.input("link", t("activities.link"), link)}`;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
function renderAudienceFields(fields, draft) {
  if (hasRule(draft.kind, "board_only") || draft.board_only)
    return html`<p class="soft">${t("activities.for_board")}</p>`;
  if (isForMembers(draft.kind)) return html`<p class="soft">${t("activities.for_members")}</p>`;
  const reason = { value: draft.closed_reason, maxLength: 200, errorMessage: t("activities.impersonal") };
  return html`
    ${fields.checkbox("open", t("activities.open"), { value: draft.open, onChange: (open) => update(draft, { open }) })}
    ${draft.open ? nothing : fields.input("closed_reason", t("activities.why_closed"), reason)}`;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {Campaign["TemplateListed"][]} templates
 */
export function templateField(fields, draft, templates) {
  if (!templates.length) return nothing;
  const choices = templates.map(({ id, title }) => ({ value: id, label: title }));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  const onChange = (/** @type {string} */ id) => {
    const template = templates.find((candidate) => candidate.id === id);
    // A template's title replaces an empty title, or another template's, but never one that the officer has typed.
    const isUntouched = !draft.title || templates.some(({ title }) => title === draft.title);
    if (template && isUntouched) draft.title = template.title;
    update(draft, { template_id: id || null, kind: template?.kind ?? draft.kind });
  };
  const options = { isOptional: true, value: draft.template_id, onChange };
  return fields.select("template_id", t("activities.template"), [{ value: "", label: "–" }, ...choices], options);
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
export function renderRepeatFields(fields, draft) {
  const choices = [
    { value: "", label: t("activities.once") },
    ...INTERVALS.map((value) => ({ value, label: t(`activities.every.${value}`) })),
  ];
  const onChange = (/** @type {string} */ value) =>
    update(draft, { every: INTERVALS.find((interval) => interval === value) });
  const count = { type: "number", min: 2, max: 53, value: 10 };
  return html`<div class="columns">
    ${fields.select("every", t("activities.repeat"), choices, { isOptional: true, onChange })}
    ${draft.every ? fields.input("count", t("activities.how_many"), count) : nothing}
  </div>`;
}
