/** What a browser forgets when its session has ended. */

/** The browser's other tabs have tokens of their own, and may show names. Safari before 15.4 has no channel, but also shows no such page. */
export const signOuts = window.BroadcastChannel && new BroadcastChannel("sign-out");

export function forgetPerson() {
  // The tab may hold a reader's token, or the draft of a mailing.
  sessionStorage.clear();
  // The next person must answer for themselves.
  localStorage.removeItem("own_device");
  signOuts?.postMessage(null);
}
