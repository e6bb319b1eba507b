/** The digital introduction: a member reads it, and says that they are done. */

/** @import { Screen } from "../../types.js" */
import { get, put } from "../../api/client.js";
import { formatDay } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { article } from "../../ui/article.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

export const loadIntroduction = () => createResource(() => get("/training/me/introduction", {}));

/** A card that links to the introduction, if it is open to the member or they have completed it. */
export function createIntroductionCard() {
  const introduction = programme.obligations.digital_introduction && loadIntroduction();
  const link = html`<p><a href="/me/introduction">${t("me.read_introduction")}</a></p>`;
  return () =>
    introduction?.value?.is_open || introduction?.value?.completed_on
      ? card({ title: t("me.introduction") }, link)
      : nothing;
}

/** @param {boolean} isCompleted */
const save = (isCompleted) => put("/training/me/introduction", { body: { is_completed: isCompleted } });

async function complete() {
  await save(true);
  return { successMessage: t("me.introduction_saved"), undo: () => save(false) };
}

/** @param {Training["OwnIntroduction"]} introduction */
function renderEnding({ completed_on: day, is_open: isOpen }) {
  if (day)
    return html`<p class="ds-alert" data-color="success">${t("me.introduction_done", { day: formatDay(day) })}</p>
      <div class="main-action">${button(t("me.to_next_step"), "/me", { variant: "primary" })}</div>`;
  const finish = () => runMutation(complete);
  const action = button(t("me.introduction_complete"), finish, { variant: "primary", icon: "check" });
  return isOpen ? html`<div class="main-action">${action}</div>` : nothing;
}

/** @type {Screen} */
export default function introduction() {
  const introduction = loadIntroduction();
  const renderContent = () =>
    renderResource(introduction, (value) => html`${article(translate(value.texts))}${renderEnding(value)}`);
  return () =>
    page(
      { title: t("me.introduction"), back: { label: t("me.home"), href: "/me" } },
      html`<div class="reading">${card({}, renderContent())}</div>`,
    );
}
