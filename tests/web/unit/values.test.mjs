import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";

const { Values } = await import("../../../web/ui/values.js");

const mapOf = (object) => new Map(Object.entries(object));
const toBody = (values) => ({ name: values.text("name"), at: new Date(values.text("day")).toISOString() });

test("changes count from the stored version, and the undo from the original", () => {
  const original = mapOf({ name: "A", day: "2040-05-01" });
  const stored = mapOf({ name: "B", day: "2040-05-01" });
  const diff = new Values(mapOf({ name: "A", day: "2040-05-02" }), { original, stored }).diff(toBody);

  assert.deepEqual(diff.changes, { name: "A", at: "2040-05-02T00:00:00.000Z" });
  assert.deepEqual(diff.replaced, { name: "B", at: "2040-05-01T00:00:00.000Z" });
  assert.deepEqual(diff.earlier, { at: "2040-05-01T00:00:00.000Z" });
});

test("a form that began with empty fields can change what it has stored", () => {
  const original = mapOf({ name: "", day: "" });
  const stored = mapOf({ name: "A", day: "2040-05-01" });
  const { changes } = new Values(mapOf({ name: "B", day: "2040-05-01" }), { original, stored }).diff(toBody);

  assert.deepEqual(changes, { name: "B" });
});
