/** Prepares a phone for working offline. Only pages with TLS, and those of this computer, can. */

import { publicPaths } from "../texts/programme.js";

/** The service workers, by the page that each controls. */
const WORKERS = {
  [publicPaths.volunteer]: "/web/screens/volunteer/worker.js",
  "/start": "/web/screens/sign_in/worker.js",
};

/** @type {{createPolicy(name: string, rules: object): {createScriptURL(scope: string): string}} | undefined} */
const trustedTypes = Reflect.get(globalThis, "trustedTypes");
const policy = trustedTypes?.createPolicy("samtal", {
  createScriptURL: (/** @type {string} */ scope) => WORKERS[scope],
});

export async function installWorker() {
  for (const [scope, url] of Object.entries(WORKERS))
    await navigator.serviceWorker?.register(policy?.createScriptURL(scope) ?? url, { scope, updateViaCache: "none" });
}

/** Asks the browser not to delete unsent reports when the phone runs out of room. */
export const persistStorage = () => navigator.storage?.persist?.();
