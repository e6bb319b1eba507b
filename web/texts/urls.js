import { language } from "./language.js";
import { programme } from "./programme.js";

/**
 * Returns the URL of the texts that a catalogue will import, or null if the URL is not a catalogue's.
 * For a user of Swedish, `/web/texts/app/index.js` gives `/web/texts/app/sv.js`.
 * @param {string} url
 */
export function textsUrl(url) {
  if (!/\/texts\/(\w+\/)?index\.js$/.test(url)) return null;
  const name = url.includes("/stored/") ? programme.languages[0] : language;
  return url.replace("index.js", `${name}.js`);
}
