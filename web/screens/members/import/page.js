/**
 * `/members/import`: the wizard with which an officer imports a spreadsheet of members into the member register.
 *
 * Without `?id=`, the page has the form for uploading a file. With `?id=`, it follows that import. The server keeps all
 * state, and the import's `status` decides what is shown:
 *
 *     uploading     the upload was interrupted, so the import cannot go on
 *     reading       the server is parsing the file
 *     read          the uploader is to say what each column holds
 *     previewing    the server is working out what the file would change
 *     previewed     the uploader is to approve those changes, or go back to the columns
 *     applying      the server is changing the register
 *     applied       the result
 *     failed, cancelled
 *
 * Other officers can watch an import, but only its uploader (`is_mine`) can continue it.
 * An import's variable is called `upload`, because `import` is a reserved word.
 */

/** @import { Resource } from "../../../ui/resource.js" */
/** @import { Content, Screen } from "../../../types.js" */
/** @import { Import } from "./imports.js" */
import { get } from "../../../api/client.js";
import { hasScope } from "../../../api/session.js";
import { html, keyed, nothing } from "../../../ui/html.js";
import { page } from "../../../ui/layout.js";
import { loadStyles, rerender } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { createColumnsStep } from "./columns.js";
import { importPathOption, isBusy } from "./imports.js";
import { createPreviewStep, createResultStep, previewHeading } from "./preview.js";
import { createFailedStep, renderProgressStep, renderStoppedStep } from "./progress.js";
import { createUploadStep } from "./upload.js";

await loadStyles(new URL("import.css", import.meta.url));

const POLL_INTERVAL_MS = 700;
const STEPS = /** @type {const} */ (["file", "columns", "preview", "apply"]);

/** @typedef {(typeof STEPS)[number]} Step */
/**
 * What the page shows for one status.
 *
 * @typedef {object} View
 * @property {Step} step The step that is marked as current at the top of the page.
 * @property {(upload: Import) => Content} render
 * @property {boolean} [isPreview] The finished preview has its own heading, in place of the list of steps.
 */

/** @param {Step} currentStep */
function renderSteps(currentStep) {
  const items = STEPS.map(
    (step) => html`<li aria-current=${step === currentStep ? "step" : nothing}>${t(`import.step.${step}`)}</li>`,
  );
  return html`<ol class="import-steps" aria-label=${t("import.steps")}>
  ${items}</ol>`;
}

/** The page of one import. */
class ImportPage {
  /** @type {Resource<Import>} */
  #resource;
  /**
   * Creating a view can start requests, so a view is reused for as long as the status stays the same.
   *
   * @type {View | null}
   */
  #view = null;
  #statusOfView = "";

  /**
   * Starts to fetch the import, and polls it while the server is working on it. Like every resource, it is also refetched
   * after each change that the user makes, which is what restarts the polling.
   *
   * @param {string} id
   */
  constructor(id) {
    let pollTimer = 0;
    this.#resource = createResource(async () => {
      clearTimeout(pollTimer);
      const upload = await get("/membership/imports/{import_id}", importPathOption({ id }));
      if (isBusy(upload)) pollTimer = setTimeout(() => this.#resource.refetch(), POLL_INTERVAL_MS);
      return upload;
    });
  }

  /**
   * A view calls this with the import that its own request returned. Refetching alone is not enough: a new preview
   * can go "previewed" → "previewing" → "previewed" between two fetches, and the outdated view would then be reused.
   *
   * @param {Import} upload
   */
  #showImport = (upload) => {
    this.#resource.value = upload;
    rerender();
  };

  /**
   * @param {Import} upload
   * @returns {View}
   */
  #createColumnsView(upload) {
    return { step: "columns", render: createColumnsStep(upload, this.#showImport) };
  }

  /**
   * @param {Import} upload
   * @returns {View}
   */
  #createPreviewView(upload) {
    const backToColumns = () => {
      this.#view = this.#createColumnsView(upload);
      rerender();
    };
    return { step: "preview", render: createPreviewStep(upload, this.#showImport, backToColumns), isPreview: true };
  }

  /**
   * @param {Import} upload
   * @returns {View}
   */
  #createView(upload) {
    const { status } = upload;
    if (status === "reading") return { step: "file", render: renderProgressStep };
    if (status === "previewing") return { step: "preview", render: renderProgressStep };
    if (status === "applying") return { step: "apply", render: renderProgressStep };
    // `applied_at` is when applying began. An import that failed or was cancelled after that has a result too.
    if (upload.applied_at) return { step: "apply", render: createResultStep(upload) };
    if (status === "previewed") return this.#createPreviewView(upload);
    if (status === "read" && upload.is_mine) return this.#createColumnsView(upload);
    if (status === "failed") return { step: "file", render: createFailedStep(upload, this.#showImport) };
    // This leaves "uploading", "cancelled", and "read" for an officer who is not the uploader, and so cannot use the form.
    return { step: "file", render: renderStoppedStep };
  }

  #heading() {
    const upload = this.#resource.value;
    const fileName = html`<span class="anywhere">${upload?.name}</span>`;
    if (!upload || !this.#view?.isPreview) return { subtitle: fileName };
    const heading = previewHeading(upload);
    return { ...heading, subtitle: html`${fileName}. ${heading.subtitle}` };
  }

  /** @param {Import} upload */
  #renderContent(upload) {
    const view = this.#view;
    const steps = view && !view.isPreview ? renderSteps(view.step) : nothing;
    // `keyed` gives a new view new elements, so that it does not inherit what was typed in the previous view.
    return html`${steps}
          <p class="ds-sr-only" role="status">${t(`import.status.${upload.status}`)}</p>
          ${keyed(view, view?.render(upload))}`;
  }

  render() {
    const upload = this.#resource.value;
    if (upload && upload.status !== this.#statusOfView) {
      this.#view = this.#createView(upload);
      this.#statusOfView = upload.status;
    }
    const backLink = { label: t("import.all"), href: buildUrl("/members/import") };
    const heading = { title: t("import.title"), tabTitle: t("import.title"), back: backLink, ...this.#heading() };
    const content = renderResource(this.#resource, (loadedUpload) => this.#renderContent(loadedUpload));
    return page(heading, content);
  }
}

/** @type {Screen} */
export default function importScreen({ session, query, unit }) {
  const id = query.get("id");
  if (id) {
    const importPage = new ImportPage(id);
    return () => importPage.render();
  }
  // A treasurer comes here from the fees screen. They may not edit members, so their file updates only who has paid.
  const isFeesOnly = !hasScope(session.scopes, "membership:write");
  const renderUploadStep = createUploadStep(unit, isFeesOnly);
  const backLink = isFeesOnly
    ? { label: t("fees.title"), href: buildUrl("/fees") }
    : { label: t("import.members"), href: buildUrl("/members") };
  const heading = { title: t("import.title"), subtitle: unit.name, back: backLink };
  return () => page(heading, html`${renderSteps("file")}${renderUploadStep()}`);
}
