/**
 * The dialogs in which an officer creates, edits or reviews a template.
 *
 * A template is a reusable description of an activity, such as a study evening. Its content is a title, `material`, which
 * is the text that says how to hold the activity, and links. Editing a template adds a version of the content.
 * A review is a unit's grade and advice, after it has tried the template.
 *
 * The server rejects a text that contains contact details or an identity number. "activities.impersonal" says so.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { FIRST_KIND, kinds } from "../../../features/activities/details.js";
import { TRANSLATION_MARKER } from "../../../features/activities/material.js";
import { compareTexts, today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { navigateWithToast } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { gradeChoices } from "../outcomes.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["TemplateWhole"]} Template */

const MAX_TITLE_LENGTH = 200;

/**
 * @param {Fields} fields
 * @param {Partial<Template>} template
 */
function renderContentFields(fields, { title, material, links = [] }) {
  const titleOptions = { value: title, maxLength: MAX_TITLE_LENGTH, errorMessage: t("activities.impersonal") };
  // Material can end with translations, each after a line such as "[en]". Only this form shows those lines, so a hint
  // explains them.
  const hasTranslations = TRANSLATION_MARKER.test(material ?? "");
  const materialOptions = {
    value: material,
    hint: hasTranslations ? t("activities.template.translated") : undefined,
    isOptional: true,
    rows: 10,
    maxLength: 20_000,
    errorMessage: t("activities.impersonal"),
  };
  const linksOptions = {
    value: links.map((link) => `${link.title} ${link.url}`).join("\n"),
    hint: t("activities.template.links_hint"),
    isOptional: true,
    rows: 2,
    errorMessage: t("activities.invalid_link"),
  };
  return html`
    ${fields.input("title", t("activities.template.name"), titleOptions)}
    ${fields.textarea("material", t("activities.material"), materialOptions)}
    ${fields.textarea("links", t("activities.template.links"), linksOptions)}`;
}

/**
 * Parses a line such as "Slides https://example.org/a". If there is only a URL, it is the title too.
 *
 * @param {string} line
 */
function parseLink(line) {
  const words = line.trim().split(/\s+/);
  const url = words.pop() ?? "";
  const title = words.join(" ") || url.slice(0, MAX_TITLE_LENGTH);
  return { title, url };
}

/** @param {Values} values */
function readContent(values) {
  const lines = values.text("links").split("\n");
  const links = lines.filter((line) => line.trim()).map(parseLink);
  return { title: values.text("title"), material: values.optional("material"), links };
}

/**
 * Asks which kind of activity the template is for, such as a seminar. A kind's `word` is its id.
 *
 * @param {Fields} fields
 */
function renderKindField(fields) {
  if (!kinds.value) return nothing;
  const choices = kinds.value.map(({ word, label }) => ({ value: word, label }));
  choices.sort((a, b) => compareTexts(a.label, b.label));
  return fields.select("kind", t("activities.kind"), choices, { value: FIRST_KIND });
}

/**
 * @param {string} unit The code of the unit that will own the template.
 */
export function addTemplate(unit) {
  const id = newId(); // Made once, so that submitting the form again cannot create a second template.
  return openFormDialog({
    title: t("activities.template.new"),
    fields(fields) {
      const kindField = renderKindField(fields);
      return html`${renderContentFields(fields, {})}${kindField}`;
    },
    async save(values) {
      const body = { id, unit, kind: values.optional("kind"), ...readContent(values) };
      await post("/campaign/templates", { body });
      await navigateWithToast(buildUrl(`/activities/templates/${id}`), t("activities.template.saved"));
    },
  });
}

/**
 * @param {Template} template
 * @param {Campaign["VersionRequest"]} body Without an `id`, the server makes one.
 */
const addVersion = (template, body) =>
  post("/campaign/templates/{template_id}/versions", { path: { template_id: template.id }, body });

/** @param {Template} template */
export function changeTemplate(template) {
  const versionId = newId(); // Made once, so that submitting the form again cannot add a second version.
  const { title, material = null, links = [] } = template;
  return openFormDialog({
    title: t("activities.template.change"),
    fields: (fields) => renderContentFields(fields, template),
    async save(values) {
      await addVersion(template, { id: versionId, ...readContent(values) });
      // Versions are never deleted, so the undo adds yet another, with the earlier content.
      const undo = () => addVersion(template, { title, material, links });
      return { successMessage: t("activities.template.saved"), undo };
    },
  });
}

/**
 * @param {Template} template
 * @param {string} unit The code of the unit that has tried the template.
 */
export function reviewTemplate({ id }, unit) {
  const adviceOptions = { isOptional: true, maxLength: 2000, errorMessage: t("activities.impersonal") };
  return openFormDialog({
    title: t("activities.template.review"),
    fields(fields) {
      const dayOptions = { type: "date", value: today(), min: "2015-01-01", max: today() };
      return html`
      <p class="soft">${t("activities.template.review_about")}</p>
      ${fields.choices("grade", t("activities.how"), gradeChoices())}
      ${fields.input("tried_on", t("activities.template.tried_on"), dayOptions)}
      ${fields.textarea("text", t("activities.template.advice"), adviceOptions)}`;
    },
    async save(values) {
      const body = {
        unit,
        grade: values.number("grade"),
        tried_on: values.text("tried_on"),
        text: values.optional("text"),
      };
      await post("/campaign/templates/{template_id}/reviews", { path: { template_id: id }, body });
      return { successMessage: t("activities.template.reviewed") };
    },
  });
}
