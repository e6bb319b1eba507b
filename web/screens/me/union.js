/** The member's consent to be contacted about union work. */

import { get, put } from "../../api/client.js";
import { html } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/**
 * There is no undo, because a consent that is given again is a new one, with its own day and privacy notice.
 * @param {boolean} agreed
 */
const choose = (agreed) =>
  runMutation(async () => {
    await put("/membership/me/union-contact", { body: { agreed } });
    return { successMessage: t("union.me.saved") };
  });

export function createUnionCard() {
  const choice = createResource(() => get("/membership/me/union-contact", {}));
  /** @param {Membership["UnionChoice"]} current */
  const renderAgreement = ({ agreed }) => html`<p>${t(agreed ? "union.me.has_agreed" : "union.me.about")}</p>
    <div class="buttons">${button(t(agreed ? "union.me.withdraw" : "union.me.agree"), () => choose(!agreed))}</div>`;
  return () => card({ title: t("union.me.title") }, renderResource(choice, renderAgreement));
}
