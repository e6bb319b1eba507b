/** The privacy notice. `?version=` shows an earlier version, such as the one that a consent refers to. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { article } from "../../../parts/article.js";
import { html, nothing } from "../../../parts/html.js";
import { card, facts, mailLink, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { organisation } from "../../../parts/organisation.js";
import { noticeAddress, readNotice } from "../../../parts/privacy_notice.js";
import { formatDay } from "../../../texts/formats.js";
import { language } from "../../../texts/language.js";
import { addresses, programme } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";

/** @type {(notice: Membership["NoticeResponse"], email: string | null | undefined) => unknown} */
function view({ version, current_version, published_on, texts }, email) {
  const outdated = html`<p class="ds-alert" data-color="info">${t("privacy.outdated")}
    <a href=${addresses.privacy}>${t("privacy.current")}</a></p>`;
  const about = facts([
    [t("privacy.controller"), organisation.name ?? t("frame.party")],
    [t("privacy.contact"), email ? mailLink(email) : html`<a href=${addresses.meet}>${t("privacy.ask_branch")}</a>`],
    [t("privacy.version"), String(version)],
    [t("privacy.published"), formatDay(published_on)],
  ]);
  // An earlier version lacks a language that the programme has added since.
  const text = texts[language] ?? Object.values(texts)[0] ?? "";
  return html`${version < current_version ? outdated : nothing}${card({}, about)}${card({}, article(text))}
    ${version > 1 ? html`<p><a href=${noticeAddress(version - 1)}>${t("privacy.previous")}</a></p>` : nothing}`;
}

/** @type {Screen<PublicContext>} */
export default function privacyNotice({ query }) {
  const notice = load(() => readNotice(Number(query.get("version"))));
  const contact = load(() =>
    get("/membership/units/{code}/contact-address", { path: { code: programme.root }, token: null }),
  );
  return () =>
    page(
      { title: t("privacy.title") },
      part(notice, (loaded) => view(loaded, contact.value?.email)),
    );
}
