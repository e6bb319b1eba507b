/** Prepares a phone for working offline. Only pages with TLS, and those of this computer, can. */

import { addresses } from "../texts/programme.js";

const WORKER = "/web/screens/volunteer/worker.js";

/** @type {{createPolicy(name: string, rules: object): {createScriptURL(url: string): string}} | undefined} */
const trustedTypes = Reflect.get(globalThis, "trustedTypes");
const policy = trustedTypes?.createPolicy("samtal", { createScriptURL: () => WORKER });

export async function installWorker() {
  const address = policy?.createScriptURL("") ?? WORKER;
  await navigator.serviceWorker?.register(address, { scope: addresses.volunteer, updateViaCache: "none" });
}

/** Asks the browser not to delete unsent reports when the phone runs out of room. */
export const persistStorage = () => navigator.storage?.persist?.();
