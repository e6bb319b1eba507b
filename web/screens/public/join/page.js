/** Joining: details, a mailed code, done. */

/** @import { Content, PublicContext, Screen } from "../../../types.js" */
import { loadStyles, redraw } from "../../../parts/drawing.js";
import { html, keyed, nothing } from "../../../parts/html.js";
import { button, card, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { nameIn } from "../../../parts/organisation.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { branchCodeIn, readBranches } from "../meet/branches.js";
import { forgetReceipts } from "../meet/interest.js";
import { codeForm } from "./code.js";
import { Details } from "./details.js";

await loadStyles(new URL("join.css", import.meta.url));

/** @typedef {{key: string, unit: string, status: "sent" | Membership["ApplicationStatus"]["status"]}} Progress */

/** A phone may drop the page while its owner reads mail. This survives that, and holds no name or address. */
const PROGRESS = "joining";

/** @returns {Progress | null} */
const readProgress = () => JSON.parse(sessionStorage.getItem(PROGRESS) ?? "null");

/** @param {Progress | null} progress */
function goTo(progress) {
  sessionStorage.setItem(PROGRESS, JSON.stringify(progress));
  if (progress?.status === "joined") forgetReceipts();
  redraw();
  const heading = document.querySelector("h1");
  heading?.setAttribute("tabindex", "-1");
  heading?.focus();
  scrollTo(0, 0);
}

/**
 * @param {string} title
 * @param {string} subtitle
 * @param {Content} content
 */
const step = (title, subtitle, content) =>
  keyed(title, html`<div class="join">${page({ title, tabTitle: t("join.title"), subtitle }, content)}</div>`);

/**
 * @param {Progress} progress
 * @param {string} place
 */
function lastStep({ status, unit }, place) {
  const hasJoined = status === "joined";
  const content = html`
    <p>${t(hasJoined ? "join.done_next" : "join.waiting_next")}</p>
    <div class="buttons">
      ${hasJoined ? button(t("join.sign_in"), "/start?next=%2Fme", { variant: "primary" }) : nothing}
      ${button(t("meet.to_meetings"), `${addresses.meet}/${unit}`)}
    </div>`;
  return step(
    t(hasJoined ? "join.done" : "join.waiting"),
    t(hasJoined ? "join.done_about" : "join.waiting_about", { organisation: nameIn(place) }),
    html`${card({}, content)}${button(t("join.another"), () => location.reload(), { variant: "tertiary" })}`,
  );
}

/** @type {Screen<PublicContext>} */
export default function join({ path }) {
  // The next person at a shared screen starts afresh.
  if (readProgress()?.status !== "sent") sessionStorage.removeItem(PROGRESS);
  const code = path.unit && branchCodeIn(path.unit);
  const branches = load(() => readBranches(code));
  const details = new Details(branches, code, (key, unit) => goTo({ key, unit, status: "sent" }));
  const confirmation = codeForm(
    () => readProgress()?.key ?? "",
    (status) => goTo({ .../** @type {Progress} */ (readProgress()), status }),
    () => goTo(null),
  );
  return () =>
    part(branches, (all) => {
      const progress = readProgress();
      if (!progress) return step(t("join.title"), t("join.about"), details.view());
      if (progress.status !== "sent")
        return lastStep(progress, all.find((each) => each.code === progress.unit)?.name ?? "");
      const email = details.sent?.email ?? t("join.your_address");
      return step(t("join.code_title"), t("join.code_sent", { email }), confirmation());
    });
}
