/** `/petitions/{id}`: a petition's counts, its link, and what remains to be done. */

/** @import { Screen } from "../../../types.js" */
/** @import { Petition } from "./forms.js" */
import { post, put, remove } from "../../../api/client.js";
import { addressOf } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, facts, page } from "../../../parts/layout.js";
import { spellOutLinks, withLinks } from "../../../parts/links.js";
import { load, part } from "../../../parts/loading.js";
import { copyableLink } from "../../../parts/share.js";
import { pictureCard } from "../../../subjects/pictures.js";
import { isRemoved, takedownButton } from "../../../subjects/takedown.js";
import { formatDay, today } from "../../../texts/formats.js";
import { numbers } from "../figures.js";
import { t } from "../texts/index.js";
import "../sections.js"; // Loads doors.css.
import {
  changePetition,
  closePetition,
  countPaper,
  publicAddress,
  readPetition,
  statusTag,
  writeOutcome,
} from "./forms.js";
import { updatesCard } from "./updates.js";

/** @param {Petition} petition */
function countsCard(petition) {
  const { id, online, paper, names_until } = petition;
  const counts = numbers([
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
        ${hasNames ? button(t("petitions.list"), addressOf(`/petitions/${id}/list`)) : nothing}
      </div>
      <p class="soft">${hasNames ? t("petitions.kept_until", { day: formatDay(names_until) }) : t("petitions.deleted")}</p>`,
  );
}

/** @param {Petition} petition */
function aboutCard(petition) {
  const address = publicAddress(petition);
  const pairs = facts([
    [t("doors.status"), statusTag(petition)],
    [t("petitions.last_day"), formatDay(petition.last_day)],
    [t("petitions.recipient"), petition.recipient],
  ]);
  return card(
    { title: t("petitions.public_page"), actions: html`<a href=${address}>${t("action.open")}</a>` },
    html`${copyableLink(address)}<p class="prose">${withLinks(petition.text)}</p>${pairs}`,
  );
}

/** @param {Petition} petition */
function petitionPicture({ id, picture, is_open }) {
  const path = { petition_id: id };
  return pictureCard({
    picture,
    seed: id,
    icon: "pen-line",
    canUpload: is_open,
    store: (body) => put("/membership/petitions/{petition_id}/picture", { path, body }),
    remove: () => remove("/membership/petitions/{petition_id}/picture", { path }),
  });
}

/** @param {Petition} petition */
function takedown({ id, updates, outcome }) {
  /** @type {[string, string][]} */
  const parts = updates.map((update) => [
    update.id,
    `${formatDay(update.written_on)}: ${spellOutLinks(update.text).slice(0, 80)}`,
  ]);
  if (outcome) parts.push(["outcome", t("petitions.outcome")]);
  return takedownButton(t("takedown.petition"), parts, (body) =>
    post("/membership/petitions/{petition_id}/take-down", { path: { petition_id: id }, body }),
  );
}

/** @param {Petition} petition */
function buttonsOf(petition) {
  const { id, is_open, outcome } = petition;
  if (!is_open)
    return {
      actions: !outcome && button(t("petitions.tell"), () => writeOutcome(petition), { variant: "primary" }),
      more: [takedown(petition)],
    };
  return {
    actions: button(t("petitions.poster"), addressOf(`/petitions/${id}/poster`), {
      icon: "qr-code",
      variant: "primary",
    }),
    more: [
      button(t("petitions.change"), () => changePetition(petition)),
      button(t("petitions.close"), () => closePetition(petition), { isDestructive: true }),
      takedown(petition),
    ],
  };
}

/** @type {Screen} */
export default function petitionScreen({ path }) {
  const petition = load(() => readPetition(path.id));
  /** @param {Petition} shown */
  const view = (shown) => html`<div class="split">
      <div class="stack">${countsCard(shown)}${isRemoved(shown.title) ? nothing : updatesCard(shown)}</div>
      <div class="stack">${aboutCard(shown)}${petitionPicture(shown)}</div></div>
    ${shown.outcome ? card({ title: t("petitions.outcome") }, html`<p class="prose">${withLinks(shown.outcome)}</p>`) : nothing}`;
  return () => {
    const { value } = petition;
    const back = { label: t("petitions.title"), address: addressOf("/petitions") };
    const heading = { title: value?.title ?? t("petitions.title"), subtitle: value?.unit_name, back };
    return page({ ...heading, guide: "petition", ...(value && buttonsOf(value)) }, part(petition, view));
  };
}
