/** The links to the privacy notice. */

import { get } from "../api/client.js";
import { t } from "../texts/common/index.js";
import { publicPaths } from "../texts/programme.js";
import { html } from "./html.js";
import { createStaticResource } from "./resource.js";

/**
 * Returns the current version, or the one that is named.
 * @param {number} [version]
 */
export const fetchNotice = (version) =>
  get("/membership/privacy-notice", { query: version ? { version } : {}, token: null });

/** Null if membership does not answer, which must not stop a change in another service. */
export const currentNoticeVersion = () =>
  fetchNotice().then(
    ({ version }) => version,
    () => null,
  );

/** @param {number | null} [version] */
export const noticeUrl = (version) => (version ? `${publicPaths.privacy}?version=${version}` : publicPaths.privacy);

/**
 * The link opens another tab, so that a half-filled form is kept.
 * @param {number | null} [version]
 */
export const noticeLink = (version) =>
  html`<p><a href=${noticeUrl(version)} target="_blank">${t("privacy.link")}</a></p>`;

/** For a form that asks for consent: `link` renders the link to one version of the notice, and `version` names it. */
export function shownNotice() {
  const notice = createStaticResource(() => fetchNotice());
  const version = () => notice.value?.version ?? null;
  return { version, link: () => noticeLink(version()) };
}
