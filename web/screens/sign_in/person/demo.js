/** The first step in the demo: one large button, and the other roles beside it. */

/** @import { WelcomeData } from "./welcome.js" */
import { chooseRole, demo, describeProgress, describeRole, loadDemoRoles } from "../../../demo/roles.js";
import { html, nothing } from "../../../lib/lit-html/lit-html.js";
import { t as demoText } from "../../../texts/demo/index.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/sign_in/index.js";
import { renderNotice, updatePage } from "../shell.js";
import { nextUrl, renderChoices, showStep } from "./steps.js";
import { renderIntro, renderWelcome } from "./welcome.js";

/**
 * Returns the view, or null for a visitor on another computer, who cannot try roles.
 * @param {WelcomeData} data
 */
export async function createDemoWelcomeView(data) {
  await loadDemoRoles(() => updatePage({ notice: demo.hasFailed ? { text: demoText("failed") } : null }));
  return demo.roles.length ? () => renderDemoWelcome(data) : null;
}

/** @type {(data: WelcomeData) => unknown} */
function renderDemoWelcome(data) {
  const [chair, ...others] = demo.roles;
  const choices = others.map((role) => ({
    title: role.title,
    description: describeRole(role),
    choose: () => chooseRole(role),
  }));
  const backButton = html`<button class="quiet" @click=${() => showStep(() => renderDemoWelcome(data))}>${t("demo.back")}</button>`;
  const signIn = () => {
    demo.chosen = null;
    showStep(() => renderWelcome(data, backButton));
  };
  return html`<div class="welcome">
    ${renderIntro(demoText("about_samtal"))}
    <div class="begin">
      <button class="primary" @click=${() => chooseRole(chair, nextUrl())}>
        ${t("demo.start")}<small aria-live="polite">${describeRole(chair)}</small>
      </button>
      <a class="watch" href="/demo/events">${demoText("events.title")}<small>${demoText("events.teaser")}</small></a>
      ${renderNotice()}
      <p class="soft">${demoText("invented")}</p>
      ${demo.progress < 1 ? renderProgress() : nothing}
    </div>
    <section class="card other-roles"><h2>${t("demo.others")}</h2>${renderChoices(choices)}</section>
    <div class="others">
      <a href=${publicPaths.meet}>${t("start.curious")}</a>
      <button class="quiet" @click=${signIn}>${t("demo.sign_in")}</button>
    </div>
  </div>`;
}

const renderProgress = () => html`<label>${describeProgress()}<progress value=${demo.progress}></progress></label>`;
