/** A mailing on paper, for the members without a working e-mail address. Each sheet fits a window envelope. */

/** @import { Content, Screen } from "../../types.js" */
/** @import { Mailing } from "./results.js" */
import { get } from "../../api/client.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { formattedText } from "../../features/mail/formatted_text.js";
import { addressLines } from "../../features/members/postal_address.js";
import { formatDate } from "../../texts/formats.js";
import { programme, publicPaths } from "../../texts/programme.js";
import { storedText } from "../../texts/stored/index.js";
import { Fields } from "../../ui/fields.js";
import { html, nothing } from "../../ui/html.js";
import { button, card, page } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { organisation } from "../../ui/organisation.js";
import { loadStyles, rerender } from "../../ui/render.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { mailingTitle, withUnitName } from "./results.js";
import { t } from "./texts/index.js";

await Promise.all(["../../ui/sheets.css", "letters.css"].map((file) => loadStyles(new URL(file, import.meta.url))));

/** The side on which the envelope has its window. */
const SIDES = [
  { value: "right", label: t("letters.window.right") },
  { value: "left", label: t("letters.window.left") },
];

/** @typedef {Membership["Letter"]} Letter */
/**
 * All that is printed. `text` is the officer's own, and `contact` is the unit's e-mail address. Only an invitation has
 * `details`, its time and place. It `is_formal` if it is the notice of a decision meeting.
 * @typedef {Membership["LettersResponse"] & {text: Node | null, contact: string | null}} Printout
 */

/** The country in an address is in the programme's first language, because the sender's postal service reads it. */
const [POSTAL_LANGUAGE] = programme.languages;

/**
 * @param {Mailing} mailing
 * @param {Printout} printout
 * @param {Letter} letter
 */
function renderSheet(mailing, printout, letter) {
  const { names } = letter;
  // Members at the same postal address share a letter. This replaces it with one letter for each.
  const split = () => {
    printout.letters = printout.letters.flatMap((otherLetter) =>
      otherLetter === letter ? names.map((name) => ({ ...letter, names: [name] })) : [otherLetter],
    );
    rerender();
  };
  const day = formatDate(Date.now(), { dateStyle: "long" }, programme.locales[programme.languages[0]]);
  const sender = html`${organisation.name ?? t("shell.party")}<br>${mailing.unit_name}`;
  const files = mailing.files.map((file) => file.name).join(", ");
  return html`<article class="sheet">
    <header>
      <p class="sender"><b>${sender}</b><br>${printout.contact ? html`${printout.contact}<br>` : nothing}${day}</p>
      <address>${[...names, ...addressLines(letter, POSTAL_LANGUAGE)].map((line) => html`<div>${line}</div>`)}</address>
    </header>
    ${names.length > 1 ? html`<div class="buttons">${button(t("letters.split"), split, { ariaContext: names.join(", ") })}</div>` : nothing}
    <h2>${printout.is_formal ? `${storedText("letter.notice")}: ` : nothing}${mailingTitle(mailing)}</h2>
    ${printout.details && !printout.text ? html`<p>${storedText(printout.is_formal ? "letter.summons" : "letter.invitation")}</p>` : nothing}
    ${printout.text?.cloneNode(true) ?? nothing}
    ${printout.details ? html`<p class="details">${printout.details}</p><p>${storedText("letter.welcome")}<br>${sender}</p>` : nothing}
    ${files ? html`<p>${storedText("letter.enclosed")}: ${files}</p>` : nothing}
    <p><small>${storedText("letter.privacy")}: ${location.host}${publicPaths.privacy}</small></p>
  </article>`;
}

/**
 * @param {Mailing} mailing
 * @param {Printout} printout
 * @param {Content} sideField
 */
function renderSummary(mailing, { letters, without_address: withoutPostalAddress }, sideField) {
  // If 10 recipients had no e-mail address, of whom 7 get a letter and 2 have no postal address, 1 is gone from the unit.
  const withoutEmailCount = mailing.without_address;
  const addresseeCount = letters.flatMap((letter) => letter.names).length;
  const gone = withoutEmailCount - addresseeCount - withoutPostalAddress.length;
  const files = mailing.files.map((file) => file.name).join(", ");
  const missing = html`<div class="ds-alert" data-color="warning">
    <p>${t("letters.no_address")}</p><ul>${withoutPostalAddress.map((name) => html`<li>${name}</li>`)}</ul></div>`;
  return card(
    { title: t("letters.count", { count: letters.length }) },
    html`<div class="stack">
      ${letters.length ? html`<p>${t("letters.how")}</p>${sideField}` : nothing}
      ${files ? html`<p>${t("letters.enclose", { files })}</p>` : nothing}
      ${gone > 0 ? html`<p>${t(mailing.kind === "fee_reminder" ? "fee_reminder.gone" : "letters.gone", { count: gone })}</p>` : nothing}
      ${withoutPostalAddress.length ? missing : nothing}
    </div>`,
  );
}

/** @type {Screen} */
export default function lettersPage({ path }) {
  const message_id = path.id?.toLowerCase() ?? "";
  const mailing = createResource(() => get("/mail/messages/{message_id}", { path: { message_id } }).then(withUnitName));
  /**
   * Undefined until the user has exported the letters.
   * @type {Printout | undefined}
   */
  let printout;
  let side = "right";
  const fields = new Fields();
  const sideField = () =>
    fields.choices("side", t("letters.window"), SIDES, {
      value: side,
      onChange(value) {
        side = value;
        rerender();
      },
    });

  /**
   * Each export is reported to a chair, so only the button starts one, and never a reload.
   * @param {Mailing} message
   */
  const exportLetters = ({ text, unit }) =>
    runMutation(
      async () => {
        const formatted = text ? await formattedText(text) : null;
        const { email: contact } = await fetchContactAddress(unit);
        const purpose = storedText("purpose.letters");
        printout = {
          ...(await get("/membership/letters/{message_id}", { path: { message_id }, purpose })),
          text: formatted,
          contact,
        };
      },
      ({ code }) => (code === "not_found" ? t("invite.over") : undefined),
    );

  /** @type {(message: Mailing) => Content} */
  const renderContent = (message) => {
    const loaded = printout;
    if (loaded)
      return html`${renderSummary(message, loaded, sideField())}
        <div class="sheets window-${side}">${loaded.letters.map((letter) => renderSheet(message, loaded, letter))}</div>`;
    return card(
      {},
      html`<div class="stack">
        <p>${t("letters.about", { count: message.without_address })}</p><p>${t("letters.is_export")}</p>
        <div class="buttons">${button(t("letters.make"), () => exportLetters(message), { variant: "primary" })}</div>
      </div>`,
    );
  };
  return () => {
    const label = mailing.value ? mailingTitle(mailing.value) : t("mailings.title");
    const back = { label, href: buildUrl(`/mailings/${message_id}`) };
    const actions = printout?.letters.length ? button(t("letters.print"), () => print(), { variant: "primary" }) : null;
    return page({ title: t("letters.title"), back, actions }, renderResource(mailing, renderContent));
  };
}
