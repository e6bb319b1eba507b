/** The reader's language, and texts from a catalogue. */

const chosen = localStorage.getItem("lang") ?? navigator.language;

export const language = chosen.startsWith("sv") ? "sv" : "en";
export const locale = language === "sv" ? "sv-SE" : "en-GB";
document.documentElement.lang = language;

/** Reloads the page in the other language. */
export function switchLanguage() {
  localStorage.setItem("lang", language === "sv" ? "en" : "sv");
  location.reload();
}

/**
 * Returns the function that gives a key's text. `{unit}` in a text becomes `values.unit`.
 * A text with the forms `one` and `other` is chosen by `values.count`, which is shown with digit groups.
 * @template {Record<string, string | {one: string, other: string}>} Catalogue
 * @param {Catalogue} catalogue
 * @returns {(key: keyof Catalogue & string, values?: Record<string, string | number>) => string}
 */
export function translator(catalogue) {
  return (key, values = {}) => {
    const entry = catalogue[key] ?? key;
    const text = typeof entry === "string" ? entry : entry[values.count === 1 ? "one" : "other"];
    return text.replace(/\{(\w+)\}/g, (_, name, index) => {
      const value = values[name] ?? "";
      // The demo's name for the whole party is no proper name.
      if (value === "The party" && /[a-z] $/.test(text.slice(0, index))) return "the party";
      // The first use of a locale takes a slow phone a quarter of a second.
      return name === "count" && Number(value) > 999 ? value.toLocaleString(locale) : String(value);
    });
  };
}
