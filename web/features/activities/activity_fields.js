/**
 * The fields of the dialog in which an officer plans or changes an activity.
 *
 * Every activity has a kind, such as a seminar, which is identified by its `word`. The programme, which is the party's
 * configuration, can give a kind rules, and `hasRule` tests for them:
 *
 *     conference    the party's conference, which only the top unit (`programme.root`) can plan
 *     board_only    a board meeting, which only that unit's board can plan and attend
 */

/** @import { Content } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { Initial } from "./activity_form.js" */
/** @import { TimeValues } from "./times.js" */
import { actsOnBoard } from "../../api/session.js";
import { compareTexts } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { renderResource } from "../../ui/resource.js";
import { aboutKind } from "./description.js";
import { hasRule, isForMembers, kinds } from "./details.js";
import { readLeaderAndPartners } from "./host_fields.js";
import { t } from "./texts/index.js";
import { readTimes, renderTimeFields } from "./times.js";

const MODES = /** @type {const} */ (["physical", "remote", "hybrid"]);
const NO_TEMPLATE = { value: "", label: "–" };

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
 * @param {string} initialKind
 * @param {string} unitCode
 */
export const renderKindField = (fields, initialKind, unitCode) =>
  renderResource(kinds, (allKinds) => {
    const choices = allKinds
      .filter(({ word }) => initialKind === word || mayPlan(word, unitCode))
      .map(({ word, label }) => ({ value: word, label }))
      .sort((a, b) => compareTexts(a.label, b.label));
    return fields.select("kind", t("activities.kind"), choices, {
      value: initialKind,
      errorMessage: t("activities.invalid_kind"),
      // For a conference in the wrong unit, the API blames `unit`. The form has no such field, so show the error here.
      apiNames: ["unit"],
    });
  });

/**
 * Renders the fields that both a new and a saved activity have.
 *
 * @param {Fields} fields
 * @param {Initial} initial
 * @param {TimeValues} times
 * @param {{kindField?: Content, dayNote?: () => Content, repeatFields?: () => Content}} onlyWhenNew Content to place
 *   among the fields. The functions are called once the day is rendered, since they read it.
 */
export function renderActivityFields(fields, initial, times, { kindField, dayNote, repeatFields } = {}) {
  const titleField = fields.input("title", t("activities.what"), { value: initial.title });
  const timeFields = renderTimeFields(fields, times);
  const capacityOptions = {
    type: "number",
    isOptional: true,
    value: initial.capacity,
    hint: fields.values.text("capacity") && fields.values.isChecked("open") && t("activities.guests_take_no_seat"),
  };
  return html`
    ${titleField}${kindField}
    ${dayNote?.()} ${timeFields} ${repeatFields?.()} ${renderPlaceFields(fields, initial)}
    ${fields.input("capacity", t("activities.seats"), capacityOptions)}
    ${renderDescriptionField(fields, initial)}
    ${renderAudienceFields(fields, initial)}`;
}

/**
 * Returns the values that can be changed in a saved activity.
 *
 * @param {Values} values
 */
export function readEditable(values) {
  const mode = MODES.find((knownMode) => knownMode === values.text("mode")) ?? "physical";
  return {
    title: values.text("title"),
    description: values.optional("description"),
    mode,
    place: values.optional("place"),
    link: values.optional("link"),
    ...readTimes(values),
    open: values.isChecked("open"),
    closed_reason: values.optional("closed_reason"),
    capacity: values.number("capacity") || null,
    ...readLeaderAndPartners(values),
  };
}

/**
 * If the kind has a standard description, the officer need not write one.
 *
 * @param {Fields} fields
 * @param {Initial} initial
 */
function renderDescriptionField(fields, { kind, description }) {
  const standardDescription = aboutKind(kind);
  const aboutStandard = standardDescription ? t("activities.description_hint", { about: standardDescription }) : "";
  return fields.textarea("description", t("activities.description"), {
    value: description,
    isOptional: Boolean(standardDescription),
    hint: `${aboutStandard} ${t("formatting.links")}`.trim(),
    rows: 2,
  });
}

/**
 * @param {Fields} fields
 * @param {Initial} initial
 */
function renderPlaceFields(fields, initial) {
  const modes = MODES.map((value) => ({ value, label: t(`activities.mode.${value}`) }));
  const modeField = fields.select("mode", t("activities.mode"), modes, { value: initial.mode });
  const mode = fields.values.text("mode");
  // The API does not require a place, so a saved activity may lack one. The officer can then still change the rest.
  // A remote activity has no place either, but it has a saved link, and needs a place in order to become physical.
  const wasSavedWithoutPlace = Boolean(initial.id) && !initial.place && !initial.link;
  const isOptional = wasSavedWithoutPlace && mode === "physical";
  const placeOptions = { value: initial.place, isOptional };
  const linkOptions = { value: initial.link, errorMessage: t("activities.invalid_link") };
  return html`
    <div class="columns">
      ${modeField}
      ${mode === "remote" ? nothing : fields.input("place", t("activities.place"), placeOptions)}
    </div>
    ${mode === "physical" ? nothing : fields.input("link", t("activities.link"), linkOptions)}`;
}

/**
 * Asks whether the activity is `open` to the public, and if not, why. Some kinds leave no choice.
 *
 * @param {Fields} fields
 * @param {Initial} initial
 */
function renderAudienceFields(fields, { kind, board_only, open, closed_reason }) {
  // A saved board meeting has its own `board_only` flag, which stays even if the programme changes the kind's rules.
  if (hasRule(kind, "board_only") || board_only) return html`<p class="soft">${t("activities.for_board")}</p>`;
  if (isForMembers(kind)) return html`<p class="soft">${t("activities.for_members")}</p>`;
  const reasonOptions = { value: closed_reason };
  return html`
    ${fields.checkbox("open", t("activities.open"), { value: open ?? true })}
    ${fields.values.isChecked("open") ? nothing : fields.input("closed_reason", t("activities.why_closed"), reasonOptions)}`;
}

/**
 * Offers the templates, which are reusable descriptions of activities. Choosing one fills in the title and the kind.
 *
 * @param {Fields} fields
 * @param {string | null | undefined} initialId
 * @param {Campaign["TemplateListed"][]} templates
 */
export function renderTemplateField(fields, initialId, templates) {
  if (!templates.length) return nothing;

  /** @param {string} id */
  function fillInFromTemplate(id) {
    const template = templates.find((candidate) => candidate.id === id);
    if (!template) return;
    // A template's title replaces an empty title, or another template's, but never one that the officer has typed.
    const typedTitle = fields.values.text("title");
    if (!typedTitle || templates.some(({ title }) => title === typedTitle)) fields.set("title", template.title);
    if (template.kind) fields.set("kind", template.kind);
  }

  const choices = templates.map(({ id, title }) => ({ value: id, label: title }));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  const options = { isOptional: true, value: initialId, onChange: fillInFromTemplate };
  return fields.select("template_id", t("activities.template"), [NO_TEMPLATE, ...choices], options);
}
