/** The settings for the party's name, colour and logo, with a preview of a public page. */

/** @import { Fields, Values } from "../../ui/fields.js" */
import { get, patch } from "../../api/client.js";
import { limits } from "../../api/limits/access.js";
import { textColourOn } from "../../canvass/colours.js";
import { publicPaths } from "../../texts/programme.js";
import { ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { applyOrganisation, logoImage, nameIn } from "../../ui/organisation.js";
import { rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @typedef {Access["OrganisationResponse"]} Settings */

const LOGO_TYPES = ["image/png", "image/jpeg", "image/webp"];
const LOGO_PIXELS = { width: 288, height: 96 };

/**
 * Returns the image as a small data URL, or null if the file is no such image.
 * @param {File} file
 */
async function shrink(file) {
  const image = LOGO_TYPES.includes(file.type) && (await createImageBitmap(file).catch(() => null));
  if (!image) return null;
  const scale = Math.min(1, LOGO_PIXELS.width / image.width, LOGO_PIXELS.height / image.height);
  const width = Math.ceil(image.width * scale);
  const height = Math.ceil(image.height * scale);
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d");
  if (!context) return null;
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, width, height);
  return canvas.toDataURL();
}

/**
 * What `shrink` made of each file that has been chosen, for the preview.
 * @type {WeakMap<File, string | null>}
 */
const previews = new WeakMap();

/**
 * The logo is a file that has just been chosen, or else the stored one unless it has been removed.
 * @param {Values} values
 * @returns {Omit<Settings, "logo"> & {logo: File | string | null}}
 */
const settingsOf = (values) => ({
  name: values.optional("name"),
  colour: values.text("colour"),
  logo: values.get("logo") || values.get("stored_logo"),
});

/** @param {Fields} fields */
async function previewLogo(fields) {
  const file = fields.values.get("logo");
  if (file) previews.set(file, await shrink(file));
  const isInvalid = previews.get(fields.values.get("logo")) === null;
  if (isInvalid) fields.setErrors({ logo: t("settings.logo_invalid") });
  else fields.errors.delete("logo");
  rerender();
}

/** @type {(fields: Fields, stored: Settings) => unknown} */
function renderFields(fields, stored) {
  const storedLogo = fields.state("stored_logo", stored.logo);
  const removeLogo = () => {
    fields.errors.delete("logo");
    fields.set("logo", "");
    storedLogo.set(null);
  };
  const canRemove = storedLogo.value || fields.values.get("logo");
  return html`
    ${fields.input("name", t("settings.name"), {
      ...limits.OrganisationRequest.name,
      value: stored.name,
      isOptional: true,
      hint: t("settings.name_hint"),
      errorMessage: t("settings.name_invalid"),
    })}
    ${fields.input("colour", t("settings.colour"), { type: "color", value: stored.colour, hint: t("settings.colour_hint") })}
    ${fields.input("logo", t("settings.logo"), {
      type: "file",
      accept: LOGO_TYPES.join(),
      isOptional: true,
      hint: t("settings.logo_hint"),
      errorMessage: t("settings.logo_invalid"),
      onChange: () => previewLogo(fields),
    })}
    ${canRemove ? html`<div>${button(t("settings.remove_logo"), removeLogo, { variant: "tertiary", icon: "trash" })}</div>` : nothing}`;
}

/** @param {Partial<ReturnType<typeof settingsOf>>} settings */
async function store({ logo, ...others }) {
  const dataUrl = logo instanceof File ? await shrink(logo) : logo;
  if (logo && !dataUrl) throw new ValidationError({ logo: t("settings.logo_invalid") });
  await patch("/access/organisation", { body: { ...others, logo: dataUrl } });
}

/** @param {Values} values */
async function change(values) {
  const { changes, earlier } = values.diff(settingsOf);
  await store(changes);
  return { successMessage: t("settings.saved"), undo: () => store(earlier) };
}

/** @param {Values} values */
function renderPreview(values) {
  const { name, colour } = settingsOf(values);
  const logo = previews.get(values.get("logo")) ?? values.get("stored_logo");
  const place = t("settings.example_place");
  return card(
    { title: t("settings.preview"), actions: html`<a href=${publicPaths.meet}>${t("settings.open_public")}</a>` },
    html`<div class="preview" .style=${`--brand: ${colour}; --on-brand: ${textColourOn(colour)}`}>
      <p class="brand">${logoImage(logo)}${nameIn(place, name)}</p>
      <p class="sample"><b>${t("meet.welcome", { place })}</b>${t("meet.welcome_about")}<span>${t("meet.wish.join")}</span></p>
    </div>`,
  );
}

export function createBrandCards() {
  const settings = createResource(async () => {
    const stored = await get("/access/organisation", { token: null });
    // This runs again after saving, so the menu gets the new name, colour and logo at once.
    applyOrganisation(stored);
    return stored;
  });
  const form = new Form({ fields: (fields) => settings.value && renderFields(fields, settings.value), change });
  const renderCards = () => html`<div class="split settings">
    ${card({ title: t("settings.brand") }, form.render())}${renderPreview(form.values)}</div>`;
  return () => renderResource(settings, renderCards);
}
