/** The sign-in page: opens a link, a code or a party account, or leads on a device that is signed in. */

import { ApiError, send, Unreachable } from "../api/requests.js";
import { render } from "../lib/lit-html/lit-html.js";
import { refreshMark } from "../ute/mark.js";
import { readQueue, readState, saveState } from "../ute/queue.js";
import { firstAnswer, id, key, readLink } from "./link.js";
import { isAboutAccount, leaveForProvider, readOutcome } from "./party_account.js";
import { t } from "./texts/index.js";
import { page } from "./views.js";

/**
 * @import { Actions, Problem, Shown } from "./views.js"
 */

/** What came of signing in with a party account, until it was shown. */
let outcome = readOutcome();
/** @type {Shown} */
const shown = { link: null, session: null, trials: [], account: null, problem: null, unsent: 0, isBusy: false };
let isDrawn = false;

/** @type {Actions} */
const actions = {
  load,
  useLink: () => useKey(key ?? ""),
  useCode: (code) => useKey(code.replace(/[^a-z0-9]/gi, "").toUpperCase()),
  useTrial,
  usePost,
  useAccount,
};

/** @param {Partial<Shown>} changes */
function show(changes) {
  isDrawn = true;
  render(page(Object.assign(shown, changes), actions), document.body);
}

/** @param {Problem} problem */
const hinder = (problem) => show({ problem, isBusy: false });

async function load(answer = readLink()) {
  const cameBack = outcome;
  shown.problem = isAboutAccount(outcome) ? outcome : null;
  outcome = null;
  shown.session = (await readState("session")) ?? null;
  try {
    [shown.link, shown.session] = await answer;
  } catch (error) {
    shown.problem = error instanceof ApiError ? "incomplete" : "offline";
  }
  const goesOn = shown.session && !cameBack && !offersMore(shown);
  if (shown.session && goesOn && shown.problem !== "incomplete") return openFirstPage(shown.session);
  if (!shown.link && shown.problem !== "offline") await readOtherWays();
  const posts = shown.account?.posts ?? [];
  // The browser may have come back twice.
  if (posts.length) shown.problem = null;
  if (posts.length === 1) await usePost(posts[0]);
  else show({ isBusy: false });
}

async function readOtherWays() {
  try {
    /** @type {[Access["TrialPage"], Access["SignInResponse"]]} */
    const [{ items: trials }, account] = await Promise.all([send("/access/trials"), send("/access/sign-in")]);
    Object.assign(shown, { trials, account });
  } catch {
    shown.problem = "offline";
  }
}

/**
 * Volunteers have one page. Others go where they were heading, if that is on this site.
 * @param {Access["SessionResponse"]} session
 */
function openFirstPage({ role }) {
  const next = new URLSearchParams(location.search).get("next");
  // After the origin, a path cannot name another site, whatever it contains.
  const path = next && /^\/(?![/\\])/.test(next) ? next : "/";
  location.replace(location.origin + (role === "volunteer" ? "/ute" : path));
}

/**
 * Whether the link gives this device something that it does not have.
 * @param {Shown} shown
 */
const offersMore = ({ link, session }) =>
  link?.state === "open" && (link.role !== session?.role || link.unit !== session.unit || link.until !== session.until);

/** @param {string} key a link's key, or a code */
async function useKey(key) {
  try {
    await openSession("/access/sessions", { key, id });
  } catch (error) {
    const status = error instanceof ApiError ? error.status : 0;
    if (status === 409) await load();
    else hinder(status === 404 || status === 422 ? "wrong_code" : "offline");
  }
}

/** @param {Access["PostResponse"]} post */
async function usePost({ assignment_id }) {
  try {
    await openSession("/access/sign-in/session", { assignment_id, id });
  } catch (error) {
    if (error instanceof ApiError && shown.account) shown.account.posts = [];
    hinder(error instanceof ApiError ? "expired" : "offline");
  }
}

/** @param {Access["Trial"]} trial */
async function useTrial({ role, unit }) {
  show({ problem: null, isBusy: true });
  try {
    /** @type {Access["TrialResponse"]} */
    const link = await send("/access/trials/begin", { role, unit });
    await useKey(link.key);
  } catch {
    hinder("offline");
  }
}

async function useAccount() {
  const address = shown.account?.address;
  // The provider sends the browser back there, so that is where to begin.
  if (location.origin !== address) return location.assign(`${address}/start${location.search}`);
  show({ problem: null, isBusy: true });
  try {
    await leaveForProvider();
  } catch (error) {
    // With a time to wait, the service has answered, but not the provider.
    hinder(error instanceof Unreachable && error.seconds ? "unavailable" : "offline");
  }
}

/**
 * Opens a session on this device, and then its first page.
 * @param {string} path
 * @param {Access["SessionRequest"] | Access["PostRequest"]} body
 */
async function openSession(path, body) {
  show({ problem: null, isBusy: true });
  shown.unsent = shown.session ? await sendFirst() : 0;
  if (shown.unsent) return hinder("send_first");
  await saveState("device", id);
  const before = await readState("session");
  /** @type {Access["SessionResponse"]} */
  const session = await send(path, body);
  // Only volunteers work offline, so the device remembers nobody else.
  await saveState("session", session.role === "volunteer" ? { ...session, difference: 0 } : null);
  // It may name an area of the last unit.
  if (before?.unit !== session.unit) await saveState("today", null);
  openFirstPage(session);
}

/** Sends the reports of the last session, which need its token. Returns how many are left. */
async function sendFirst() {
  const { sendQueue } = await import("../ute/deliveries.js");
  await sendQueue(() => {});
  return (await readQueue()).filter((entry) => !entry.problem).length;
}

document.title = `${t("start.title")} – Samtal`;
document.body.replaceChildren();
addEventListener("hashchange", () => location.reload());
// Back from the provider's page, the buttons work again.
addEventListener("pageshow", (event) => event.persisted && load());
await load(firstAnswer);
if (shown.link?.role === "volunteer") {
  // The phone may lose its coverage right after the start.
  import("../ute/offline.js").then(({ installWorker }) => installWorker()).catch(() => {});
}
if (isDrawn) await refreshMark().then(() => show({}));
