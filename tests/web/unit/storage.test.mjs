import assert from "node:assert/strict";
import { test } from "node:test";
import { deleteStorage } from "../../../web/canvass/storage.js";

// Node has no IndexedDB, so the module has failed to open its database.

test("browser without a database has nothing to delete", () => assert.doesNotReject(deleteStorage));

test("database that failed to open is still deleted", async (context) => {
  globalThis.IDBRequest = class extends EventTarget {};
  const deleteDatabase = context.mock.fn(() => {
    const request = new IDBRequest();
    queueMicrotask(() => request.dispatchEvent(new Event("error")));
    return request;
  });
  globalThis.indexedDB = { deleteDatabase };
  await deleteStorage();
  assert.equal(deleteDatabase.mock.callCount(), 1);
});
