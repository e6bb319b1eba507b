/** Installs the service worker of `/ute`. Only pages with TLS, and those of this computer, have one. */

const WORKER = "/web/ute/worker.js";
const policy = globalThis.trustedTypes?.createPolicy("samtal", { createScriptURL: () => WORKER });

export async function installWorker() {
  await navigator.serviceWorker?.register(policy?.createScriptURL("") ?? WORKER, { scope: "/ute", updateViaCache: "none" });
}
