/**
 * Adapts the API reference to the demo: requests get a token, and the examples use the demo's branch and today's date.
 * The reference is not a page of the application, so it cannot use the application's API client.
 */

import { COURSE } from "./course.js";

/**
 * The parts of an OpenAPI operation that hold its example.
 * @typedef {object} Operation
 * @property {string} operationId
 * @property {{name: string, example?: unknown}[]} [parameters]
 * @property {{content: {"application/json": {example: unknown}}}} [requestBody]
 */

/** The branch in the published examples, which a small demo lacks. */
const EXAMPLE_BRANCH = "1280";
/** The services whose feeds have only internal events, which no other system may read. */
const INTERNAL_FEEDS = ["Samtal mail", "Samtal access"];
const NO_OPERATIONS = "This service serves only Samtal's own pages and services, so it has no operation to try.";

/**
 * Sends a GET, or a POST if there is a body.
 * @type {(url: string, token?: string, body?: object) => Promise<any>}
 */
async function send(url, token, body) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(url, body ? { method: "POST", headers, body: JSON.stringify(body) } : { headers });
  return response.json();
}

/** @type {() => Promise<Access["DemoTokenResponse"]>} */
const fetchDemoAccess = () => send("/access/demo-token", "", {});

/**
 * Returns the items of all pages of a list.
 * @type {(url: string, token: string) => Promise<any[]>}
 */
async function fetchAllPages(url, token) {
  let page = await send(`${url}&limit=500`, token);
  const items = page.items ?? [];
  while (page.next) {
    page = await send(`${url}&limit=500&cursor=${encodeURIComponent(page.next)}`, token);
    items.push(...page.items);
  }
  return items;
}

/**
 * Returns the id of a member of the branch who has not completed the course.
 * @param {Access["DemoTokenResponse"]} demoAccess
 */
async function findParticipant({ token, units: [unit] }) {
  const [members, completions] = await Promise.all([
    fetchAllPages(`/membership/members?unit=${unit}&status=member`, token),
    fetchAllPages(`/training/completions?unit=${unit}`, token),
  ]);
  const completedIds = completions.filter(({ course_id }) => course_id === COURSE.id).map(({ member_id }) => member_id);
  return members.find(({ id }) => !completedIds.includes(id))?.id;
}

/**
 * The bodies have no id, so that each "Execute" is a new request.
 * @type {(operation: Operation, demoAccess: Access["DemoTokenResponse"]) => Promise<void>}
 */
async function adaptExample({ operationId, parameters = [], requestBody }, demoAccess) {
  const [unit] = demoAccess.units;
  // The demo is always Swedish, and Swedish dates have the API's format.
  const today = new Date(demoAccess.now).toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
  for (const parameter of parameters) {
    if (parameter.example === EXAMPLE_BRANCH) parameter.example = unit;
    if (parameter.name === "year" && parameter.example) parameter.example = Number(today.slice(0, 4));
    // A self-paced course has a single session, with the course's own id.
    if (parameter.name === "session_id" && operationId === "complete_course") parameter.example = COURSE.id;
  }
  const body = requestBody?.content["application/json"];
  if (!body) return;
  if (operationId === "join") body.example = { unit, name: "Eva Exempel", joined_on: today, source: "digital" };
  if (operationId === "log_conversation") body.example = { unit, arena: "door", held_on: today, count: 3 };
  if (operationId === "complete_course")
    body.example = { member_id: await findParticipant(demoAccess), completed_on: today };
}

/**
 * Changes a service's OpenAPI document in place.
 * @param {{info: {title: string, description: string}, tags: {name: string}[], paths: Record<string, Record<string, Operation>>}} spec
 */
export async function adaptDocument(spec) {
  spec.info.description = spec.info.description.replace(/\*\*To get a token.*/s, "");
  if (INTERNAL_FEEDS.includes(spec.info.title)) {
    spec.paths = Object.fromEntries(Object.entries(spec.paths).filter(([path]) => !path.startsWith("/events")));
    spec.tags = spec.tags.filter(({ name }) => name !== "events");
  }
  if (Object.keys(spec.paths).length === 0) spec.info.description += NO_OPERATIONS;
  const demoAccess = await fetchDemoAccess();
  const operations = Object.values(spec.paths).flatMap((methods) => Object.values(methods));
  for (const operation of operations) await adaptExample(operation, demoAccess);
}

/**
 * Gives a request a new token, unless the user has entered one under "Authorize", and creates the course if it needs that.
 * @param {{url: string, headers: Record<string, string>}} request
 */
export async function prepareRequest(request) {
  const { token, units } = await fetchDemoAccess();
  request.headers.Authorization ??= `Bearer ${token}`;
  // If the course exists already, training changes nothing.
  if (request.url.includes(COURSE.id))
    await send("/training/courses", token, { ...COURSE, title: "Study circle: our history", unit: units[0] });
  return request;
}
