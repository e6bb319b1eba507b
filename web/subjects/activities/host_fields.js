/** The fields for an activity's leader and partners, and the dialog that finds an elected representative. */

/** @import { Values } from "../../parts/fields.js" */
/** @import { Draft } from "./activity_form.js" */
import { get, getAll } from "../../api/client.js";
import { getUnit } from "../../api/session.js";
import { openDialog } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { Fields } from "../../parts/fields.js";
import { noteChange } from "../../parts/form.js";
import { html, nothing, repeat } from "../../parts/html.js";
import { button, empty } from "../../parts/layout.js";
import { loadOnce, part } from "../../parts/loading.js";
import { pickByName } from "../../parts/pickers.js";
import { compareTexts } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { topicName } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { storedText } from "../../texts/stored/index.js";
import { topicOptions } from "../topics.js";
import { hasRule } from "./details.js";
import { leaderName, partnersOf, readLeaders } from "./hosts.js";
import { t } from "./texts/index.js";

/** @typedef {NonNullable<Draft["partners"]>} Partners */

const MAX_OFFERS = 100;

/** @param {string} unit */
async function readFilters(unit) {
  const [{ ancestors }, districts, topics] = await Promise.all([
    getUnit(unit),
    getAll("/membership/units", { query: { kind: "district" } }),
    getAll("/campaign/me/conversation-topics", {}),
  ]);
  const choices = districts.map(({ code, name }) => ({ value: code, label: name }));
  return {
    own: districts.find(({ code }) => [unit, ...ancestors].includes(code))?.code,
    districts: choices.sort((a, b) => compareTexts(a.label, b.label)),
    topics: topicOptions(topics.filter((topic) => !topic.alias_of).map((topic) => topic.word)),
  };
}

/** @param {string} unit @returns {Promise<{id: string, name: string} | undefined>} */
function findRepresentative(unit) {
  const fields = new Fields();
  const filters = readFilters(unit);
  const choices = loadOnce(() => filters);
  /** @type {{district?: string, topic?: string}} */
  const chosen = {};
  const offers = loadOnce(async () => {
    const district = (chosen.district ?? (await filters).own) || programme.root;
    return get("/membership/leader-offers", {
      query: { district, topic: chosen.topic || undefined, limit: MAX_OFFERS },
    });
  });
  /** @type {(name: "district" | "topic", label: string, all: {value: string, label: string}[], value?: string) => unknown} */
  const filter = (name, label, all, value) =>
    fields.select(name, label, [{ value: "", label: t("leaders.any") }, ...all], {
      value,
      onChange(text) {
        chosen[name] = text;
        offers.reload();
      },
    });
  return openDialog(t("leaders.find"), (close) => {
    /** @param {Membership["NamedOffer"]} offer */
    const hit = (
      offer,
    ) => html`<li><button type="button" @click=${() => close({ id: offer.member_id, name: leaderName(offer) })}>
      <b>${leaderName(offer)}</b>
      <small class="detail">${offer.unit_name} · ${offer.topics.map(topicName).join(", ") || t("leaders.any_topic")}</small></button></li>`;
    /** A button stays its person's when the list changes. @param {Membership["NamedOffer"][]} items */
    const hits = (items) =>
      repeat(
        [...items].sort((a, b) => compareTexts(a.name, b.name)),
        (offer) => offer.member_id,
        hit,
      );
    return html`
      ${part(
        choices,
        ({ own, districts, topics }) => html`<div class="columns">
          ${districts.length ? filter("district", t("unit.district"), districts, own) : nothing}
          ${filter("topic", t("leaders.topic"), topics)}</div>`,
      )}
      ${part(offers, ({ items, next }) =>
        items.length
          ? html`<p class="soft" role="status">${next ? t("leaders.more") : t("picker.hits", { count: items.length })}</p>
              <ul class="hits">${hits(items)}</ul>`
          : empty(t("leaders.no_offers")),
      )}`;
  });
}

/**
 * Returns the function that draws the fields. A choice of leader is written to the draft.
 * @param {Draft} draft
 * @param {string} unit
 */
export function hostFields(draft, unit) {
  const { id, leader_id } = draft;
  const stored = loadOnce(async () => (id && leader_id ? (await readLeaders([{ id }])).get(id) : undefined));
  /** @type {string | undefined} */
  let chosenName;

  /** @param {{id: string | null, name?: string} | undefined} leader */
  function choose(leader) {
    if (!leader) return;
    draft.leader_id = leader.id;
    chosenName = leader.name;
    noteChange();
    redraw();
    document.querySelector(/** @type {"button"} */ (".leader-field button"))?.focus();
  }

  const pickMember = () => pickByName(t("leaders.pick"), { unit, purpose: storedText("purpose.leader") });

  /** @param {Fields} fields */
  function leaderField(fields) {
    const options = { isOptional: true, hint: t("leaders.hint"), invalid: t("leaders.invalid") };
    const field = fields.declare("leader_id", t("leaders.leader"), options);
    const content = draft.leader_id
      ? html`<b>${chosenName ?? (stored.value && leaderName(stored.value))}</b>
          ${button(t("leaders.remove"), () => choose({ id: null }), { variant: "tertiary" })}`
      : html`${button(t("leaders.pick"), async () => choose(await pickMember()))}
          ${button(t("leaders.find"), async () => choose(await findRepresentative(unit)))}`;
    return html`<fieldset class="choices leader-field" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}<div class="buttons">${content}</div>${field.error}</fieldset>`;
  }

  return (/** @type {Fields} */ fields) =>
    hasRule(draft.kind, "board_only") || draft.board_only
      ? nothing
      : [leaderField(fields), partnerFields(fields, draft)];
}

/** @type {(fields: Fields, draft: Draft) => unknown} */
function partnerFields(fields, draft) {
  const choices = Object.entries(programme.partners).map(([value, name]) => ({ value, label: translate(name) }));
  const others = { isOptional: true, maxLength: 500, hint: t("leaders.other_partners_hint") };
  const hasError = fields.errors.has("other_partners");
  return html`<details class="folded" ?open=${Boolean(partnersOf(draft)) || hasError}><summary>${t("leaders.partners")}</summary>
    <div class="stack">
      ${choices.length ? fields.choices("partners", t("leaders.usual_partners"), choices, { values: draft.partners ?? [], isOptional: true }) : nothing}
      ${fields.input("other_partners", t("leaders.other_partners"), { ...others, value: draft.other_partners?.join("; "), invalid: t("leaders.invalid_partners") })}
    </div></details>`;
}

/** @type {(draft: Draft, values: Values) => {leader_id: string | null, partners: Partners, other_partners: string[]}} */
export function hostsOf(draft, values) {
  const others = values.text("other_partners").split(";");
  return {
    leader_id: hasRule(draft.kind, "board_only") ? null : (draft.leader_id ?? null),
    partners: /** @type {Partners} */ (values.all("partners")),
    other_partners: [...new Set(others.map((name) => name.trim()).filter(Boolean))],
  };
}
