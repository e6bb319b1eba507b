/** The sign-in page. A volunteer with a canvass link loads none of what a person's sign-in needs. */

import { initialLinkFetch, token } from "../../canvass/link.js";
import { refreshLogo } from "../../canvass/logo.js";
import { t } from "../../texts/start/index.js";
import { showLink } from "./canvass.js";
import { showBlockedCookies, showOffline, updatePage } from "./shell.js";

document.title = `${t("start.title")} – Samtal`;
document.body.replaceChildren();
addEventListener("hashchange", () => location.reload());
// Back from the provider's page, the buttons work again.
addEventListener("pageshow", (event) => event.persisted && location.reload());
if (!navigator.cookieEnabled) {
  showBlockedCookies();
} else if (token === undefined) {
  await import("./person/page.js").then(
    ({ showSignIn }) => showSignIn(),
    () => showOffline(() => location.reload()),
  );
} else {
  await showLink(initialLinkFetch);
  // The phone may lose its coverage right after the start.
  if (document.querySelector(".primary"))
    import("../../canvass/offline.js").then(({ installWorker }) => installWorker()).catch(() => {});
}
if (document.querySelector("main")) await refreshLogo().then(() => updatePage({}));
