/**
 * `localStorage` and `sessionStorage`, for pages that must also work if the browser blocks them. A browser then throws
 * when the name is read, or gives null, and the values last only as long as the page.
 */

/** @typedef {Pick<Storage, "getItem" | "setItem" | "removeItem" | "clear">} Store */

/** @returns {Store} */
function createPageStore() {
  const values = new Map();
  return {
    getItem: (key) => values.get(key) ?? null,
    setItem: (key, value) => void values.set(key, value),
    removeItem: (key) => void values.delete(key),
    clear: () => values.clear(),
  };
}

/** @type {(name: "localStorage" | "sessionStorage") => Store} */
function openStore(name) {
  try {
    return globalThis[name] ?? createPageStore();
  } catch {
    return createPageStore();
  }
}

/** Is shared by all tabs, and outlasts them. */
export const browserStorage = openStore("localStorage");

/** Belongs to this tab. */
export const tabStorage = openStore("sessionStorage");

const CARRIED_MESSAGE_KEY = "toast";

/**
 * Leaves a message for the next page in this tab. It is stored briefly, so it must not name a person.
 * @param {string} text
 */
export const carryMessage = (text) => tabStorage.setItem(CARRIED_MESSAGE_KEY, text);

/** Returns the message that the previous page has left, once, or null. */
export function takeCarriedMessage() {
  const text = tabStorage.getItem(CARRIED_MESSAGE_KEY);
  tabStorage.removeItem(CARRIED_MESSAGE_KEY);
  return text;
}
