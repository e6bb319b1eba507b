/** The bar above every screen of the demo: the progress, and the switch to another role. */

import { t } from "../texts/demo/index.js";
import { openDialog } from "../ui/dialog.js";
import { html, nothing } from "../ui/html.js";
import { icon } from "../ui/icon.js";
import { bar, tag } from "../ui/layout.js";
import { loadOrganisation } from "../ui/organisation.js";
/** @import { Session } from "../types.js" */
import { loadStyles, rerender } from "../ui/render.js";
import { refetchAll } from "../ui/resource.js";
import { chooseRole, demo, describeProgress, describeRole, loadDemoRoles } from "./roles.js";

/** Loading a screen's data more often would slow the demo down. */
const RELOAD_STEP = 0.2;
/** The services cache figures for a second. */
const CACHE_MS = 1500;

/** The progress at which the screen's data was loaded. */
let progressAtLastLoad = demo.progress;

export async function loadDemoBar() {
  await Promise.all([loadStyles(new URL("bar.css", import.meta.url)), loadDemoRoles(onChange).catch(() => {})]);
  progressAtLastLoad = demo.progress;
}

function onChange() {
  rerender();
  if (demo.progress < Math.min(progressAtLastLoad + RELOAD_STEP, 1) || progressAtLastLoad === 1) return;
  progressAtLastLoad = demo.progress;
  loadOrganisation().then(refetchAll);
  if (progressAtLastLoad === 1) setTimeout(refetchAll, CACHE_MS);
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

const renderProgress = () => html`<p class="demo-progress">${describeProgress()}${bar(demo.progress)}</p>`;

/** @param {string | undefined} current */
async function openRoles(current) {
  const renderEntries = () =>
    demo.roles.map(
      (role) => html`<li><button class="entry" @click=${() => chooseRole(role)}>
        <span><b>${role.title}</b><small aria-live="polite">${describeRole(role)}</small></span>
        ${role.key === current ? tag(t("current"), "info") : icon("chevron-right")}
      </button></li>`,
    );
  await openDialog(
    t("switch"),
    () => html`${demo.hasFailed ? html`<p class="ds-alert" data-color="warning" role="alert">${t("failed")}</p>` : nothing}
      ${demo.progress < 1 ? renderProgress() : nothing}<ul class="demo-roles">${renderEntries()}</ul>`,
  );
  Object.assign(demo, { chosen: null, hasFailed: false });
}

/** @param {Session} [session] */
export function demoBar(session) {
  if (!demo.roles.length) return nothing;
  const role = currentRole(session);
  return html`<aside class="demo-bar" aria-label="Demo">
    ${demo.progress < 1 ? renderProgress() : html`<p><b>Demo</b> <span>${role?.title ?? t("invented")}</span></p>`}
    <a class="entry demo-events" href="/demo/events" aria-label=${t("events.title")}>${icon("radio")}<span>${t("events.title")}</span></a>
    <button class="entry" @click=${() => openRoles(role?.key)}>${icon("users")}${t(role ? "switch" : "choose")}</button>
  </aside>`;
}
