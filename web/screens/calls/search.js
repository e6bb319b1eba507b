/** Finds members and prospects, also those who are on no list. Each hit is logged, so it searches only when asked. */

/** @import { Unit } from "../../types.js" */
/** @import { Table } from "../../ui/table.js" */
/** @import { Person } from "../../features/calls/cells.js" */
import { lookUp } from "../../api/client.js";
import { limits } from "../../api/limits/membership.js";
import { hasErrorCode } from "../../api/requests.js";
import { CALL_PURPOSES } from "../../features/calls/cells.js";
import { html, nothing } from "../../ui/html.js";
import { button, emptyState } from "../../ui/layout.js";
import { personQuery } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

export class Search {
  text = "";

  /** @param {Unit} unit */
  constructor(unit) {
    /** Null means that the text cannot be searched for. */
    this.found = createResource(async () => {
      const query = personQuery(this.text);
      if (!query) return null;
      try {
        return await lookUp("/membership/call-list/search", {
          body: { ...query, unit: unit.code },
          purpose: CALL_PURPOSES.search,
        });
      } catch (error) {
        if (hasErrorCode(error, "invalid")) return null;
        throw error;
      }
    });
  }

  /** @param {string} text */
  #find(text) {
    this.text = text.trim();
    this.found.value = undefined;
    this.found.refetch();
    rerender();
  }

  renderBox() {
    const submit = (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
      event.preventDefault();
      this.#find(String(new FormData(event.target).get("text")));
    };
    const onInput = (/** @type {Event & {target: HTMLInputElement}} */ event) => event.target.value || this.#find("");
    const clear = (/** @type {MouseEvent} */ event) => {
      /** @type {HTMLButtonElement} */ (event.currentTarget).form?.reset();
      this.#find("");
    };
    return html`<form class="toolbar" role="search" @submit=${submit}>
      <input class="ds-input" type="search" name="text" autocomplete="off" maxlength=${limits.PersonSearchRequest.name.maxLength} @input=${onInput}
        aria-label=${t("calls.search_label")} placeholder=${t("calls.search_label")}>
      <button class="ds-button" data-variant="secondary">${t("calls.search")}</button>
      ${this.text ? button(t("calls.search_clear"), clear, { variant: "tertiary" }) : nothing}
    </form>`;
  }

  /** @param {Table<Person>} table */
  renderResults(table) {
    return renderResource(this.found, (found) => {
      if (!found) return emptyState(t("calls.search_short"));
      const more = html`<p class="ds-alert" data-color="info" role="status">${t("calls.search_more")}</p>`;
      return html`${found.truncated ? more : nothing}${table.render(found.items)}`;
    });
  }
}
