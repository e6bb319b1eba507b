/** The forms that write and review a template. */

/** @import { Fields, Values } from "../../../ui/fields.js" */
import { post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { FIRST_KIND, kinds } from "../../../features/activities/details.js";
import { TRANSLATION } from "../../../features/activities/material.js";
import { compareTexts, today } from "../../../texts/formats.js";
import { openFormDialog } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { navigateWithToast } from "../../../ui/mutation.js";
import { buildUrl } from "../../../ui/url.js";
import { gradeChoices } from "../outcomes.js";
import { t } from "../texts/index.js";

/** @typedef {Campaign["TemplateWhole"]} Template */

/**
 * @param {Fields} fields
 * @param {Partial<Template>} template
 */
function renderContentFields(fields, { title, material, links = [] }) {
  const errorMessage = t("activities.impersonal");
  const translated = TRANSLATION.test(material ?? "") ? t("activities.template.translated") : undefined;
  const text = { errorMessage, isOptional: true, rows: 10, maxLength: 20_000, value: material, hint: translated };
  const linkLines = links.map((link) => `${link.title} ${link.url}`).join("\n");
  const hint = t("activities.template.links_hint");
  const linkOptions = { isOptional: true, rows: 2, value: linkLines, hint, errorMessage: t("activities.invalid_link") };
  return html`
    ${fields.input("title", t("activities.template.name"), { errorMessage, maxLength: 200, value: title })}
    ${fields.textarea("material", t("activities.material"), text)}
    ${fields.textarea("links", t("activities.template.links"), linkOptions)}`;
}

/**
 * Each line of `links` has an optional title and then a URL, such as "Slides https://example.org/a".
 * @param {Values} values
 */
function contentOf(values) {
  const lines = values.text("links").split("\n");
  const links = lines
    .filter((line) => line.trim())
    .map((line) => {
      const words = line.trim().split(/\s+/);
      const url = words.pop() ?? "";
      return { title: words.join(" ") || url.slice(0, 200), url };
    });
  return { title: values.text("title"), material: values.optional("material"), links };
}

/** @param {string} unit */
export function addTemplate(unit) {
  const id = newId();
  return openFormDialog({
    title: t("activities.template.new"),
    fields: (fields) => {
      const choices = kinds.value?.map(({ word, label }) => ({ value: word, label }));
      choices?.sort((a, b) => compareTexts(a.label, b.label));
      const kind = choices && fields.select("kind", t("activities.kind"), choices, { value: FIRST_KIND });
      return html`${renderContentFields(fields, {})}${kind ?? nothing}`;
    },
    async save(values) {
      await post("/campaign/templates", { body: { id, unit, kind: values.optional("kind"), ...contentOf(values) } });
      await navigateWithToast(buildUrl(`/activities/templates/${id}`), t("activities.template.saved"));
    },
  });
}

/** @param {Template} template */
export function changeTemplate(template) {
  const id = newId();
  const { title, material = null, links = [] } = template;
  /** @param {Campaign["VersionRequest"]} body */
  const save = (body) =>
    post("/campaign/templates/{template_id}/versions", { path: { template_id: template.id }, body });
  return openFormDialog({
    title: t("activities.template.change"),
    fields: (fields) => renderContentFields(fields, template),
    async save(values) {
      await save({ id, ...contentOf(values) });
      return { successMessage: t("activities.template.saved"), undo: () => save({ title, material, links }) };
    },
  });
}

/**
 * @param {Template} template
 * @param {string} unit
 */
export function reviewTemplate({ id }, unit) {
  const text = { isOptional: true, maxLength: 2000, errorMessage: t("activities.impersonal") };
  return openFormDialog({
    title: t("activities.template.review"),
    fields: (fields) => html`
      <p class="soft">${t("activities.template.review_about")}</p>
      ${fields.choices("grade", t("activities.how"), gradeChoices())}
      ${fields.input("tried_on", t("activities.template.tried_on"), { type: "date", value: today(), min: "2015-01-01", max: today() })}
      ${fields.textarea("text", t("activities.template.advice"), text)}`,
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
