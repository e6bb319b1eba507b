/**
 * What all public pages share: showing steps, sending forms, and remembering the visitor. On these pages, anybody can
 * join the party, sign a petition, sign up for an activity or ask for a call. They must load at once, so they use
 * neither `ui/` nor the application's API client, and have their own short `callApi`, `newId` and `getHashParam`.
 *
 * The server has rendered every text, from `services/access/public_pages/templates`. A page shows one step at a time in
 * `<main>`. The first step is there from the start, and each later step, such as the thanks, is a `<template>`.
 * `showTemplate` changes the step, and `updateValues` writes values into it.
 *
 * The other scripts register their behaviour in `actions`, `forms` and `afterUpdate`. `main.js` listens to the DOM, and
 * calls an action on a click, and `submit` when a form is submitted.
 */

/** @import { Person as ContactDetails } from "../api/visitor.js" */
import { forgetUnsaved, setUnsaved } from "../api/unsaved.js";
import * as stored from "../api/visitor.js";

const TIMEOUT_MS = 15_000;
const MAX_SHORT_WAIT_SECONDS = 60;
const MAX_TOKEN_LENGTH = 64;
const UUID_PATTERN = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * What the server says about this page, as JSON in the element `#page`.
 *
 * @typedef {object} PageData
 * @property {string} path The URL path under which the page is shared.
 * @property {Record<string, string>} addresses The URL path of each kind of public page, such as `petition`.
 * @property {string[]} languages The codes of the languages in which the page exists, such as "sv".
 * @property {string | null} unit The code of the local branch that the page belongs to, if any.
 * @property {string | null} place The name of that branch.
 * @property {string} timeZone The party's time zone, in which the page shows every time.
 * @property {number | null} noticeVersion The version of the privacy notice that the page links to.
 * @property {Record<string, string>} errors The error messages for the visitor, by error code.
 */
/** @typedef {Record<string, unknown>} Values */
/** @typedef {HTMLInputElement | HTMLSelectElement} Field */

/** @type {PageData} */
export const pageData = JSON.parse(document.querySelector("#page")?.textContent ?? "");

/**
 * The click handlers: `actions.share` handles `<button data-action="share">`.
 *
 * @type {Record<string, (button: HTMLElement) => unknown>}
 */
export const actions = {};

/**
 * The functions that send the forms: `forms.join` sends `<form data-form="join">`.
 *
 * @type {Record<string, (form: HTMLFormElement) => unknown>}
 */
export const forms = {};

/**
 * Functions that run whenever the step or its values have changed.
 *
 * @type {(() => void)[]}
 */
export const afterUpdate = [];

// Reading the page

/**
 * @param {string} selector
 * @param {ParentNode} root
 */
export const findAll = (selector, root = document) =>
  /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]);

/** @param {string} name */
export const findForm = (name) => /** @type {HTMLFormElement | undefined} */ (findAll(`[data-form=${name}]`)[0]);

/**
 * @param {HTMLFormElement | undefined} form
 * @param {string} nameOrId
 */
export const fieldOf = (form, nameOrId) => /** @type {Field | null} */ (form?.elements.namedItem(nameOrId) ?? null);

/**
 * @param {HTMLFormElement} form
 * @param {string} name
 */
export const textOf = (form, name) => fieldOf(form, name)?.value.trim() ?? "";

/**
 * @param {HTMLFormElement} form
 * @param {string} name
 */
export const isChecked = (form, name) => new FormData(form).has(name);

/**
 * Looks up a branch's name in the form's list of branches. Returns "" if it is not there.
 *
 * @param {HTMLFormElement} form
 * @param {string} branchCode
 */
export function findBranchName(form, branchCode) {
  const options = findAll("[name=unit] option", form);
  return options.find((option) => option.getAttribute("value") === branchCode)?.textContent ?? "";
}

/**
 * Returns a parameter after the URL's `#`, such as "abc" for `#v=abc`, or null. It tolerates what mail programs do to a
 * link: encoding `&` as `&amp;` or `%26`, encoding `=` as `%3D`, and appending punctuation.
 *
 * @param {string} name
 */
export function getHashParam(name) {
  const pattern = new RegExp(`(?:[#&;]|%26)${name}(?:=|%3D)([\\w-]*)`, "i");
  return pattern.exec(location.hash)?.[1] ?? null;
}

// Showing steps

const main = /** @type {HTMLElement} */ (document.querySelector("main"));
/** The first step's elements are kept, so that a visitor who returns there finds what they have typed. */
const firstStep = [...main.children];
/**
 * All values that have been set so far. They stay when the step changes.
 *
 * @type {Values}
 */
const currentValues = {};

/** @param {string} id */
export function cloneTemplate(id) {
  const template = /** @type {HTMLTemplateElement} */ (document.querySelector(`template#${id}`));
  return document.importNode(template.content, true);
}

/**
 * Writes values into the elements that name them:
 *
 *     data-text="email"      the element's text is `values.email`
 *     data-value="email"     its `value` is `values.email`
 *     data-link="url"        its `href` is `values.url`, unless that is empty
 *     data-if="email"        it is hidden unless `values.email` is truthy
 *     data-unless="a b"      it is hidden if `values.a` or `values.b` is truthy
 *
 * @param {ParentNode} root
 * @param {Values} values
 */
export function fill(root, values) {
  const textFor = (name = "") => String(values[name] ?? "");
  for (const element of findAll("[data-text]", root)) element.textContent = textFor(element.dataset.text);
  for (const element of findAll("[data-value]", root)) element.setAttribute("value", textFor(element.dataset.value));
  for (const link of findAll("[data-link]", root)) {
    const url = textFor(link.dataset.link);
    if (url) link.setAttribute("href", url);
  }
  for (const element of findAll("[data-if], [data-unless]", root)) {
    const { if: requiredName, unless: forbiddenNames = "" } = element.dataset;
    const lacksRequired = Boolean(requiredName && !values[requiredName]);
    const hasForbidden = forbiddenNames.split(" ").some((name) => values[name]);
    element.hidden = lacksRequired || hasForbidden;
  }
}

/**
 * Changes some values, and brings the visible step up to date.
 *
 * @param {Values} [values]
 */
export function updateValues(values = {}) {
  // Each card in a list of receipts has values of its own, which `fill` would overwrite with the page's values.
  // So the list is emptied here, and `interest.js` rebuilds it in `afterUpdate`.
  for (const receiptList of findAll("[data-receipts]")) receiptList.replaceChildren();
  Object.assign(currentValues, values);
  fill(main, currentValues);
  for (const listener of afterUpdate) listener();
}

/**
 * @param {string | null} templateId Null shows the first step.
 * @param {Values} [values]
 */
export function showTemplate(templateId, values) {
  const elements = templateId ? [cloneTemplate(templateId)] : firstStep;
  main.replaceChildren(...elements);
  updateValues(values);
  const [heading] = findAll("h1");
  heading?.setAttribute("tabindex", "-1");
  heading?.focus();
  scrollTo(0, 0);
}

// Sending forms

/** The error codes that this module makes itself. Each has a message in `pageData.errors`. */
export const ERROR_CODE = {
  /** No proper response came, so the request may or may not have been saved. */
  noResponse: "not_saved",
  /** A quota is used up, so the visitor must wait for long. */
  quotaUsedUp: "full",
  /** Requests come too often, so the visitor must wait briefly. */
  rateLimited: "often",
  /** Any failure that has no message of its own. */
  other: "refused",
};

/** A form or a request was not accepted. */
export class Refusal extends Error {
  /**
   * @param {string} code One of `ERROR_CODE`, or a code such as the API's "invalid".
   * @param {string[]} fields The names or ids of the fields to correct.
   */
  constructor(code, fields = []) {
    super(code);
    this.code = code;
    this.fields = fields;
  }
}

/**
 * @param {unknown} error
 * @param {string} code
 */
export const hasErrorCode = (error, code) => error instanceof Refusal && error.code === code;

/** Returns a random UUID of version 4. Safari 15.0 and pages without TLS lack `crypto.randomUUID`. */
export function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  const hexDigits = Array.from(bytes, (byte) => (byte % 16).toString(16)).join("");
  return hexDigits.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

/**
 * Sends a POST, or a GET if there is no body. Throws a Refusal if it fails.
 *
 * @param {string} path
 * @param {object} [body]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<any>} The response's JSON.
 */
export async function callApi(path, body, headers = {}) {
  const timeout = new AbortController();
  setTimeout(() => timeout.abort(), TIMEOUT_MS);
  const response = await fetch(path, {
    method: body ? "POST" : "GET",
    headers: { "Content-Type": "application/json", ...headers },
    body: body ? JSON.stringify(body) : null,
    signal: timeout.signal,
    redirect: "error",
  }).catch(() => null);
  const json = await response?.json().catch(() => null);
  // These operations always answer with JSON. Anything else comes from another server, such as a Wi-Fi's sign-in page.
  if (!response || !json || response.status >= 500) throw new Refusal(ERROR_CODE.noResponse);
  if (response.ok) return json;
  if (response.status === 429) {
    const isLongWait = Number(response.headers.get("Retry-After")) > MAX_SHORT_WAIT_SECONDS;
    throw new Refusal(isLongWait ? ERROR_CODE.quotaUsedUp : ERROR_CODE.rateLimited);
  }
  const invalidFieldNames = Object.keys(json.errors ?? {});
  throw new Refusal(json.type, invalidFieldNames);
}

/**
 * Marks a field as invalid, and reveals the error text that the server has rendered beside it.
 *
 * @param {Field} field
 */
function markInvalid(field) {
  const [error] = findAll(`#${field.id}-error`);
  field.setAttribute("aria-invalid", "true");
  field.setAttribute("aria-describedby", `${field.id}-error`);
  field.closest("details")?.setAttribute("open", "");
  if (error) error.hidden = false;
}

/**
 * Returns a field's label and its error text, as one line.
 *
 * @param {Field} field
 */
function describeInvalid(field) {
  const [error] = findAll(`#${field.id}-error`);
  const labelText = field.labels?.[0]?.firstChild?.textContent;
  const labelWithoutFullStop = labelText?.trim().replace(/\.$/, "");
  return `${labelWithoutFullStop}: ${error?.textContent ?? ""}`;
}

/**
 * Says in the form's alert what went wrong: the code's own message if it has one, and otherwise the invalid fields.
 *
 * @param {HTMLFormElement} form
 * @param {Refusal} refusal
 */
function showErrors(form, { code, fields }) {
  const ownMessage = pageData.errors[code];
  const invalidFields = ownMessage ? [] : fields.flatMap((name) => fieldOf(form, name) ?? []);
  for (const field of invalidFields) markInvalid(field);
  const [alert] = findAll("[role=alert]", form);
  if (!alert) return;
  const fieldMessages = invalidFields.map(describeInvalid).join("\n");
  const generalMessage = ownMessage ?? pageData.errors[ERROR_CODE.other] ?? "";
  alert.textContent = fieldMessages || generalMessage;
  alert.hidden = false;
  alert.focus();
}

/** @param {HTMLFormElement} form */
function clearErrors(form) {
  for (const error of findAll(".error", form)) error.hidden = true;
  for (const field of findAll("[aria-invalid]", form)) {
    field.removeAttribute("aria-invalid");
    field.removeAttribute("aria-describedby");
  }
}

/**
 * Validates a form, and sends it with its function in `forms`. A second tap is ignored while the first is under way.
 *
 * @param {HTMLFormElement} form
 */
export async function submit(form) {
  if (form.hasAttribute("aria-busy")) return;
  clearErrors(form);
  const invalidFields = findAll(":invalid", form).filter((field) => !field.closest("[hidden]"));
  const invalidIds = invalidFields.map((field) => field.id);
  const wasUnsaved = "unsaved" in form.dataset;
  form.setAttribute("aria-busy", "true");
  try {
    if (invalidIds.length) throw new Refusal("invalid", invalidIds);
    // Sending may open another page, and the browser must not warn of unsaved input then.
    setUnsaved(form, false);
    const send = forms[form.dataset.form ?? ""];
    await send?.(form);
  } catch (error) {
    setUnsaved(form, wasUnsaved);
    const isRefusal = error instanceof Refusal;
    showErrors(form, isRefusal ? error : new Refusal(ERROR_CODE.other));
    if (!isRefusal) throw error;
  } finally {
    form.removeAttribute("aria-busy");
  }
}

// Remembering the visitor
//
// So that nobody types their details twice, `stored.visitor()` returns the name, e-mail address and phone number that
// were last sent from this page (`stored.typed`), or else those that were confirmed with a mailed code. Another page gets
// them only by a link with the action `carryVisitor`, so that the next visitor at a shared device finds empty forms.
// A form says whose details it has filled in, beside the button "Not you?", which forgets them.

actions.carryVisitor = stored.carryVisitor;

/** Shows the remembered name wherever the page greets the visitor, or says whose details it uses. */
export function showVisitor() {
  const { name = "", email = null, phone = null } = stored.visitor() ?? {};
  // Only the server knows which word of "Berg, Karin" is the first name.
  const [firstName] = name.includes(",") ? [name] : name.split(" ");
  const nameAndContact = [name, email ?? phone].filter(Boolean).join(", ");
  updateValues({ firstName, visitor: nameAndContact });
}

/** @param {ContactDetails} details */
export function rememberVisitor(details) {
  stored.typed.write(details);
  showVisitor();
}

/**
 * Stores who brought the visitor, because the next page's URL will not say. `#v=` is the token of a member's personal
 * link for recruiting friends, and `#c=` is the id of a conversation with a volunteer at the door.
 */
export function storeReferrer() {
  const recruiterToken = getHashParam("v");
  const conversationId = getHashParam("c")?.toLowerCase();
  if (recruiterToken) stored.via.write(recruiterToken.slice(0, MAX_TOKEN_LENGTH));
  if (conversationId && UUID_PATTERN.test(conversationId)) stored.conversation.write(conversationId);
}

const PREFILLED_NAMES = /** @type {const} */ (["name", "email", "phone"]);
/** Each field is prefilled only once, so that a field which the visitor empties stays empty. */
const prefilledFields = new WeakSet();

function prefillFields() {
  const details = stored.visitor();
  for (const name of PREFILLED_NAMES) {
    const fields = /** @type {HTMLInputElement[]} */ (findAll(`input[name=${name}]`));
    for (const field of fields) {
      if (!prefilledFields.has(field)) field.value ||= details?.[name] ?? "";
      prefilledFields.add(field);
    }
  }
}
afterUpdate.push(prefillFields);

/** Reloads the page without the tokens after its `#`, and without a warning of unsaved input. */
function startAfresh() {
  forgetUnsaved();
  location.replace(location.origin + location.pathname + location.search);
}

// "Not you?": the next person at a shared screen must not get this visitor's details. A new member may have opened
// their own pages, so there may also be a session to end.
actions.forget = async () => {
  stored.forgetVisitor();
  try {
    if (stored.isSignedIn.read()) {
      await callApi("/access/sign-out", {});
      stored.forgetPerson(); // Records that the session has ended, and tells the other tabs.
    }
    startAfresh();
  } catch {
    // The session is still open, so the page must not look as if the visitor were forgotten.
    window.alert(pageData.errors.still_signed_in);
  }
};

// A tab that forgets the visitor cannot clear the other tabs' `sessionStorage`. Instead it raises the counter
// `GENERATION_KEY` in `localStorage`, which sends this event to them.
addEventListener("storage", ({ key }) => {
  if (key !== stored.GENERATION_KEY) return;
  stored.attempt(() => sessionStorage.clear()); // `attempt` ignores the error if the browser blocks storage.
  startAfresh();
});
