/** `/me/host`: a member offers to host an activity. */

/** @import { Screen } from "../../types.js" */
/** @import { Fields } from "../../ui/fields.js" */
import { post } from "../../api/client.js";
import { limits } from "../../api/limits/campaign.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { coverTile } from "../../ui/cover.js";
import { Form } from "../../ui/form.js";
import { html } from "../../ui/html.js";
import { button, emptyState, page } from "../../ui/layout.js";
import { currentNoticeVersion } from "../../ui/privacy_notice.js";
import { loadStyles } from "../../ui/render.js";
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

/** @param {Fields} fields */
function renderPlaceFields(fields) {
  const linkOptions = { type: "url", hint: t("hosting.link_hint"), errorMessage: t("activities.invalid_link") };
  const placeOptions = { hint: t("hosting.place_hint") };
  return html`${fields.checkbox("is_online", t("hosting.online"))}
    ${fields.values.isChecked("is_online") ? fields.input("link", t("activities.link"), linkOptions) : fields.input("place", t("activities.place"), placeOptions)}`;
}

/** @type {Screen} */
export default function hostPage() {
  const hosting = loadHosting();

  /** @param {Fields} fields */
  function renderTemplateField(fields) {
    const templates = hosting.value?.templates ?? [];
    const choices = templates.map(({ id, title }) => ({
      value: String(id),
      label: html`${coverTile(title, "messages-square")}${title}`,
    }));
    const field = fields.choices("template_id", t("hosting.what"), choices, { value: templates[0]?.id });
    const template = templates.find(({ id }) => id === fields.values.text("template_id"));
    return html`
      <div class="tiles">${field}</div>
      <div class="buttons">${button(t("hosting.read_plan"), () => template && showPlan(template), { icon: "list-checks" })}</div>`;
  }

  const form = new Form({
    submitLabel: t("hosting.send"),
    limits: limits.HostOfferRequest,
    fields: (fields) => html`${renderTemplateField(fields)}${renderTimeFields(fields)}${renderPlaceFields(fields)}
      ${fields.checkbox("leader_is_public", t("leading.public"), { hint: t("hosting.public_about") })}`,
    async save(values) {
      const day = values.text("starts_at");
      const isPublic = values.isChecked("leader_is_public");
      const body = {
        id: values.id,
        template_id: values.text("template_id"),
        starts_at: instantOf(day, values.text("from")),
        ends_at: instantOf(day, values.text("ends_at")),
        place: values.optional("place"),
        link: values.optional("link"),
        leader_is_public: isPublic,
        notice_version: isPublic ? await currentNoticeVersion() : null,
      };
      await post("/campaign/me/host-offers", { body });
      return { successMessage: t("hosting.sent"), goTo: "/me/help" };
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
