/** A new mailing: who gets it, what it says, a test, and sending. */

/** @import { Context, Screen } from "../../types.js" */
/** @import { Fields } from "../../parts/fields.js" */
/** @import { Selection } from "../../subjects/mail/selection.js" */
import { post } from "../../api/client.js";
import { hasCode, newId } from "../../api/requests.js";
import { addressOf, addressWith } from "../../parts/address.js";
import { confirm } from "../../parts/dialog.js";
import { redraw } from "../../parts/drawing.js";
import { Declined, Invalid } from "../../parts/errors.js";
import { Form } from "../../parts/form.js";
import { html, nothing } from "../../parts/html.js";
import { button, card, page } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { act, leaveFor, reportFailure } from "../../parts/notice.js";
import { pickUnit } from "../../parts/pickers.js";
import { Extras } from "../../subjects/mail/message_fields.js";
import {
  choiceOf,
  describeAudience,
  describeLetters,
  describeSelection,
  draftKey,
  listChoices,
  readWords,
  roleField,
  selectionOf,
} from "../../subjects/mail/selection.js";
import { formatNumber } from "../../texts/formats.js";
import { t } from "./texts/index.js";
import "./results.js";

/** @typedef {{id: string, selection: Selection, subject: string, text: string, time?: string}} Draft */

const OBSTACLES = /** @type {const} */ (["no_address", "bounced_before", "unsubscribed"]);

/** @type {(audience: Mail["AudienceResponse"], selection: Selection) => unknown} */
const summary = (audience, selection) => html`
  ${describeAudience(audience, selection)}
  ${OBSTACLES.filter((reason) => audience[reason]).map(
    (reason) => html`<p class="soft">${t(`mailings.reason.${reason}`)}: ${formatNumber(audience[reason])}</p>`,
  )}`;

/** The tab stores the draft. Its id makes a second attempt harmless, also after a reload. */
class Composer {
  /** @param {Context} context */
  constructor({ session, unit }) {
    this.unit = unit;
    this.key = draftKey(session);
    const stored = JSON.parse(sessionStorage.getItem(this.key) ?? "{}");
    /** @type {Draft} */
    this.draft = { id: newId(), selection: {}, subject: "", text: "", ...stored };
    const { member_ids, interest, competence } = this.draft.selection;
    /** A selection from `/members` that is more than a named list. */
    this.brought = member_ids || interest || competence ? this.draft.selection : null;
    this.words = load(async () => (interest || competence ? readWords() : []));
    this.audience = load(() => this.#count());
    const { text, time } = this.draft;
    this.extras = new Extras(unit.code, { text, time, onChange: (changes) => this.#change(changes) });
    this.form = new Form({
      fields: (fields) => this.#fields(fields),
      submit: t("mailings.send"),
      save: () => this.#send(),
      secondary: button(t("mailings.test"), () => this.#test()),
    });
  }

  #count() {
    return post("/mail/audience", { body: { unit: this.unit.code, ...this.draft.selection } });
  }

  /** @param {Partial<Draft>} changes */
  #change(changes) {
    sessionStorage.setItem(this.key, JSON.stringify(Object.assign(this.draft, changes)));
  }

  /** @param {Selection} selection */
  #select(selection) {
    this.#change({ selection });
    this.audience.value = undefined;
    this.audience.reload();
    redraw();
  }

  /** @param {Fields} fields */
  #fields(fields) {
    const { selection, subject } = this.draft;
    const brought = this.brought
      ? [{ value: "brought", label: describeSelection(this.brought, this.words.value) }]
      : [];
    const lists = [...brought, ...listChoices()];
    const isToAll = selection !== this.brought && choiceOf(selection) === "all";
    return html`
      <div class="columns recipients">
        <div class="stack">
          ${fields.select("member_list", t("mailings.to", { unit: this.unit.name }), lists, {
            value: selection === this.brought ? "brought" : choiceOf(selection),
            apiNames: ["member_ids"],
            invalid: t("invite.not_members"),
            onChange: (value) => this.#select(selectionOf(value) ?? this.brought ?? {}),
          })}
          ${roleField(fields, selection, (holders) => this.#select(holders))}
        </div>
        <div class="audience" aria-live="polite">${part(this.audience, (audience) => summary(audience, selection))}
          ${isToAll ? html`<p class="soft">${t("mailings.on_own_pages")}</p>` : nothing}</div>
      </div>
      ${fields.input("subject", t("mailings.subject"), {
        value: subject,
        maxLength: 200,
        invalid: t("mailings.subject_invalid"),
        onChange: (subject) => this.#change({ subject }),
      })}
      ${this.extras.view(fields, t("mailings.text"), { rows: 9, maxLength: 20_000, hint: t("mailings.text_hint") })}`;
  }

  #content() {
    return { unit: this.unit.code, subject: this.draft.subject.trim(), text: this.draft.text.trim() };
  }

  #test() {
    const content = this.#content();
    if (!content.subject || !content.text) return reportFailure(t("mailings.test_needs"));
    return act(
      async () => {
        const sent = await post("/mail/mailings/test", { body: { ...content, files: this.extras.files } });
        return { done: t(sent.local_mailbox ? "mailings.test_local" : "mailings.test_done") };
      },
      (error) => this.extras.explain(error),
    );
  }

  async #send() {
    const { id, selection } = this.draft;
    const audience = await this.#count();
    const count = audience.recipients;
    const letters = describeLetters(audience, selection);
    if (!count && !letters) throw new Invalid({ member_list: t("mailings.nobody") });
    const toProspects = selection.member_list === "prospects";
    const isConfirmed = await confirm({
      title: t(toProspects ? "mailings.send_ask_prospects" : "mailings.send_ask", { count }),
      consequence: `${t(toProspects ? "mailings.send_about_prospects" : "mailings.send_about", { subject: this.#content().subject, unit: this.unit.name })} ${letters} ${this.extras.summary()}`,
      action: t("mailings.send_to", { count }),
      isDestructive: false,
    });
    if (!isConfirmed) throw new Declined();
    this.#change({});
    try {
      await this.extras.send((extras) =>
        post("/mail/mailings", { body: { id, ...selection, ...extras, ...this.#content() } }),
      );
    } catch (error) {
      if (!hasCode(error, "id_in_use")) throw error;
      this.#change({ id: newId() });
      throw new Invalid({ id: t("mailings.already_sent") });
    }
    sessionStorage.removeItem(this.key);
    await leaveFor(addressOf(`/mailings/${id}`), this.extras.done(t("mailings.send_done")));
  }
}

/** @param {Context} context */
async function chooseUnit({ session }) {
  const chosen = await pickUnit(t("frame.switch_unit"), session.unit);
  if (chosen) location.assign(addressWith({ unit: chosen.code }));
}

/** @type {Screen} */
export default function compose(context) {
  const { form, audience } = new Composer(context);
  const back = { label: t("mailings.title"), address: addressOf("/mailings") };
  const local = html`<p class="ds-alert" data-color="info">${t("mailings.local")}</p>`;
  const more = [button(t("mailings.other_unit"), () => chooseUnit(context))];
  let isLocal = false;
  return () => {
    isLocal = audience.value?.local_mailbox ?? isLocal;
    return page({ title: t("mailings.new"), back, more }, html`${isLocal ? local : nothing}${card({}, form.view())}`);
  };
}
