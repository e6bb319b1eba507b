/**
 * Two fields of the activity form: the activity's leader, and the organisations that are its partners.
 *
 * The officer picks the leader by name, or searches the leader offers. With an offer, an elected representative, such as
 * a councillor, has said that they are willing to lead activities in a district, on certain topics.
 */

/** @import { Values } from "../../ui/fields.js" */
/** @import { Initial } from "./activity_form.js" */
import { get, getAll } from "../../api/client.js";
import { getUnit } from "../../api/session.js";
import { compareTexts } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { topicName } from "../../texts/names.js";
import { programme } from "../../texts/programme.js";
import { storedText } from "../../texts/stored/index.js";
import { openDialog } from "../../ui/dialog.js";
import { Fields } from "../../ui/fields.js";
import { html, nothing, repeat } from "../../ui/html.js";
import { button, emptyState } from "../../ui/layout.js";
import { pickByName } from "../../ui/pickers.js";
import { createStaticResource, renderResource } from "../../ui/resource.js";
import { topicOptions } from "../topics.js";
import { hasRule } from "./details.js";
import { fetchLeaders, leaderName, partnersOf } from "./hosts.js";
import { t } from "./texts/index.js";

/** @typedef {NonNullable<Initial["partners"]>} Partners */

const MAX_OFFERS = 100;

/**
 * Returns the districts and topics by which offers can be filtered, and the unit's own district.
 * @param {string} unit
 */
async function fetchFilters(unit) {
  const [{ ancestors }, districts, topics] = await Promise.all([
    getUnit(unit),
    getAll("/membership/units", { query: { kind: "district" } }),
    getAll("/campaign/me/conversation-topics", {}),
  ]);
  const choices = districts.map(({ code, name }) => ({ value: code, label: name }));
  return {
    ownDistrict: districts.find(({ code }) => [unit, ...ancestors].includes(code))?.code,
    districts: choices.sort((a, b) => compareTexts(a.label, b.label)),
    topics: topicOptions(topics.filter((topic) => !topic.alias_of).map((topic) => topic.word)),
  };
}

/** @typedef {{id: string, name: string}} Leader */

/**
 * The offers, as buttons that choose a leader.
 * @type {(offers: Membership["NamedOffer"][], choose: (leader: Leader) => unknown) => unknown}
 */
function renderOfferList(offers, choose) {
  /** @param {Membership["NamedOffer"]} offer */
  function renderOfferButton(offer) {
    const name = leaderName(offer);
    const topics = offer.topics.map(topicName).join(", ") || t("leaders.any_topic");
    return html`<li><button type="button" @click=${() => choose({ id: offer.member_id, name })}>
      <b>${name}</b>
      <small class="detail">${offer.unit_name} · ${topics}</small></button></li>`;
  }
  const sorted = [...offers].sort((a, b) => compareTexts(a.name, b.name));
  // `repeat` ties each button to its member, so that a list that arrives during a tap cannot put another person there.
  return html`<ul class="hits">${repeat(sorted, (offer) => offer.member_id, renderOfferButton)}</ul>`;
}

/**
 * Opens the dialog that searches the offers. Returns the chosen leader, if any.
 * @type {(unit: string) => Promise<Leader | undefined>}
 */
function findRepresentative(unit) {
  const fields = new Fields();
  const pendingFilters = fetchFilters(unit);
  const filters = createStaticResource(() => pendingFilters);
  const offers = createStaticResource(async () => {
    const district = fields.values.get("district") ?? (await pendingFilters).ownDistrict;
    const topic = fields.values.text("topic") || undefined;
    const query = { district: district || programme.root, topic, limit: MAX_OFFERS };
    return get("/membership/leader-offers", { query });
  });
  /** @type {(name: "district" | "topic", label: string, choices: {value: string, label: string}[], value?: string) => unknown} */
  const filterField = (name, label, choices, value) =>
    fields.select(name, label, [{ value: "", label: t("leaders.any") }, ...choices], {
      value,
      onChange: offers.refetch,
    });
  const renderFilterFields = () =>
    renderResource(
      filters,
      ({ ownDistrict, districts, topics }) => html`<div class="columns">
        ${districts.length ? filterField("district", t("unit.district"), districts, ownDistrict) : nothing}
        ${filterField("topic", t("leaders.topic"), topics)}</div>`,
    );
  return openDialog(t("leaders.find"), (close) => {
    const results = renderResource(offers, ({ items, next: hasMore }) => {
      if (!items.length) return emptyState(t("leaders.no_offers"));
      const status = hasMore ? t("leaders.more") : t("picker.hits", { count: items.length });
      return html`<p class="soft" role="status">${status}</p> ${renderOfferList(items, close)}`;
    });
    return html`${renderFilterFields()} ${results}`;
  });
}

/**
 * Returns the function that renders the fields for an activity of a kind.
 * @param {Initial} initial
 * @param {string} unit
 */
export function createLeaderAndPartnerFields(initial, unit) {
  const { id, leader_id } = initial;
  // A saved activity has only its leader's id, whereas a new choice comes with the name.
  const savedLeader = createStaticResource(async () =>
    id && leader_id ? (await fetchLeaders([{ id }])).get(id) : undefined,
  );
  const pickMember = () => pickByName(t("leaders.pick"), { unit, purpose: storedText("purpose.leader") });

  /** @param {Fields} fields */
  function renderLeaderField(fields) {
    const leader = fields.state("leader", /** @type {Partial<Leader> | null} */ (leader_id ? { id: leader_id } : null));
    /** @param {Leader | null | undefined} chosen Undefined if a dialog was dismissed. */
    function choose(chosen) {
      if (chosen === undefined) return;
      leader.set(chosen && { id: chosen.id, name: chosen.name });
      // The button that had the focus has just been replaced.
      document.querySelector(/** @type {"button"} */ (".leader-field button"))?.focus();
    }
    const options = { isOptional: true, hint: t("leaders.hint"), errorMessage: t("leaders.invalid") };
    const field = fields.declare("leader_id", t("leaders.leader"), options);
    const content = leader.value
      ? html`<b>${leader.value.name ?? (savedLeader.value && leaderName(savedLeader.value))}</b>
          ${button(t("leaders.remove"), () => choose(null), { variant: "tertiary" })}`
      : html`${button(t("leaders.pick"), async () => choose(await pickMember()))}
          ${button(t("leaders.find"), async () => choose(await findRepresentative(unit)))}`;
    return html`<fieldset class="choices leader-field" id=${field.id} tabindex="-1" aria-describedby=${field.describedBy}>
      <legend class="ds-label">${field.label}</legend>${field.hint}<div class="buttons">${content}</div>${field.error}</fieldset>`;
  }

  return (/** @type {Fields} */ fields, /** @type {string} */ kind) => {
    // A saved board meeting has its own `board_only` flag, which stays even if the programme changes the kind's rules.
    const isForBoard = hasRule(kind, "board_only") || initial.board_only;
    return isForBoard ? nothing : [renderLeaderField(fields), renderPartnerFields(fields, initial)];
  };
}

/**
 * Tick boxes for the programme's usual partners, and a text for others. They are folded away while empty.
 * @type {(fields: Fields, initial: Initial) => unknown}
 */
function renderPartnerFields(fields, initial) {
  const choices = Object.entries(programme.partners).map(([value, name]) => ({ value, label: translate(name) }));
  const othersOptions = {
    value: initial.other_partners?.join("; "),
    isOptional: true,
    hint: t("leaders.other_partners_hint"),
    errorMessage: t("leaders.invalid_partners"),
  };
  const hasError = fields.errors.has("other_partners");
  return html`<details class="folded" ?open=${Boolean(partnersOf(initial)) || hasError}><summary>${t("leaders.partners")}</summary>
    <div class="stack">
      ${choices.length ? fields.choices("partners", t("leaders.usual_partners"), choices, { values: initial.partners ?? [], isOptional: true }) : nothing}
      ${fields.input("other_partners", t("leaders.other_partners"), othersOptions)}
    </div></details>`;
}

/**
 * Returns the fields' values for the request that saves the activity.
 * @type {(values: Values) => {leader_id: string | null, partners: Partners, other_partners: string[]}}
 */
export function readLeaderAndPartners(values) {
  const others = values.text("other_partners").split(";");
  return {
    leader_id: values.get("leader")?.id ?? null,
    partners: /** @type {Partners} */ (values.all("partners")),
    other_partners: [...new Set(others.map((name) => name.trim()).filter(Boolean))],
  };
}
