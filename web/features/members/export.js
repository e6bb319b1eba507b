/**
 * Turns the JSON export of all data about a person into one HTML file that they can read and print, offline.
 *
 * The export has lists of rows, such as `roles: [...]`. Membership's lists are at its top level, and each other service's
 * are in an object, such as `training: { ... }`. A service becomes a chapter, and a list becomes a table.
 */

import { changeFor, labelFor, loadLanguage, titleFor, wordFor } from "../../texts/export/index.js";
import { formatDate, languageName, today } from "../../texts/formats.js";
import { language as pageLanguage } from "../../texts/language.js";
import { programme, publicPaths } from "../../texts/programme.js";

/** @typedef {Record<string, unknown>} Row */
/**
 * `units` has the units' names by code.
 * @typedef {{language: import("../../texts/programme.js").Language, units: Record<string, string>}} Reader
 */

const STYLE = `body{font:16px/1.5 system-ui,sans-serif;color:#1e2b3c;max-width:60rem;margin:2rem auto;padding:0 1rem}
h2{margin-top:2.5rem;border-bottom:2px solid}h3{margin-bottom:.25rem}table{border-collapse:collapse;width:100%}
th,td{text-align:left;vertical-align:top;padding:.3rem .8rem .3rem 0;border-bottom:1px solid #ccd}
th{font-size:.85rem;color:#4b5563}th[scope=row]{width:35%}`;
const MAX_COLUMNS = 7;
const ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const DAY = /^\d{4}-\d\d-\d\d$/;
const INSTANT = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|\+00:00)$/;
/** The fields whose values are words from fixed lists. What people wrote is never translated. */
const WITH_WORDS =
  /^(answer|arena|as|choice|gender|kind|departure_reason|method|offices|roles|reason|role|source|joined_precision|sphere|state|status|tasks|outcome|cause|what|wish)$/;
/**
 * The fields whose words the programme translates.
 * @type {Record<string, typeof programme.topics>}
 */
const NAMED_BY_PROGRAMME = {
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
const isRow = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/** @param {string} text */
const escaped = (text) => text.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** @type {(name: string, content: string | string[], attributes?: string) => string} */
const tag = (name, content, attributes = "") => `<${name}${attributes}>${[content].flat().join("")}</${name}>`;

/**
 * Returns a value as plain text. Ids and revisions say nothing to a reader, so only the JSON has them.
 * @type {(reader: Reader, field: string, value: unknown) => string}
 */
function describe(reader, field, value) {
  if (value === null || value === undefined || field === "event_revision") return "";
  if (Array.isArray(value))
    return value
      .map((element) => describe(reader, field, element))
      .filter(Boolean)
      .join(", ");
  if (isRow(value)) {
    return pairs(reader, value)
      .map(([label, text]) => `${label}: ${text}`)
      .join("; ");
  }
  if (typeof value === "boolean") return wordFor(String(value), reader.language) ?? "";
  return describeText(reader, field, String(value));
}

/**
 * Words a single value, by its form or by its field's name.
 * @type {(reader: Reader, field: string, text: string) => string}
 */
function describeText({ language, units }, field, text) {
  const region = programme.locales[language];
  if (ID.test(text)) return "";
  if (field.endsWith("notice_version")) return `${text} (${location.origin}${publicPaths.privacy}?version=${text})`;
  if (field === "language") return languageName(text, region);
  if (field === "who" && text.startsWith("service:")) return "Samtal";
  if (DAY.test(text)) return formatDate(text, { dateStyle: "medium" }, region);
  if (INSTANT.test(text)) return formatDate(text, { dateStyle: "medium", timeStyle: "short" }, region);
  if (field.endsWith("unit") || field === "identified_by") return units[text] ?? text;
  if (field === "operation" || field === "effect") return changeFor(text, language);
  const named = NAMED_BY_PROGRAMME[field]?.[text]?.[language];
  const word = WITH_WORDS.test(field) ? wordFor(text, language) : null;
  return word || named || text;
}

/**
 * Returns the label and the text of each field that has something to show.
 * @type {(reader: Reader, row: Row) => [string, string][]}
 */
const pairs = (reader, row) =>
  Object.entries(row).flatMap(([field, value]) => {
    const text = field === "unit_name" ? "" : describe(reader, field, value);
    return text ? [[labelFor(field, reader.language), text]] : [];
  });

/**
 * Moves the fields that are nested in `personal`, such as the name, to the front of the row.
 * @param {Row} row
 * @returns {Row}
 */
function flattened({ personal, ...others }) {
  // The mail service states its purpose in English, for operators, so the document leaves it out.
  const purpose = others.what === "mail" ? { purpose: null } : {};
  return { ...(isRow(personal) ? personal : {}), ...others, ...purpose };
}

/** @type {(reader: Reader, row: Row) => string} */
const factTable = (reader, row) =>
  tag(
    "table",
    pairs(reader, row).map(([label, text]) =>
      tag("tr", [tag("th", escaped(label), ' scope="row"'), tag("td", escaped(text))]),
    ),
  );

/** @type {(reader: Reader, rows: Row[]) => string} */
function listTable(reader, rows) {
  const fields = [...new Set(rows.flatMap(Object.keys))].filter((field) =>
    rows.some((row) => describe(reader, field, row[field])),
  );
  if (fields.length > MAX_COLUMNS) return rows.map((row) => factTable(reader, row)).join("<br>");
  const head = fields.map((field) => tag("th", escaped(labelFor(field, reader.language)), ' scope="col"'));
  const body = rows.map((row) => fields.map((field) => tag("td", escaped(describe(reader, field, row[field])))));
  return tag(
    "table",
    [head, ...body].map((cells) => tag("tr", cells)),
  );
}

/** @type {(reader: Reader, name: string, sections: Row) => string} */
function chapter(reader, name, sections) {
  const parts = Object.entries(sections).flatMap(([section, rows]) =>
    Array.isArray(rows) && rows.length
      ? [tag("h3", escaped(titleFor(section, reader.language))), listTable(reader, rows.map(flattened))]
      : [],
  );
  const content = parts.length ? parts : [tag("p", titleFor("nothing", reader.language))];
  return [tag("h2", escaped(titleFor(name, reader.language))), ...content].join("\n");
}

/**
 * Returns the document, in the person's own language if the register has one.
 * @param {{member?: Row, prospect?: Row, unit_names: Record<string, string>}} data
 */
export async function readableExport({ member, prospect, unit_names, ...sections }) {
  const person = flattened(member ?? prospect ?? {});
  const language = programme.languages.find((languageCode) => languageCode === person.language) ?? pageLanguage;
  await loadLanguage(language);
  /** @type {Reader} */
  const reader = { language, units: unit_names };
  const title = titleFor("document", language);
  const head = [
    '<meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    tag("title", title),
    tag("style", STYLE),
  ];
  const body = [
    tag("h1", title),
    tag("p", `${describe(reader, "on", today())}. ${titleFor("preface", language)}`),
    factTable(reader, person),
    // `chapter` takes only the lists, which here are membership's. The objects are the other services.
    chapter(reader, "membership", sections),
    ...Object.entries(sections).map(([service, lists]) => (isRow(lists) ? chapter(reader, service, lists) : "")),
  ];
  return `<!doctype html>${tag("html", [tag("head", head), tag("body", tag("main", body))], ` lang="${language}"`)}`;
}
