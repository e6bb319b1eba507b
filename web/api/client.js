/**
 * The typed API client. Every function raises ApiError if the service refuses, and Unreachable if it is down.
 * If the service wants the passkey again, the client asks for it and repeats the request.
 *
 *     const area = await get("/campaign/areas/{area_id}", { path: { area_id: id } });
 */

/** @import { Call, Extras, Item, Options, Path } from "./types.js" */
import { toStored } from "./demo.js";
import { hasCode, readAll, readJson, request, unreachable } from "./requests.js";
import { requestAsPerson } from "./token.js";

/** @typedef {Extras & { path?: object, query?: object, body?: unknown }} AnyOptions */

let confirmIdentity = async () => false;

/**
 * Sets the dialog that asks for the passkey again. It returns whether the user confirmed.
 * @param {() => Promise<boolean>} ask
 */
export function setConfirmation(ask) {
  confirmIdentity = ask;
}

/**
 * Returns the address of an operation. Empty query values are left out.
 * @param {string} template
 * @param {AnyOptions} options
 */
async function addressOf(template, options) {
  const { path = {}, query = {} } = await toStored({ path: options.path, query: options.query });
  const values = new Map(Object.entries(path));
  const address = template.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(values.get(name)));
  const pairs = Object.entries(query).filter(([, value]) => (value ?? "") !== "");
  return pairs.length ? `${address}?${new URLSearchParams(pairs)}` : address;
}

/**
 * @param {string} method
 * @param {string} address
 * @param {AnyOptions} options
 */
async function fetchResponse(method, address, { body, purpose, token, requestId }) {
  /** @type {Record<string, string>} */
  const headers = {};
  if (purpose) headers["X-Purpose"] = purpose;
  if (requestId) headers["X-Request-Id"] = requestId;
  if (token) headers.Authorization = `Bearer ${token}`;
  if (token !== undefined) return request(address, body, headers, method);
  try {
    return await requestAsPerson(address, body, headers, method);
  } catch (error) {
    if (!(hasCode(error, "confirmation_needed") && (await confirmIdentity()))) throw error;
    return requestAsPerson(address, body, headers, method);
  }
}

/** Shorter than the goal board's polling interval, so that a changed goal never gets an older trend. */
const SHARE_MS = 500;

/** The reads that wait for their responses. @type {Map<string, Promise<Response>>} */
const reads = new Map();

/** @type {Set<Promise<Response>>} */
const unanswered = new Set();

/** Resolves when the reads that are on their way now have been answered, or have failed. */
export const whenAnswered = () => Promise.allSettled(unanswered);

/**
 * Identical reads share a request that has just left, unless something has been changed since.
 * @param {Parameters<typeof fetchResponse>} parts
 */
async function fetchJson(...parts) {
  const [method, address, { purpose, token }] = parts;
  if (method !== "GET") return readJson(await fetchResponse(...parts).finally(() => reads.clear()));
  const key = JSON.stringify({ address, purpose, token });
  let response = reads.get(key);
  if (!response) {
    const stopSharing = () => {
      if (reads.get(key) === response) reads.delete(key);
    };
    response = fetchResponse(...parts).finally(stopSharing);
    reads.set(key, response);
    setTimeout(stopSharing, SHARE_MS);
  }
  unanswered.add(response);
  const answer = await response.finally(() => unanswered.delete(response));
  return readJson(answer.clone());
}

/** @type {(method: string) => (template: string, options: any) => Promise<any>} */
const call = (method) => async (template, options) => fetchJson(method, await addressOf(template, options), options);

/** @type {Call<"get">} */
export const get = call("GET");
/** @type {Call<"post">} */
export const post = call("POST");
/** @type {Call<"put">} */
export const put = call("PUT");
/** @type {Call<"patch">} */
export const patch = call("PATCH");
/** @type {Call<"delete">} */
export const remove = call("DELETE");

/**
 * Returns the items of all pages of a list. For a list that can have thousands, use `loadPages`.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 * @returns {Promise<Item<P>[]>}
 */
export async function getAll(template, options) {
  const list = await readAll(await addressOf(template, options), (address) => fetchJson("GET", address, options));
  return list.items;
}

/**
 * Returns a response that is a file.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 */
export async function getBlob(template, options) {
  return (await fetchResponse("GET", await addressOf(template, options), options)).blob().catch(unreachable);
}

/**
 * Saves a response as a file. A plain link could not send the token.
 * @template {Path<"get">} P
 * @param {P} template
 * @param {Options<"get", P>} options
 * @param {string} fileName
 */
export async function download(template, options, fileName) {
  const response = await fetchResponse("GET", await addressOf(template, options), options);
  saveFile(await response.blob().catch(unreachable), fileName);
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
