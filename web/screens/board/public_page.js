/** The cards on which a chair chooses the unit's picture, and whether a branch shows its number of members. */

import { get, put, remove } from "../../api/client.js";
import { renderPictureCard } from "../../features/pictures.js";
import { formatNumber } from "../../texts/formats.js";
import { publicPaths } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { button, card } from "../../ui/layout.js";
import { runMutation } from "../../ui/mutation.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @type {(code: string, shown: Membership["PublicPage"]) => unknown} */
function renderMembersCard(code, { shows_members, members }) {
  /** @param {boolean} isShown */
  const store = (isShown) =>
    put("/membership/units/{code}/public-page", { path: { code }, body: { shows_members: isShown } });
  const toggle = async () => {
    await store(!shows_members);
    return { successMessage: t("public_page.saved"), undo: () => store(shows_members) };
  };
  const state = members
    ? t("public_page.shown", { number: formatNumber(members) })
    : t(shows_members ? "public_page.too_few" : "public_page.hidden");
  return card(
    { title: t("public_page.title"), actions: html`<a href="${publicPaths.meet}/${code}">${t("action.open")}</a>` },
    html`<p>${state}</p>
      <div class="buttons">${button(t(shows_members ? "public_page.hide" : "public_page.show"), () => runMutation(toggle))}</div>`,
  );
}

/**
 * Starts to load the unit's picture and choices, and returns the function that renders their cards.
 * @param {{code: string, kind: string}} unit
 */
export function createPublicPageCards({ code, kind }) {
  const path = { code };
  const uploaded = createResource(() => get("/membership/units/{code}/picture", { path }));
  const page = kind === "branch" && createResource(() => get("/membership/units/{code}/public-page", { path }));
  /** @param {Membership["PictureResponse"]} response */
  const renderPicture = ({ picture }) =>
    renderPictureCard(
      {
        picture,
        seed: code,
        icon: "users",
        canUpload: true,
        store: (body) => put("/membership/units/{code}/picture", { path, body }),
        remove: () => remove("/membership/units/{code}/picture", { path }),
      },
      t("picture.of_unit"),
    );
  return () => html`<div class="split">
    ${renderResource(uploaded, renderPicture)}${page ? renderResource(page, (shown) => renderMembersCard(code, shown)) : nothing}</div>`;
}
