/** `/me/host`: a member offers to host an activity. */

/** @import { Screen } from "../../types.js" */
/** @import { Fields } from "../../parts/fields.js" */
import { post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { coverTile } from "../../parts/cover.js";
import { loadStyles, redraw } from "../../parts/drawing.js";
import { Form } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button, empty, page } from "../../parts/layout.js";
import { part } from "../../parts/loading.js";
import { leaveFor } from "../../parts/notice.js";
import { currentNoticeVersion } from "../../parts/privacy_notice.js";
import { addDays, instantOf, today } from "../../texts/formats.js";
import { loadHosting, showPlan } from "./hosting.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("forms.css", import.meta.url));

const MIN_DAYS_AHEAD = 7;

/** @param {Fields} fields */
function timeFields(fields) {
  const min = addDays(today(), MIN_DAYS_AHEAD);
  const max = addDays(today(), 365);
  const day = { type: "date", min, max, hint: t("hosting.day_hint"), invalid: t("hosting.day_hint") };
  const hours = fields.hours(
    ["from", t("activities.from"), { value: "14:00" }],
    ["ends_at", t("activities.to"), { value: "15:00", invalid: t("hosting.invalid_end") }],
  );
  return html`${fields.input("starts_at", t("activities.day"), day)}${hours}`;
}

/** @type {(fields: Fields, isOnline: boolean) => unknown} */
function placeField(fields, isOnline) {
  const link = { type: "url", maxLength: 500, hint: t("hosting.link_hint"), invalid: t("activities.invalid_link") };
  const place = { maxLength: 200, hint: t("hosting.place_hint"), invalid: t("activities.impersonal") };
  // Each field has its own `html` literal. Otherwise lit-html would reuse the input, with the text typed into it.
  return isOnline
    ? html`${fields.input("link", t("activities.link"), link)}`
    : html`${fields.input("place", t("activities.place"), place)}`;
}

/** @type {Screen} */
export default function hostPage() {
  const id = newId();
  const hosting = loadHosting();
  const chosen = { templateId: "", isOnline: false };
  /** @param {Partial<typeof chosen>} changes */
  const choose = (changes) => {
    Object.assign(chosen, changes);
    redraw();
  };

  /** @param {Fields} fields */
  function templateField(fields) {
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
    submit: t("hosting.send"),
    fields: (fields) => html`${templateField(fields)}${timeFields(fields)}
      ${fields.checkbox("is_online", t("hosting.online"), { onChange: (isOnline) => choose({ isOnline }) })}
      ${placeField(fields, chosen.isOnline)}
      ${fields.checkbox("leader_is_public", t("leading.public"), { hint: t("hosting.public_about") })}`,
    async save(values) {
      const day = values.text("starts_at");
      const isPublic = values.isTicked("leader_is_public");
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
      return leaveFor("/me/help", t("hosting.sent"));
    },
  });
  const back = { label: t("me.help"), address: "/me/help" };
  const view = () => html`<div class="host stack">${form.view()}<p class="soft">${t("hosting.by_mail")}</p></div>`;
  return () =>
    page(
      { title: t("hosting.title"), back },
      part(hosting, ({ templates }) => (templates.length ? view() : empty(t("hosting.none")))),
    );
}
