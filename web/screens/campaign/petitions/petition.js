/**
 * `/petitions/{id}`: where officers follow a petition, which is a public demand that anybody can sign.
 *
 * People sign `online` on the petition's public page, or on `paper`, for which an officer types in the total. The
 * signers' details are deleted after the day `names_until`. Officers can publish `updates` along the way and, once the
 * petition is closed, its `outcome`, which tells what came of it.
 *
 * Closing only stops new signatures. A takedown replaces published text with the word "Removed", for good.
 */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { post, put, remove } from "../../../api/client.js";
import { renderPictureCard } from "../../../features/pictures.js";
import { isRemoved, renderTakedownButton } from "../../../features/takedown.js";
import { formatDay, today } from "../../../texts/formats.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, descriptionList, page } from "../../../ui/layout.js";
import { spellOutLinks, withLinks } from "../../../ui/links.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { copyableLink } from "../../../ui/share.js";
import { buildUrl } from "../../../ui/url.js";
import { renderNumbers } from "../figures.js";
import { t } from "../texts/index.js";
import "../sections.js"; // Loads doors.css, which styles the numbers.
import {
  closePetition,
  fetchPetition,
  openChangeForm,
  openOutcomeForm,
  openPaperCountForm,
  publicUrl,
  renderPetitionStatusTag,
} from "./forms.js";
import { renderUpdatesCard } from "./updates.js";

const MAX_EXCERPT_LENGTH = 80;

/** @param {Petition} petition */
function renderSignaturesCard(petition) {
  const { id, online, paper, names_until } = petition;
  const counts = renderNumbers([
    [t("petitions.total"), online + paper],
    [t("petitions.online"), online],
    [t("petitions.paper"), paper],
  ]);
  const hasNames = today() <= names_until;
  const namesNote = hasNames ? t("petitions.kept_until", { day: formatDay(names_until) }) : t("petitions.deleted");
  return card(
    { title: t("petitions.signatures") },
    html`${counts}
      <div class="buttons">
        ${button(t("petitions.count_paper"), () => openPaperCountForm(petition))}
        ${hasNames ? button(t("petitions.list"), buildUrl(`/petitions/${id}/list`)) : nothing}
      </div>
      <p class="soft">${namesNote}</p>`,
  );
}

/** @param {Petition} petition */
function renderPublicPageCard(petition) {
  const url = publicUrl(petition);
  const details = descriptionList([
    [t("doors.status"), renderPetitionStatusTag(petition)],
    [t("petitions.last_day"), formatDay(petition.last_day)],
    [t("petitions.recipient"), petition.recipient],
  ]);
  return card(
    { title: t("petitions.public_page"), actions: html`<a href=${url}>${t("action.open")}</a>` },
    html`${copyableLink(url)}<p class="prose">${withLinks(petition.text)}</p>${details}`,
  );
}

/** @param {Petition} petition */
function renderPetitionPicture({ id, picture, is_open }) {
  const path = { petition_id: id };
  return renderPictureCard({
    picture,
    // Without a picture, the card shows a pattern that is generated from the seed, with the icon in it.
    seed: id,
    icon: "pen-line",
    canUpload: is_open,
    store: (body) => put("/membership/petitions/{petition_id}/picture", { path, body }),
    remove: () => remove("/membership/petitions/{petition_id}/picture", { path }),
  });
}

/** @param {Petition} petition */
function renderOutcomeCard({ outcome }) {
  if (!outcome) return nothing;
  return card({ title: t("petitions.outcome") }, html`<p class="prose">${withLinks(outcome)}</p>`);
}

/** @param {Petition} petition */
function renderContent(petition) {
  // Only a takedown of the whole petition replaces its title, and it also deletes the updates.
  const isTakenDown = isRemoved(petition.title);
  return html`<div class="split">
      <div class="stack">${renderSignaturesCard(petition)}${isTakenDown ? nothing : renderUpdatesCard(petition)}</div>
      <div class="stack">${renderPublicPageCard(petition)}${renderPetitionPicture(petition)}</div></div>
    ${renderOutcomeCard(petition)}`;
}

/**
 * Renders the button that takes down one update, the outcome, or the whole petition.
 *
 * @param {Petition} petition
 */
function renderPetitionTakedownButton({ id, updates, outcome }) {
  /**
   * The texts that can be taken down one by one: the key by which the API names each, and its label in the dialog.
   *
   * @type {[string, string][]}
   */
  const parts = [];
  for (const update of updates) {
    const plainText = spellOutLinks(update.text); // A link becomes "the report (https://example.org)".
    parts.push([update.id, `${formatDay(update.written_on)}: ${plainText.slice(0, MAX_EXCERPT_LENGTH)}`]);
  }
  if (outcome) parts.push(["outcome", t("petitions.outcome")]);
  return renderTakedownButton(t("takedown.petition"), parts, (body) =>
    post("/membership/petitions/{petition_id}/take-down", { path: { petition_id: id }, body }),
  );
}

/**
 * Returns the buttons of the page's heading: the main one (`actions`), and those in its menu.
 *
 * @param {Petition} petition
 */
function buildHeadingButtons(petition) {
  const { id, is_open, outcome } = petition;
  const takedownButton = renderPetitionTakedownButton(petition);
  if (!is_open) {
    const outcomeButton = button(t("petitions.tell"), () => openOutcomeForm(petition), { variant: "primary" });
    return { actions: !outcome && outcomeButton, menuItems: [takedownButton] };
  }
  const posterUrl = buildUrl(`/petitions/${id}/poster`);
  return {
    actions: button(t("petitions.poster"), posterUrl, { icon: "qr-code", variant: "primary" }),
    menuItems: [
      button(t("petitions.change"), () => openChangeForm(petition)),
      button(t("petitions.close"), () => closePetition(petition), { isDestructive: true }),
      takedownButton,
    ],
  };
}

/** @type {Screen} */
export default function petitionScreen({ path }) {
  const resource = createResource(() => fetchPetition(path.id));
  return () => {
    const petition = resource.value;
    const heading = {
      title: petition?.title ?? t("petitions.title"),
      subtitle: petition?.unit_name,
      back: { label: t("petitions.title"), href: buildUrl("/petitions") },
      guide: "petition", // The advice to which "Help" links.
    };
    const buttons = petition ? buildHeadingButtons(petition) : {};
    return page({ ...heading, ...buttons }, renderResource(resource, renderContent));
  };
}
