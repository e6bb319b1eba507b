/** Keeps the files of `/ute` on the phone, so that the page opens without coverage. Nothing else. */

// The server replaces it. It changes with every file below, so a browser that is online finds a new worker.
const VERSION = "{version}";
const FILES = [
  "/ute",
  "/web/ute/app.webmanifest",
  "/web/ute/area.js",
  "/web/ute/conversations.js",
  "/web/ute/deliveries.js",
  "/web/ute/mark.js",
  "/web/ute/menu.js",
  "/web/ute/notices.js",
  "/web/ute/page.css",
  "/web/ute/page.js",
  "/web/ute/queue.js",
  "/web/ute/sender.js",
  "/web/ute/stairwell.js",
  "/web/ute/texts/en.js",
  "/web/ute/texts/index.js",
  "/web/ute/texts/sv.js",
  "/web/ute/time.js",
  "/web/ute/today.js",
  "/web/lib/idb/index.js",
  "/web/lib/lean-qr/nano.mjs",
  "/web/lib/lit-html/lit-html.js",
  "/web/ute/base.css",
  "/web/frame/icon.png",
  "/web/frame/icon.svg",
  "/web/ute/offline.js",
  "/web/api/demo.js",
  "/web/api/requests.js",
  "/web/parts/phone_code.js",
  "/web/texts/language.js",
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
async function answer(request, path) {
  const cache = await caches.open(VERSION);
  return (await cache.match(path)) ?? fetch(request);
}

worker.addEventListener("install", (event) => event.waitUntil(install()));
worker.addEventListener("activate", (event) => event.waitUntil(activate()));
worker.addEventListener("fetch", (event) => {
  const { origin, pathname } = new URL(event.request.url);
  if (origin === worker.location.origin && FILES.includes(pathname)) event.respondWith(answer(event.request, pathname));
});
