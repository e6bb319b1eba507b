/**
 * Turns the JSON export of all data about one person into an HTML file that they can read and print, offline.
 *
 * The person is a party member, or a prospect, who is thinking of joining. Several backend services store data about
 * them. The membership service's lists are at the top level of the export, and each other service has an object:
 *
 *     member: { ... }                  (or `prospect`) becomes the opening table of facts
 *     roles: [ ...rows ]               becomes a table in the chapter "membership"
 *     training: { offers: [ ... ] }    becomes the chapter "training", with a table for each list
 *     unit_names: { 1280: "Malmö" }    has the name of each unit (part of the party) whose code is in the export
 *
 * The rows have no fixed schema, so a value is formatted by what it looks like, or by the name of its field.
 * `programme` is the party's configuration, which has its languages and some of its translations.
 */

/** @import { Language } from "../../texts/programme.js" */
import { changeFor, labelFor, loadLanguage, titleFor, wordFor } from "../../texts/export/index.js";
import { countryName, formatDate, languageName, today } from "../../texts/formats.js";
import { language as pageLanguage } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { loadTranslation } from "../../texts/stored/index.js";

/** @typedef {Record<string, unknown>} Row */
/**
 * What is needed to format a value.
 *
 * @typedef {object} Context
 * @property {Language} language The document's language.
 * @property {Record<string, string>} unitNames By unit code.
 * @property {(text: string) => string} translatePurpose
 */

const STYLE = `body{font:16px/1.5 system-ui,sans-serif;color:#1e2b3c;max-width:60rem;margin:2rem auto;padding:0 1rem}
h2{margin-top:2.5rem;border-bottom:2px solid}h3{margin-bottom:.25rem}table{border-collapse:collapse;width:100%}
th,td{text-align:left;vertical-align:top;padding:.3rem .8rem .3rem 0;border-bottom:1px solid #ccd}
th{font-size:.85rem;color:#4b5563}th[scope=row]{width:35%}`;
const PRODUCT_NAME = "Samtal";
const MAX_COLUMNS = 7;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const DAY = /^\d{4}-\d\d-\d\d$/;
const INSTANT = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|\+00:00)$/;
/** The fields whose values come from fixed lists, and are therefore translated. What people wrote is never translated. */
const ENUM_FIELD =
  /^(answer|arena|as|choice|gender|kind|departure_reason|method|offices|roles|reason|role|source|joined_precision|sphere|state|status|tasks|outcome|cause|via|what|wish)$/;
/**
 * The programme's translations by field, value and language. For example, `interests.skola.en` is "schools".
 *
 * @type {Record<string, typeof programme.topics>}
 */
const PROGRAMME_TRANSLATIONS = {
  interests: programme.topics,
  topic: programme.topics,
  topics: programme.topics,
  competences: programme.competences,
  kind: programme.course_kinds,
};

/**
 * @param {unknown} value
 * @returns {value is Row}
 */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/** @param {string} text */
const escapeHtml = (text) => text.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * @param {string} name
 * @param {string | string[]} content HTML, which the caller has escaped.
 * @param {string} attributes With a leading space.
 */
const element = (name, content, attributes = "") => `<${name}${attributes}>${[content].flat().join("")}</${name}>`;

/**
 * @param {Context} context
 * @param {string} day
 */
const formatDayIn = ({ language }, day) => formatDate(day, { dateStyle: "medium" }, programme.locales[language]);

/**
 * Formats a single string or number. An id says nothing to a person, so it gives "".
 *
 * @param {Context} context
 * @param {string} field
 * @param {string} text
 */
function formatScalar(context, field, text) {
  const { language, unitNames } = context;
  const locale = programme.locales[language];
  if (UUID.test(text)) return "";
  // The version of the privacy notice that the person was shown gets the URL at which they can read it again.
  if (field.endsWith("notice_version")) return `${text} (${location.origin}${publicPaths.privacy}?version=${text})`;
  if (field === "language") return languageName(text, locale);
  if (field === "country") return countryName(text, locale);
  if (field === "purpose") return context.translatePurpose(text);
  // `field` names one of the person's details, such as "paid_until".
  if (field === "field") return labelFor(text, language);
  // In a log, `who` read or changed the data. A value such as "service:mail" is one of this product's own services.
  if (field === "who" && text.startsWith("service:")) return PRODUCT_NAME;
  if (DAY.test(text)) return formatDayIn(context, text);
  if (INSTANT.test(text)) return formatDate(text, { dateStyle: "medium", timeStyle: "short" }, locale);
  // `identified_by` is the code of the unit that entered the member's details.
  if (field.endsWith("unit") || field === "identified_by" || field === "affiliations") return unitNames[text] ?? text;
  // In a log, `operation` is an API operation such as "transfer_member", and `effect` is what it did to the membership.
  if (field === "operation" || field === "effect") return changeFor(text, language);
  // A value that means something else in one field has a word of its own there, such as `via.mail`.
  const word = wordFor(`${field}.${text}`, language) ?? wordFor(text, language);
  const builtInTranslation = ENUM_FIELD.test(field) ? word : null;
  const programmeTranslation = PROGRAMME_TRANSLATIONS[field]?.[text]?.[language];
  return builtInTranslation || programmeTranslation || text;
}

/**
 * Formats any JSON value as plain text. Returns "" if there is nothing to show.
 *
 * @param {Context} context
 * @param {string} field
 * @param {unknown} value
 * @returns {string}
 */
function formatValue(context, field, value) {
  if (value === null || value === undefined) return "";
  if (field === "event_revision") return ""; // An internal counter, which says nothing to a person.
  if (Array.isArray(value)) {
    const texts = value.map((item) => formatValue(context, field, item));
    return texts.filter(Boolean).join(", ");
  }
  if (isObject(value)) {
    const texts = factsOf(context, value).map(({ label, text }) => `${label}: ${text}`);
    return texts.join("; ");
  }
  if (typeof value === "boolean") return wordFor(String(value), context.language) ?? "";
  return formatScalar(context, field, String(value));
}

/**
 * Returns the label and the text of each field that has something to show.
 *
 * @param {Context} context
 * @param {Row} row
 * @returns {{label: string, text: string}[]}
 */
function factsOf(context, row) {
  const facts = [];
  for (const [field, value] of Object.entries(row)) {
    if (field === "unit_name") continue; // It would repeat the field `unit`, whose code is shown as a name.
    const text = formatValue(context, field, value);
    if (text) facts.push({ label: labelFor(field, context.language), text });
  }
  return facts;
}

/**
 * Returns a row as the document shows it. The fields that are nested in `personal`, such as the name, move to the front.
 *
 * @param {Row} row
 * @returns {Row}
 */
function prepareRow({ personal, ...otherFields }) {
  const personalFields = isObject(personal) ? personal : {};
  const row = { ...personalFields, ...otherFields };
  // The log of who has read the person's details gives each reading's purpose. The mail service states its purpose in
  // English, for the system's operators, so the document leaves it out.
  const isReadingForMail = otherFields.what === "mail";
  if (isReadingForMail) row.purpose = null;
  return row;
}

/**
 * Renders one row as a table with a line for each field.
 *
 * @param {Context} context
 * @param {Row} row
 */
function renderFactTable(context, row) {
  const lines = factsOf(context, row).map(({ label, text }) => {
    const header = element("th", escapeHtml(label), ' scope="row"');
    return element("tr", [header, element("td", escapeHtml(text))]);
  });
  return element("table", lines);
}

/**
 * Renders rows as one table with a column for each field. If that would be too wide, each row gets its own table.
 *
 * @param {Context} context
 * @param {Row[]} rows
 */
function renderList(context, rows) {
  const allFields = [...new Set(rows.flatMap(Object.keys))];
  const fields = allFields.filter((field) => rows.some((row) => formatValue(context, field, row[field])));
  if (fields.length > MAX_COLUMNS) return rows.map((row) => renderFactTable(context, row)).join("<br>");
  const headers = fields.map((field) => element("th", escapeHtml(labelFor(field, context.language)), ' scope="col"'));
  const lines = [element("tr", headers)];
  for (const row of rows) {
    const cells = fields.map((field) => element("td", escapeHtml(formatValue(context, field, row[field]))));
    lines.push(element("tr", cells));
  }
  return element("table", lines);
}

/**
 * @param {Context} context
 * @param {string} service
 * @param {Row} lists By name. A list with nothing to show is skipped, and so is a value that is not a list.
 */
function renderChapter(context, service, lists) {
  const { language } = context;
  const content = [];
  for (const [listName, rows] of Object.entries(lists)) {
    if (!Array.isArray(rows)) continue;
    const shownRows = rows.map(prepareRow).filter((row) => factsOf(context, row).length);
    if (!shownRows.length) continue;
    content.push(element("h3", escapeHtml(titleFor(listName, language))));
    content.push(renderList(context, shownRows));
  }
  if (!content.length) content.push(element("p", titleFor("nothing", language)));
  const heading = element("h2", escapeHtml(titleFor(service, language)));
  return [heading, ...content].join("\n");
}

/**
 * Returns the HTML document. It is in the person's own language if that is known, and otherwise in the page's.
 *
 * @param {{member?: Row, prospect?: Row, unit_names: Record<string, string>}} data The JSON export.
 */
export async function readableExport({ member, prospect, unit_names, ...sections }) {
  const person = prepareRow(member ?? prospect ?? {});
  const language = programme.languages.find((languageCode) => languageCode === person.language) ?? pageLanguage;
  await loadLanguage(language);
  /** @type {Context} */
  const context = { language, unitNames: unit_names, translatePurpose: await loadTranslation(language) };
  const title = titleFor("document", language);
  const head = element("head", [
    '<meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    element("title", title),
    element("style", STYLE),
  ]);
  const content = [
    element("h1", title),
    element("p", `${formatDayIn(context, today())}. ${titleFor("preface", language)}`),
    renderFactTable(context, person),
    renderChapter(context, "membership", sections),
  ];
  for (const [service, lists] of Object.entries(sections)) {
    if (isObject(lists)) content.push(renderChapter(context, service, lists));
  }
  const body = element("body", element("main", content));
  return `<!doctype html>${element("html", [head, body], ` lang="${language}"`)}`;
}
