/**
 * Lets a visitor of the demo sign in as an invented person with one click, from the start page or from the demo's bar.
 *
 * The server offers a list of roles. In each, the field `role` is its name, and `unit` is the code of the part of the party
 * in which it is held. The roles are the chairs of a local branch, of a district and of the whole party, the branch's
 * other officers, an ordinary member, and a volunteer who knocks on doors.
 *
 * After it starts, the demo fills itself with invented data. A role can be chosen meanwhile, but the visitor is signed in
 * only when the data for that role exists (`is_ready`).
 */

import { randomId, send } from "../api/requests.js";
import { browserStorage } from "../api/storage.js";
import { forgetPerson } from "../api/visitor.js";
import { t } from "../texts/demo/index.js";
import { formatPercent } from "../texts/formats.js";
import { publicPaths } from "../texts/programme.js";
import { isLeader, responsibilitiesOf, roleTitle } from "../texts/roles.js";

/**
 * A role with the texts for its button. `key` is unique, which the role's name is not, since there are three chairs.
 *
 * @typedef {Access["DemoRole"] & {key: string, title: string, about: string}} Role
 */

const POLL_INTERVAL_MS = 1000;
const PARTY_CODE = "SE";
/** These roles are listed first, in this order, and have texts of their own. */
const FEATURED_KEYS = /** @type {const} */ (["branch_chair", "district_chair", "party_chair", "member", "volunteer"]);

/**
 * @typedef {object} Demo
 * @property {Role[]} roles For safety, the server offers none unless the browser is on the computer that runs the demo.
 * @property {number} progress The share of the invented data that is filled in, from 0 to 1. It is 1 until the server
 *   says otherwise, so that no page shows a progress bar without reason.
 * @property {string | null} chosen The key of the role that the visitor has chosen, and is waiting for.
 * @property {boolean} hasFailed Whether the latest sign-in failed.
 */

/** @type {Demo} */
export const demo = { roles: [], progress: 1, chosen: null, hasFailed: false };

let onChange = () => {};

const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));

/** @param {Access["DemoRole"]} role */
function keyOf({ role: roleName, unit }) {
  const isChair = isLeader(roleName);
  if (!isChair) return roleName;
  if (unit === PARTY_CODE) return "party_chair";
  // A branch's code is a number, such as "1082", and a district's is a name, such as "blekinge".
  const isBranch = /^\d/.test(unit);
  return isBranch ? "branch_chair" : "district_chair";
}

/**
 * @param {Access["DemoRole"][]} offeredRoles
 * @returns {Role[]}
 */
function listFeaturedRoles(offeredRoles) {
  return FEATURED_KEYS.flatMap((key) => {
    const matching = offeredRoles.filter((role) => keyOf(role) === key);
    return matching.map((role) => ({ ...role, key, title: t(`role.${key}`), about: t(`about.${key}`) }));
  });
}

/**
 * @param {Access["DemoRole"][]} offeredRoles
 * @returns {Role[]}
 */
function listOtherOfficers(offeredRoles) {
  const officers = [];
  for (const role of offeredRoles) {
    const roleName = role.role;
    // An officer has responsibilities, such as "fees" or "training". The first one describes the role best.
    const [mainResponsibility] = responsibilitiesOf(roleName);
    // The member and the volunteer have none, and the chairs have "leadership". All those are featured.
    if (!mainResponsibility || mainResponsibility === "leadership") continue;
    officers.push({ ...role, key: roleName, title: roleTitle(roleName), about: t(`about.${mainResponsibility}`) });
  }
  return officers;
}

async function fetchRoles() {
  /** @type {Access["DemoRolesResponse"]} */
  const { roles, progress } = await send("/access/demo-roles");
  demo.progress = progress;
  demo.roles = [...listFeaturedRoles(roles), ...listOtherOfficers(roles)];
}

/**
 * Fetches the roles and the progress, and then keeps `demo` up to date in the background until all is ready.
 *
 * @param {() => void} listener Is called after each later change of `demo`.
 */
export async function loadDemoRoles(listener) {
  onChange = listener;
  await fetchRoles();
  pollUntilReady();
}

async function pollUntilReady() {
  while (demo.progress < 1 || demo.roles.some((role) => !role.is_ready)) {
    await pause();
    await fetchRoles().then(onChange, () => {}); // After a failure, the next round tries again.
  }
}

export const describeProgress = () => t("progress", { share: formatPercent(demo.progress) });

/**
 * Returns what a role's button says under its title.
 *
 * @param {Role} role
 */
export function describeRole({ key, about, is_ready }) {
  if (demo.chosen !== key) return about;
  return t(is_ready ? "opening" : "waiting");
}

/** @param {string | null} key */
const isReady = (key) => demo.roles.some((role) => role.key === key && role.is_ready);

/**
 * Signs in as soon as the role is ready, unless the visitor changes their choice first.
 *
 * @param {Role} role
 * @param {string} [nextUrl] The page to open then, instead of the role's usual first page.
 */
export async function chooseRole({ key, role: roleName, unit }, nextUrl) {
  const isAlreadySigningIn = isReady(demo.chosen);
  if (isAlreadySigningIn || demo.chosen === key) return;
  demo.chosen = key;
  demo.hasFailed = false;
  onChange();
  while (!isReady(key)) {
    await pause();
    if (demo.chosen !== key) return;
  }
  try {
    await signIn(roleName, unit);
    location.replace(firstPageOf(roleName, nextUrl));
  } catch {
    demo.chosen = null;
    demo.hasFailed = true;
    onChange();
  }
}

/**
 * @param {string} roleName
 * @param {string | undefined} nextUrl
 */
function firstPageOf(roleName, nextUrl) {
  // A volunteer can use only the page for door-knocking.
  if (roleName === "volunteer") return publicPaths.volunteer;
  const usualUrl = roleName === "member" ? "/me" : "/";
  return nextUrl ?? usualUrl;
}

/**
 * Replaces the browser's session, and deletes what the browser has stored for the previous role.
 *
 * @param {string} roleName
 * @param {string} unit
 */
async function signIn(roleName, unit) {
  const [{ deleteStoredData }, { sendQueue }] = await Promise.all([
    import("../canvass/queue.js"),
    import("../canvass/deliveries.js"),
  ]);
  // If the previous role was the volunteer, unsent reports from the doors need the session that is about to end.
  await sendQueue(() => {}).catch(() => {});
  // For a member or an officer, this response sets the session's cookie. A volunteer instead gets the token of a link
  // for door-knocking, which a second request exchanges for a session.
  /** @type {Access["DemoSignInResponse"]} */
  const { token: volunteerToken } = await send("/access/demo-roles/sign-in", { role: roleName, unit });
  // Each volunteer's device is given an area of doors. With the same id, a returning visitor gets the same area, and
  // does not use up the free ones.
  const deviceId = browserStorage.getItem("demo_device") ?? randomId();
  browserStorage.setItem("demo_device", deviceId);
  if (volunteerToken) await send("/access/sessions", { token: volunteerToken, id: deviceId });
  await deleteStoredData();
  // Under this key, `api/session.js` remembers in which unit the previous person chose to act.
  browserStorage.removeItem("role");
  forgetPerson();
}
