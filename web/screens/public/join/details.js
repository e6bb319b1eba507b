/** The first step of joining: who the person is, and where they live. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Resource } from "../../../parts/loading.js" */
import { post } from "../../../api/client.js";
import { newId } from "../../../api/requests.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html } from "../../../parts/html.js";
import { button, card } from "../../../parts/layout.js";
import { language } from "../../../texts/language.js";
import { addresses, programme } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { askForContact, explainLimit, idInLink, receipts } from "../meet/interest.js";

export class Details {
  /** What was sent, for somebody who comes back to correct it. @type {Membership["JoiningRequest"] | undefined} */
  sent;
  /** A form that got no response is sent with the same key again. @type {{key: string, content: string} | null} */
  #unanswered = null;

  /**
   * @param {Resource<Access["Branch"][]>} branches
   * @param {string | undefined} unit
   * @param {(key: string, unit: string) => void} onSent
   */
  constructor(branches, unit, onSent) {
    this.branches = branches;
    this.unit = unit;
    this.onSent = onSent;
    this.form = new Form({
      submit: t("join.send_code"),
      fields: (fields) => this.#fields(fields),
      save: (values) => this.#send(values),
    });
  }

  view() {
    return html`${card({}, this.form.view())}
      ${button(t("join.no_email"), () => this.#askForCall(), { variant: "tertiary" })}`;
  }

  /** @param {Fields} fields */
  #fields(fields) {
    const { sent } = this;
    const choices = (this.branches.value ?? []).map(({ code, name }) => ({ value: code, label: name }));
    const onChange = (/** @type {string} */ unit) => {
      this.unit = unit;
    };
    return html`
      ${fields.input("name", t("join.name"), { value: sent?.name, maxLength: 100, autocomplete: "name", invalid: t("meet.name_invalid") })}
      ${fields.input("email", t("meet.email"), { value: sent?.email, type: "email", autocomplete: "email", invalid: t("form.email") })}
      ${fields.input("phone", t("meet.phone"), { value: sent?.phone, type: "tel", autocomplete: "tel", isOptional: true, invalid: t("meet.phone_invalid", { example: programme.phones.example }) })}
      ${fields.select("unit", t("join.municipality"), [{ value: "", label: "" }, ...choices], { value: this.unit, onChange })}
      <p class="soft">${t("join.protected")}</p>
      ${fields.checkbox("consent", t("join.consent"), { value: sent?.consent, hint: t("join.consent_hint") })}`;
  }

  /** @param {Values} values */
  async #send(values) {
    if (!values.isTicked("consent")) throw new Invalid({ consent: t("join.no_consent") });
    /** @type {Omit<Membership["JoiningRequest"], "key">} */
    const request = {
      unit: values.text("unit"),
      name: values.text("name"),
      email: values.text("email"),
      phone: values.optional("phone"),
      consent: true,
      language,
      source: idInLink("c") ? "conversation" : "digital",
      interest_key: receipts()[0]?.key ?? null,
    };
    const content = JSON.stringify(request);
    if (this.#unanswered?.content !== content) this.#unanswered = { key: newId(), content };
    const body = { ...request, key: this.#unanswered.key };
    await post("/membership/joining", { body, token: null }).catch(explainLimit);
    this.#unanswered = null;
    this.sent = body;
    this.onSent(body.key, body.unit);
  }

  async #askForCall() {
    const branch = this.branches.value?.find(({ code }) => code === this.unit);
    if (!branch) location.assign(addresses.meet);
    else if (await askForContact(branch, "join")) location.assign(`${addresses.meet}/${branch.code}`);
  }
}
