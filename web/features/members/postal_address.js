/** A member's postal address, and the choice of its country. An address in the programme's country has none. */

/** @import { Fields } from "../../ui/fields.js" */
import { t } from "../../texts/app/index.js";
import { compareTexts, countryName } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";

/**
 * Returns the lines of an address, with the country's name in `language` or else in the user's.
 * @param {Partial<Record<"street" | "postal_code" | "city" | "country", string | null>>} address
 * @param {string} [language]
 */
export function addressLines({ street, postal_code, city, country }, language) {
  const town = [postal_code, city].filter(Boolean).join(" ");
  return [street, town, country && countryName(country, language)].filter(Boolean);
}

/** @type {(fields: Fields, value: string | null | undefined) => unknown} */
export function countryField(fields, value) {
  const home = programme.country.code;
  const abroad = programme.countries.flatMap((code) =>
    code === home ? [] : { value: code, label: countryName(code) },
  );
  abroad.sort((a, b) => compareTexts(a.label, b.label));
  const choices = [{ value: "", label: countryName(home) }, ...abroad];
  return fields.select("country", t("person.country"), choices, { value: value ?? "", isOptional: true });
}
