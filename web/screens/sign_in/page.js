/** The sign-in page. A volunteer with an evening's link loads none of what a person's sign-in needs. */

import { firstAnswer, token } from "../../evening/link.js";
import { refreshMark } from "../../evening/mark.js";
import { t } from "../../texts/start/index.js";
import { showLink } from "./evening.js";
import { show } from "./shell.js";

document.title = `${t("start.title")} – Samtal`;
document.body.replaceChildren();
addEventListener("hashchange", () => location.reload());
// Back from the provider's page, the buttons work again.
addEventListener("pageshow", (event) => event.persisted && location.reload());
if (token === undefined) {
  await (await import("./person/page.js")).showSignIn();
} else {
  await showLink(firstAnswer);
  // The phone may lose its coverage right after the start.
  if (document.querySelector(".primary"))
    import("../../evening/offline.js").then(({ installWorker }) => installWorker()).catch(() => {});
}
if (document.querySelector("main")) await refreshMark().then(() => show({}));
