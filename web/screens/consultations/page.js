/** The questions that a unit's members are asked, and the form for a new one. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Fields, Values } from "../../parts/fields.js" */
import { get, post } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { Invalid } from "../../parts/errors.js";
import { openForm } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, empty, page } from "../../parts/layout.js";
import { loadPages, part } from "../../parts/loading.js";
import { listMenu } from "../../parts/menus.js";
import { leaveFor } from "../../parts/notice.js";
import { Table } from "../../parts/table.js";
import { unitName } from "../../parts/unit_name.js";
import { nameOfUnit } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";
import { addDays, formatDay, instantOf, today } from "../../texts/formats.js";
import { statusTag } from "./status.js";

const MAX_OPTIONS = 10;
const MAX_OPTION_LENGTH = 200;

/** @param {Values} values */
function readOptions(values) {
  const lines = values.text("options").split("\n");
  const options = lines.map((line) => line.trim()).filter(Boolean);
  const isValid = new Set(options).size === options.length && options.every((each) => each.length <= MAX_OPTION_LENGTH);
  if (isValid && options.length >= 2 && options.length <= MAX_OPTIONS) return options;
  throw new Invalid({ options: t("consultations.options_invalid", { limit: MAX_OPTIONS }) });
}

/** @type {(fields: Fields, unit: Unit) => unknown} */
function questionFields(fields, unit) {
  const invalid = t("consultations.impersonal");
  const lastDay = { type: "date", value: addDays(today(), 7), min: today(), max: addDays(today(), 360) };
  return html`
    ${fields.textarea("question", t("consultations.question"), { rows: 2, maxLength: 500, invalid })}
    ${fields.textarea("options", t("consultations.options"), { rows: 4, hint: t("consultations.options_hint"), value: t("consultations.yes_no"), invalid })}
    ${fields.input("closes_at", t("consultations.last_day"), lastDay)}
    ${fields.checkbox("mail", t("consultations.mail_now"), { value: true, hint: t("consultations.mail_hint") })}
    <p class="soft">${t("consultations.about", { unit: nameOfUnit(unit.code, unit.name) })}</p>`;
}

/** @param {Unit} unit */
const askLabel = ({ code }) => t(code === PARTY ? "consultations.ask_all" : "consultations.new");

/** @param {Unit} unit */
function ask(unit) {
  const id = newId();
  // The day's start, since this device's clock may be ahead of the server's.
  const common = { id, unit: unit.code, opens_at: instantOf(today()) };
  return openForm({
    title: askLabel(unit),
    submit: t("consultations.ask"),
    fields: (fields) => questionFields(fields, unit),
    save: async (values) => {
      const closes_at = instantOf(values.text("closes_at"), "23:59");
      const body = { ...common, question: values.text("question"), options: readOptions(values), closes_at };
      await post("/campaign/consultations", { body });
      const invitation = { id, unit: unit.code, kind: /** @type {const} */ ("consultation"), about_id: id };
      // The next page says whether the mail left, and offers to send it.
      if (values.isTicked("mail")) await Promise.allSettled([post("/mail/invitations", { body: invitation })]);
      return leaveFor(addressOf(`/consultations/${id}`), t("consultations.asked"));
    },
  });
}

/** The questions of the units below are a list of their own. @param {boolean} isLocal */
const chooseList = (isLocal) =>
  html`<div class="toolbar">${listMenu(t("frame.list"), [
    { label: t("consultations.list.own"), address: addressOf("/consultations"), isCurrent: !isLocal },
    {
      label: t("consultations.list.local"),
      address: addressOf("/consultations", { list: "local" }),
      isCurrent: isLocal,
    },
  ])}</div>`;

/** @type {Screen} */
export default function consultations({ unit, query }) {
  const local = unit.kind === "party" || unit.kind === "district" ? query.get("list") === "local" : undefined;
  const list = loadPages((cursor) => get("/campaign/consultations", { query: { unit: unit.code, local, cursor } }));
  /** @type {Table<Campaign["ConsultationResponse"]>} */
  const table = new Table({
    label: t("consultations.list.own"),
    key: ({ id }) => id,
    empty: empty(local ? t("consultations.none_local") : t("consultations.none", { button: askLabel(unit) })),
    columns: [
      {
        label: t("consultations.question"),
        cell: ({ id, question }) => html`<a href=${addressOf(`/consultations/${id}`)}>${question}</a>`,
      },
      { label: t("consultations.asked_by"), cell: (each) => unitName(each.unit) },
      { label: t("consultations.last_day"), cell: (each) => formatDay(each.closes_at) },
      { label: t("consultations.status"), cell: statusTag },
    ],
  });
  const actions = button(askLabel(unit), () => ask(unit), { variant: "primary", icon: "plus" });
  const content = () => part(list, ({ items, more }) => table.view(items, { more }));
  const heading = { title: t("consultations.title"), actions };
  return () => page(heading, html`${local === undefined ? nothing : chooseList(local)}${card({}, content())}`);
}
