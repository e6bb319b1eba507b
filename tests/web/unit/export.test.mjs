import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { readableExport } from "../../../web/features/members/export.js";

const exportOf = (member) => readableExport({ member, unit_names: {} });

test("export prefers the member's language to the page's", async () => {
  assert.match(await exportOf({ language: "en" }), /<h1>Your personal data</);
  assert.match(await exportOf({ language: null }), /<h1>Registerutdrag</);
});

test("export escapes markup", async () => {
  assert.match(await exportOf({ personal: { name: "<img>" } }), /<td>&#60;img&#62;</);
});

test("export translates enum values but not free text", async () => {
  assert.match(await exportOf({ wish: "know_more", name: "know_more" }), /<td>Veta mer<.*<td>know_more</);
});

test("export translates the programme's interests, and keeps the party's own", async () => {
  assert.match(await exportOf({ language: "en", interests: ["skola", "körsång"] }), /<td>schools, körsång</);
});

test("export names details, countries and channels in words", async () => {
  const html = await exportOf({ language: "en", field: "paid_until", country: "NO", via: "mail" });
  assert.match(html, /<td>Paid until<.*<td>Norway<.*<td>By e-mail</);
});

test("export gives purposes in the member's language, whoever stated them", async () => {
  assert.match(await exportOf({ language: "en", purpose: "Inläsning av registret" }), /<td>Import of the register</);
  assert.match(await exportOf({ language: "sv", purpose: "Looking for duplicates" }), /<td>Leta efter dubbletter</);
});
