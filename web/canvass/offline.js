/** Prepares a phone for working offline. Only pages with TLS, and those of this computer, can. */

import { publicPaths } from "../texts/programme.js";

const WORKER = "/web/screens/volunteer/worker.js";

/** @type {{createPolicy(name: string, rules: object): {createScriptURL(url: string): string}} | undefined} */
const trustedTypes = Reflect.get(globalThis, "trustedTypes");
const policy = trustedTypes?.createPolicy("samtal", { createScriptURL: () => WORKER });

export async function installWorker() {
  const href = policy?.createScriptURL("") ?? WORKER;
  await navigator.serviceWorker?.register(href, { scope: publicPaths.volunteer, updateViaCache: "none" });
}

/** Asks the browser not to delete unsent reports when the phone runs out of room. */
export const persistStorage = () => navigator.storage?.persist?.();
