/** The last two steps: what each row would do, and what it did. */

/** @import { Import } from "./imports.js" */
import { download, get, post } from "../../../api/client.js";
import { addressOf, addressWith, readQuery } from "../../../parts/address.js";
import { confirm } from "../../../parts/dialog.js";
import { Invalid } from "../../../parts/errors.js";
import { openForm } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, empty, tabs } from "../../../parts/layout.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { Table } from "../../../parts/table.js";
import { t } from "../../../texts/app/index.js";
import { formatDay, formatNumber } from "../../../texts/formats.js";
import { cancelButton, fieldName, PURPOSE, pathOf, problemAlert } from "./imports.js";
import { faultsOf } from "./sentences.js";

/** @typedef {Membership["ImportRowResponse"]} Row */

const STATUSES = /** @type {const} */ (["created", "changed", "ended", "rejected", "unchanged"]);
const PAGE_ROWS = 50;
const MAIN_FIELDS = ["unit", "joined_on", "left_on", "posts", "post_unit"];

/** @param {Row} row */
function personCell({ values, member_id }) {
  const name = values.name || [values.first_name, values.last_name].filter(Boolean).join(" ");
  const label = name || values.member_number || values.email || t("import.nameless");
  return member_id ? html`<a href=${addressOf(`/members/${member_id}`)}>${label}</a>` : label;
}

/** @param {Row} row */
function detailsCell({ status, values, fields }) {
  const shown = status === "created" || status === "unchanged" ? MAIN_FIELDS.filter((each) => values[each]) : fields;
  const pairs = shown.map((field) => `${fieldName(field)}: ${values[field] || "–"}`);
  return html`<span class="anywhere">${pairs.join(" · ")}</span>`;
}

/**
 * Loads one page at a time, and never again: the access log records each reading.
 * @param {Import} upload
 * @param {Row["status"]} status
 */
function loadRows(upload, status) {
  /** @type {{items: Row[], next?: string | null}} */
  let list = { items: [] };
  return loadOnce(async () => {
    const before = list;
    const query = { status, limit: PAGE_ROWS, ...(before.next ? { cursor: before.next } : {}) };
    const page = await get("/membership/imports/{import_id}/rows", { ...pathOf(upload), query, purpose: PURPOSE });
    list = { items: [...before.items, ...page.items], next: page.next };
    return list;
  });
}

/** Starts to load the rows of the chosen tab, and returns the function that draws them. @param {Import} upload */
function rowsCard(upload) {
  const { counts } = upload;
  const first = /** @type {const} */ (["ended", "rejected", ...STATUSES]).find((each) => counts[each]);
  const status = STATUSES.find((each) => each === readQuery().get("rows")) ?? first ?? "created";
  const list = loadRows(upload, status);
  const entries = STATUSES.map((each) => ({
    label: t(`import.rows.${each}`),
    address: addressWith({ rows: each }),
    isCurrent: each === status,
    count: counts[each],
  }));
  /** @type {Table<Row>} */
  const table = new Table({
    label: t(`import.rows.${status}`),
    key: (row) => String(row.number),
    columns: [
      { label: t("import.person"), cell: personCell },
      { label: t("import.row"), cell: (row) => row.number },
      status === "rejected"
        ? { label: t("import.fault"), cell: faultsOf }
        : { label: t("import.details"), cell: detailsCell },
    ],
    empty: empty(t("import.no_rows")),
  });
  const rows = () =>
    part(list, ({ items, next }) => table.view(items, { total: counts[status], more: next ? list.reload : null }));
  return () => card({}, html`${tabs(t("import.rows"), entries)}${rows()}`);
}

/** @param {Import} upload */
const summary = ({ counts }) =>
  t("import.summary", {
    created: formatNumber(counts.created),
    changed: formatNumber(counts.changed),
    ended: formatNumber(counts.ended),
  });

/** @param {Import} upload */
function rejectedNotice(upload) {
  const count = upload.counts.rejected;
  const options = { ...pathOf(upload), purpose: PURPOSE };
  const save = () => download("/membership/imports/{import_id}/rejected.csv", options, t("import.rejected_name"));
  if (!count) return nothing;
  return html`<div class="heading letter import-rejected"><p>${t("import.rejected", { count })}</p>
    ${button(t("import.download"), () => act(save), { icon: "download" })}</div>`;
}

/** @param {Import} upload */
const manyEnded = ({ counts, members }) => html`<p class="ds-alert" data-color="danger">
  ${t("import.ends_many", { ended: formatNumber(counts.ended), members: formatNumber(members) })}</p>`;

/** Asks first. To end many memberships, the user must type how many. @param {Import} upload */
async function apply(upload) {
  const [title, action] = [t("import.apply_title"), t("import.apply")];
  const consequence = `${summary(upload)} ${t("import.final")}`;
  /** @param {number | null} ended */
  const start = async (ended) => {
    await post("/membership/imports/{import_id}/apply", { ...pathOf(upload), body: { ended } });
  };
  if (!upload.ends_many) {
    if (await confirm({ title, consequence, action, isDestructive: false })) await act(() => start(null));
    return;
  }
  await openForm({
    title,
    submit: action,
    fields: (fields) => html`${manyEnded(upload)}<p>${consequence}</p>${fields.input("ended", t("import.type_ended"))}`,
    save: async (values) => {
      const ended = Number(values.text("ended").replace(/\s/g, ""));
      if (ended !== upload.counts.ended) throw new Invalid({ ended: t("import.wrong_ended") });
      await start(ended);
    },
  });
}

/**
 * Returns the function that draws the preview.
 * @param {Import} upload
 * @param {() => void} back Returns to the columns.
 */
export function previewStep(upload, back) {
  const rows = rowsCard(upload);
  const { created, changed, ended } = upload.counts;
  const hasChanges = created + changed + ended > 0;
  const own = () => [
    hasChanges ? button(t("import.apply"), () => apply(upload), { variant: "primary" }) : nothing,
    button(t("import.change_columns"), back),
  ];
  return () =>
    html`${card(
      { title: t("import.nothing_yet") },
      html`<p>${hasChanges ? html`${t("import.would")} <b>${summary(upload)}</b>` : t("import.no_changes")}</p>
      ${upload.ends_many ? manyEnded(upload) : nothing}${rejectedNotice(upload)}
      ${upload.is_mine ? nothing : html`<p class="soft">${t("import.not_mine")}</p>`}
      <div class="buttons">${upload.is_mine ? own() : nothing}${cancelButton(upload)}</div>`,
    )}${rows()}`;
}

/** Returns the function that draws what an import did, also one that stopped halfway. @param {Import} upload */
export function resultStep(upload) {
  const rows = rowsCard(upload);
  const isWhole = upload.status === "applied";
  const partly = t("import.partly", { done: formatNumber(upload.rows_done), count: upload.rows });
  return () =>
    html`${card(
      { title: t(isWhole ? "import.done" : "import.stopped") },
      html`${problemAlert(upload)}<p><b>${summary(upload)}</b> ${isWhole ? nothing : partly}</p>${rejectedNotice(upload)}
      <p class="soft">${t("import.expires", { day: formatDay(upload.expires_at) })}</p>
      <div class="buttons">${button(t("import.to_overview"), addressOf("/"), { variant: "primary" })}
        ${button(t("import.to_members"), addressOf("/members"))}</div>`,
    )}${rows()}`;
}
