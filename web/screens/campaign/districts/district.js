/** One election district: its figures, and the dialog that shows them and makes areas of it. */

/** @import { District } from "./page.js" */
import { post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { renderOutline } from "../../../canvass/outline.js";
import { formatNumber, formatPercent } from "../../../texts/formats.js";
import { openDialog } from "../../../ui/dialog.js";
import { html, nothing } from "../../../ui/html.js";
import { button, descriptionList } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { openAddressForm } from "../import/addresses.js";
import { voidImport } from "../import/area_import.js";
import { t } from "../texts/index.js";
import { electionSettings } from "./borders_file.js";

const [party] = electionSettings.party;

/** A district's turnout, the party's share of its votes, and the votes that the party could gain, in the list's order. */
export const MEASURES = /** @type {const} */ (["turnout", "share", "potential"]);

/** @typedef {typeof MEASURES[number]} Measure */

/** @param {Measure} measure */
export const measureLabel = (measure) => t(`districts.measure.${measure}`, { party });

/** @type {(measure: Measure, value: number | null | undefined) => string} */
export function formatMeasure(measure, value) {
  if (typeof value !== "number") return "";
  return measure === "potential" ? formatNumber(value) : formatPercent(value);
}

/**
 * Creates an area with only an outline for each part of the district.
 * @param {string} unit
 * @param {District} district
 */
async function createOutlines(unit, { code, name, borders }) {
  const areas = borders.map((polygon, index) => ({
    id: newId(),
    name: index ? `${name} (${index + 1})` : name,
    polygon,
  }));
  await post("/campaign/areas/import", { body: { unit, district: code, areas } });
  return { successMessage: t("districts.outlined", { count: areas.length }), undo: () => voidImport(unit, areas) };
}

/**
 * @param {string} unit
 * @param {District} district
 * @param {unknown} areaList Links to the district's areas, if the caller has them.
 */
export async function openDistrict(unit, district, areaList = nothing) {
  const { name, borders, eligible, areas: areaCount } = district;
  const figures = descriptionList([
    [t("districts.eligible"), eligible && formatNumber(eligible)],
    ...MEASURES.map(
      (measure) => /** @type {[string, string]} */ ([measureLabel(measure), formatMeasure(measure, district[measure])]),
    ),
  ]);
  const choice = await openDialog(
    name,
    (close) => html`${figures}
      ${district.potential ? html`<p class="soft">${t("districts.potential_about")}</p>` : nothing}
      ${borders.length ? renderOutline(borders, t("doors.border")) : nothing}${areaList}
      <p>${areaCount ? t("districts.has_areas", { count: areaCount }) : t("districts.next")}</p>
      <div class="buttons">
        ${button(t("addresses.title"), () => close("addresses"), { variant: "primary" })}
        ${borders.length && !areaCount ? button(t("districts.without_addresses"), () => close("outline")) : nothing}
      </div>`,
  );
  if (choice === "addresses") await openAddressForm(unit, { district });
  if (choice === "outline") await runMutation(() => createOutlines(unit, district));
}
