/** The member's consent to be contacted about union work. */

import { get, put } from "../../api/client.js";
import { html } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {boolean} agreed */
const save = (agreed) => put("/membership/me/union-contact", { body: { agreed } });

/** @param {boolean} agreed */
const choose = (agreed) =>
  runMutation(async () => {
    await save(agreed);
    return { successMessage: t("union.me.saved"), undo: () => save(!agreed) };
  });

export function createUnionCard() {
  const choice = createResource(() => get("/membership/me/union-contact", {}));
  /** @param {Membership["UnionChoice"]} current */
  const renderAgreement = ({ agreed }) => html`<p>${t(agreed ? "union.me.has_agreed" : "union.me.about")}</p>
    <div class="buttons">${button(t(agreed ? "union.me.withdraw" : "union.me.agree"), () => choose(!agreed))}</div>`;
  return () => card({ title: t("union.me.title") }, renderResource(choice, renderAgreement));
}
