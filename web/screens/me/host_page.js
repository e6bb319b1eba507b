/** `/me/host`: a member offers to host an activity. */

/** @import { Screen } from "../../types.js" */
/** @import { Fields } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, emptyState, page } from "../../ui/layout.js";
import { navigateWithToast } from "../../ui/mutation.js";
import { currentNoticeVersion } from "../../ui/privacy_notice.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { renderResource } from "../../ui/resource.js";
import { loadHosting, showPlan } from "./hosting.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("forms.css", import.meta.url));

const MIN_DAYS_AHEAD = 7;

/** @param {Fields} fields */
function renderTimeFields(fields) {
  const min = addDays(today(), MIN_DAYS_AHEAD);
  const max = addDays(today(), 365);
  const dayOptions = { type: "date", min, max, hint: t("hosting.day_hint"), errorMessage: t("hosting.day_hint") };
  const hours = fields.hours(
    ["from", t("activities.from"), { value: "14:00" }],
    ["ends_at", t("activities.to"), { value: "15:00", errorMessage: t("hosting.invalid_end") }],
  );
  return html`${fields.input("starts_at", t("activities.day"), dayOptions)}${hours}`;
}

/** @type {(fields: Fields, isOnline: boolean) => unknown} */
function renderPlaceField(fields, isOnline) {
  const linkOptions = {
    type: "url",
    maxLength: 500,
    hint: t("hosting.link_hint"),
    errorMessage: t("activities.invalid_link"),
  };
  const placeOptions = { maxLength: 200, hint: t("hosting.place_hint"), errorMessage: t("activities.impersonal") };
  // Each field has its own `html` literal. Otherwise lit-html would reuse the input, with the text typed into it.
  return isOnline
    ? html`${fields.input("link", t("activities.link"), linkOptions)}`
    : html`${fields.input("place", t("activities.place"), placeOptions)}`;
}

/** @type {Screen} */
export default function hostPage() {
  const id = newId();
  const hosting = loadHosting();
  const chosen = { templateId: "", isOnline: false };
  /** @param {Partial<typeof chosen>} changes */
  const choose = (changes) => {
    Object.assign(chosen, changes);
    rerender();
  };

  /** @param {Fields} fields */
  function renderTemplateField(fields) {
    const templates = hosting.value?.templates ?? [];
    const template = templates.find((candidate) => candidate.id === chosen.templateId) ?? templates[0];
    const choices = templates.map(({ id, title }) => ({
      value: String(id),
      label: html`${coverTile(title, "messages-square")}${title}`,
    }));
    const onChange = (/** @type {string} */ templateId) => choose({ templateId });
    return html`
      <div class="tiles">${fields.choices("template_id", t("hosting.what"), choices, { value: template?.id, onChange })}</div>
      <div class="buttons">${button(t("hosting.read_plan"), () => template && showPlan(template), { icon: "list-checks" })}</div>`;
  }

  const form = new Form({
    submitLabel: t("hosting.send"),
    fields: (fields) => html`${renderTemplateField(fields)}${renderTimeFields(fields)}
      ${fields.checkbox("is_online", t("hosting.online"), { onChange: (isOnline) => choose({ isOnline }) })}
      ${renderPlaceField(fields, chosen.isOnline)}
      ${fields.checkbox("leader_is_public", t("leading.public"), { hint: t("hosting.public_about") })}`,
    async save(values) {
      const day = values.text("starts_at");
      const isPublic = values.isChecked("leader_is_public");
      const body = {
        id,
        template_id: values.text("template_id"),
        starts_at: instantOf(day, values.text("from")),
        ends_at: instantOf(day, values.text("ends_at")),
        place: values.optional("place"),
        link: values.optional("link"),
        leader_is_public: isPublic,
        notice_version: isPublic ? await currentNoticeVersion() : null,
      };
      await post("/campaign/me/host-offers", { body });
      return navigateWithToast("/me/help", t("hosting.sent"));
    },
  });
  const back = { label: t("me.help"), href: "/me/help" };
  const renderForm = () =>
    html`<div class="host stack">${form.render()}<p class="soft">${t("hosting.by_mail")}</p></div>`;
  return () =>
    page(
      { title: t("hosting.title"), back },
      renderResource(hosting, ({ templates }) => (templates.length ? renderForm() : emptyState(t("hosting.none")))),
    );
}
