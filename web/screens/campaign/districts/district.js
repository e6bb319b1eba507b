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
import { deleteAreas } from "../import/area_batch.js";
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
  const ids = borders.map(() => newId());
  try {
    for (const [index, polygon] of borders.entries()) {
      // The area is not exclusive, because simplified borders overlap a little, and officers draw smaller areas within them.
      const area = { id: ids[index], unit, district: code, polygon, exclusive: false };
      await post("/campaign/areas", { body: { ...area, name: index ? `${name} (${index + 1})` : name } });
    }
  } catch (error) {
    await deleteAreas(ids);
    throw error;
  }
  return { successMessage: t("districts.outlined", { count: ids.length }), undo: () => deleteAreas(ids) };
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
