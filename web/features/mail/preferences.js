/** What a person gets from the party. The link in a message and the member's own page share this. */

import { t } from "../../texts/common/index.js";
import { html } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { switches } from "../../ui/switches.js";

/** @typedef {keyof Mail["Preferences"]} Name */
/** @typedef {(changes: Mail["PreferencesPatch"]) => Promise<unknown>} Save */

const GROUPS = /** @type {const} */ (["mailings", "invitations", "reminders", "questions", "week"]);

/** @type {(save: Save, name: Name, isWanted: boolean) => Promise<void>} */
export const choose = (save, name, isWanted) =>
  runMutation(async () => {
    await save({ [name]: isWanted });
    const successMessage = t(isWanted ? "preferences.turned_on" : "preferences.turned_off", {
      what: t(`preferences.what.${name}`),
    });
    return { successMessage, undo: () => save({ [name]: !isWanted }) };
  });

/**
 * Only officers get Monday's mail.
 * @type {(save: Save, preferences: Mail["Preferences"], isOfficer: boolean) => unknown}
 */
export function renderPreferenceCards(save, preferences, isOfficer) {
  const groups = GROUPS.filter((name) => isOfficer || name !== "week");
  /** @param {Name} name */
  const entry = (name) => ({
    id: name,
    label: t(`preferences.label.${name}`),
    description: t(`preferences.about.${name}`),
    isOn: name === "calls" ? !preferences.calls : preferences[name],
    onChange: () => choose(save, name, !preferences[name]),
  });
  return html`
    ${card({ title: t("preferences.mail") }, html`${switches(groups.map(entry))}<p>${t("preferences.always")}</p><p class="soft">${t("preferences.complaint")}</p>`)}
    ${card({ title: t("preferences.phone") }, switches([entry("calls")]))}`;
}
