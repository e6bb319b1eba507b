/** What a door-knocking campaign's page offers a branch to do next: import addresses, and then hold a canvass. */

import { get } from "../../../api/client.js";
import { nothing } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { createResource } from "../../../ui/resource.js";
import { Canvass } from "../canvass.js";
import { openAddressForm } from "../import/addresses.js";
import { t } from "../texts/index.js";

export class NextStep {
  /**
   * @param {string} unit
   * @param {string} campaignId
   */
  constructor(unit, campaignId) {
    this.unit = unit;
    this.canvass = new Canvass({ code: unit }, campaignId);
    this.totals = createResource(() => get("/campaign/areas/progress", { query: { unit } }));
  }

  /** @param {boolean} isOpen Whether the campaign has begun. Areas can be prepared before that. */
  renderButton(isOpen) {
    const totals = this.totals.value;
    if (!totals) return nothing;
    if (!totals.areas && !this.canvass.isOn) {
      return button(t("addresses.title"), () => openAddressForm(this.unit), { variant: "primary" });
    }
    return isOpen ? this.canvass.renderCodeButton("primary", totals) : nothing;
  }

  renderCanvass() {
    return this.canvass.render(this.totals.value);
  }
}
