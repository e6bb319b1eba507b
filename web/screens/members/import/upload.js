/** The first step: choose a file, or go on with an earlier import. */

/** @import { Unit } from "../../../types.js" */
/** @import { Import } from "./imports.js" */
import { download, getAll, getBlob, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/membership.js";
import { IS_DEMO } from "../../../api/session.js";
import { checkSize, MAX_MEGABYTES, sendInParts, TABLE_FILES } from "../../../features/files/upload.js";
import { formatInstant, formatNumber } from "../../../texts/formats.js";
import { Form } from "../../../ui/form.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, emptyState, tag } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { rerender } from "../../../ui/render.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { Table } from "../../../ui/table.js";
import { buildUrl } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { importPathOption, renderProgressBar } from "./imports.js";

const SAMPLE = "/membership/imports/sample.csv";
const COLOURS = /** @type {const} */ ({
  uploading: "neutral",
  reading: "info",
  read: "warning",
  previewing: "info",
  previewed: "warning",
  applying: "info",
  applied: "success",
  failed: "danger",
  cancelled: "neutral",
});

/**
 * Uploads the file in parts, and leads to its import.
 * @param {File} file
 * @param {Pick<Membership["ImportRequest"], "id" | "unit" | "is_fees_only">} target
 * @param {(progress: number) => void} onProgress
 */
async function uploadFile(file, target, onProgress) {
  checkSize(file);
  const body = { ...target, name: file.name.slice(-limits.ImportRequest.name.maxLength), size: file.size };
  const upload = await post("/membership/imports", { body });
  await sendInParts(file, upload.part_bytes, (part) => {
    onProgress(part.offset / file.size);
    return post("/membership/imports/{import_id}/parts", { ...importPathOption(upload), body: part });
  });
  return { successMessage: "", goTo: buildUrl("/members/import", { id: upload.id }) };
}

/** @param {Pick<Membership["ImportRequest"], "unit" | "is_fees_only">} target */
function uploadForm(target) {
  /**
   * How much of the file is sent, from 0 to 1, or null while no upload is running.
   * @type {number | null}
   */
  let progress = null;
  /** @param {number | null} value */
  const showProgress = (value) => {
    progress = value;
    rerender();
  };
  const options = {
    type: "file",
    accept: TABLE_FILES,
    hint: t("import.file_hint", { limit: MAX_MEGABYTES }),
    apiNames: ["name", "size", "content"],
  };
  return new Form({
    submitLabel: t(IS_DEMO ? "import.use_sample" : "import.upload"),
    fields: (fields) => html`
      ${IS_DEMO ? html`<p>${t("import.demo")}</p>` : fields.input("file", t("import.file"), options)}
      ${progress === null ? nothing : renderProgressBar(t("import.upload"), progress)}`,
    save: async (values) => {
      const file = IS_DEMO ? new File([await getBlob(SAMPLE, {})], t("import.sample_name")) : values.get("file");
      // An upload that was refused midway keeps its id, so another file needs an id of its own.
      const id = values.idFor(`${file.name} ${file.size} ${file.lastModified}`);
      return uploadFile(file, { id, ...target }, showProgress).finally(() => showProgress(null));
    },
  });
}

function renderHelpCard() {
  const downloadSample = () => runMutation(() => download(SAMPLE, {}, t("import.sample_name")));
  return card(
    { title: t("import.help") },
    html`<p>${t("import.help.columns")}</p><p>${t("import.help.existing")}</p><p>${t("import.help.fees")}</p>
      <div>${button(t("import.sample"), downloadSample, { icon: "download" })}</div>`,
  );
}

const renderFeesHelpCard = () =>
  card({ title: t("import.help") }, html`<p>${t("import.fees_only.columns")}</p><p>${t("import.fees_only.about")}</p>`);

/**
 * Starts to load the earlier imports, and returns the function that renders the step.
 * @param {Unit} unit
 * @param {boolean} isFeesOnly
 */
export function createUploadStep(unit, isFeesOnly) {
  const form = uploadForm({ unit: unit.code, is_fees_only: isFeesOnly });
  const earlier = createResource(() => getAll("/membership/imports", {}));
  /** @param {Import} upload */
  const renderLink = ({ id, name }) => html`<a href=${buildUrl("/members/import", { id })}>${name}</a>`;
  /** @type {Table<Import>} */
  const table = new Table({
    label: t("import.earlier"),
    key: (upload) => upload.id,
    columns: [
      { label: t("import.step.file"), cell: renderLink },
      { label: t("import.uploaded"), cell: (upload) => formatInstant(upload.created_at) },
      { label: t("import.rows"), cell: ({ rows }) => (rows ? formatNumber(rows) : ""), isNumber: true },
      { label: t("import.state"), cell: ({ status }) => tag(t(`import.status.${status}`), COLOURS[status]) },
    ],
    empty: emptyState(t("import.none")),
  });
  return () => html`
    <div class="columns wide import-start">
      ${card({ title: t("import.choose") }, html`<p class="soft">${t("import.safe")}</p>${form.render()}`)}${isFeesOnly ? renderFeesHelpCard() : renderHelpCard()}
    </div>
    ${card(
      { title: t("import.earlier") },
      renderResource(earlier, (all) => table.render(all)),
    )}`;
}
