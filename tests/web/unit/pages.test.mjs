import assert from "node:assert/strict";
import { test } from "node:test";
import { joinShortPages, PageCache } from "../../../web/ui/pages.js";

/** A list with a row for each letter, two to a page, with keyset cursors. */
async function openList(letters, pageCount) {
  const server = { letters, cursors: [], respond: async () => {} };
  const pages = new PageCache(async (cursor = "") => {
    server.cursors.push(cursor);
    const rest = [...server.letters].filter((letter) => letter > cursor);
    await server.respond();
    return { items: rest.slice(0, 2).map((id) => ({ id })), next: rest.length > 2 ? rest[1] : null };
  });
  const read = async () => (await pages.read()).items.map(({ id }) => id).join("");
  pages.setPageCount(pageCount);
  await read();
  server.cursors = [];
  return { server, pages, read };
}

test("each further page takes one request", async () => {
  const { server, pages, read } = await openList("abcde", 1);
  pages.setPageCount(2);
  assert.equal(await read(), "abcd");
  assert.equal((await pages.read()).hasMore, true);
  pages.setPageCount(3);
  assert.equal(await read(), "abcde");
  assert.equal((await pages.read()).hasMore, false);
  assert.deepEqual(server.cursors, ["b", "d"]);
});

test("change and undo read only their row's page", async () => {
  const { server, pages, read } = await openList("abcdefg", 3);
  server.letters = "abdefg";
  pages.invalidateFrom("c");
  assert.equal(await read(), "abde");
  server.letters = "abcdefg";
  pages.invalidateFrom("c");
  assert.equal(await read(), "abcd");
  assert.deepEqual(server.cursors, ["b", "b"]);
  pages.setPageCount(4);
  assert.equal(await read(), "abcdefg");
});

test("change without a known row returns to the first page", async () => {
  for (const rowId of [undefined, "a"]) {
    const { server, pages, read } = await openList("bcdef", 3);
    server.letters = "abcdef";
    pages.invalidateFrom(rowId);
    assert.equal(await read(), "ab");
    assert.deepEqual(server.cursors, [""]);
  }
});

test("refresh reads the shown pages that still exist", async () => {
  const { server, pages, read } = await openList("abcdefg", 3);
  server.letters = "bdf";
  pages.invalidateAll();
  assert.equal(await read(), "bdf");
  assert.deepEqual(server.cursors, ["", "d"]);
});

test("retry reads only the page that failed", async () => {
  const { server, pages, read } = await openList("abcde", 1);
  server.respond = () => Promise.reject(new Error("down"));
  pages.setPageCount(2);
  await assert.rejects(read, /down/);
  server.respond = async () => {};
  assert.equal(await read(), "abcd");
  assert.deepEqual(server.cursors, ["b", "b"]);
});

test("response from before a change is not cached", async () => {
  const { server, pages, read } = await openList("abcde", 1);
  pages.setPageCount(2);
  const late = read();
  server.letters = "bde";
  pages.invalidateFrom("a");
  await Promise.all([late, read()]);
  pages.setPageCount(2);
  assert.equal(await read(), "bde");
});

test("row on two pages is shown once, unless it has no id", async () => {
  const pages = new PageCache(async (cursor) => ({ items: [{ id: "a" }, {}], next: cursor ? null : "next" }));
  pages.setPageCount(2);
  assert.deepEqual((await pages.read()).items, [{ id: "a" }, {}, {}]);
});

test("short pages are joined until they fill a page or end", async () => {
  const shortPages = ["a", "", "bc", "d", "e"];
  const readPage = joinShortPages(3, async (cursor = "0") => {
    const nextIndex = Number(cursor) + 1;
    return { items: [...shortPages[cursor]], next: nextIndex < shortPages.length ? String(nextIndex) : null };
  });
  assert.deepEqual(await readPage(), { items: ["a", "b", "c"], next: "3" });
  assert.deepEqual(await readPage("3"), { items: ["d", "e"], next: null });
});
