/**
 * The small framework of the public pages. They must load at once, so they use none of `ui/` or the API client, and
 * have their own short `callApi`, `newId` and `getHashParam`.
 *
 * The server has rendered every text, in `services/access/public_pages/templates`. A page shows one step at a time: first
 * its form, and then a `<template>`, such as the one that thanks the visitor. `show` changes the step, and `update` fills
 * in values, such as `{ email }` for `<b data-text="email">`. Other scripts add their behaviour to `actions`, `forms` and
 * `onShow`. This module adds what every form needs: it remembers the visitor's details, fills them in, and forgets them.
 */

import { forgetUnsaved, setUnsaved } from "../api/unsaved.js";
import {
  attempt,
  conversation,
  forgetPerson,
  forgetVisitor,
  GENERATION_KEY,
  isSignedIn,
  typed,
  via,
  visitor,
} from "../api/visitor.js";

const TIMEOUT_MS = 15_000;

/**
 * @typedef {object} Page
 * @property {string} path The URL path under which the page is shared.
 * @property {Record<string, string>} addresses
 * @property {string[]} languages
 * @property {string | null} unit The code of the page's branch, whose name is `place`.
 * @property {string | null} place
 * @property {number | null} noticeVersion The version of the privacy notice that the page links to.
 * @property {Record<string, string>} errors Sentences, by the code of a Refusal.
 */
/** @typedef {Record<string, unknown>} Values */
/** @typedef {HTMLInputElement | HTMLSelectElement} Field */

/** @type {Page} */
export const pageData = JSON.parse(document.querySelector("#page")?.textContent ?? "");

/**
 * What a tap on `data-action` does.
 * @type {Record<string, (button: HTMLElement) => unknown>}
 */
export const actions = {};

/**
 * What sending a `data-form` does.
 * @type {Record<string, (form: HTMLFormElement) => unknown>}
 */
export const forms = {};

/**
 * Functions that complete a step when it has been shown.
 * @type {(() => void)[]}
 */
export const onShow = [];

/** @type {(selector: string, root?: ParentNode) => HTMLElement[]} */
export const all = (selector, root = document) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]);

/** @type {(form: HTMLFormElement | undefined, name: string) => Field | null} */
export const fieldOf = (form, name) => /** @type {Field | null} */ (form?.elements.namedItem(name) ?? null);

/** @type {(form: HTMLFormElement, name: string) => string} */
export const textOf = (form, name) => fieldOf(form, name)?.value.trim() ?? "";

/** @type {(form: HTMLFormElement, name: string) => boolean} */
export const isChecked = (form, name) => new FormData(form).has(name);

/**
 * Returns the name of a branch that the form offers.
 * @type {(form: HTMLFormElement, unit: string) => string}
 */
export const offeredBranchName = (form, unit) =>
  all("[name=unit] option", form).find((option) => option.getAttribute("value") === unit)?.textContent ?? "";

/** @param {string} name */
export const findForm = (name) => /** @type {HTMLFormElement | undefined} */ (all(`[data-form=${name}]`)[0]);

/**
 * Returns a copy of a `<template>` of the page.
 * @param {string} id
 */
export const copyOf = (id) =>
  document.importNode(/** @type {HTMLTemplateElement} */ (document.querySelector(`template#${id}`)).content, true);

/**
 * Writes values into the elements that name them. `data-if` and `data-unless` hide an element, depending on the values.
 * @type {(root: ParentNode, values: Values) => void}
 */
export function fill(root, values) {
  const read = (name = "") => String(values[name] ?? "");
  for (const element of all("[data-text]", root)) element.textContent = read(element.dataset.text);
  for (const element of all("[data-value]", root)) element.setAttribute("value", read(element.dataset.value));
  for (const link of all("[data-link]", root))
    if (read(link.dataset.link)) link.setAttribute("href", read(link.dataset.link));
  for (const element of all("[data-if], [data-unless]", root)) {
    const { if: needed, unless = "" } = element.dataset;
    element.hidden = Boolean(needed && !values[needed]) || unless.split(" ").some((name) => values[name]);
  }
}

const main = /** @type {HTMLElement} */ (document.querySelector("main"));
/** The first step is kept, with whatever the visitor has typed there. */
const firstStep = [...main.children];
/** @type {Values} */
const state = {};

/**
 * Changes values, and brings the visible step up to date.
 * @param {Values} [values]
 */
export function update(values = {}) {
  // `interest.js` renders the list of what the visitor has sent anew in `onShow`. Empty it first, or `fill` would change it.
  for (const receipts of all("[data-receipts]")) receipts.replaceChildren();
  fill(main, Object.assign(state, values));
  for (const complete of onShow) complete();
}

/**
 * Shows the step in a template, or with null the first step.
 * @type {(id: string | null, values?: Values) => void}
 */
export function showStep(id, values) {
  main.replaceChildren(...(id ? [copyOf(id)] : firstStep));
  update(values);
  const [heading] = all("h1");
  heading?.setAttribute("tabindex", "-1");
  heading?.focus();
  scrollTo(0, 0);
}

/** A form was not accepted. `code` names the cause, and `fields` the fields to correct. */
export class Refusal extends Error {
  /**
   * @param {string} code
   * @param {string[]} fields
   */
  constructor(code, fields = []) {
    super(code);
    this.code = code;
    this.fields = fields;
  }
}

/** @type {(error: unknown, code: string) => boolean} */
export const hasErrorCode = (error, code) => error instanceof Refusal && error.code === code;

/**
 * Sends a POST, or a GET if there is no body, and returns the response's JSON. Throws a Refusal otherwise.
 * @type {(path: string, body?: object, headers?: Record<string, string>) => Promise<any>}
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
  const result = await response?.json().catch(() => null);
  // Without JSON, the response is from something else, such as a Wi-Fi's sign-in page.
  if (!response || !result || response.status >= 500) throw new Refusal("not_saved");
  if (response.ok) return result;
  if (response.status === 429) {
    // A long wait means that a quota is used up ("full"), and a short one that requests come too often.
    const waitSeconds = Number(response.headers.get("Retry-After"));
    throw new Refusal(waitSeconds > 60 ? "full" : "often");
  }
  throw new Refusal(result.type, Object.keys(result.errors ?? {}));
}

/**
 * Marks a field as invalid, and shows the error that the server has rendered beside it.
 * @param {Field} field
 */
function markInvalid(field) {
  const [error] = all(`#${field.id}-error`);
  field.setAttribute("aria-invalid", "true");
  field.setAttribute("aria-describedby", `${field.id}-error`);
  field.closest("details")?.setAttribute("open", "");
  if (error) error.hidden = false;
}

/**
 * Returns a field's label with its error, for the alert.
 * @param {Field} field
 */
function describeInvalid(field) {
  const [error] = all(`#${field.id}-error`);
  const label = field.labels?.[0]?.firstChild?.textContent?.trim().replace(/\.$/, "");
  return `${label}: ${error?.textContent ?? ""}`;
}

/**
 * Moves the focus to an alert that names each faulty field.
 * @type {(form: HTMLFormElement, refusal: Refusal) => void}
 */
function explain(form, { code, fields }) {
  const hasOwnSentence = Boolean(pageData.errors[code]);
  const faulty = hasOwnSentence ? [] : fields.flatMap((name) => fieldOf(form, name) ?? []);
  for (const field of faulty) markInvalid(field);
  const sentences = faulty.map(describeInvalid);
  const [alert] = all("[role=alert]", form);
  if (!alert) return;
  alert.textContent = sentences.join("\n") || (pageData.errors[code] ?? pageData.errors.refused ?? "");
  alert.hidden = false;
  alert.focus();
}

/**
 * Checks a form and sends it. A second tap is ignored while the first is under way.
 * @param {HTMLFormElement} form
 */
export async function submit(form) {
  if (form.hasAttribute("aria-busy")) return;
  for (const error of all(".error", form)) error.hidden = true;
  for (const field of all("[aria-invalid]", form)) {
    field.removeAttribute("aria-invalid");
    field.removeAttribute("aria-describedby");
  }
  const invalid = all(":invalid", form).filter((field) => !field.closest("[hidden]"));
  const names = invalid.map((field) => field.id);
  const wasUnsaved = "unsaved" in form.dataset;
  form.setAttribute("aria-busy", "true");
  try {
    if (names.length) throw new Refusal("invalid", names);
    // Sending may open another page.
    setUnsaved(form, false);
    await forms[form.dataset.form ?? ""]?.(form);
  } catch (error) {
    setUnsaved(form, wasUnsaved);
    explain(form, error instanceof Refusal ? error : new Refusal("refused"));
    if (!(error instanceof Refusal)) throw error;
  } finally {
    form.removeAttribute("aria-busy");
  }
}

/**
 * Returns a value after the link's `#`, without what a mail program has added.
 * @param {string} name
 */
export const getHashParam = (name) =>
  new RegExp(`(?:[#&;]|%26)${name}(?:=|%3D)([\\w-]*)`, "i").exec(location.hash)?.[1] ?? null;

/** Returns a random UUID. Safari 15.0 and pages without TLS lack `crypto.randomUUID`. */
export function newId() {
  const hex = Array.from(crypto.getRandomValues(new Uint8Array(32)), (byte) => (byte % 16).toString(16)).join("");
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

/**
 * Shows the visitor's name, and keeps the details for the next form.
 * @param {import("../api/visitor.js").Person} [person]
 */
export function remember(person) {
  if (person) typed.write(person);
  const { name = "", email = null, phone = null } = visitor() ?? {};
  update({ firstName: name.split(" ")[0], visitor: [name, email ?? phone].filter(Boolean).join(", ") });
}

/**
 * Stores who brought the visitor, because the next page's URL will not say: `#v=` is the token of a member's personal
 * link, and `#c=` the id of a conversation at the door.
 */
export function readLink() {
  const token = getHashParam("v");
  const id = getHashParam("c")?.toLowerCase();
  if (token) via.write(token.slice(0, 64));
  if (id && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) conversation.write(id);
}

/** The fields that have been filled in, so that one which the visitor empties stays empty. */
const prefilled = new WeakSet();

onShow.push(() => {
  const person = visitor();
  for (const name of /** @type {const} */ (["name", "email", "phone"]))
    for (const field of /** @type {HTMLInputElement[]} */ (all(`input[name=${name}]`))) {
      if (!prefilled.has(field)) field.value ||= person?.[name] ?? "";
      prefilled.add(field);
    }
});

function startAfresh() {
  forgetUnsaved();
  location.replace(location.origin + location.pathname + location.search);
}

/** The next person at a shared screen gets neither this one's details nor the session that joining opened. */
actions.forget = async () => {
  forgetVisitor();
  try {
    if (isSignedIn.read()) await callApi("/access/sign-out", {}).then(forgetPerson);
    startAfresh();
  } catch {
    // The session is still open, so the page must not look as if the person were forgotten.
    window.alert(pageData.errors.still_signed_in);
  }
};

// Another tab has forgotten the visitor.
addEventListener("storage", ({ key }) => {
  if (key !== GENERATION_KEY) return;
  attempt(() => sessionStorage.clear());
  startAfresh();
});
