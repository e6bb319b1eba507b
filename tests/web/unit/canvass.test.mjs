import assert from "node:assert/strict";
import { test } from "node:test";
import { applyChange, countOn, EMPTY_LOG } from "../../../web/canvass/changes.js";

const DAY = "2026-05-04";
const AREA = { assignment_id: "a", mode: "visits", door_count: 2, doors: 0, later: [], reports: {} };
const START = { ...EMPTY_LOG, area: { ...AREA, open: ["1.1.1", "1.1.2"] } };

const apply = (log, ...changes) =>
  changes.reduce((before, change) => applyChange(before, { id: crypto.randomUUID(), ...change }), log);

/** A conversation at the first door, by a tab that shows the door as open. */
const tap = (id) => ({
  type: "tap",
  entries: [{ body: { id, assignment_id: "a", door: "1.1.1", outcome: "conversation" }, conversations: 1, day: DAY }],
  last: { ids: [id], count: 1, topics: [], assignment_id: "a", doors: [{ door: "1.1.1", state: "open" }] },
});
const undo = (tapId, isOwnTap) => ({
  type: "undo",
  tapId,
  isOwnTap,
  voids: [{ body: { id: "void", voids: tapId }, conversations: -1, day: DAY }],
  repeats: [],
});
const settle = (result) => ({ type: "settle", results: [{ id: "A", ...result }] });
const idsIn = ({ queue }) => queue.map(({ body }) => body.id);

test("tap at a door that another tab has reported is ignored", () => {
  const log = apply(START, tap("A"), tap("B"));
  assert.deepEqual(idsIn(log), ["A"]);
  assert.equal(log.ignoredId, "B");
});

test("undo deletes only a report that the server cannot have", () => {
  assert.deepEqual(idsIn(apply(START, tap("A"), undo("A", true))), []);
  assert.deepEqual(idsIn(apply(START, tap("A"), undo("A", false))), ["A", "void"]);
  assert.deepEqual(idsIn(apply(START, tap("A"), { type: "markSent", tapId: "A" }, undo("A", true))), ["A", "void"]);
});

test("topics never change a sent report", () => {
  const log = apply(
    START,
    tap("A"),
    { type: "markSent", tapId: "A" },
    { type: "setTopics", tapId: "A", topics: ["x"] },
  );
  assert.equal(log.queue[0].body.topics, undefined);
});

test("result that comes twice counts once", () => {
  const result = settle({ status: "created", conversations: 1, day: DAY });
  assert.equal(countOn(apply(START, tap("A"), result, result), DAY), 1);
});

test("refused conversation leaves the count, and its door is open again", () => {
  const log = apply(START, tap("A"), settle({ status: "rejected", cause: "daily_limit" }));
  assert.equal(countOn(log, DAY), 0);
  assert.deepEqual(log.area.open, ["1.1.1", "1.1.2"]);
  assert.equal(log.last, null);
  assert.equal(log.refused[0].cause, "daily_limit");
});

test("report whose undo is refused counts again", () => {
  const stored = settle({ status: "created", conversations: 1, day: DAY });
  const refusal = settle({ id: "void", status: "rejected", cause: "unit_closed" });
  const log = apply(START, tap("A"), stored, undo("A", true), refusal);
  assert.equal(countOn(log, DAY), 1);
  assert.equal(log.remarks[0].effect, "not_undone");
});

const STORED = { status: "created", conversations: 1, day: DAY };
const withNews = (news) => ({ ...settle(STORED), ...news });
const remarksIn = ({ remarks }) => remarks.map(({ id, count }) => `${id} ${count}`);

for (const [reason, remarks] of [
  [null, ["area_lost taken_back 1"]],
  ["mistake", ["area_lost voided 1"]],
  ["unfinished", []],
])
  test(`area that was released with the reason ${reason} is forgotten`, () => {
    const news = withNews({ ended_assignments: [{ id: "a", release_reason: reason }] });
    const log = apply(START, tap("A"), news, news);
    assert.equal(log.area, null);
    assert.deepEqual(remarksIn(log), remarks);
  });

test("only a new area removes the remark about a lost one, and other remarks stay", () => {
  const news = withNews({
    ended_assignments: [{ id: "a", release_reason: null }],
    voided: [{ day: DAY, conversations: 1 }],
  });
  const lost = apply({ ...START, day: DAY }, tap("A"), news);
  const remarksAfter = (area) => remarksIn(apply(lost, { type: "receiveArea", area, at: 0 }));
  assert.deepEqual(remarksAfter(null), ["not_counted voided 1", "area_lost taken_back 1"]);
  assert.deepEqual(remarksAfter({ ...START.area, assignment_id: "b" }), ["not_counted voided 1"]);
});

test("end of an earlier assignment leaves the area alone", () => {
  const log = apply(START, tap("A"), withNews({ ended_assignments: [{ id: "b", release_reason: null }] }));
  assert.equal(log.area.assignment_id, "a");
  assert.deepEqual(log.remarks, []);
});

test("voided conversations leave their own day's count once, in any order of responses", () => {
  const voided = (today) =>
    withNews({
      voided: [
        { day: "2026-05-03", conversations: 6 },
        { day: DAY, conversations: today },
      ],
    });
  const log = apply({ ...START, day: DAY, count: 5 }, tap("A"), voided(4), voided(2), voided(4));
  assert.equal(countOn(log, DAY), 2);
  assert.deepEqual(remarksIn(log), ["not_counted voided 10"]);
});

test("new log subtracts a report that was voided while its response was lost", () => {
  const results = [{ id: "A", status: "exists", conversations: 1, day: DAY }];
  const log = apply(START, tap("A"), { type: "settle", results, voided: [{ day: DAY, conversations: 1 }] });
  assert.equal(countOn(log, DAY), 0);
  assert.deepEqual(remarksIn(log), ["not_counted voided 1"]);
});

test("new log does not subtract what was voided before it began", () => {
  const news = withNews({ voided: [{ day: DAY, conversations: 4 }] });
  const log = apply(START, tap("A"), news, news);
  assert.equal(countOn(log, DAY), 1);
  assert.deepEqual(log.remarks, []);
});
