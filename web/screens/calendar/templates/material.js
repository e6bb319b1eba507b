/**
 * The dialogs in which an officer creates, edits or reviews a template.
 *
 * A template is a reusable description of an activity, such as a study evening. Its content is a title, `material`, which
 * is the text that says how to hold the activity, and links. Editing a template adds a version of the content.
 * A review is a unit's grade and advice, after it has tried the template.
 */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { post } from "../../../api/client.js";
import { limits } from "../../../api/limits/campaign.js";
import { FIRST_KIND, kinds } from "../../../features/activities/details.js";
import { TRANSLATION_MARKER } from "../../../features/activities/material.js";
import { compareTexts, today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { withFinalNotice } from "../../../ui/submission.js";
import { buildUrl } from "../../../ui/url.js";
import { gradeChoices } from "../outcomes.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["TemplateWhole"]} Template */

/**
 * @param {Fields} fields
 * @param {Partial<Template>} template
 */
function renderContentFields(fields, { title, material, links = [] }) {
  const titleOptions = { value: title };
  // Material can end with translations, each after a line such as "[en]". Only this form shows those lines, so a hint
  // explains them.
  const hasTranslations = TRANSLATION_MARKER.test(material ?? "");
  const materialOptions = {
    value: material,
    hint: `${t("formatting.article")} ${hasTranslations ? t("activities.template.translated") : ""}`.trim(),
    isOptional: true,
    rows: 10,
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
  const title = words.join(" ") || url.slice(0, limits.LinkToMaterial.title.maxLength);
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
  return openFormDialog({
    title: t("activities.template.new"),
    limits: limits.TemplateRequest,
    fields: (fields) => html`${renderContentFields(fields, {})}${renderKindField(fields)}`,
    async save(values) {
      const { id } = values;
      await post("/campaign/templates", { body: { id, unit, kind: values.optional("kind"), ...readContent(values) } });
      return { successMessage: t("activities.template.saved"), goTo: buildUrl(`/activities/templates/${id}`) };
    },
    async change(values, first) {
      const { changes } = values.diff((all) => ({ kind: all.get("kind"), ...readContent(all) }));
      if ("kind" in changes) return withFinalNotice(first);
      await addVersion(values.id, changes);
      return first;
    },
  });
}

/**
 * @param {string} template_id
 * @param {Campaign["VersionChange"]} body What differs from the latest version.
 */
const addVersion = (template_id, body) =>
  post("/campaign/templates/{template_id}/versions", { path: { template_id }, body });

/** @param {Template} template */
export function changeTemplate(template) {
  return openFormDialog({
    title: t("activities.template.change"),
    limits: limits.VersionChange,
    fields: (fields) => renderContentFields(fields, template),
    async change(values) {
      const { changes, earlier } = values.diff(readContent);
      await addVersion(template.id, changes);
      // Given the earlier content, the server deletes the new version, unless a plan or a review has come to use it.
      return { successMessage: t("activities.template.saved"), undo: () => addVersion(template.id, earlier) };
    },
  });
}

/**
 * @param {Template} template
 * @param {string} unit The code of the unit that has tried the template.
 */
export function reviewTemplate({ id }, unit) {
  const adviceOptions = { isOptional: true };
  return openFormDialog({
    title: t("activities.template.review"),
    limits: limits.ReviewRequest,
    fields(fields) {
      const dayOptions = { type: "date", value: today(), min: "2015-01-01", max: today() };
      return html`
      <p class="soft">${t("activities.template.review_about")}</p>
      ${fields.choices("grade", t("activities.how"), gradeChoices())}
      ${fields.input("tried_on", t("activities.template.tried_on"), dayOptions)}
      ${fields.textarea("text", t("activities.template.advice"), adviceOptions)}`;
    },
    async change(values) {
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
