/**
 * Starts, shows and ends a unit's canvass. The officer creates a link, and shows it as a QR code. Each volunteer who
 * scans it gets a session on their phone. The canvass is on for as long as the unit has such a link open.
 * The link names the campaign, if any, for which everything that the phones report counts.
 */

/** @import { Fields } from "../../ui/fields.js" */
/** @import { CampaignChoice } from "./canvass_campaign.js" */
/** @import { Area } from "./status.js" */
import { get, getAll, post } from "../../api/client.js";
import { limits } from "../../api/limits/access.js";
import { addDays, dayOf, instantOf, timeOf, today } from "../../texts/formats.js";
import { openDialog } from "../../ui/dialog.js";
import { openFormDialog } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, emptyState } from "../../ui/layout.js";
import { confirmAndMutate, runMutation, secondStep } from "../../ui/mutation.js";
import { createResource, refetchAll, renderResource } from "../../ui/resource.js";
import { sharedLink } from "../../ui/share.js";
import { Table } from "../../ui/table.js";
import { buildUrl } from "../../ui/url.js";
import { chosenCampaign, fetchCampaignChoices, fetchChosenAreas, renderCampaignField } from "./canvass_campaign.js";
import { phoneName } from "./phone_name.js";
import { formatShortInstant, renderAreaLink, takeBack } from "./status.js";
import { t } from "./texts/index.js";

/**
 * The numbers of areas, once they are loaded.
 * @typedef {Campaign["UnitProgressResponse"] | undefined} Totals
 */

const USUAL_END = "21:00";
const TWO_HOURS_MS = 2 * 3600_000;
const REFRESH_MS = 20_000;

/**
 * @param {string} unit
 * @param {string} campaign_id
 * @returns {Promise<CampaignChoice>}
 */
async function fetchCampaign(unit, campaign_id) {
  const [{ id, name }, areas] = await Promise.all([
    get("/campaign/campaigns/{campaign_id}", { path: { campaign_id } }),
    fetchChosenAreas(unit, campaign_id),
  ]);
  return { id, name, areas };
}

/** @param {string} unit */
async function fetchCanvass(unit) {
  const open = await getAll("/access/canvass-links", { query: { unit, open: true } });
  // `devices` is how many phones may open a link. A link for a single phone is not a canvass.
  const links = open.filter((link) => link.unit === unit && link.devices > 1);
  const query = /** @type {const} */ ({ unit, status: "assigned" });
  const campaignId = links[0]?.campaign_id;
  const [sessionsByLink, areas, campaign] = await Promise.all([
    Promise.all(links.map(({ id }) => getAll("/access/sessions", { query: { unit, link_id: id } }))),
    // While the campaign service is down, `areas` is null, and the phones are listed without their areas.
    links.length ? getAll("/campaign/areas", { query }).catch(() => null) : [],
    campaignId ? fetchCampaign(unit, campaignId).catch(() => undefined) : undefined,
  ]);
  // A phone has one `subject`, but a session for each browser and code that it has used. List it once.
  const openSessions = sessionsByLink.flat().filter((session) => session.state === "open");
  const sessionByPhone = new Map(openSessions.map((session) => [session.subject, session]));
  const phones = [...sessionByPhone.values()];
  return { links, phones, areas, campaign };
}

/**
 * The next instant at which the local clocks show this time.
 * @param {string} time
 */
function nextInstant(time) {
  const instantToday = instantOf(today(), time);
  return Date.parse(instantToday) > Date.now() ? instantToday : instantOf(addDays(today(), 1), time);
}

/** Suggests the usual end. From 19:00, it adds two hours and rounds down, so 20:40 gives 22:00. */
function suggestEnd() {
  const soonest = Date.now() + TWO_HOURS_MS;
  return soonest < Date.parse(instantOf(today(), USUAL_END)) ? USUAL_END : `${timeOf(soonest).slice(0, 2)}:00`;
}

/**
 * Renders the field for the canvass's end, which says what day that is.
 * @param {Fields} fields
 * @param {string} suggested
 */
function renderEndField(fields, suggested) {
  const time = fields.values.text("until") || suggested;
  const hint = t(dayOf(nextInstant(time)) === today() ? "doors.ends_today" : "doors.ends_tomorrow");
  const errorMessage = t("doors.invalid_until");
  return fields.input("until", t("doors.until"), { type: "time", value: suggested, hint, errorMessage });
}

/** @param {string} text */
const renderWarning = (text) => html`<p class="ds-alert" data-color="warning">${text}</p>`;

/**
 * @param {Totals} totals
 * @param {CampaignChoice | undefined} campaign
 */
function renderNoFreeAreaWarning(totals, campaign) {
  if (totals?.free === 0) return renderWarning(t("doors.no_free_area"));
  const areAllChosenTaken = campaign?.areas.length && campaign.areas.every((area) => area.status !== "free");
  return areAllChosenTaken ? renderWarning(t("doors.no_free_chosen_area")) : nothing;
}

/**
 * @param {Access["CanvassLinkResponse"]} link
 * @param {CampaignChoice | undefined} campaign Undefined also if it could not be fetched.
 */
function renderCampaignLine(link, campaign) {
  if (!link.campaign_id) return html`<p class="soft">${t("doors.without_campaign")}</p>`;
  if (!campaign) return nothing;
  const url = buildUrl(`/doors/campaigns/${campaign.id}`);
  return html`<p>${t("campaigns.campaign")}: <a href=${url}>${campaign.name}</a></p>`;
}

export class Canvass {
  /**
   * The link that this page created. No service can show its token again, so after a reload the officer makes a new
   * code.
   * @type {Access["CanvassLinkResponse"] | null}
   */
  #created = null;

  /**
   * @param {{code: string}} unit
   * @param {string} [suggestedCampaignId] The campaign that a new canvass gets, unless the officer chooses another.
   */
  constructor({ code }, suggestedCampaignId) {
    this.unit = code;
    this.suggestedCampaignId = suggestedCampaignId;
    this.state = createResource(() => fetchCanvass(code));
    // Every link loads a new page, which stops this timer.
    setInterval(() => {
      if (this.isOn && !document.hidden) refetchAll();
    }, REFRESH_MS);
    /** @type {Table<Access["DeviceResponse"]>} */
    this.table = new Table({
      label: t("doors.phones"),
      key: (phone) => phone.subject,
      empty: emptyState(t("doors.no_phones")),
      columns: [
        { label: t("doors.phone"), cell: (phone) => phoneName(phone.subject) },
        { label: t("doors.area"), cell: (phone) => this.#renderAreasCell(phone) },
        { label: t("doors.joined"), cell: (phone) => formatShortInstant(phone.opened_at) },
        { cell: (phone) => this.#areasOf(phone).map(renderTakeBackButton) },
      ],
    });
  }

  get isOn() {
    return Boolean(this.state.value?.links.length);
  }

  /**
   * @param {"primary" | "secondary"} variant
   * @param {Totals} totals
   */
  renderCodeButton(variant, totals) {
    if (!this.state.value) return nothing;
    const { links } = this.state.value;
    const options = /** @type {const} */ ({ variant, icon: "qr-code" });
    if (links.some((link) => link.id === this.#created?.id)) {
      return button(t("doors.show_code"), () => this.#showCode(), options);
    }
    return button(t(this.isOn ? "doors.new_code" : "doors.start"), () => this.#open(links[0], totals), options);
  }

  /** @param {Totals} totals */
  render(totals) {
    if (!this.isOn && !this.state.error) return nothing;
    return renderResource(this.state, ({ links: [link], phones, campaign }) => {
      if (!link) return nothing;
      const title = t("doors.canvass_until", { time: formatShortInstant(link.until) });
      const actions = [
        button(t("results.title"), buildUrl("/doors/day")),
        button(t("doors.end"), () => this.#end(link.id), { variant: "tertiary" }),
      ];
      const notes = [renderCampaignLine(link, campaign), renderNoFreeAreaWarning(totals, campaign)];
      return card({ title, actions }, html`${notes}${this.table.render(phones)}`);
    });
  }

  /** @param {Access["DeviceResponse"]} phone */
  #areasOf = ({ subject }) => this.state.value?.areas?.filter((area) => area.assignment?.assignee === subject) ?? [];

  /** @param {Access["DeviceResponse"]} phone */
  #renderAreasCell(phone) {
    const links = this.#areasOf(phone).map((area) => html`<div>${renderAreaLink(area)}</div>`);
    if (links.length) return links;
    return this.state.value?.areas ? html`<span class="soft">${t("doors.without_area")}</span>` : nothing;
  }

  /**
   * @param {Access["CanvassLinkResponse"] | undefined} running
   * @param {Totals} totals
   */
  #open(running, totals) {
    if (running) return this.#start(running, totals, []);
    return runMutation(async () => {
      // An outage must not stop a canvass, since the phones keep their reports until it is over.
      this.#start(undefined, totals, await fetchCampaignChoices(this.unit).catch(() => null));
    });
  }

  /**
   * Starts a canvass, or adds a code to the one that is on.
   * @param {Access["CanvassLinkResponse"] | undefined} running A link of the canvass that is on, which gives the new
   *   code its end and its campaign. Without one, the form asks for those.
   * @param {Totals} totals
   * @param {CampaignChoice[] | null} choices The campaigns to offer, or null if they could not be fetched.
   */
  async #start(running, totals, choices) {
    const earlierLink = this.#created;
    const title = t(running ? "doors.new_code" : "doors.start");
    const suggestedEnd = suggestEnd();
    const campaigns = choices ?? [];
    /** @param {Fields} f */
    const renderCampaignChoice = (f) =>
      choices ? renderCampaignField(f, choices, this.suggestedCampaignId) : renderWarning(t("doors.campaigns_unknown"));
    await openFormDialog({
      title,
      submitLabel: title,
      limits: limits.CanvassLinkRequest,
      fields: (f) => html`
        <p>${t(running ? "doors.new_code_about" : "doors.start_about")}</p>
        ${running ? nothing : renderCampaignChoice(f)}
        ${renderNoFreeAreaWarning(totals, running ? this.state.value?.campaign : chosenCampaign(f.values, campaigns))}
        ${running ? nothing : renderEndField(f, suggestedEnd)}
        ${f.input("devices", t("doors.max_phones"), { type: "number", min: 2, value: 50 })}`,
      save: async (values) => {
        const body = {
          id: values.id,
          unit: this.unit,
          until: running?.until ?? nextInstant(values.text("until")),
          devices: values.number("devices"),
          campaign_id: running?.campaign_id ?? chosenCampaign(values, campaigns)?.id ?? null,
        };
        const link = await post("/access/canvass-links", { body });
        // Only the first response has the token.
        if (!link.token) return { successMessage: t("doors.code_lost"), isIncomplete: true };
        this.#created = link;
        return undefined;
      },
    });
    const isSaved = this.#created !== earlierLink;
    if (isSaved) await this.#showCode();
  }

  #showCode = () =>
    openDialog(
      t("doors.code_title"),
      () => html`<p>${t("doors.code_about")}</p>${sharedLink(`${location.origin}/start#k=${this.#created?.token}`)}`,
    );

  /** @param {string} link_id Any of the canvass's links. */
  async #end(link_id) {
    const question = { title: t("doors.end_title"), message: t("doors.end_about"), confirmLabel: t("doors.end") };
    await confirmAndMutate(question, async () => {
      const { phones } = await post("/access/canvass-links/{link_id}/end-canvass", { path: { link_id }, body: {} });
      const done = { successMessage: t("doors.ended") };
      if (!phones.length) return done;
      const body = { unit: this.unit, assignees: phones };
      return secondStep(() => post("/campaign/areas/take-back", { body }), {
        done,
        stillToDo: t("doors.ended_with_areas"),
      });
    });
  }
}

/** @param {Area} area */
const renderTakeBackButton = (area) =>
  button(t("doors.take_back_area"), () => takeBack(area), { variant: "tertiary", ariaContext: area.name });
