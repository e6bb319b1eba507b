/** Fills the browser's cache with the files of a member's home while she signs in. None of them has personal data. */

import { textsUrl } from "../../../texts/urls.js";

/**
 * Safari lacks `<link rel="prefetch">`. A response is cached only if it is read to its end.
 * @param {string} url
 */
const fetchFile = async (url) => (await fetch(url, { priority: "low" })).blob();

/** Fetches the files that the home's page names. It never fails, since the home itself fetches what is missing. */
export async function prefetchHome() {
  const page = await fetchFile("/me").catch(() => new Blob());
  const files = (await page.text()).match(/\/web\/@[^"]+/g) ?? [];
  const texts = files.flatMap((url) => textsUrl(url) ?? []);
  const urls = new Set([...files, ...texts]);
  await Promise.allSettled([...urls].map(fetchFile));
}
