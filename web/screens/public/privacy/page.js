/** The privacy notice. `?version=` shows an earlier version, such as the one that a consent refers to. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { formatDay } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { programme, publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { article } from "../../../ui/article.js";
import { html, nothing } from "../../../ui/html.js";
import { card, descriptionList, mailLink, page } from "../../../ui/layout.js";
import { organisation } from "../../../ui/organisation.js";
import { fetchNotice, noticeUrl } from "../../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../../ui/resource.js";

/** @type {(notice: Membership["NoticeResponse"], email: string | null | undefined) => unknown} */
function renderNotice({ version, current_version, published_on, texts }, email) {
  const outdated = html`<p class="ds-alert" data-color="info">${t("privacy.outdated")}
    <a href=${publicPaths.privacy}>${t("privacy.current")}</a></p>`;
  const details = descriptionList([
    [t("privacy.controller"), organisation.name ?? t("shell.party")],
    [t("privacy.contact"), email ? mailLink(email) : html`<a href=${publicPaths.meet}>${t("privacy.ask_branch")}</a>`],
    [t("privacy.version"), String(version)],
    [t("privacy.published"), formatDay(published_on)],
  ]);
  // An earlier version lacks a language that the programme has added since.
  const text = texts[language] ?? Object.values(texts)[0] ?? "";
  return html`${version < current_version ? outdated : nothing}${card({}, details)}${card({}, article(text))}
    ${version > 1 ? html`<p><a href=${noticeUrl(version - 1)}>${t("privacy.previous")}</a></p>` : nothing}`;
}

/** @type {Screen<PublicContext>} */
export default function privacyNotice({ query }) {
  const notice = createResource(() => fetchNotice(Number(query.get("version"))));
  const contact = createResource(() =>
    get("/membership/units/{code}/contact-address", { path: { code: programme.root }, token: null }),
  );
  return () =>
    page(
      { title: t("privacy.title") },
      renderResource(notice, (loaded) => renderNotice(loaded, contact.value?.email)),
    );
}
