/** The first step of joining: who the person is, and where they live. */

/** @import { Fields, Values } from "../../../parts/fields.js" */
/** @import { Resource } from "../../../parts/loading.js" */
import { get, post } from "../../../api/client.js";
import { hasCode, newId } from "../../../api/requests.js";
import { openDialog } from "../../../parts/dialog.js";
import { Invalid } from "../../../parts/errors.js";
import { Form } from "../../../parts/form.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, mailLink } from "../../../parts/layout.js";
import { PASTED_ADDRESS } from "../../../parts/mailed_code.js";
import { shownNotice } from "../../../parts/privacy_notice.js";
import { via } from "../../../parts/via.js";
import { today } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { addresses, programme } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { askForContact, explainLimit, idInLink, receipts, visitor } from "../meet/interest.js";

const GENDERS = /** @type {const} */ (["woman", "man", "other"]);

/** Says who can help instead. The explanation is shown also if the contact address cannot be read. @param {string} code */
async function explainMinimumAge(code) {
  const contact = await get("/membership/units/{code}/contact-address", { path: { code }, token: null }).catch(
    () => null,
  );
  const way = contact?.email
    ? html`${t("join.too_young_write")} ${mailLink(contact.email)}`
    : html`<a href=${`${addresses.meet}/${code}`}>${t("join.too_young_meet")}</a>`;
  await openDialog(
    t("join.too_young_title"),
    (close) => html`<p>${t("join.too_young", { age: programme.minimum_age })}</p>
      <p class="anywhere">${way}</p>
      <div class="buttons">${button(t("join.back_to_form"), () => close())}</div>`,
  );
}

export class Details {
  /** What was sent, for somebody who comes back to correct it. @type {Membership["JoiningRequest"] | undefined} */
  sent;
  /** A form that got no response is sent with the same token again. @type {{token: string, content: string} | null} */
  #unanswered = null;
  #privacy = shownNotice();

  /**
   * @param {Resource<Access["Branch"][]>} branches
   * @param {Resource<Membership["JoiningFee"]>} fee
   * @param {string | undefined} unit
   * @param {(form: Membership["JoiningRequest"], isOverLimit: boolean, requestId: string) => void} onSent
   */
  constructor(branches, fee, unit, onSent) {
    this.branches = branches;
    this.fee = fee;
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
    const known = sent ?? visitor();
    const fee = this.fee.value?.fee_text;
    const choices = (this.branches.value ?? []).map(({ code, name }) => ({ value: code, label: name }));
    const onChange = (/** @type {string} */ unit) => {
      this.unit = unit;
    };
    return html`
      ${fields.input("name", t("join.name"), { value: known.name, maxLength: 100, autocomplete: "name", invalid: t("meet.name_invalid") })}
      ${fields.input("email", t("meet.email"), { value: known.email, ...PASTED_ADDRESS, invalid: t("form.email") })}
      ${fields.input("phone", t("meet.phone"), { value: known.phone, type: "tel", autocomplete: "tel", isOptional: true, invalid: t("meet.phone_invalid", { example: programme.phones.example }) })}
      ${fields.input("birth_date", t("join.birth_date"), { value: sent?.birth_date, type: "date", min: "1900-01-01", max: today(), autocomplete: "bday" })}
      ${fields.select("unit", t("join.municipality"), [{ value: "", label: "" }, ...choices], { value: this.unit, onChange })}
      ${this.#optionalFields(fields)}
      <p class="soft">${t("join.protected")}
        <a href=${this.unit ? `${addresses.meet}/${this.unit}` : addresses.meet}>${t("join.find_address")}</a></p>
      ${fee ? html`<p class="ds-alert" data-color="info"><b>${t("join.fee")}</b> ${fee}</p>` : nothing}
      ${fields.checkbox("consent", t("join.consent"), { value: sent?.consent, hint: t("join.consent_hint") })}
      ${this.#privacy.link()}`;
  }

  /** @param {Fields} fields */
  #optionalFields(fields) {
    const { sent } = this;
    const optional = { isOptional: true, maxLength: 100 };
    const genders = [
      { value: "", label: "" },
      ...GENDERS.map((value) => ({ value, label: t(`join.gender.${value}`) })),
    ];
    const union = () => html`
      ${fields.input("union", t("join.union"), { ...optional, value: sent?.union })}
      ${fields.checkbox("union_consent", t("join.union_consent"), { value: sent?.union_consent, hint: t("join.union_hint") })}`;
    return html`
      ${fields.input("street", t("join.street"), { ...optional, value: sent?.street, autocomplete: "street-address" })}
      <div class="pair">
        ${fields.input("postal_code", t("join.postal_code"), { ...optional, maxLength: 12, value: sent?.postal_code, autocomplete: "postal-code" })}
        ${fields.input("city", t("join.city"), { ...optional, value: sent?.city, autocomplete: "address-level2" })}
      </div>
      ${fields.select("gender", t("join.gender"), genders, { isOptional: true, value: sent?.gender })}
      ${programme.features.trade_unions ? union() : nothing}`;
  }

  /** @param {Values} values */
  async #send(values) {
    if (values.text("union") && !values.isTicked("union_consent"))
      throw new Invalid({ union_consent: t("join.no_union_consent") });
    if (!values.isTicked("consent")) throw new Invalid({ consent: t("join.no_consent") });
    /** @type {Omit<Membership["JoiningRequest"], "token">} */
    const request = {
      unit: values.text("unit"),
      name: values.text("name"),
      email: values.text("email"),
      phone: values.optional("phone"),
      birth_date: values.text("birth_date"),
      street: values.optional("street"),
      postal_code: values.optional("postal_code"),
      city: values.optional("city"),
      gender: GENDERS.find((each) => each === values.text("gender")) ?? null,
      union: values.optional("union"),
      union_consent: values.isTicked("union_consent"),
      consent: true,
      notice_version: this.#privacy.version(),
      language,
      source: idInLink("c") ? "conversation" : "digital",
      interest_token: receipts()[0]?.token ?? null,
      via: via(),
    };
    const content = JSON.stringify(request);
    if (this.#unanswered?.content !== content) this.#unanswered = { token: newId(), content };
    const body = { ...request, token: this.#unanswered.token };
    const requestId = newId();
    const answer = await post("/membership/joining", { body, token: null, requestId }).catch((error) =>
      hasCode(error, "too_young") ? null : explainLimit(error),
    );
    if (!answer) return explainMinimumAge(body.unit);
    this.#unanswered = null;
    this.sent = body;
    this.onSent(body, answer.is_over_limit, requestId);
  }

  async #askForCall() {
    const branch = this.branches.value?.find(({ code }) => code === this.unit);
    if (!branch) location.assign(addresses.meet);
    else if (await askForContact(branch, "join")) location.assign(`${addresses.meet}/${branch.code}`);
  }
}
