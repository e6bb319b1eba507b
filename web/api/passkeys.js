/** Passkeys in the browser. The library loads at first use; Safari before 18.4 cannot read WebAuthn's JSON itself. */

import { send } from "./requests.js";

/** The browser made no use of a passkey. It does not tell a cancelled prompt from a missing passkey. */
export class PasskeyError extends Error {
  /** @param {"unsupported" | "cancelled" | "exists"} reason */
  constructor(reason) {
    super(reason);
    this.reason = reason;
  }
}

export const supportsPasskeys = () => typeof window.PublicKeyCredential === "function";

/**
 * @param {"startRegistration" | "startAuthentication"} ceremony
 * @param {string} options
 */
async function askBrowser(ceremony, options) {
  if (!supportsPasskeys()) throw new PasskeyError("unsupported");
  await import(new URL("../lib/simplewebauthn/index.umd.min.js", import.meta.url).href);
  try {
    return JSON.stringify(await SimpleWebAuthnBrowser[ceremony]({ optionsJSON: JSON.parse(options) }));
  } catch (error) {
    const name = error instanceof Error ? error.name : "";
    if (name === "InvalidStateError") throw new PasskeyError("exists");
    throw new PasskeyError(name === "NotAllowedError" || name === "AbortError" ? "cancelled" : "unsupported");
  }
}

/**
 * Creates a passkey, and returns the credential for the server.
 * @param {string} options
 */
export const createPasskey = (options) => askBrowser("startRegistration", options);

/**
 * Signs in. For a person who is signed in, that is the confirmation.
 * @param {boolean} isOwnDevice
 */
export async function signInWithPasskey(isOwnDevice) {
  const { options } = await send("/access/sign-in/passkey/options", {});
  const credential = await askBrowser("startAuthentication", options);
  await send("/access/sign-in/passkey", { credential, is_own_device: isOwnDevice });
}
