/**
 * The fields of the dialog in which an officer plans or changes an activity.
 *
 * The `draft` holds the form's initial values. A choice that decides which other fields there are is written to it at once.
 * For example, choosing the mode "remote" replaces the field for a place with one for a link.
 *
 * Every activity has a kind, such as a seminar, which is identified by its `word`. The programme, which is the party's
 * configuration, can give a kind rules, and `hasRule` tests for them:
 *
 *     conference    the party's conference, which only the top unit (`programme.root`) can plan
 *     board_only    a board meeting, which only that unit's board can plan and attend
 *
 * The server rejects a text that contains contact details or an identity number. "activities.impersonal" says so.
 */

/** @import { Content } from "../../types.js" */
/** @import { Fields } from "../../ui/fields.js" */
/** @import { Draft } from "./activity_form.js" */
/** @import { TimeFields } from "./times.js" */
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
const NO_TEMPLATE = { value: "", label: "–" };

/**
 * @param {Draft} draft
 * @param {Partial<Draft>} changes
 */
function updateDraft(draft, changes) {
  Object.assign(draft, changes);
  rerender();
}

/**
 * @param {string} kind
 * @param {string} unitCode
 */
function mayPlan(kind, unitCode) {
  if (hasRule(kind, "conference")) return unitCode === programme.root;
  if (hasRule(kind, "board_only")) return actsOnBoard(unitCode);
  return true;
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {string} unitCode
 */
export const renderKindField = (fields, draft, unitCode) =>
  renderResource(kinds, (allKinds) => {
    const choices = allKinds
      .filter(({ word }) => draft.kind === word || mayPlan(word, unitCode))
      .map(({ word, label }) => ({ value: word, label }))
      .sort((a, b) => compareTexts(a.label, b.label));
    return fields.select("kind", t("activities.kind"), choices, {
      value: draft.kind,
      errorMessage: t("activities.invalid_kind"),
      // For a conference in the wrong unit, the API blames `unit`. The form has no such field, so show the error here.
      apiNames: ["unit"],
      onChange: (kind) => updateDraft(draft, { kind }),
    });
  });

/**
 * Renders the fields that both a new and a saved activity have.
 *
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {TimeFields} times
 * @param {{kindField?: Content, repeatFields?: Content}} onlyWhenNew Rendered fields, to be placed among the others.
 */
export function renderActivityFields(fields, draft, times, { kindField, repeatFields } = {}) {
  const titleField = fields.input("title", t("activities.what"), {
    value: draft.title,
    maxLength: 200,
    errorMessage: t("activities.impersonal"),
    onChange: (title) => updateDraft(draft, { title }),
  });
  // Choosing a template changes the draft's title and kind, but a field that the officer has edited ignores a new
  // `value`. `keyed` therefore creates both fields anew whenever the template changes.
  const titleAndKind = keyed(draft.template_id, html`${titleField}${kindField}`);
  const capacityOptions = { type: "number", min: 1, max: 100_000, isOptional: true, value: draft.capacity };
  return html`
    ${titleAndKind}
    ${times.render(fields)} ${repeatFields} ${renderPlaceFields(fields, draft)}
    ${fields.input("capacity", t("activities.seats"), capacityOptions)}
    ${renderDescriptionField(fields, draft)}
    ${renderAudienceFields(fields, draft)}`;
}

/**
 * If the kind has a standard description, the officer need not write one.
 *
 * @param {Fields} fields
 * @param {Draft} draft
 */
function renderDescriptionField(fields, draft) {
  const standardDescription = aboutKind(draft.kind);
  return fields.textarea("description", t("activities.description"), {
    value: draft.description,
    isOptional: Boolean(standardDescription),
    hint: standardDescription ? t("activities.description_hint", { about: standardDescription }) : undefined,
    maxLength: 5000,
    rows: 2,
    errorMessage: t("activities.impersonal"),
  });
}

/**
 * @param {Fields} fields
 * @param {Draft} draft
 */
function renderPlaceFields(fields, draft) {
  /** @param {string} value */
  function chooseMode(value) {
    const mode = MODES.find((knownMode) => knownMode === value) ?? "physical";
    updateDraft(draft, { mode });
  }
  const modes = MODES.map((value) => ({ value, label: t(`activities.mode.${value}`) }));
  // The API does not require a place, so a saved activity may lack one. The officer can then still change the rest.
  // A remote activity has no place either, but it has a saved link, and needs a place in order to become physical.
  const wasSavedWithoutPlace = Boolean(draft.id) && !draft.place && !draft.link;
  const isOptional = wasSavedWithoutPlace && draft.mode === "physical";
  const placeOptions = { value: draft.place, isOptional, maxLength: 200, errorMessage: t("activities.impersonal") };
  const linkOptions = { value: draft.link, maxLength: 500, errorMessage: t("activities.invalid_link") };
  return html`
    <div class="columns">
      ${fields.select("mode", t("activities.mode"), modes, { value: draft.mode, onChange: chooseMode })}
      ${draft.mode === "remote" ? nothing : fields.input("place", t("activities.place"), placeOptions)}
    </div>
    ${draft.mode === "physical" ? nothing : fields.input("link", t("activities.link"), linkOptions)}`;
}

/**
 * Asks whether the activity is `open` to the public, and if not, why. Some kinds leave no choice.
 *
 * @param {Fields} fields
 * @param {Draft} draft
 */
function renderAudienceFields(fields, draft) {
  // A saved board meeting has its own `board_only` flag, which stays even if the programme changes the kind's rules.
  const isBoardMeeting = hasRule(draft.kind, "board_only") || draft.board_only;
  if (isBoardMeeting) return html`<p class="soft">${t("activities.for_board")}</p>`;
  if (isForMembers(draft.kind)) return html`<p class="soft">${t("activities.for_members")}</p>`;
  const openField = fields.checkbox("open", t("activities.open"), {
    value: draft.open,
    onChange: (open) => updateDraft(draft, { open }),
  });
  const reasonOptions = { value: draft.closed_reason, maxLength: 200, errorMessage: t("activities.impersonal") };
  return html`
    ${openField}
    ${draft.open ? nothing : fields.input("closed_reason", t("activities.why_closed"), reasonOptions)}`;
}

/**
 * Offers the templates, which are reusable descriptions of activities. Choosing one fills in the title and the kind.
 *
 * @param {Fields} fields
 * @param {Draft} draft
 * @param {Campaign["TemplateListed"][]} templates
 */
export function renderTemplateField(fields, draft, templates) {
  if (!templates.length) return nothing;

  /**
   * @param {string} id Empty for no template.
   */
  function chooseTemplate(id) {
    const template = templates.find((candidate) => candidate.id === id);
    // A template's title replaces an empty title, or another template's, but never one that the officer has typed.
    const mayReplaceTitle = !draft.title || templates.some(({ title }) => title === draft.title);
    if (template && mayReplaceTitle) draft.title = template.title;
    updateDraft(draft, { template_id: id || null, kind: template?.kind ?? draft.kind });
  }

  const choices = templates.map(({ id, title }) => ({ value: id, label: title }));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  const options = { isOptional: true, value: draft.template_id, onChange: chooseTemplate };
  return fields.select("template_id", t("activities.template"), [NO_TEMPLATE, ...choices], options);
}

/**
 * Asks whether the activity repeats (`every`), and if so, how many dates it has (`count`).
 *
 * @param {Fields} fields
 * @param {Draft} draft
 */
export function renderRepeatFields(fields, draft) {
  /**
   * @param {string} value Empty if the activity does not repeat.
   */
  function chooseInterval(value) {
    const every = INTERVALS.find((interval) => interval === value);
    updateDraft(draft, { every });
  }
  const choices = [
    { value: "", label: t("activities.once") },
    ...INTERVALS.map((value) => ({ value, label: t(`activities.every.${value}`) })),
  ];
  const countOptions = { type: "number", min: 2, max: 53, value: 10 };
  return html`<div class="columns">
    ${fields.select("every", t("activities.repeat"), choices, { isOptional: true, onChange: chooseInterval })}
    ${draft.every ? fields.input("count", t("activities.how_many"), countOptions) : nothing}
  </div>`;
}
