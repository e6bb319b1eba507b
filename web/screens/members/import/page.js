/** `/members/import`: upload a file, or follow the import that `?id=` names. The service keeps all its state. */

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
import { isBusy, pathOf } from "./imports.js";
import { createPreviewStep, createResultStep, previewHeading } from "./preview.js";
import { createFailedStep, renderProgressStep, renderStoppedStep } from "./progress.js";
import { startStep } from "./upload.js";

await loadStyles(new URL("import.css", import.meta.url));

const POLL_MS = 700;
const STEPS = /** @type {const} */ (["file", "columns", "preview", "apply"]);

/**
 * What the page shows for one status of the import: the `step` that is marked at the top, and the `render` below it.
 * @typedef {{step: (typeof STEPS)[number], render: (upload: Import) => Content, isPreview?: boolean}} Stage
 */

/** @param {Stage["step"]} current */
const renderStepper = (current) => html`<ol class="import-steps" aria-label=${t("import.steps")}>
  ${STEPS.map((step) => html`<li aria-current=${step === current ? "step" : nothing}>${t(`import.step.${step}`)}</li>`)}</ol>`;

/** One import, which is polled while the service works on it. */
class Follower {
  /** @type {Stage | null} */
  #stage = null;
  /** The status for which the stage was made. */
  #status = "";

  /** @param {string} id */
  constructor(id) {
    let timer = 0;
    this.upload = createResource(async () => {
      clearTimeout(timer);
      const upload = await get("/membership/imports/{import_id}", pathOf({ id }));
      if (isBusy(upload)) timer = setTimeout(() => this.upload.refetch(), POLL_MS);
      return upload;
    });
  }

  /**
   * Shows the import as a step's request returned it. Polling alone could miss a brief status such as "reading",
   * and would then keep the old stage.
   * @param {Import} upload
   */
  #show = (upload) => {
    this.upload.value = upload;
    rerender();
  };

  /**
   * @param {Import} upload
   * @returns {Stage}
   */
  #createStage(upload) {
    const { status, applied_at } = upload;
    /** @returns {Stage} */
    const columns = () => ({ step: "columns", render: createColumnsStep(upload, this.#show) });
    const back = () => {
      this.#stage = columns();
      rerender();
    };
    if (status === "reading") return { step: "file", render: renderProgressStep };
    if (status === "previewing") return { step: "preview", render: renderProgressStep };
    if (status === "applying") return { step: "apply", render: renderProgressStep };
    if (applied_at) return { step: "apply", render: createResultStep(upload) };
    if (status === "previewed")
      return { step: "preview", render: createPreviewStep(upload, this.#show, back), isPreview: true };
    if (status === "read" && upload.is_mine) return columns();
    return { step: "file", render: status === "failed" ? createFailedStep(upload, this.#show) : renderStoppedStep };
  }

  /** Renders the page. If the status has changed, it first creates a new stage, which may start to load its own data. */
  render() {
    const { value } = this.upload;
    if (value && value.status !== this.#status) {
      this.#stage = this.#createStage(value);
      this.#status = value.status;
    }
    const stage = this.#stage;
    const back = { label: t("import.all"), href: buildUrl("/members/import") };
    const name = html`<span class="anywhere">${value?.name}</span>`;
    const preview = value && stage?.isPreview ? previewHeading(value) : null;
    const heading = preview ? { ...preview, subtitle: html`${name}. ${preview.subtitle}` } : { subtitle: name };
    return page(
      { title: t("import.title"), tabTitle: t("import.title"), back, ...heading },
      renderResource(
        this.upload,
        (upload) => html`${stage && !preview ? renderStepper(stage.step) : nothing}
          <p class="ds-sr-only" role="status">${t(`import.status.${upload.status}`)}</p>
          ${keyed(stage, stage?.render(upload))}`,
      ),
    );
  }
}

/** @type {Screen} */
export default function importScreen({ session, query, unit }) {
  const id = query.get("id");
  const title = t("import.title");
  if (!id) {
    const isFeesOnly = !hasScope(session.scopes, "membership:write");
    const start = startStep(unit, isFeesOnly);
    const back = isFeesOnly
      ? { label: t("fees.title"), href: buildUrl("/fees") }
      : { label: t("import.members"), href: buildUrl("/members") };
    return () => page({ title, subtitle: unit.name, back }, html`${renderStepper("file")}${start()}`);
  }
  const follower = new Follower(id);
  return () => follower.render();
}
