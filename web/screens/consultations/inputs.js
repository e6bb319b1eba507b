/** Policy inputs: a unit shows them to its members, answers them, or passes them upwards and sees the answer. */

/** @import { Screen, Unit } from "../../types.js" */
/** @import { Input } from "../../subjects/consultations/views.js" */
import { get, getAll, post, put, remove } from "../../api/client.js";
import { newId } from "../../api/requests.js";
import { getUnit } from "../../api/session.js";
import { addressOf } from "../../parts/address.js";
import { openDialog } from "../../parts/dialog.js";
import { Form, openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { button, card, empty, page } from "../../parts/layout.js";
import { load, loadOnce, loadPages, part } from "../../parts/loading.js";
import { listMenu, moreMenu } from "../../parts/menus.js";
import { act, askAndAct } from "../../parts/notice.js";
import { audienceOf, inputFields, inputList, nameOfUnit } from "../../subjects/consultations/views.js";
import { t } from "../../texts/app/index.js";
import { formatDay, today } from "../../texts/formats.js";

/** @typedef {{value: string, label: string}[]} Units */

const LISTS = /** @type {const} */ (["waiting", "all"]);
const ORIGINS = /** @type {const} */ (["meeting", "conversation", "consultation", "member"]);

/** Returns the units above this one, the nearest first. @param {Unit} unit */
async function readAbove({ code }) {
  const units = await Promise.all((await getUnit(code)).ancestors.map(getUnit));
  return units.map((each) => ({ value: each.code, label: nameOfUnit(each.code, each.name) }));
}

/** @type {(input: Input, to_unit: string) => Promise<unknown>} */
const pass = ({ id }, to_unit) =>
  post("/campaign/policy-inputs/{input_id}/pass", { path: { input_id: id }, body: { to_unit } });

/** @type {(input: Input, above: Units) => unknown} */
const passUpwards = (input, above) =>
  openForm({
    title: t("inputs.pass"),
    submit: t("inputs.send"),
    fields: (fields) => html`<p class="letter">${input.text}</p>
      ${fields.choices("to_unit", t("inputs.to"), above, { value: above[0]?.value })}`,
    save: async (values) => {
      await pass(input, values.text("to_unit"));
      return { done: t("inputs.passed"), rowId: input.id, undo: () => pass(input, input.to_unit) };
    },
  });

/** @param {Input} input */
const answer = ({ id, text }) =>
  openForm({
    title: t("inputs.answer"),
    submit: t("inputs.send_answer"),
    fields: (fields) => html`<p class="letter">${text}</p>
      ${fields.textarea("text", t("inputs.your_answer"), { rows: 5, maxLength: 2000, hint: t("inputs.answer_hint"), invalid: t("consultations.impersonal") })}`,
    save: async (values) => {
      const body = { text: values.text("text"), answered_on: today() };
      await post("/campaign/policy-inputs/{input_id}/answer", { path: { input_id: id }, body });
      return { done: t("inputs.answered"), rowId: id };
    },
  });

/** @param {Input} input */
function takeUp({ id }) {
  const title = t("inputs.take_up");
  return askAndAct({ title, consequence: t("inputs.take_up_about"), action: title, isDestructive: false }, async () => {
    await post("/campaign/policy-inputs/{input_id}/take-up", { path: { input_id: id }, body: {} });
    return { done: t("inputs.taken_up"), rowId: id };
  });
}

/** @param {Input} input */
function deleteInput({ id, text }) {
  const action = t("inputs.delete");
  const title = `${action}: ${text.length > 60 ? `${text.slice(0, 60)}…` : text}`;
  return askAndAct({ title, consequence: t("inputs.delete_about"), action }, async () => {
    await remove("/campaign/policy-inputs/{input_id}", { path: { input_id: id } });
    return { done: t("inputs.deleted") };
  });
}

/** @type {(input: Input, unit: Unit) => unknown} */
const takeBack = (input, unit) =>
  act(async () => {
    await pass(input, unit.code);
    return { done: t("inputs.taken_back"), rowId: input.id, undo: () => pass(input, input.to_unit) };
  });

/** @type {(input: Input, unit: string | null) => unknown} */
function showTo({ id, shown_to }, unit) {
  const save = (/** @type {string | null} */ unit) =>
    put("/campaign/policy-inputs/{input_id}/audience", { path: { input_id: id }, body: { unit } });
  return act(async () => {
    await save(unit);
    return { done: t(unit ? "inputs.shown" : "inputs.hidden"), rowId: id, undo: () => save(shown_to) };
  });
}

/** A unit cannot change what a unit above it shows. @type {(input: Input, unit: Unit, above: Units) => unknown} */
function audienceButton(input, unit, above) {
  if (!input.may_show || above.some(({ value }) => value === input.shown_to)) return null;
  const look = { about: input.text.slice(0, 60) };
  return input.shown_to === unit.code
    ? button(t("inputs.hide"), () => showTo(input, null), { ...look, variant: "tertiary" })
    : button(t("inputs.show"), () => showTo(input, unit.code), look);
}

/** @type {(input: Input, unit: Unit, above: Units) => unknown} */
function buttonsOf(input, unit, above) {
  const look = /** @type {const} */ ({ variant: "tertiary", about: input.text.slice(0, 60) });
  const audience = audienceButton(input, unit, above);
  if (above.some(({ value }) => value === input.to_unit)) {
    const canTakeBack = input.status === "received";
    return canTakeBack ? [audience, button(t("inputs.take_back"), () => takeBack(input, unit), look)] : audience;
  }
  const deletion = button(t("inputs.delete"), () => deleteInput(input));
  if (input.status === "answered" || input.to_unit !== unit.code) return [audience, moreMenu([deletion], look.about)];
  return [
    button(t("inputs.answer"), () => answer(input), { about: look.about }),
    audience,
    moreMenu(
      [
        input.status === "received" && button(t("inputs.take_up"), () => takeUp(input)),
        above.length > 0 && button(t("inputs.pass"), () => passUpwards(input, above)),
        deletion,
      ],
      look.about,
    ),
  ];
}

/** @param {Unit} unit */
function submit(unit) {
  const id = newId();
  const needs = loadOnce(() => Promise.all([getAll("/campaign/topics", {}), readAbove(unit)]));
  const origins = ORIGINS.map((value) => ({ value, label: t(`inputs.origin.${value}`) }));
  const form = new Form({
    submit: t("inputs.send"),
    fields: (fields) => {
      const [topics = [], above = []] = needs.value ?? [];
      const units = above.length ? above : [{ value: unit.code, label: unit.name }];
      return html`${inputFields(fields, topics)} ${fields.select("from", t("inputs.origin"), origins)}
        ${fields.choices("to_unit", t("inputs.to"), units, { value: units[0]?.value })}
        <p class="soft">${t("inputs.is_final")}</p>`;
    },
    save: async (values) => {
      const from = ORIGINS.find((each) => each === values.text("from")) ?? "meeting";
      const texts = { topic: values.text("topic"), text: values.text("text"), to_unit: values.text("to_unit") };
      await post("/campaign/policy-inputs", { body: { id, unit: unit.code, from, ...texts } });
      return { done: t("inputs.passed") };
    },
  });
  return openDialog(t("inputs.new"), (close) => part(needs, () => form.view(close)));
}

/** @type {Screen} */
export default function inputs({ unit, query }) {
  const chosen = query.get("list") === "all" ? "all" : "waiting";
  const filters = { unit: unit.code, limit: 50, waiting: chosen === "waiting" || undefined };
  const list = loadPages((cursor) => get("/campaign/policy-inputs", { query: { ...filters, cursor } }));
  const units = load(() => readAbove(unit));
  const actions = button(t("inputs.new"), () => submit(unit), { variant: "primary", icon: "plus" });
  /** @param {Units} above */
  const content = (above) =>
    part(list, (loaded) =>
      loaded.items.length
        ? inputList(loaded, (input) => ({
            about: [
              t(`inputs.origin.${input.from}`),
              input.unit_name,
              formatDay(input.received_at),
              input.may_show ? audienceOf(input) : t("inputs.no_consent"),
            ],
            buttons: buttonsOf(input, unit, above),
          }))
        : empty(t(`inputs.none.${chosen}`)),
    );
  const lists = LISTS.map((name) => ({
    label: t(`inputs.list.${name}`),
    address: addressOf("/consultations/inputs", { list: name }),
    isCurrent: name === chosen,
  }));
  return () =>
    page(
      { title: t("consultations.title"), tabTitle: t("tab.inputs"), actions },
      html`<div class="toolbar">${listMenu(t("frame.list"), lists)}</div>${card({}, part(units, content))}`,
    );
}
