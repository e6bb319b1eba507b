/** The settings for the party's name, colour and logo, with a preview of a public page. */

/** @import { Fields } from "../../ui/fields.js" */
import { get, put } from "../../api/client.js";
import { textColourOn } from "../../canvass/colours.js";
import { publicPaths } from "../../texts/programme.js";
import { ValidationError } from "../../ui/errors.js";
import { Form, markFormDirty } from "../../ui/form.js";
import { html, keyed, nothing } from "../../ui/html.js";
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

/** The form for one stored version of the settings. */
class Editor {
  /** Saving waits for the chosen file to be read. This resolves to false if it is no image. */
  #logoReading = Promise.resolve(true);
  /** The file field is keyed by this count, so that removing the logo renders a new, empty field. */
  #logoRemovals = 0;

  /** @param {Settings} stored */
  constructor(stored) {
    this.stored = stored;
    this.draft = { ...stored };
    this.form = new Form({ fields: (fields) => this.#renderFields(fields), save: () => this.#save() });
  }

  /** @param {Partial<Settings>} changes */
  #change(changes) {
    Object.assign(this.draft, changes);
    rerender();
  }

  /** @param {Fields} fields */
  async #readLogo(fields) {
    const file = /** @type {HTMLInputElement} */ (document.getElementById(fields.idOf("logo"))).files?.[0];
    const logo = file ? await shrink(file) : null;
    const isValid = !file || logo !== null;
    if (isValid) fields.errors.delete("logo");
    else fields.setErrors({ logo: t("settings.logo_invalid") });
    const logoWithoutFile = this.#logoRemovals ? null : this.stored.logo;
    this.#change({ logo: logo ?? logoWithoutFile });
    return isValid;
  }

  /** @param {Fields} fields */
  #renderFields(fields) {
    const removeLogo = () => {
      this.#logoRemovals += 1;
      markFormDirty();
      fields.errors.delete("logo");
      this.#logoReading = Promise.resolve(true);
      this.#change({ logo: null });
    };
    const logoField = fields.input("logo", t("settings.logo"), {
      type: "file",
      accept: LOGO_TYPES.join(),
      isOptional: true,
      hint: t("settings.logo_hint"),
      errorMessage: t("settings.logo_invalid"),
      onChange: () => {
        this.#logoReading = this.#readLogo(fields);
      },
    });
    const canRemove = this.draft.logo || fields.errors.has("logo");
    return html`
      ${fields.input("name", t("settings.name"), {
        value: this.stored.name,
        maxLength: 60,
        isOptional: true,
        hint: t("settings.name_hint"),
        errorMessage: t("settings.name_invalid"),
        onChange: (name) => this.#change({ name: name.trim() || null }),
      })}
      ${fields.input("colour", t("settings.colour"), {
        type: "color",
        value: this.stored.colour,
        hint: t("settings.colour_hint"),
        onChange: (colour) => this.#change({ colour }),
      })}
      ${keyed(this.#logoRemovals, logoField)}
      ${canRemove ? html`<div>${button(t("settings.remove_logo"), removeLogo, { variant: "tertiary", icon: "trash" })}</div>` : nothing}`;
  }

  async #save() {
    if (!(await this.#logoReading)) throw new ValidationError({ logo: t("settings.logo_invalid") });
    await put("/access/organisation", { body: this.draft });
    return { successMessage: t("settings.saved"), undo: () => put("/access/organisation", { body: this.stored }) };
  }
}

/** @param {Settings} settings */
function renderPreview({ name, colour, logo }) {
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
  const editor = createResource(async () => {
    const stored = await get("/access/organisation", { token: null });
    // This runs again after saving, so the menu gets the new name, colour and logo at once.
    applyOrganisation(stored);
    return new Editor(stored);
  });
  /** @param {Editor} current */
  const renderEditor = (current) => html`<div class="split settings">
    ${card({ title: t("settings.brand") }, keyed(current, current.form.render()))}${renderPreview(current.draft)}</div>`;
  return () => renderResource(editor, renderEditor);
}
