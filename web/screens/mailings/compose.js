/**
 * The screen for a new mailing. The officer selects the recipients, writes, can mail a test to themselves, and sends.
 *
 * The selection is usually a named list, such as all new members. An officer can also check or filter members in
 * `/members`, or write to an activity's participants. Those screens store their custom selection in the draft, and open
 * this screen. Beside the selection, the screen shows its audience: how many will get the mail, and how many cannot.
 *
 * People can miss the mail at two points, and the screen lists both:
 *
 * - `leftOut` counts an activity's participants who never got into the selection, such as guests and those on the waiting list.
 * - `NO_MAIL_REASONS` are about people who are in the selection, but whom the server will not mail.
 */

/** @import { Context, Screen } from "../../types.js" */
/** @import { Fields, Values } from "../../ui/fields.js" */
/** @import { LeftOut, Selection } from "../../features/mail/selection.js" */
import { lookUp, post } from "../../api/client.js";
import { limits } from "../../api/limits/mail.js";
import { hasErrorCode } from "../../api/requests.js";
import { tabStorage } from "../../api/storage.js";
import { describeSending, MessageFields } from "../../features/mail/message_fields.js";
import {
  choiceOf,
  describeAudience,
  describeLetters,
  describeSelection,
  draftKey,
  fetchVocabulary,
  recipientChoices,
  roleField,
  selectionOf,
} from "../../features/mail/selection.js";
import { formatNumber } from "../../texts/formats.js";
import { confirm } from "../../ui/dialog.js";
import { CancelledError, ValidationError } from "../../ui/errors.js";
import { Form } from "../../ui/form.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { pickUnit } from "../../ui/pickers.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { showErrorToast } from "../../ui/toast.js";
import { buildUrl, currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

await loadStyles(new URL("mailings.css", import.meta.url));

/**
 * @typedef {object} Draft
 * @property {string | undefined} [id] The id under which the draft may have been sent.
 * @property {Selection} selection
 * @property {Selection} [customSelection] Stays among the choices while the officer tries a named list.
 * @property {LeftOut[]} leftOut Belongs to the custom selection.
 * @property {string} subject
 * @property {string} text
 * @property {string} [time]
 * @property {string[]} [fileNames]
 */

/** The value that stands for the custom selection among the named lists. */
const CUSTOM = "custom";
/** The reasons for which a selected person gets no mail. */
const NO_MAIL_REASONS = /** @type {const} */ (["no_address", "bounced_before", "unsubscribed"]);

/**
 * Whether the selection was made on another screen. This screen's menu can neither pick single members nor filter.
 * @param {Selection} selection
 */
const isCustom = ({ member_ids, interest, competence }) => Boolean(member_ids || interest || competence);

/** @type {(audience: Mail["AudienceResponse"], selection: Selection) => unknown} */
const renderSummary = (audience, selection) => html`
  ${describeAudience(audience, selection)}
  ${NO_MAIL_REASONS.filter((reason) => audience[reason]).map(
    (reason) => html`<p class="soft">${t(`mailings.reason.${reason}`)}: ${formatNumber(audience[reason])}</p>`,
  )}`;

/** @param {LeftOut[]} leftOut */
function renderLeftOut(leftOut) {
  const total = leftOut.reduce((sum, { count }) => sum + count, 0);
  if (!total) return nothing;
  const lines = leftOut.map(
    ({ reason, count }) => html`<li>${t(`mailings.left_out.${reason}`)}: ${formatNumber(count)}</li>`,
  );
  return html`<div class="left-out"><p><b>${t("mailings.left_out", { count: total })}</b></p><ul class="soft">${lines}</ul></div>`;
}

/**
 * The form and its draft, which is kept in `tabStorage` so that it survives a reload. A reload makes the page forget
 * a request that has got no answer. So the draft keeps that request's id, and the server does not send the mailing twice.
 */
class Composer {
  /** @param {Context} context */
  constructor({ session, unit }) {
    this.unit = unit;
    this.storageKey = draftKey(session);
    const stored = JSON.parse(tabStorage.getItem(this.storageKey) ?? "{}");
    /**
     * The draft as it was when the page was loaded.
     * @type {Draft}
     */
    this.draft = { selection: {}, leftOut: [], subject: "", text: "", ...stored };
    const { selection } = this.draft;
    if (isCustom(selection)) this.draft.customSelection = selection;
    const { interest, competence } = this.draft.customSelection ?? {};
    /** The names of interests and competences, with which the custom selection is described. */
    this.vocabulary = createResource(async () => (interest || competence ? fetchVocabulary() : []));
    const { text, time, fileNames } = this.draft;
    this.message = new MessageFields(unit.code, { text, time, fileNames, onChange: () => this.#storeDraft() });
    /** @type {Form} */
    this.form = new Form({
      fields: (fields) => this.#renderFields(fields),
      limits: limits.MailingRequest,
      submitLabel: t("mailings.send"),
      save: (values) => this.#send(values),
      secondary: button(t("mailings.test"), () => this.#test(this.form.values)),
    });
    this.audience = createResource(() => this.#fetchAudience(this.form.values));
  }

  /** @param {Values} values */
  #fetchAudience(values) {
    return lookUp("/mail/audience", { body: { unit: this.unit.code, ...this.#selectionIn(values) } });
  }

  /** @type {(values: Values) => Selection} */
  #selectionIn(values) {
    const choice = values.text("member_list");
    const role = /** @type {Selection["role"]} */ (values.get("role") ?? this.draft.selection.role);
    if (choice === CUSTOM) return this.draft.customSelection ?? {};
    if (choice === "holders" && role) return { role };
    // Until the form has been rendered, there is no choice.
    return selectionOf(choice) ?? this.draft.selection;
  }

  #storeDraft() {
    const { values } = this.form;
    const typed = { subject: values.get("subject"), text: values.get("text"), time: values.get("send_at") };
    const draft = {
      ...this.draft,
      ...typed,
      fileNames: this.message.fileNames(values),
      selection: this.#selectionIn(values),
    };
    tabStorage.setItem(this.storageKey, JSON.stringify(draft));
  }

  #onSelect() {
    // Show "Loading" instead of the previous selection's numbers.
    this.audience.value = undefined;
    rerender();
    this.#storeDraft();
    this.audience.refetch();
  }

  /** @param {Fields} fields */
  #renderFields(fields) {
    const { selection: first, customSelection: custom, subject } = this.draft;
    const customChoices = custom ? [{ value: CUSTOM, label: describeSelection(custom, this.vocabulary.value) }] : [];
    const lists = [...customChoices, ...recipientChoices()];
    const listField = fields.select("member_list", t("mailings.to", { unit: this.unit.name }), lists, {
      value: isCustom(first) ? CUSTOM : choiceOf(first),
      // The API's errors about `member_ids` belong at this field too.
      apiNames: ["member_ids"],
      errorMessage: t("invite.not_members"),
      onChange: () => this.#onSelect(),
    });
    const choice = fields.values.text("member_list");
    const selection = this.#selectionIn(fields.values);
    return html`
      <div class="columns recipients">
        <div class="stack">${listField}${roleField(fields, selection, () => this.#onSelect())}</div>
        <div class="audience" aria-live="polite">${renderResource(this.audience, (audience) => renderSummary(audience, selection))}
          ${choice === CUSTOM ? renderLeftOut(this.draft.leftOut) : nothing}
          ${choice === "all" ? html`<p class="soft">${t("mailings.on_own_pages")}</p>` : nothing}</div>
      </div>
      ${fields.input("subject", t("mailings.subject"), {
        value: subject,
        errorMessage: t("mailings.subject_invalid"),
        onChange: () => this.#storeDraft(),
      })}
      ${this.message.render(fields, t("mailings.text"), { rows: 9, hint: t("mailings.text_hint") })}`;
  }

  /** @param {Values} values */
  #content(values) {
    return { unit: this.unit.code, subject: values.text("subject"), text: values.text("text") };
  }

  /** @param {Values} values */
  #test(values) {
    const content = this.#content(values);
    if (!content.subject || !content.text) return showErrorToast(t("mailings.test_needs"));
    return runMutation(async () => {
      // A test stores nothing. As a write, it would be repeated if it failed, and hold up the real mailing.
      const sent = await this.message.send(values, ({ files }) =>
        lookUp("/mail/mailings/test", { body: { ...content, files } }),
      );
      return { successMessage: t(sent.local_mailbox ? "mailings.test_local" : "mailings.test_done") };
    });
  }

  /**
   * Counts the recipients afresh, and asks the officer. Throws ValidationError if there are none.
   * @param {Values} values
   */
  async #confirmSending(values) {
    const selection = this.#selectionIn(values);
    const audience = await this.#fetchAudience(values);
    const count = audience.recipients;
    // Members without a working e-mail address can get a printed letter instead.
    const letters = describeLetters(audience, selection);
    if (!count && !letters) throw new ValidationError({ member_list: t("mailings.nobody") });
    if (!count) {
      return confirm({
        title: t("mailings.letters_only_ask"),
        message: `${letters} ${this.message.summary(values)}`,
        confirmLabel: t("mailings.letters_only_confirm"),
        isDestructive: false,
      });
    }
    const toProspects = selection.member_list === "prospects";
    const params = { subject: values.text("subject"), unit: this.unit.name };
    const explanation = t(toProspects ? "mailings.send_about_prospects" : "mailings.send_about", params);
    return confirm({
      title: t(toProspects ? "mailings.send_ask_prospects" : "mailings.send_ask", { count }),
      message: `${explanation} ${letters} ${this.message.summary(values)}`,
      confirmLabel: t("mailings.send_to", { count }),
      isDestructive: false,
    });
  }

  /** @param {string | undefined} id */
  #storeSentId(id) {
    this.draft.id = id;
    this.#storeDraft();
  }

  /** @param {Values} values */
  async #send(values) {
    this.message.checkFiles();
    const isConfirmed = await this.#confirmSending(values);
    if (!isConfirmed) throw new CancelledError();
    const id = this.draft.id ?? values.id;
    this.#storeSentId(id);
    const mailing = { id, ...this.#selectionIn(values), ...this.#content(values) };
    let sent;
    try {
      sent = await this.message.send(values, (message) => post("/mail/mailings", { body: { ...message, ...mailing } }));
    } catch (error) {
      if (!hasErrorCode(error, "id_in_use")) throw error;
      // It went out with other content before the reload. Say so, and let a further attempt be a new mailing.
      this.#storeSentId(undefined);
      throw new ValidationError({ id: t("mailings.already_sent") });
    }
    tabStorage.removeItem(this.storageKey);
    const successMessage = describeSending(sent.send_at, t("mailings.send_done"));
    return { successMessage, goTo: buildUrl(`/mailings/${id}`) };
  }
}

/** @param {Context} context */
async function chooseUnit({ session }) {
  const chosen = await pickUnit(t("shell.switch_unit"), session.unit);
  if (chosen) location.assign(currentUrlWith({ unit: chosen.code }));
}

/** @type {Screen} */
export default function compose(context) {
  const { form, audience } = new Composer(context);
  const back = { label: t("mailings.title"), href: buildUrl("/mailings") };
  const localMailboxAlert = html`<p class="ds-alert" data-color="info">${t("mailings.local")}</p>`;
  const menuItems = [button(t("mailings.other_unit"), () => chooseUnit(context))];
  // Whether this installation keeps its mail in a local mailbox. It is remembered while the audience is being reloaded.
  let isLocal = false;
  return () => {
    isLocal = audience.value?.local_mailbox ?? isLocal;
    return page(
      { title: t("mailings.new"), back, menuItems },
      html`${isLocal ? localMailboxAlert : nothing}${card({}, form.render())}`,
    );
  };
}
