/** A petition's public page: the demand, the form, a mailed code, thanks. */

/** @import { Content, PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { watchMail } from "../../../api/mail_status.js";
import { hasCode } from "../../../api/requests.js";
import { linkValue } from "../../../parts/address.js";
import { loadStyles, redraw } from "../../../parts/drawing.js";
import { html, keyed, nothing } from "../../../parts/html.js";
import { bar, button, card, deadEnd, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { organisation } from "../../../parts/organisation.js";
import { shareButton } from "../../../parts/share.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { codeStep, signingForm } from "./forms.js";
import { ownSignature } from "./own_signature.js";

await Promise.all(["../join/join.css", "petition.css"].map((file) => loadStyles(new URL(file, import.meta.url))));

/** @typedef {Membership["PetitionResponse"]} Petition */
/** @typedef {{token: string, email: string}} Sent */

/** Returns null if there is no such petition. @param {string} petition_id */
async function read(petition_id) {
  try {
    const petition = await get("/membership/petitions/{petition_id}", { path: { petition_id }, token: null });
    if (["district", "branch"].includes(petition.unit_kind)) organisation.place = petition.unit_name;
    return petition;
  } catch (error) {
    if (hasCode(error, "not_found")) return null;
    throw error;
  }
}

/** The bar fills towards the next round number: 50, 100, 250, 500, 1000 and so on. @param {number} count */
function nextRound(count) {
  const power = 10 ** Math.max(2, String(count).length);
  return [power / 4, power / 2].find((each) => each > count && each >= 50) ?? power;
}

/** @param {Petition} petition */
function tally({ online, paper, is_open }) {
  const count = online + paper;
  if (!count && is_open) return html`<p>${t("petition.be_first")}</p>`;
  return html`<div class="tally"><p><b>${t("petition.signed", { count })}</b></p>
    ${is_open ? bar(count / nextRound(count)) : nothing}</div>`;
}

/**
 * @param {Petition} petition
 * @param {string} title
 * @param {Content} content
 */
const step = (petition, title, content) =>
  keyed(title, html`<div class="join petition">${page({ title, tabTitle: petition.title }, content)}</div>`);

/** @param {Petition} petition */
const meetLink = ({ unit, unit_kind }) =>
  button(t("meet.to_activities"), unit_kind === "branch" ? `${addresses.meet}/${unit}` : addresses.meet);

/** @param {Petition} petition */
function ending(petition) {
  const { outcome } = petition;
  return html`<p class="ds-alert" data-color="info">${t("petition.closed")}</p>
    ${outcome ? card({ title: t("petition.outcome") }, html`<p class="prose">${outcome}</p>`) : nothing}
    ${meetLink(petition)}`;
}

/** @param {Petition} petition */
function thanks(petition) {
  const share = shareButton(t("petition.share"), { title: petition.title, url: location.origin + location.pathname });
  const content = html`<p>${t("petition.thanks_about", { title: petition.title })}</p>
    ${tally(petition)}${share}${meetLink(petition)}`;
  return step(petition, t("petition.thanks"), content);
}

/** @type {Screen<PublicContext>} */
export default function petitionPage({ path }) {
  addEventListener("hashchange", () => location.reload());
  const id = path.id?.toLowerCase() ?? "";
  const petition = load(() => read(id));
  const linkToken = linkValue("s");
  const own = linkToken === null ? null : ownSignature(linkToken);

  // A phone may drop the page while its owner reads mail. The tab's storage survives that.
  const stored = `petition ${id}`;
  /** @returns {Sent | null} */
  const readSent = () => JSON.parse(sessionStorage.getItem(stored) ?? "null");
  let hasSigned = false;
  /** @param {Sent | null} sent */
  function goTo(sent, isSigned = false) {
    hasSigned = isSigned;
    sessionStorage.setItem(stored, JSON.stringify(sent));
    if (sent) watchMail(redraw);
    redraw();
    const heading = document.querySelector("h1");
    heading?.setAttribute("tabindex", "-1");
    heading?.focus();
    scrollTo(0, 0);
  }
  if (readSent()) watchMail(redraw);
  const form = signingForm(() => /** @type {Petition} */ (petition.value), goTo);
  const code = codeStep(
    () => /** @type {Sent} */ (readSent()),
    (isSigned) => goTo(null, isSigned),
  );

  /** @param {Petition} shown */
  function view(shown) {
    if (own) return step(shown, t("petition.own"), own(shown));
    if (hasSigned) return thanks(shown);
    if (shown.is_open && readSent()) return step(shown, t("join.code_title"), code());
    const content = html`<p class="prose">${shown.text}</p>${tally(shown)}${shown.is_open ? form() : ending(shown)}`;
    return step(shown, shown.title, content);
  }
  return () => {
    if (petition.value === null)
      return deadEnd(
        t("petition.missing"),
        t("petition.missing_about"),
        button(t("meet.to_activities"), addresses.meet),
      );
    const content = part(petition, (loaded) => loaded && view(loaded));
    return petition.value ? content : page({ title: t("petition.title") }, content);
  };
}
