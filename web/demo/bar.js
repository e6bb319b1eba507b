/** The bar above every screen of the demo: the progress, and the switch to another role. */

import { openDialog } from "../parts/dialog.js";
/** @import { Session } from "../types.js" */
import { loadStyles, redraw } from "../parts/drawing.js";
import { html, nothing } from "../parts/html.js";
import { icon } from "../parts/icon.js";
import { bar, tag } from "../parts/layout.js";
import { reloadAll } from "../parts/loading.js";
import { loadOrganisation } from "../parts/organisation.js";
import { t } from "../texts/demo/index.js";
import { chooseRole, demo, describeProgress, describeRole, followDemo } from "./roles.js";

/** Loading a screen's data more often would slow the demo down. */
const RELOAD_STEP = 0.2;
/** The services cache figures for a second. */
const CACHE_MS = 1500;

/** The progress at which the screen's data was loaded. */
let loadedAt = demo.progress;

export async function loadDemoBar() {
  await Promise.all([loadStyles(new URL("bar.css", import.meta.url)), followDemo(onChange).catch(() => {})]);
  loadedAt = demo.progress;
}

function onChange() {
  redraw();
  if (demo.progress < Math.min(loadedAt + RELOAD_STEP, 1) || loadedAt === 1) return;
  loadedAt = demo.progress;
  loadOrganisation().then(reloadAll);
  if (loadedAt === 1) setTimeout(reloadAll, CACHE_MS);
}

/** @param {Session} [session] */
function currentRole(session) {
  if (!session?.method) return undefined;
  const { roles, unit } = session;
  const held = roles.filter((role) => role.is_open && role.unit === unit.code).map((role) => role.role);
  return demo.roles.find((demoRole) =>
    unit.code ? demoRole.unit === unit.code && held.some((role) => role === demoRole.role) : demoRole.role === "member",
  );
}

const progress = () => html`<p class="demo-progress">${describeProgress()}${bar(demo.progress)}</p>`;

/** @param {string | undefined} current */
async function openRoles(current) {
  const entries = () =>
    demo.roles.map(
      (role) => html`<li><button class="entry" @click=${() => chooseRole(role)}>
        <span><b>${role.title}</b><small aria-live="polite">${describeRole(role)}</small></span>
        ${role.key === current ? tag(t("current"), "info") : icon("chevron-right")}
      </button></li>`,
    );
  await openDialog(
    t("switch"),
    () => html`${demo.hasFailed ? html`<p class="ds-alert" data-color="warning" role="alert">${t("failed")}</p>` : nothing}
      ${demo.progress < 1 ? progress() : nothing}<ul class="demo-roles">${entries()}</ul>`,
  );
  Object.assign(demo, { chosen: null, hasFailed: false });
}

/** @param {Session} [session] */
export function demoBar(session) {
  if (!demo.roles.length) return nothing;
  const role = currentRole(session);
  return html`<aside class="demo-bar" aria-label="Demo">
    ${demo.progress < 1 ? progress() : html`<p><b>Demo</b> <span>${role?.title ?? t("invented")}</span></p>`}
    <a class="entry demo-events" href="/demo/events" aria-label=${t("events.title")}>${icon("radio")}<span>${t("events.title")}</span></a>
    <button class="entry" @click=${() => openRoles(role?.key)}>${icon("users")}${t(role ? "switch" : "choose")}</button>
  </aside>`;
}
