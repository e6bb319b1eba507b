/** What the organisation has decided. Access writes it into each page, in `services/access/pages/programme.py`. */

/** @typedef {Mail["TemplateResponse"]["language"]} Language */
/**
 * A text by language.
 * @typedef {Record<string, string>} Translated
 */
/** @typedef {{name: Translated, responsibilities: string[], board: boolean, elected: boolean, expected_in: string[], single: boolean}} Role */
/** @typedef {"decides" | "elects" | "board_only" | "members_only" | "at_doors" | "at_workplace" | "signatures" | "conference"} ActivityRule */
/** @typedef {{name: Translated, about: Translated | null} & Record<ActivityRule, boolean>} ActivityKind */

/**
 * The volunteer's page has only the properties up to `roles`.
 * @typedef {object} Programme
 * @property {[Language, ...Language[]]} languages The first is the default.
 * @property {Record<string, string>} language_names Each language's name for itself.
 * @property {Record<string, string>} locales By language.
 * @property {Record<"meet" | "join" | "petition" | "answer" | "unsubscribe" | "privacy" | "volunteer", string>} addresses Paths in the first language.
 * @property {{code: string, time_zone: string, personal_number: string | null, bounds: number[] | null, projection: string | null}} country
 * @property {{conference: boolean, trade_unions: boolean}} features
 * @property {Record<string, Record<string, Translated>>} levels The forms of each level's name.
 * @property {string} root The code of the whole organisation.
 * @property {boolean} has_commitments
 * @property {Record<string, Translated>} topics
 * @property {Record<string, Role>} roles
 * @property {{prefix: string, example: string, landline: string, max_digits: number, formats: {pattern: string, template: string}[]}} phones How the country writes its numbers.
 * @property {number} minimum_age The age from which people can join by themselves.
 * @property {string[]} countries The codes of the countries in which a member can live.
 * @property {string[]} guides Their keys.
 * @property {string[]} roles_with_contact_details The roles that show some members' contact details.
 * @property {boolean} has_map
 * @property {string[]} removed What is left of a text that was taken down, in each language.
 * @property {({source: string, years: number[]} & Record<"code" | "name" | "eligible" | "voted" | "valid" | "party" | "category" | "votes", string[]>) | null} elections
 * @property {Translated[]} [built_in] Titles and other texts that the services store in the first language.
 * @property {{grace_days: number, lapse_months: number}} fees
 * @property {Record<string, {within_days: number | null, within_months: number | null}>} obligations
 * @property {Record<string, {name: Translated}>} counters The organisation's own counters.
 * @property {Record<string, {name: Translated, meaning: Translated | null, counts: string, main: boolean, must_grow: boolean, levels: string[], first_year: number | null, years_without_target: number[]}>} goals
 * @property {Record<string, ActivityKind>} activity_kinds
 * @property {Record<string, Translated>} course_kinds
 * @property {Record<string, Translated>} partners
 * @property {Record<string, Translated>} competences
 */

/** @type {Programme} */
export const programme = JSON.parse(document.querySelector("#programme")?.textContent ?? "");

export const { addresses: publicPaths } = programme;

/**
 * Whether a source, group or field applies. A programme can leave out these two.
 * @param {string} name
 */
export const isInUse = (name) =>
  ({ union: programme.features.trade_unions, personal_number: programme.country.personal_number !== null })[name] ??
  true;
