/** Starts a public page. The page is complete without this script, except that its forms cannot be sent. */

import { noteInput } from "../api/unsaved.js";
import { attempt } from "../api/visitor.js";
import { resumeConfirming } from "./confirming.js";
import { resumeSignup } from "./interest.js";
import {
  actions,
  all,
  forms,
  getHashParam,
  onShow,
  pageData,
  readLink,
  remember,
  submit,
  textOf,
  update,
} from "./view.js";

const sharedUrl = location.origin + pageData.path;

/** @param {string} language */
function loadIn(language) {
  attempt(() => localStorage.setItem("lang", language));
  location.replace(`${location.origin}${location.pathname}?lang=${language}${location.hash}`);
}

async function copy() {
  try {
    await navigator.clipboard.writeText(sharedUrl);
    update({ isCopied: true });
  } catch {
    update({ cannotCopy: true });
  }
}

/** Opens the phone's share sheet. Without one, it copies the link. */
async function share() {
  if (!navigator.share) return copy();
  try {
    await navigator.share({ title: document.title, url: sharedUrl });
  } catch (error) {
    if (!(error instanceof DOMException && error.name === "AbortError")) await copy();
  }
}

Object.assign(actions, { copy, share, back: () => history.back(), reload: () => location.reload() });
actions.switchLanguage = (button) => loadIn(button.lang);
forms.chooseBranch = (form) => location.assign(`${pageData.addresses.meet}/${textOf(form, "unit")}${location.search}`);

onShow.push(() => {
  for (const button of all("[type=submit]")) button.removeAttribute("disabled");
  // A language that the visitor has chosen follows along to the next public page.
  if (!new URLSearchParams(location.search).has("lang")) return;
  for (const link of /** @type {HTMLAnchorElement[]} */ (all("a[href^='/']")))
    link.search ||= `lang=${document.documentElement.lang}`;
});

/** Returns the URL at which the application acts on a personal link from a mail or a receipt, if this is one. */
function findOwnScreen() {
  const [, name, subject] = location.pathname.split("/");
  const isPetition = `/${name}` === pageData.addresses.petition;
  if (!["w", "s", "m"].some((key) => getHashParam(key) !== null)) return null;
  return `${isPetition ? "/signature" : "/link"}${subject ? `/${subject}` : ""}${location.hash}`;
}

/** Shows the notice that `navigateWithToast` in the application has left, which tells a member that they have left the party. */
function showCarriedNotice() {
  update({ notice: attempt(() => sessionStorage.getItem("notice")) });
  attempt(() => sessionStorage.removeItem("notice"));
}

function start() {
  addEventListener("click", ({ target, detail }) => {
    const button = target instanceof Element ? target.closest("[data-action]") : null;
    // After the first click of a double click, something else may be under the pointer.
    if (button instanceof HTMLElement && detail < 2) actions[button.dataset.action ?? ""]?.(button);
  });
  addEventListener("input", noteInput);
  addEventListener("submit", (event) => {
    event.preventDefault();
    submit(/** @type {HTMLFormElement} */ (event.target));
  });
  addEventListener("hashchange", () => location.reload());
  // After "Not you?", "Back" must not show a name.
  addEventListener("pageshow", (event) => event.persisted && location.reload());
  readLink();
  remember();
  showCarriedNotice();
  resumeSignup();
  resumeConfirming();
  document.body.dataset.started = "";
}

// Some programs encode the # of a link, which makes its token a part of the path.
const [path, fragment] = location.pathname.split("%23");
const ownScreen = findOwnScreen();
const chosen = attempt(() => localStorage.getItem("lang")) ?? "";
// Without the origin, a path that begins with two slashes would name another site.
if (fragment !== undefined)
  location.replace(`${location.origin}${path}#${fragment.replace(/%3D/gi, "=").replace(/%26/g, "&")}`);
else if (ownScreen) location.replace(ownScreen);
else if (pageData.languages.includes(chosen) && chosen !== document.documentElement.lang) loadIn(chosen);
else start();
