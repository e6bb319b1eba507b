/**
 * Requests the texts of all the catalogues that the page preloads, while its other modules are still on their way.
 * The server cannot name these files, because only the browser knows the user's language.
 */

import { textsUrl } from "../texts/urls.js";

for (const { href } of document.querySelectorAll("link")) {
  const url = textsUrl(href);
  // The catalogue's own import reports a failure.
  if (url) import(url).catch(() => {});
}
