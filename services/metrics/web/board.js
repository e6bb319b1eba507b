/** The goal board: reads the goals again and again, draws them, and follows the reader's clicks. */

import { getJson, hasOwnPage, isSignedIn, openSession, storeToken, takeTokenFromUrl } from "./api.js";
import { drawBreakdown } from "./breakdown.js";
import { drawDetail, drawTerms } from "./detail.js";
import { $, setAttribute, setText } from "./dom.js";
import { drawGoals } from "./goals.js";
import { drawHeader, drawPlaces, findPlace, translatePage } from "./header.js";
import { formatCount, formatValue, meaningOf, nameOf, switchLanguage, text } from "./i18n.js";
import { describePointedUnit, drawMap, loadMap, unitAt } from "./map.js";
import { Poller } from "./poller.js";
import { loadDetails, loadSparkline, selectedGoal } from "./queries.js";
import { drawSparkline, seriesPoints } from "./trend.js";
import { apiQuery, linkTo } from "./url_state.js";

const ANNOUNCEMENT_INTERVAL_MS = 60_000;
const SIGNED_IN_ONLY = ["#board", "#sign-out", "#pause", "#search"];

/** What the page shows: the API's responses, and when a change was last announced. */
const shown = { board: null, details: null, announcedAt: 0 };
const poller = new Poller(refresh);

async function refresh(isLatest) {
  try {
    await load(isLatest);
  } catch (error) {
    if (isLatest()) showError(error);
  }
}

/** The bars come first, then the details of the selected goal, then the sparklines. */
async function load(isLatest) {
  const board = await getJson(`goals?${apiQuery()}`);
  if (!isLatest()) return;
  announceChange(board);
  shown.board = board;
  setText($("#problem"), "");
  drawBoard();
  const [details] = await Promise.all([loadDetails(board), loadMap()]);
  if (!isLatest()) return;
  shown.details = details;
  drawDetails();
  for (const goal of board.goals) {
    const series = await loadSparkline(board, goal);
    if (!isLatest()) return;
    const svg = $(`.goal[data-key="${goal.key}"] .sparkline`);
    drawSparkline(svg, series ? seriesPoints(goal, series) : []);
  }
}

function redraw() {
  translatePage();
  if (shown.board) drawBoard();
  if (shown.details) drawDetails();
}

function drawBoard() {
  const { board } = shown;
  translatePage();
  showSignIn(false);
  $("#own-page").hidden = !hasOwnPage();
  drawHeader(board);
  drawGoals(board.goals, selectedGoal(board));
  const figures = Object.entries(board.counters).filter(([, value]) => value);
  $("#other-figures").hidden = figures.length === 0;
  const rows = figures.map(([name, value]) => [nameOf("parts", name), formatCount(value), meaningOf(name)]);
  drawTerms($("#other-figures dl"), rows);
}

function drawDetails() {
  const { board, details } = shown;
  const goal = selectedGoal(board);
  const [branches, districts] = [details.branches.children, details.districts.children];
  drawDetail(board.year, goal, details);
  drawBreakdown(goal, details.breakdown);
  drawMap(goal, details.map?.children ?? [], branches, selectedBranches(board, branches));
  drawPlaces({ branches, districts });
}

/** The branches to zoom in on: the branch that the unit is in, or all branches of the district. */
function selectedBranches(board, branches) {
  if (board.above.length === 0) return null;
  const path = new Set([...board.above.slice(1), board].map((unit) => unit.unit));
  const own = branches.filter((branch) => path.has(branch.unit));
  const selected = own.length ? own : branches.filter((branch) => path.has(branch.parent));
  return new Set(selected.map((branch) => branch.unit));
}

/** Tells screen readers about a new value of the selected goal, but not too often. */
function announceChange(board) {
  const before = shown.board;
  const isSameView = before?.unit === board.unit && before.year === board.year;
  if (!isSameView || Date.now() - shown.announcedAt < ANNOUNCEMENT_INTERVAL_MS) return;
  const goal = selectedGoal(board);
  if (selectedGoal(before).value === goal.value) return;
  shown.announcedAt = Date.now();
  setText($("#news"), `${text("changed")}: ${nameOf("goals", goal.key)} ${formatValue(goal, goal.value)}`);
}

function showSignIn(isVisible) {
  for (const selector of SIGNED_IN_ONLY) $(selector).hidden = isVisible;
  $("#sign-in").hidden = !isVisible;
}

function signOut(message) {
  poller.stop();
  storeToken(null);
  Object.assign(shown, { board: null, details: null });
  showSignIn(true);
  setText($("#problem"), message);
  $("#token").focus();
}

const confirmReplacement = () => confirm(text("replace_token"));

function showError(error) {
  const messages = { 401: "token_refused", 403: "forbidden", 404: "not_found", 422: "not_found" };
  const message = text(messages[error.status] ?? "server_away");
  if (error.status === 401 || error.status === 403) signOut(message);
  else setText($("#problem"), message);
}

/** Goes to another view. `heading` gets the focus if it is new, or out of sight. */
async function navigate(url, heading) {
  history.pushState(null, "", url);
  await poller.run();
  const { top, bottom } = heading.getBoundingClientRect();
  if (heading.id === "unit" || top < 0 || bottom > innerHeight) heading.focus();
}

function search() {
  const unit = findPlace($("#place-name").value);
  if (unit === null) return;
  $("#place-name").value = "";
  navigate(linkTo({ unit }), $("#unit"));
}

function listen(selector, type, handle) {
  $(selector).addEventListener(type, (event) => {
    if (type === "submit") event.preventDefault();
    handle(event);
  });
}

document.addEventListener("click", (event) => {
  const unit = unitAt(event.target);
  if (unit) navigate(linkTo({ unit }), $("#unit"));
  const link = event.target.closest("a[href^='?']");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  navigate(link.getAttribute("href"), $(link.closest("#goals") ? "#goal-name" : "#unit"));
});
document.addEventListener("visibilitychange", () => {
  if (isSignedIn()) poller.resume();
});
for (const type of ["popstate", "hashchange"]) {
  addEventListener(type, () => {
    takeTokenFromUrl(confirmReplacement);
    if (isSignedIn()) poller.run();
  });
}
listen("#map svg", "mouseover", describePointedUnit);
listen("#map svg", "mouseleave", describePointedUnit);
listen("#year", "change", (event) => navigate(linkTo({ year: event.target.value }), $("#year")));
listen("#search", "submit", search);
listen("#place-name", "input", (event) => {
  // A place from the list. A typed name may still be incomplete.
  if (!event.inputType || event.inputType === "insertReplacementText") search();
});
listen("#sign-in", "submit", () => {
  storeToken($("#token").value.trim());
  $("#token").value = "";
  poller.run();
});
listen("#sign-out", "click", () => {
  storeToken(null);
  // Nothing of the board stays in the page. With a session, the way out is on the start page.
  openSession().then((unit) => (unit ? location.assign("../") : location.reload()));
});
listen("#pause", "click", () => setAttribute($("#pause"), "aria-pressed", poller.togglePause()));
listen("#language", "click", () => switchLanguage().then(redraw, showError));
listen("#theme", "click", () => {
  const root = document.documentElement;
  const theme = root.dataset.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  root.dataset.theme = theme === "dark" ? "light" : "dark";
  localStorage.setItem("theme", root.dataset.theme);
});

const theme = localStorage.getItem("theme");
if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
/** Opens the board at the unit of this device's session, unless the URL names another one. */
async function begin() {
  const unit = isSignedIn() ? null : await openSession().catch(() => null);
  if (unit && !location.search) history.replaceState(null, "", linkTo({ unit }));
  if (isSignedIn()) poller.run();
  else signOut("");
}

takeTokenFromUrl(confirmReplacement);
translatePage();
begin();
