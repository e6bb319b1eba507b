/** The card on which an officer uploads, replaces and removes the picture of a unit, an activity or a petition. */

import { limits } from "../api/limits/membership.js";
import { t } from "../texts/app/index.js";
/** @import { Content, IconName } from "../types.js" */
import { coverUrl } from "../ui/cover_url.js";
import { ValidationError } from "../ui/errors.js";
import { openFormDialog } from "../ui/form.js";
import { html, nothing } from "../ui/html.js";
import { button, card } from "../ui/layout.js";
import { confirmAndMutate } from "../ui/mutation.js";

/**
 * What has the picture. `seed` and `icon` choose the cover that is shown without one.
 * @typedef {object} PictureOwner
 * @property {Membership["PublicPicture"] | null} picture
 * @property {string} seed
 * @property {IconName} icon
 * @property {boolean} canUpload If false, an existing picture can still be removed.
 * @property {(body: {alt: string, image: string | null}) => Promise<unknown>} store
 * @property {() => Promise<unknown>} remove
 */

const MAX_LOSSLESS_LENGTH = 1_000_000;
const MAX_SIDE_PIXELS = 2400;

/**
 * Returns a data URL of the picture as the browser shows it, in a size that the service accepts.
 * @param {File} file
 */
async function redrawPicture(file) {
  const image = new Image();
  image.src = await readAsUrl(file);
  await image.decode();
  const scale = Math.min(1, MAX_SIDE_PIXELS / Math.max(image.width, image.height));
  const width = Math.ceil(image.width * scale);
  const height = Math.ceil(image.height * scale);
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.fillStyle = "white";
  context.fillRect(0, 0, width, height);
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, width, height);
  const lossless = canvas.toDataURL("image/png");
  return lossless.length <= MAX_LOSSLESS_LENGTH ? lossless : canvas.toDataURL("image/jpeg", 0.85);
}

/** @type {(file: File) => Promise<string>} */
const readAsUrl = (file) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = reject;
    reader.readAsDataURL(file);
  });

/**
 * Returns a file in base64. An SVG is sent as it is, and the service refuses it.
 * @param {File} file
 */
async function encode(file) {
  const url = await (file.type === "image/svg+xml" ? readAsUrl(file) : redrawPicture(file)).catch(() => "");
  const [, encoded] = url.split(",");
  if (!encoded || encoded.length > limits.PictureRequest.image.maxLength)
    throw new ValidationError({ image: t("picture.invalid") });
  return encoded;
}

/** @param {PictureOwner} owner */
function openPictureForm({ picture, store }) {
  const fileOptions = { type: "file", accept: "image/jpeg,image/png,image/webp", isOptional: Boolean(picture) };
  return openFormDialog({
    title: t(picture ? "picture.change" : "picture.upload"),
    fields: (fields) => html`
      ${fields.input("image", t("picture.file"), { ...fileOptions, hint: t("picture.file_hint"), errorMessage: t("picture.invalid") })}
      ${fields.input("alt", t("picture.alt"), { ...limits.PictureRequest.alt, value: picture?.alt, hint: t("picture.alt_hint") })}`,
    change: async (values) => {
      const { changes } = values.diff((from) => ({ file: from.get("image"), alt: from.text("alt") }));
      if (!Object.keys(changes).length) return undefined;
      // Without a new file, only the alt text changes.
      const image = changes.file ? await encode(changes.file) : null;
      await store({ alt: values.text("alt"), image });
      return { successMessage: t("picture.saved") };
    },
  });
}

/** @param {PictureOwner} owner */
function askAndRemove({ remove }) {
  const question = { title: t("picture.remove_title"), message: t("picture.remove_about") };
  return confirmAndMutate({ ...question, confirmLabel: t("picture.remove") }, async () => {
    await remove();
    return { successMessage: t("picture.removed") };
  });
}

/**
 * @param {PictureOwner} owner
 * @param {Content} [note] Says where the picture is shown.
 */
export function renderPictureCard(owner, note) {
  const { picture, seed, icon, canUpload } = owner;
  if (!picture && !canUpload) return nothing;
  return card(
    { title: t("picture.title") },
    html`<img class="picture-preview" src=${picture?.small_url ?? coverUrl(seed, icon, "card")} alt=${picture?.alt ?? ""}>
      ${note ? html`<p class="soft">${note}</p>` : nothing}
      <div class="buttons">
        ${canUpload ? button(t(picture ? "picture.change" : "picture.upload"), () => openPictureForm(owner), { icon: "image" }) : nothing}
        ${picture ? button(t("picture.remove"), () => askAndRemove(owner), { variant: "tertiary", isDestructive: true }) : nothing}
      </div>`,
  );
}
