/** Texts in the reader's language. The goal board remembers the choice in the same place. */

let language = (localStorage.getItem("lang") ?? navigator.language).startsWith("sv") ? "sv" : "en";

export const currentLanguage = () => language;

export function switchLanguage() {
  language = language === "sv" ? "en" : "sv";
  localStorage.setItem("lang", language);
  document.documentElement.lang = language;
}

/** Returns the function that picks the text with a name; `{unit}` in it becomes `values.unit`. */
export function textsOf(texts) {
  document.documentElement.lang = language;
  return (name, values = {}) => texts[name][language === "sv" ? 0 : 1].replace(/\{(\w+)\}/g, (_, key) => values[key]);
}

/** The end of an access: `21:00` in the next hours, and with the day later. */
export function formatEnd(instant) {
  const end = new Date(instant);
  // The first use of a locale takes a slow phone a quarter of a second.
  if (end - Date.now() < 18 * 3600_000) return [end.getHours(), end.getMinutes()].map((part) => String(part).padStart(2, "0")).join(":");
  const region = language === "sv" ? "sv-SE" : "en-GB";
  return end.toLocaleString(region, { day: "numeric", month: "long", hour: "2-digit", minute: "2-digit" });
}
