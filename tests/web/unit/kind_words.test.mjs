import assert from "node:assert/strict";
import { test } from "node:test";
import { wordForKind } from "../../../web/screens/calendar/templates/kind_words.js";

test("different names get different words that the server accepts", () => {
  const steps = Array.from({ length: 30 }, (_, index) => `Steg ${index + 1}`);
  const labels = [...steps, "Möte", "Mote", "مقهى", "1917", "lång ".repeat(20), "långt ".repeat(16)];
  /** @type {{word: string, label: string}[]} */
  const kinds = [];
  for (const label of labels) kinds.push({ word: wordForKind(label, kinds), label });

  assert.equal(new Set(kinds.map((kind) => kind.word)).size, labels.length);
  for (const { word } of kinds) assert.match(word, /^(?=.{1,40}$)[a-z]+(_[a-z]+)*$/);
});

test("a name that the list has gets that kind's word", () => {
  assert.equal(wordForKind("steg  2", [{ word: "steg_b", label: "Steg 2" }]), "steg_b");
});
