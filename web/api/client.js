/**
 * The typed API client. Every function throws ApiError if the service refuses, and ServiceUnavailableError if it is down.
 * If the service wants the passkey again, the client asks for it and repeats the request.
 *
 *     const area = await get("/campaign/areas/{area_id}", { path: { area_id: id } });
 *
 * `post`, `put`, `patch` and `remove` are writes. If a write in a form's or a button's action gets no answer, it does not
 * throw, but waits until the request has been repeated. See `attempts.js`.
 *
 * A request is sent as the person who has signed in, unless the option `token` gives another access token, or is null
 * for an anonymous request. A function gives a new token for each repetition.
 * The option `purpose` says why personal data is read, for the access log.
 */

/** @import { Call, Extras, Item, Options, Path } from "./types.js" */
import { sendWrite } from "./attempts.js";
import { restoreField, translateField } from "./built_in_texts.js";
import { restoreDemoTexts } from "./demo.js";
import { hasErrorCode, parseJsonBody, request, throwUnavailable } from "./requests.js";
import { requestAsPerson } from "./token.js";

/** @typedef {Extras & { path?: object, query?: object, body?: unknown }} AnyOptions */

const PAGE_SIZE = 500;

let confirmIdentity = async () => false;

/**
 * Sets the dialog that asks for the passkey again. It returns whether the user confirmed.
 * @param {() => Promise<boolean>} ask
 */
export function setIdentityPrompt(ask) {
  confirmIdentity = ask;
}

/**
 * Returns the URL of an operation. Empty query values are left out.
 * @param {string} template
 * @param {AnyOptions} options
 */
async function buildApiUrl(template, options) {
  const { path = {}, query = {} } = await restoreDemoTexts({ path: options.path, query: options.query });
  const values = new Map(Object.entries(path));
  const url = template.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(values.get(name)));
  const pairs = Object.entries(query).filter(([, value]) => (value ?? "") !== "");
  return pairs.length ? `${url}?${new URLSearchParams(pairs)}` : url;
}

/**
 * @param {string} method
 * @param {string} url
 * @param {AnyOptions} options
 */
async function fetchResponse(method, url, { body, purpose, token, requestId, timeoutMs }) {
  /** @type {Record<string, string>} */
  const headers = {};
  if (purpose) headers["X-Purpose"] = purpose;
  if (requestId) headers["X-Request-Id"] = requestId;
  if (token) headers.Authorization = `Bearer ${typeof token === "string" ? token : await token()}`;
  const isAsPerson = token === undefined;
  if (!isAsPerson) return request(url, body, headers, method, timeoutMs);
  try {
    return await requestAsPerson(url, body, headers, method, timeoutMs);
  } catch (error) {
    if (!hasErrorCode(error, "confirmation_needed")) throw error;
    const isConfirmed = await confirmIdentity();
    if (!isConfirmed) throw error;
    return requestAsPerson(url, body, headers, method, timeoutMs);
  }
}

/**
 * For how long identical reads can share a request. It is shorter than the time between two polls of the goal board,
 * so that a poll never gets the response to a request from the poll before.
 */
const SHARE_MS = 500;

/**
 * The recent reads that an identical read may join, by URL, purpose and token.
 * @type {Map<string, Promise<Response>>}
 */
const shareableReads = new Map();

/**
 * All reads that wait for their responses, however old.
 * @type {Set<Promise<Response>>}
 */
const unansweredReads = new Set();

/** Resolves when the reads that are on their way now have been answered, or have failed. */
export const whenReadsAnswered = () => Promise.allSettled(unansweredReads);

/**
 * Joins an identical read that has just left, or else starts one. Several cards of a screen often need the same data.
 * @param {string} url
 * @param {AnyOptions} options
 */
function startOrJoinRead(url, options) {
  const key = JSON.stringify({ url, purpose: options.purpose, token: options.token });
  const shared = shareableReads.get(key);
  if (shared) return shared;
  const stopSharing = () => {
    if (shareableReads.get(key) === response) shareableReads.delete(key);
  };
  const response = fetchResponse("GET", url, options).finally(stopSharing);
  shareableReads.set(key, response);
  setTimeout(stopSharing, SHARE_MS);
  return response;
}

/**
 * @param {string} method
 * @param {string} url
 * @param {AnyOptions} options
 */
async function fetchJson(method, url, options) {
  if (method !== "GET") {
    // A read that follows a write must not join a read from before it.
    return parseJsonBody(
      await fetchResponse(method, url, options).finally(() => shareableReads.clear()),
      translateField,
    );
  }
  const pending = startOrJoinRead(url, options);
  unansweredReads.add(pending);
  const response = await pending.finally(() => unansweredReads.delete(pending));
  return parseJsonBody(response.clone(), translateField);
}

/** @type {(method: string) => (template: string, options: any) => Promise<any>} */
const read = (method) => async (template, options) => fetchJson(method, await buildApiUrl(template, options), options);

/** @type {(method: string) => (template: string, options: any) => Promise<any>} */
const write = (method) => async (template, options) => {
  const url = await buildApiUrl(template, options);
  // A copy, so that a repetition is unchanged whatever happens to the screen's objects meanwhile.
  const body = options.body && JSON.parse(JSON.stringify(options.body, restoreField));
  return sendWrite({ method, url, body, send: () => fetchJson(method, url, { ...options, body }) });
};

/** @type {Call<"get">} */
export const get = read("GET");
/**
 * A POST that only reads, such as a search, whose words must stay out of the URL.
 * @type {Call<"post">}
 */
export const lookUp = read("POST");
/** @type {Call<"post">} */
export const post = write("POST");
/** @type {Call<"put">} */
export const put = write("PUT");
/** @type {Call<"patch">} */
export const patch = write("PATCH");
/** @type {Call<"delete">} */
export const remove = write("DELETE");

/**
 * Fetches every page of a list, and returns the first page with the `items` of all of them.
 * A page's `next` is the cursor of the following page, if there is one.
 * @param {string} path
 * @param {(url: string) => Promise<any>} fetchPage
 */
export async function readAll(path, fetchPage) {
  const separator = path.includes("?") ? "&" : "?";
  const firstUrl = `${path}${separator}limit=${PAGE_SIZE}`;
  const list = await fetchPage(firstUrl);
  while (list.next) {
    const page = await fetchPage(`${firstUrl}&cursor=${encodeURIComponent(list.next)}`);
    list.items.push(...page.items);
    list.next = page.next;
  }
  return list;
}

/**
 * Returns the items of all pages of a list. For a list that can have thousands, use `createPagedResource`.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 * @returns {Promise<Item<P>[]>}
 */
export async function getAll(template, options) {
  const list = await readAll(await buildApiUrl(template, options), (url) => fetchJson("GET", url, options));
  return list.items;
}

/**
 * Returns a response that is a file.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 */
export async function getBlob(template, options) {
  return (await fetchResponse("GET", await buildApiUrl(template, options), options)).blob().catch(throwUnavailable);
}

/**
 * Saves a response as a file. A plain link could not send the token.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 * @param {string} fileName
 */
export async function download(template, options, fileName) {
  const response = await fetchResponse("GET", await buildApiUrl(template, options), options);
  saveFile(await response.blob().catch(throwUnavailable), fileName);
}

/**
 * @param {Blob} content
 * @param {string} fileName
 */
export function saveFile(content, fileName) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = fileName;
  link.click();
}
