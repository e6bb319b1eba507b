import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { spellOutLinks, withLinks } from "../../../web/ui/links.js";

/** Returns the text's pieces, with each link as `[url, name]`. */
const piecesOf = (text) => withLinks(text).map((piece) => piece.values ?? piece);

test("named link shows its name", () => {
  assert.deepEqual(piecesOf("See [the plan](https://a.example/b)."), [
    "See ",
    ["https://a.example/b", "the plan"],
    ".",
  ]);
});

test("bare URL keeps its parentheses but not the sentence's", () => {
  const url = "https://a.example/Lund_(stad)";
  assert.deepEqual(piecesOf(`(See ${url}.)`), ["(See ", [url, url], ".)"]);
});

test("script does not become a link", () => {
  assert.deepEqual(piecesOf("[Tap](javascript:alert(1))"), ["[Tap](javascript:alert(1))"]);
});

test("paper gets a named link's URL", () => {
  const text = "[The plan](https://a.example) and https://b.example";
  assert.equal(spellOutLinks(text), "The plan (https://a.example) and https://b.example");
});
