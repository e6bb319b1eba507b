/** The tabs of `/courses`. */

/** @import { Content, Unit } from "../../types.js" */
import { addressOf } from "../../parts/address.js";
import { html } from "../../parts/html.js";
import { page, tabs } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";
import { programme } from "../../texts/programme.js";

/** The kinds of training that the programme promises. */
export const OWED_KINDS = /** @type {const} */ ([
  "member_education",
  "digital_introduction",
  "leader_education",
]).filter((kind) => kind in programme.obligations);

const SECTIONS = /** @type {const} */ ([
  ["owed", "/courses"],
  ["sessions", "/courses/sessions"],
  ["catalogue", "/courses/catalogue"],
  ["plan", "/courses/plan"],
]);

/**
 * @param {{section: (typeof SECTIONS)[number][0], unit: Unit, actions?: Content}} heading
 * @param {Content} content
 */
export function sectionPage({ section, unit, actions }, content) {
  const entries = SECTIONS.filter(([name]) => name !== "owed" || OWED_KINDS.length).map(([name, path]) => ({
    label: t(`courses.section.${name}`),
    address: addressOf(path),
    isCurrent: name === section,
  }));
  return page(
    { title: t("courses.title"), subtitle: unit.name, actions },
    html`${tabs(t("courses.sections"), entries)}${content}`,
  );
}
