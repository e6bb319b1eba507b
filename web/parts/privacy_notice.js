/** The links to the privacy notice. */

import { get } from "../api/client.js";
import { t } from "../texts/common/index.js";
import { addresses } from "../texts/programme.js";
import { html } from "./html.js";
import { loadOnce } from "./loading.js";

/** Returns the current version, or the one that is named. @param {number} [version] */
export const readNotice = (version) =>
  get("/membership/privacy-notice", { query: version ? { version } : {}, token: null });

/** Null if membership does not answer, which must not stop a change in another service. */
export const currentNoticeVersion = () =>
  readNotice().then(
    ({ version }) => version,
    () => null,
  );

/** @param {number | null} [version] */
export const noticeAddress = (version) => (version ? `${addresses.privacy}?version=${version}` : addresses.privacy);

/** The link opens another tab, so that a half-filled form is kept. @param {number | null} [version] */
export const noticeLink = (version) =>
  html`<p><a href=${noticeAddress(version)} target="_blank">${t("privacy.link")}</a></p>`;

/** For a form that asks for consent: `link` draws the link to one version of the notice, and `version` names it. */
export function shownNotice() {
  const notice = loadOnce(() => readNotice());
  const version = () => notice.value?.version ?? null;
  return { version, link: () => noticeLink(version()) };
}
