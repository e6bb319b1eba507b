/**
 * The entry point of the public pages, on which anybody can join the party, sign a petition, sign up for an activity or
 * ask for a call. The server has rendered the page, and only its buttons and forms need this script.
 *
 * The script first checks whether the visitor belongs at another URL (`redirectOrStart`). If not, it connects the page to
 * the handlers in `view.js`: `actions.share` handles `<button data-action="share">`, `forms.join` sends
 * `<form data-form="join">`, and `updateValues` fills in or reveals the elements that name a value.
 */

import { noteInput } from "../api/unsaved.js";
// `attempt` returns undefined instead of throwing, if the browser blocks storage.
import { attempt, receiveVisitor } from "../api/visitor.js";
import { resumeConfirming } from "./confirming.js";
import { chooseSignupForm } from "./interest.js";
import {
  actions,
  afterUpdate,
  findAll,
  forms,
  getHashParam,
  pageData,
  showVisitor,
  storeReferrer,
  submit,
  textOf,
  updateValues,
} from "./view.js";

/** A link from a mail or a receipt is personal if it has one of these tokens after its `#`. */
const PERSONAL_TOKEN_PARAMS = [
  "w", // Withdraws a request to be contacted.
  "s", // Manages a sign-up for an activity, or a signature on a petition.
  "m", // Manages a subscription to mail.
  "g", // Confirms a guest's sign-up.
];

/** `meet` is the URL path under which each branch has its page, and `petition` the one for petitions. */
const publicPaths = pageData.addresses;
const sharedUrl = location.origin + pageData.path;

/** @param {string} language */
function switchLanguage(language) {
  attempt(() => localStorage.setItem("lang", language));
  location.replace(`${location.origin}${location.pathname}?lang=${language}${location.hash}`);
}

async function copyLink() {
  try {
    await navigator.clipboard.writeText(sharedUrl);
    updateValues({ isCopied: true });
  } catch {
    updateValues({ cannotCopy: true });
  }
}

/** Opens the phone's share sheet. Without one, it copies the link. */
async function shareLink() {
  if (!navigator.share) return copyLink();
  try {
    await navigator.share({ title: document.title, url: sharedUrl });
  } catch (error) {
    const isCancelled = error instanceof DOMException && error.name === "AbortError";
    if (!isCancelled) await copyLink();
  }
}

actions.copy = copyLink;
actions.share = shareLink;
actions.back = () => history.back();
actions.reload = () => location.reload();
actions.switchLanguage = (button) => switchLanguage(button.lang);

forms.chooseBranch = (form) => {
  const branchCode = textOf(form, "unit");
  location.assign(`${publicPaths.meet}/${branchCode}${location.search}`);
};

/** The server renders the buttons disabled, so that the browser cannot send a form before this script has loaded. */
function enableSubmitButtons() {
  for (const button of findAll("[type=submit]")) button.removeAttribute("disabled");
}

/** If the URL chooses a language, the links to the site's other pages keep that language. */
function addLanguageToLinks() {
  if (!new URLSearchParams(location.search).has("lang")) return;
  const links = /** @type {HTMLAnchorElement[]} */ (findAll("a[href^='/']"));
  for (const link of links) link.search ||= `lang=${document.documentElement.lang}`;
}

afterUpdate.push(enableSubmitButtons, addLanguageToLinks);

/** Shows the message that `navigateWithToast` has stored for this page, which tells a member that they have left the party. */
function showCarriedToast() {
  const toast = attempt(() => sessionStorage.getItem("toast"));
  updateValues({ toast });
  attempt(() => sessionStorage.removeItem("toast"));
}

/** @param {MouseEvent} event */
function runClickedAction({ target, detail: clickCount }) {
  // After the first click of a double click, another button may be under the pointer.
  if (clickCount >= 2) return;
  const button = target instanceof Element ? target.closest("[data-action]") : null;
  if (button instanceof HTMLElement) actions[button.dataset.action ?? ""]?.(button);
}

function start() {
  addEventListener("click", runClickedAction);
  addEventListener("input", noteInput);
  addEventListener("submit", (event) => {
    event.preventDefault();
    submit(/** @type {HTMLFormElement} */ (event.target));
  });
  // The tokens after `#` are read only at the start, and a link that differs only there does not load the page anew.
  addEventListener("hashchange", () => location.reload());
  // "Back" can restore a page from the browser's cache, with the name of a visitor who has since asked to be forgotten.
  addEventListener("pageshow", (event) => {
    if (event.persisted) location.reload();
  });
  storeReferrer();
  receiveVisitor();
  showVisitor();
  showCarriedToast();
  chooseSignupForm();
  // The visitor may be about to confirm a form with a mailed code.
  resumeConfirming();
  // Browser tests and the benchmark wait for this attribute.
  document.body.dataset.started = "";
}

/**
 * Some programs encode the `#` of a link, which makes its token a part of the path.
 *
 * @returns {string | null} The URL with `/page#w=abc` instead of `/page%23w%3Dabc`, or null if it needs no repair.
 */
function findRepairedUrl() {
  const [path, encodedFragment] = location.pathname.split("%23");
  if (encodedFragment === undefined) return null;
  const fragment = encodedFragment.replace(/%3D/gi, "=").replace(/%26/g, "&");
  // Without the origin, a path that begins with two slashes would name another site.
  return `${location.origin}${path}#${fragment}`;
}

/**
 * A personal link points to a public page, but a screen of the main application handles it:
 *
 *     a branch's page    <meet>/1280#w=abc        /link/1280#w=abc
 *     a petition         <petition>/<id>#s=abc    /signature/<id>#s=abc
 *
 * @returns {string | null} The URL of that screen, or null if the link is not personal.
 */
function findPersonalScreenUrl() {
  const isPersonal = PERSONAL_TOKEN_PARAMS.some((name) => getHashParam(name) !== null);
  if (!isPersonal) return null;
  const [, firstSegment, branchOrPetition] = location.pathname.split("/");
  const isPetition = `/${firstSegment}` === publicPaths.petition;
  const screenPath = isPetition ? "/signature" : "/link";
  const path = branchOrPetition ? `${screenPath}/${branchOrPetition}` : screenPath;
  return path + location.hash;
}

function redirectOrStart() {
  const otherUrl = findRepairedUrl() ?? findPersonalScreenUrl();
  const savedLanguage = attempt(() => localStorage.getItem("lang")) ?? "";
  const prefersOtherLanguage =
    pageData.languages.includes(savedLanguage) && savedLanguage !== document.documentElement.lang;
  if (otherUrl) location.replace(otherUrl);
  else if (prefersOtherLanguage) switchLanguage(savedLanguage);
  else start();
}

redirectOrStart();
