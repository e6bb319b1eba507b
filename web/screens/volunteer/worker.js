/** Keeps the files of the volunteer's page on the phone, so that the page opens without coverage. Nothing else. */

// The server replaces it. It changes with every file below, so a browser that is online finds a new worker.
const VERSION = "{version}";
const FILES = [
  "{volunteer_address}",
  "/web/screens/volunteer/advice.js",
  "/web/screens/volunteer/app.webmanifest",
  "/web/screens/volunteer/area.js",
  "/web/screens/volunteer/board_answer.js",
  "/web/screens/volunteer/conversations.js",
  "/web/canvass/colours.js",
  "/web/canvass/deliveries.js",
  "/web/canvass/format_1.js",
  "/web/canvass/logo.js",
  "/web/screens/volunteer/menu.js",
  "/web/screens/volunteer/notices.js",
  "/web/screens/volunteer/page.css",
  "/web/screens/volunteer/page.js",
  "/web/screens/volunteer/proposal.js",
  "/web/canvass/outline.js",
  "/web/canvass/changes.js",
  "/web/canvass/queue.js",
  "/web/canvass/storage.js",
  "/web/screens/volunteer/sender.js",
  "/web/screens/volunteer/stairwell.js",
  "/web/texts/volunteer/index.js",
  "/web/texts/volunteer/{each_language}.js",
  "/web/canvass/time.js",
  "/web/screens/volunteer/today.js",
  "/web/lib/idb/index.js",
  "/web/lib/lean-qr/nano.mjs",
  "/web/lib/lit-html/lit-html.js",
  "/web/ui/theme.css",
  "/web/canvass/base.css",
  "/web/shell/icon.png",
  "/web/shell/icon.svg",
  "/web/canvass/offline.js",
  "/web/api/demo.js",
  "/web/api/requests.js",
  "/web/api/unsaved.js",
  "/web/canvass/phone_code.js",
  "/web/texts/language.js",
  "/web/texts/programme.js",
  "/web/texts/wall_clock.js",
];

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

async function install() {
  const cache = await caches.open(VERSION);
  await cache.addAll(FILES);
  await worker.skipWaiting();
}

async function activate() {
  for (const name of await caches.keys()) if (name !== VERSION) await caches.delete(name);
  await worker.clients.claim();
}

/**
 * @param {Request} request
 * @param {string} path
 */
async function respondFromCache(request, path) {
  const cache = await caches.open(VERSION);
  return (await cache.match(path)) ?? fetch(request);
}

worker.addEventListener("install", (event) => event.waitUntil(install()));
worker.addEventListener("activate", (event) => event.waitUntil(activate()));
worker.addEventListener("fetch", (event) => {
  const { origin, pathname } = new URL(event.request.url);
  if (origin === worker.location.origin && FILES.includes(pathname))
    event.respondWith(respondFromCache(event.request, pathname));
});
