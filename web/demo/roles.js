/** The demo's roles and its progress, for the start page and for the app shell. */

import { newId, send } from "../api/requests.js";
import { forgetPerson } from "../api/visitor.js";
import { t } from "../texts/demo/index.js";
import { formatPercent } from "../texts/formats.js";
import { publicPaths } from "../texts/programme.js";
import { isLeader, responsibilitiesOf, roleTitle } from "../texts/roles.js";

/** @typedef {Access["DemoRole"] & {key: string, title: string, about: string}} Role */

const POLL_INTERVAL_MS = 1000;
const FIRST_KEYS = /** @type {const} */ (["branch_chair", "district_chair", "party_chair", "member", "volunteer"]);

/**
 * `roles` starts with the branch's chair. It is empty for a visitor on another computer.
 * `chosen` is the key of a role that opens as soon as it is ready.
 * @type {{roles: Role[], progress: number, chosen: string | null, hasFailed: boolean}}
 */
export const demo = { roles: [], progress: 1, chosen: null, hasFailed: false };

let onChange = () => {};

const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));

/**
 * The demo has a chair at each level, so a chair's key includes the level.
 * @param {Access["DemoRole"]} role
 */
function keyOf({ role, unit }) {
  if (!isLeader(role)) return role;
  if (unit === "SE") return "party_chair";
  const isBranchCode = /^\d/.test(unit);
  return isBranchCode ? "branch_chair" : "district_chair";
}

async function fetchRoles() {
  /** @type {Access["DemoRolesResponse"]} */
  const { roles, progress } = await send("/access/demo-roles");
  demo.progress = progress;
  const first = FIRST_KEYS.flatMap((key) =>
    roles
      .filter((role) => keyOf(role) === key)
      .map((role) => ({ ...role, key, title: t(`role.${key}`), about: t(`about.${key}`) })),
  );
  const officers = roles.flatMap((role) => {
    const [responsibility] = responsibilitiesOf(role.role);
    if (!responsibility || responsibility === "leadership") return [];
    return [{ ...role, key: role.role, title: roleTitle(role.role), about: t(`about.${responsibility}`) }];
  });
  demo.roles = [...first, ...officers];
}

/**
 * Reads the roles. After that, it follows the progress in the background until the demo is complete.
 * @param {() => void} rerender
 */
export async function followDemo(rerender) {
  onChange = rerender;
  await fetchRoles();
  poll();
}

async function poll() {
  while (demo.progress < 1 || demo.roles.some((role) => !role.is_ready)) {
    await pause();
    await fetchRoles().then(onChange, () => {});
  }
}

export const describeProgress = () => t("progress", { share: formatPercent(demo.progress) });

/**
 * What a role's button says under its title.
 * @param {Role} role
 */
export const describeRole = ({ key, about, is_ready }) =>
  demo.chosen === key ? t(is_ready ? "opening" : "waiting") : about;

/** @param {string | null} key */
const isReady = (key) => demo.roles.some((role) => role.key === key && role.is_ready);

/**
 * Opens a role as soon as it is ready, unless `demo.chosen` changes first.
 * @param {Role} role
 * @param {string} url
 */
export async function chooseRole({ key, role, unit }, url = role === "member" ? "/me" : "/") {
  const isOpening = isReady(demo.chosen);
  if (isOpening || demo.chosen === key) return;
  Object.assign(demo, { chosen: key, hasFailed: false });
  onChange();
  while (!isReady(key)) {
    await pause();
    if (demo.chosen !== key) return;
  }
  try {
    await signIn(role, unit);
    location.replace(role === "volunteer" ? publicPaths.volunteer : url);
  } catch {
    Object.assign(demo, { chosen: null, hasFailed: true });
    onChange();
  }
}

/**
 * Replaces the browser's sessions, and deletes what it stores for the last role.
 * @param {string} role
 * @param {string} unit
 */
async function signIn(role, unit) {
  const [{ deleteStoredData: deleteAll }, { sendQueue }] = await Promise.all([
    import("../canvass/queue.js"),
    import("../canvass/deliveries.js"),
  ]);
  // The volunteer's last reports need the session that is about to end.
  await sendQueue(() => {}).catch(() => {});
  /** @type {Access["DemoSignInResponse"]} */
  const { token } = await send("/access/demo-roles/sign-in", { role, unit });
  // With the same id, a returning volunteer gets the same area, and does not use up the free ones.
  const id = localStorage.getItem("demo_device") ?? newId();
  localStorage.setItem("demo_device", id);
  if (token) await send("/access/sessions", { token, id });
  await deleteAll();
  localStorage.removeItem("role");
  forgetPerson();
}
