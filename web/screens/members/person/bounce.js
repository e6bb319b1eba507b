/** The bounce flag on an e-mail address from which mail comes back. */

/** @import { Content } from "../../../types.js" */
import { nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { t } from "../texts/index.js";
import { mayChange, renderBanner } from "./layout.js";

/** @type {(person: Membership["PersonToCall"] | null, scopes: string[], remove: () => Promise<unknown>) => Content} */
export function renderBounceBanner(person, scopes, remove) {
  if (!person?.email_bounced) return nothing;
  const confirmLabel = t("person.remove_bounce");
  const question = {
    title: confirmLabel,
    message: t("person.remove_bounce_consequence"),
    confirmLabel,
    isDestructive: false,
  };
  const change = async () => {
    await remove();
    return { successMessage: t("person.bounce_removed") };
  };
  const removal = mayChange(scopes) ? button(confirmLabel, () => confirmAndMutate(question, change)) : nothing;
  return renderBanner("warning", t("person.bounced"), removal);
}
