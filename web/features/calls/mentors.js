/** The field for choosing a new member's mentor. Its value is the whole `Mentor`, or null. */

/** @import { Fields } from "../../ui/fields.js" */
import { get } from "../../api/client.js";
import { html } from "../../ui/html.js";
import { button } from "../../ui/layout.js";
import { openPicker } from "../../ui/pickers.js";
import { rerender } from "../../ui/render.js";
import { buildUrl } from "../../ui/url.js";
import { CALL_PURPOSES, contactName } from "./cells.js";
import { t } from "./texts/index.js";

/** @param {string} member_id */
export const fetchMentors = async (member_id) =>
  (await get("/membership/members/{member_id}/mentors", { path: { member_id }, purpose: CALL_PURPOSES.mentors }))
    .mentors;

export class MentorField {
  #hasNone = false;
  #memberId;

  /** @param {string} memberId */
  constructor(memberId) {
    this.#memberId = memberId;
  }

  /** @param {(mentor: Membership["Mentor"]) => void} onPick */
  async #choose(onPick) {
    // After a failure, the picker tries again and shows the error.
    let mentors = await fetchMentors(this.#memberId).catch(() => undefined);
    this.#hasNone = mentors?.length === 0;
    if (this.#hasNone) return rerender();
    const search = async (/** @type {string} */ text) => {
      mentors ??= await fetchMentors(this.#memberId);
      return mentors.filter((mentor) => contactName(mentor).toLowerCase().includes(text.toLowerCase()));
    };
    const description = (/** @type {Membership["Mentor"]} */ { mentees: count }) =>
      count ? t("calls.mentees", { count }) : t("calls.mentor_free");
    const label = t("calls.mentor_search");
    const title = t("calls.mentor_choose");
    const none = t("calls.mentor_not_found");
    const picked = await openPicker({ title, label, none, search, name: contactName, description });
    if (picked) onPick(picked);
  }

  /** @param {Fields} fields */
  render(fields) {
    const { value: chosen, set } = fields.state("mentor_id", /** @type {Membership["Mentor"] | null} */ (null));
    // A new tab keeps what is typed into the call's form.
    const add = html`<a href=${buildUrl("/roles/tasks", { list: "mentors" })} target="_blank">${t("calls.mentor_add")}</a>`;
    const hint = chosen ? t("mentors.is_mailed") : this.#hasNone ? html`${t("calls.mentor_none")} ${add}` : null;
    const field = fields.declare("mentor_id", t("calls.mentor"), {
      isOptional: true,
      hint,
      apiNames: ["mentorship.mentor_id"],
      errorMessage: t("calls.mentor_invalid"),
    });
    return html`<fieldset class="choices" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}
      <div class="buttons">
        ${button(chosen ? contactName(chosen) : t("calls.mentor_choose"), () => this.#choose(set), { icon: "users" })}
        ${chosen && button(t("calls.mentor_clear"), () => set(null), { variant: "tertiary", icon: "x", isIconOnly: true })}
      </div>${field.error}</fieldset>`;
  }
}
