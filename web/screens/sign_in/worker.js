/**
 * Leads from the sign-in page to the volunteer's page if the server cannot be reached, because a volunteer often returns
 * by the canvass link. It stores nothing, and is installed together with the volunteer's worker.
 */

const signInWorker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

/** @param {Request} request */
async function fetchOrLeadOn(request) {
  try {
    return await fetch(request);
  } catch (error) {
    // Signing out deletes the volunteer's page from the phone.
    if (!(await caches.match("{volunteer_address}"))) throw error;
    // Without a fragment of its own, the new URL would keep the link's token.
    return Response.redirect("{volunteer_address}#");
  }
}

signInWorker.addEventListener("install", (event) => event.waitUntil(signInWorker.skipWaiting()));
signInWorker.addEventListener("fetch", (event) => {
  const { mode, url } = event.request;
  // With a query, a person is on their way to another page.
  if (mode === "navigate" && !new URL(url).search) event.respondWith(fetchOrLeadOn(event.request));
});
