/** The button with which a chair takes down a published text. */

import { sessionHasScope } from "../api/session.js";
import { t } from "../texts/app/index.js";
import { programme } from "../texts/programme.js";
import { openFormDialog } from "../ui/form.js";
import { html, nothing } from "../ui/html.js";
import { button } from "../ui/layout.js";

/** @param {string | null} text */
export const isRemoved = (text) => programme.removed.includes(text ?? "");

/**
 * @param {string} consequence What happens when everything is taken down.
 * @param {[string, string][]} parts The key and the label of each part that can be taken down by itself.
 * @param {(body: {part: string}) => Promise<unknown>} send
 */
export function renderTakedownButton(consequence, parts, send) {
  if (!sessionHasScope("membership:appoint")) return false;
  const title = t("takedown.title");
  const choices = [...parts, ["all", t("takedown.all")]].map(([value = "", label = ""]) => ({ value, label }));
  const ask = () =>
    openFormDialog({
      title,
      submitLabel: title,
      fields: (fields) => html`<p>${t("takedown.about")}</p>
        ${parts.length ? fields.choices("part", t("takedown.part"), choices) : nothing}
        <p>${consequence}</p>`,
      save: async (values) => {
        await send({ part: parts.length ? values.text("part") : "all" });
        return { successMessage: t("takedown.done") };
      },
    });
  return button(title, ask, { isDestructive: true });
}
