/** What a person gets from the party. The link in a message and the member's own page share this. */

import { html } from "../../parts/html.js";
import { card } from "../../parts/layout.js";
import { act } from "../../parts/notice.js";
import { switches } from "../../parts/switches.js";
import { t } from "../../texts/common/index.js";

/** @typedef {keyof Mail["Choices"]} Name */
/** @typedef {(changes: Mail["ChoicesPatch"]) => Promise<unknown>} Save */

const GROUPS = /** @type {const} */ (["mailings", "invitations", "reminders", "questions", "week"]);

/** @type {(save: Save, name: Name, isWanted: boolean) => Promise<void>} */
export const choose = (save, name, isWanted) =>
  act(async () => {
    await save({ [name]: isWanted });
    const done = t(isWanted ? "choices.turned_on" : "choices.turned_off", { what: t(`choices.what.${name}`) });
    return { done, undo: () => save({ [name]: !isWanted }) };
  });

/** Only officers get Monday's mail. @type {(save: Save, choices: Mail["Choices"], isOfficer: boolean) => unknown} */
export function choiceCards(save, choices, isOfficer) {
  const groups = GROUPS.filter((name) => isOfficer || name !== "week");
  /** @param {Name} name */
  const entry = (name) => ({
    id: name,
    label: t(`choices.label.${name}`),
    about: t(`choices.about.${name}`),
    isOn: name === "calls" ? !choices.calls : choices[name],
    onChange: () => choose(save, name, !choices[name]),
  });
  return html`
    ${card({ title: t("choices.mail") }, html`${switches(groups.map(entry))}<p>${t("choices.always")}</p><p class="soft">${t("choices.complaint")}</p>`)}
    ${card({ title: t("choices.phone") }, switches([entry("calls")]))}`;
}
