/**
 * The screen on which an officer prints a mailing as letters, for the members who have no working e-mail address. Each
 * letter is one sheet, which fits a window envelope. Members at the same postal address share a letter.
 *
 * The letters show postal addresses, so fetching them counts as an export: it is logged, and reported to the unit's chair.
 * The screen therefore starts with an explanation and a button, and never fetches them by itself.
 *
 * The letters are in the organisation's first language, whatever language the officer uses. So their phrases come from
 * `storedText`, which is always in that language, and not from `t`.
 */

/** @import { Content, Screen } from "../../types.js" */
/** @import { ApiError } from "../../api/requests.js" */
/** @import { Mailing } from "./results.js" */
import { get } from "../../api/client.js";
import { fetchContactAddress } from "../../features/mail/contact_address.js";
import { printedText } from "../../features/mail/formatted_text.js";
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
 * What the export gives.
 * @typedef {object} Printout
 * @property {Letter[]} letters
 * @property {string[]} namesWithoutPostalAddress The members who cannot get a letter either.
 * @property {Node | null} text The officer's own text, which is optional in an invitation.
 * @property {string} details An invitation's time and place. It is empty for any other mailing.
 * @property {boolean} isFormal Whether the invitation is the formal notice of a meeting that takes decisions.
 * @property {string | null} contactEmail The sending unit's e-mail address.
 */

const [LETTER_LANGUAGE] = programme.languages;

/**
 * @param {Mailing} mailing
 * @returns {Promise<Printout>}
 */
async function fetchPrintout(mailing) {
  const text = mailing.text ? await printedText(mailing.text) : null;
  const contact = await fetchContactAddress(mailing.unit);
  // The server logs the export with this purpose.
  const purpose = storedText("purpose.letters");
  const exported = await get("/membership/letters/{message_id}", { path: { message_id: mailing.id }, purpose });
  return {
    letters: exported.letters,
    namesWithoutPostalAddress: exported.without_address,
    text,
    details: exported.details,
    isFormal: exported.is_formal,
    contactEmail: contact.email,
  };
}

/**
 * The mailing itself has been found by now, so "not_found" means that it invites to something that is over or cancelled.
 * @param {ApiError} error
 */
const describeExportError = ({ code }) => (code === "not_found" ? t("invite.over") : undefined);

/**
 * Replaces a shared letter with one for each of its names, for members who are only neighbours.
 * @param {Printout} printout
 * @param {Letter} sharedLetter
 */
function splitLetter(printout, sharedLetter) {
  const separateLetters = sharedLetter.names.map((name) => ({ ...sharedLetter, names: [name] }));
  printout.letters = printout.letters.flatMap((letter) => (letter === sharedLetter ? separateLetters : [letter]));
  rerender();
}

/**
 * @param {Printout} printout
 * @param {Letter} letter
 */
function renderSplitButton(printout, letter) {
  if (letter.names.length < 2) return nothing;
  const split = () => splitLetter(printout, letter);
  return html`<div class="buttons">${button(t("letters.split"), split, { ariaContext: letter.names.join(", ") })}</div>`;
}

/**
 * An invitation without a text of the officer's own opens with a standard sentence.
 * @param {Printout} printout
 */
function renderStandardOpening({ details, text, isFormal }) {
  if (!details || text) return nothing;
  return html`<p>${storedText(isFormal ? "letter.summons" : "letter.invitation")}</p>`;
}

/** @param {Mailing} mailing */
const formatFileNames = (mailing) => mailing.files.map((file) => file.name).join(", ");

/**
 * @param {Mailing} mailing
 * @param {Printout} printout
 * @param {Letter} letter
 */
function renderSheet(mailing, printout, letter) {
  const { contactEmail, details } = printout;
  const day = formatDate(Date.now(), { dateStyle: "long" }, programme.locales[LETTER_LANGUAGE]);
  const sender = html`${organisation.name ?? t("shell.party")}<br>${mailing.unit_name}`;
  const envelopeLines = [...letter.names, ...addressLines(letter, LETTER_LANGUAGE)];
  const titlePrefix = printout.isFormal ? `${storedText("letter.notice")}: ` : nothing;
  // A DOM node can be in only one place, so each sheet needs a copy.
  const ownText = printout.text?.cloneNode(true) ?? nothing;
  const files = formatFileNames(mailing);
  return html`<article class="sheet">
    <header>
      <p class="sender"><b>${sender}</b><br>${contactEmail ? html`${contactEmail}<br>` : nothing}${day}</p>
      <address>${envelopeLines.map((line) => html`<div>${line}</div>`)}</address>
    </header>
    ${renderSplitButton(printout, letter)}
    <h2>${titlePrefix}${mailingTitle(mailing)}</h2>
    ${renderStandardOpening(printout)}
    ${ownText}
    ${details ? html`<p class="details">${details}</p><p>${storedText("letter.welcome")}<br>${sender}</p>` : nothing}
    ${files ? html`<p>${storedText("letter.enclosed")}: ${files}</p>` : nothing}
    <p><small>${storedText("letter.privacy")}: ${location.host}${publicPaths.privacy}</small></p>
  </article>`;
}

/**
 * How many of the mailing's recipients had no working e-mail address when it was sent.
 * @param {Mailing} mailing
 */
const countWithoutEmail = (mailing) => mailing.without_address;

/**
 * Says how many the export has left out, because they no longer belong to the unit or, for a fee reminder, have paid.
 * The server does not count them, so they are the remainder: if 10 had no e-mail address, and the export has letters for
 * 7 and names 2 without a postal address, then 1 was left out.
 * @param {Mailing} mailing
 * @param {Printout} printout
 */
function renderLeftOut(mailing, { letters, namesWithoutPostalAddress }) {
  const addresseeCount = letters.flatMap((letter) => letter.names).length;
  const count = countWithoutEmail(mailing) - addresseeCount - namesWithoutPostalAddress.length;
  if (count <= 0) return nothing;
  return html`<p>${t(mailing.kind === "fee_reminder" ? "fee_reminder.gone" : "letters.gone", { count })}</p>`;
}

/** @param {string[]} names */
function renderNoPostalAddressAlert(names) {
  if (!names.length) return nothing;
  return html`<div class="ds-alert" data-color="warning">
    <p>${t("letters.no_address")}</p><ul>${names.map((name) => html`<li>${name}</li>`)}</ul></div>`;
}

/**
 * @param {Mailing} mailing
 * @param {Printout} printout
 * @param {Content} sideField
 */
function renderSummary(mailing, printout, sideField) {
  const letterCount = printout.letters.length;
  const files = formatFileNames(mailing);
  return card(
    { title: t("letters.count", { count: letterCount }) },
    html`<div class="stack">
      ${letterCount ? html`<p>${t("letters.how")}</p>${sideField}` : nothing}
      ${files ? html`<p>${t("letters.enclose", { files })}</p>` : nothing}
      ${renderLeftOut(mailing, printout)}
      ${renderNoPostalAddressAlert(printout.namesWithoutPostalAddress)}
    </div>`,
  );
}

/** @type {Screen} */
export default function lettersPage({ path }) {
  const message_id = path.id?.toLowerCase() ?? "";
  const fetchMailing = () => get("/mail/messages/{message_id}", { path: { message_id } }).then(withUnitName);
  const mailingResource = createResource(fetchMailing);
  /**
   * Undefined until the user has exported the letters.
   * @type {Printout | undefined}
   */
  let currentPrintout;
  let side = "right";
  const fields = new Fields();
  const renderSideField = () =>
    fields.choices("side", t("letters.window"), SIDES, {
      value: side,
      onChange(value) {
        side = value;
        rerender();
      },
    });

  /** @param {Mailing} mailing */
  function renderExportCard(mailing) {
    async function exportLetters() {
      currentPrintout = await fetchPrintout(mailing);
    }
    const onClick = () => runMutation(exportLetters, describeExportError);
    return card(
      {},
      html`<div class="stack">
        <p>${t("letters.about", { count: countWithoutEmail(mailing) })}</p><p>${t("letters.is_export")}</p>
        <div class="buttons">${button(t("letters.make"), onClick, { variant: "primary" })}</div>
      </div>`,
    );
  }

  /**
   * @param {Mailing} mailing
   * @param {Printout} printout
   */
  function renderPrintout(mailing, printout) {
    const sheets = printout.letters.map((letter) => renderSheet(mailing, printout, letter));
    return html`${renderSummary(mailing, printout, renderSideField())}
        <div class="sheets window-${side}">${sheets}</div>`;
  }

  return () => {
    const backLabel = mailingResource.value ? mailingTitle(mailingResource.value) : t("mailings.title");
    const back = { label: backLabel, href: buildUrl(`/mailings/${message_id}`) };
    const hasLetters = Boolean(currentPrintout?.letters.length);
    const actions = hasLetters ? button(t("letters.print"), () => print(), { variant: "primary" }) : null;
    const content = renderResource(mailingResource, (mailing) =>
      currentPrintout ? renderPrintout(mailing, currentPrintout) : renderExportCard(mailing),
    );
    return page({ title: t("letters.title"), back, actions }, content);
  };
}
