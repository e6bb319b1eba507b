import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { newId, randomId, renewToken, ServiceUnavailableError, send } from "../../../web/api/requests.js";

const respondWith = (context, body, options) =>
  context.mock.method(globalThis, "fetch", async () => new Response(JSON.stringify(body), options));

test("refusal carries the errors of its fields", async (context) => {
  const errors = { name: ["Taken."] };
  respondWith(
    context,
    { type: "invalid", status: 422, errors, left: 4 },
    { status: 422, headers: { "X-Request-Id": "7" } },
  );
  await assert.rejects(send("/a"), { code: "invalid", errors, more: { left: 4 }, requestId: "7" });
});

test("rate limit says how long to wait", async (context) => {
  respondWith(context, { status: 429 }, { status: 429, headers: { "Retry-After": "30" } });
  await assert.rejects(send("/a"), { seconds: 30, isRateLimited: true });
});

test("refusal without a problem document counts as unreachable", async (context) => {
  respondWith(context, { message: "Sign in to the Wi-Fi" }, { status: 403 });
  await assert.rejects(send("/a"), ServiceUnavailableError);
});

test("parallel renewals share one request", async (context) => {
  const { mock } = respondWith(context, { token: "t" });
  await Promise.all([renewToken(), renewToken()]);
  assert.equal(mock.callCount(), 1);
});

test("readAll follows cursors", async () => {
  globalThis.addEventListener = () => {};
  const { readAll } = await import("../../../web/api/client.js");
  const pages = {
    "/a?unit=SE&limit=500": { items: [1], next: "x&y" },
    "/a?unit=SE&limit=500&cursor=x%26y": { items: [2], next: null },
  };
  assert.deepEqual((await readAll("/a?unit=SE", async (path) => pages[path])).items, [1, 2]);
});

test("identical reads share a request, but not across a change or a wait", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  globalThis.addEventListener = () => {};
  const { get, post } = await import("../../../web/api/client.js");
  const options = { token: null };
  let answer;
  const answered = new Promise((resolve) => (answer = resolve));
  let reads = 0;
  context.mock.method(globalThis, "fetch", async (_, { method }) => {
    const number = method === "GET" && ++reads;
    if (number) await answered;
    return Response.json({ number });
  });
  const before = [get("/a", options), get("/a", options)];
  await post("/a", options);
  const after = get("/a", options);
  await new Promise(setImmediate);
  context.mock.timers.tick(500);
  const later = get("/a", options);
  setImmediate(answer);
  const numbers = (await Promise.all([...before, after, later])).map(({ number }) => number);
  assert.deepEqual(numbers, [1, 1, 2, 3]);
});

test("new ids sort in the order in which they were made, and random ones have no time", () => {
  const ids = Array.from({ length: 100 }, newId);
  assert.deepEqual([...ids].sort(), ids);
  for (const id of ids) assert.match(id, /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  assert.equal(randomId()[14], "4");
});
