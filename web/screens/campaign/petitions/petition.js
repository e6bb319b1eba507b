/** `/petitions/{id}`: a petition's counts, its link, and what remains to be done. */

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
import "../sections.js"; // Loads doors.css.
import {
  changePetition,
  closePetition,
  countPaper,
  fetchPetition,
  publicUrl,
  renderPetitionStatusTag,
  writeOutcome,
} from "./forms.js";
import { renderUpdatesCard } from "./updates.js";

/** @param {Petition} petition */
function renderCountsCard(petition) {
  const { id, online, paper, names_until } = petition;
  const counts = renderNumbers([
    [t("petitions.total"), online + paper],
    [t("petitions.online"), online],
    [t("petitions.paper"), paper],
  ]);
  const hasNames = today() <= names_until;
  return card(
    { title: t("petitions.signatures") },
    html`${counts}
      <div class="buttons">
        ${button(t("petitions.count_paper"), () => countPaper(petition))}
        ${hasNames ? button(t("petitions.list"), buildUrl(`/petitions/${id}/list`)) : nothing}
      </div>
      <p class="soft">${hasNames ? t("petitions.kept_until", { day: formatDay(names_until) }) : t("petitions.deleted")}</p>`,
  );
}

/** @param {Petition} petition */
function renderAboutCard(petition) {
  const url = publicUrl(petition);
  const pairs = descriptionList([
    [t("doors.status"), renderPetitionStatusTag(petition)],
    [t("petitions.last_day"), formatDay(petition.last_day)],
    [t("petitions.recipient"), petition.recipient],
  ]);
  return card(
    { title: t("petitions.public_page"), actions: html`<a href=${url}>${t("action.open")}</a>` },
    html`${copyableLink(url)}<p class="prose">${withLinks(petition.text)}</p>${pairs}`,
  );
}

/** @param {Petition} petition */
function renderPetitionPicture({ id, picture, is_open }) {
  const path = { petition_id: id };
  return renderPictureCard({
    picture,
    seed: id,
    icon: "pen-line",
    canUpload: is_open,
    store: (body) => put("/membership/petitions/{petition_id}/picture", { path, body }),
    remove: () => remove("/membership/petitions/{petition_id}/picture", { path }),
  });
}

/** @param {Petition} petition */
function renderTakedown({ id, updates, outcome }) {
  /** @type {[string, string][]} */
  const parts = updates.map((update) => [
    update.id,
    `${formatDay(update.written_on)}: ${spellOutLinks(update.text).slice(0, 80)}`,
  ]);
  if (outcome) parts.push(["outcome", t("petitions.outcome")]);
  return renderTakedownButton(t("takedown.petition"), parts, (body) =>
    post("/membership/petitions/{petition_id}/take-down", { path: { petition_id: id }, body }),
  );
}

/** @param {Petition} petition */
function buttonsOf(petition) {
  const { id, is_open, outcome } = petition;
  if (!is_open)
    return {
      actions: !outcome && button(t("petitions.tell"), () => writeOutcome(petition), { variant: "primary" }),
      menuItems: [renderTakedown(petition)],
    };
  return {
    actions: button(t("petitions.poster"), buildUrl(`/petitions/${id}/poster`), {
      icon: "qr-code",
      variant: "primary",
    }),
    menuItems: [
      button(t("petitions.change"), () => changePetition(petition)),
      button(t("petitions.close"), () => closePetition(petition), { isDestructive: true }),
      renderTakedown(petition),
    ],
  };
}

/** @type {Screen} */
export default function petitionScreen({ path }) {
  const petition = createResource(() => fetchPetition(path.id));
  /** @param {Petition} shown */
  const view = (shown) => html`<div class="split">
      <div class="stack">${renderCountsCard(shown)}${isRemoved(shown.title) ? nothing : renderUpdatesCard(shown)}</div>
      <div class="stack">${renderAboutCard(shown)}${renderPetitionPicture(shown)}</div></div>
    ${shown.outcome ? card({ title: t("petitions.outcome") }, html`<p class="prose">${withLinks(shown.outcome)}</p>`) : nothing}`;
  return () => {
    const { value } = petition;
    const back = { label: t("petitions.title"), href: buildUrl("/petitions") };
    const heading = { title: value?.title ?? t("petitions.title"), subtitle: value?.unit_name, back };
    return page({ ...heading, guide: "petition", ...(value && buttonsOf(value)) }, renderResource(petition, view));
  };
}
