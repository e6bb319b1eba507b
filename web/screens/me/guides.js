/** The guides to a member's own tasks and roles. */

import { getAll } from "../../api/client.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { html } from "../../ui/html.js";
import { createResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** Returns the function that renders a link to the guide of each of these roles. */
export function createGuideLinksView() {
  const guides = programme.guides.length ? createResource(() => getAll("/campaign/guides", {})) : null;
  return (/** @type {string[]} */ roles) =>
    (guides?.value ?? [])
      .filter(({ word }) => roles.includes(word))
      .map(
        ({ word, title }) =>
          html`<p><a href="/guides?guide=${word}">${t("me.own_guide", { title: translate(title) })}</a></p>`,
      );
}
