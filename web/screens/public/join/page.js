/** Joining: details, a mailed code, done. */

/** @import { Content, PublicContext, Screen } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { mail, watchMail } from "../../../api/mail_status.js";
import { newId } from "../../../api/requests.js";
import { forgetSession } from "../../../api/session.js";
import { readQuery } from "../../../parts/address.js";
import { loadStyles, redraw } from "../../../parts/drawing.js";
import { html, keyed, nothing } from "../../../parts/html.js";
import { button, card, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { mailNotice } from "../../../parts/mailed_code.js";
import { nameIn } from "../../../parts/organisation.js";
import { forgetVia } from "../../../parts/via.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { branchCodeIn, readBranches } from "../meet/branches.js";
import { forgetReceipts, forgetVisitor } from "../meet/interest.js";
import { codeForm } from "./code.js";
import { Details } from "./details.js";

await loadStyles(new URL("join.css", import.meta.url));

/**
 * @typedef {object} Progress
 * @property {string} token
 * @property {string} [requestId] The id of the form's request, which the confirmation repeats for the log.
 * @property {"sent" | Membership["ApplicationStatus"]["status"]} status
 * @property {string} [email] Only while the code is awaited, in the tab that sent the form.
 * @property {boolean} [isOverLimit]
 * @property {string} [unit]
 * @property {boolean} [isSignedIn]
 */

/** A phone may drop the page while its owner reads mail. This survives that. */
const PROGRESS = "joining";

/** @returns {Progress | null} */
const readProgress = () => JSON.parse(sessionStorage.getItem(PROGRESS) ?? "null");

/** @param {Progress | null} progress */
function goTo(progress) {
  sessionStorage.setItem(PROGRESS, JSON.stringify(progress));
  if (progress && progress.status !== "sent") {
    forgetVisitor();
    forgetVia();
  }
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

/** The next person at a shared screen must not get this one's pages. @param {Progress} progress */
async function startAfresh({ isSignedIn }) {
  if (isSignedIn) await forgetSession();
  location.assign(location.pathname);
}

/**
 * @param {Progress} progress
 * @param {string} place
 * @param {Membership["JoiningFee"]} fee
 */
function lastStep(progress, place, { fee_text, payment_url }) {
  const hasJoined = progress.status === "joined";
  const payment = hasJoined && payment_url;
  const look = /** @type {const} */ ({ variant: payment ? "secondary" : "primary" });
  const ownPage = progress.isSignedIn
    ? button(t("join.to_own_page"), "/me", look)
    : button(t("join.sign_in"), "/start?next=%2Fme", look);
  const content = html`
    ${hasJoined && fee_text ? html`<p><b>${t("join.fee")}</b> ${fee_text}</p>` : nothing}
    ${payment ? html`<div class="buttons">${button(t("join.pay"), payment, { variant: "primary" })}</div>` : nothing}
    <p>${t(hasJoined ? "join.done_next" : "join.waiting_next")}</p>
    <div class="buttons">
      ${hasJoined ? ownPage : nothing}
      ${button(t("meet.to_activities"), `${addresses.meet}/${progress.unit}`)}
    </div>`;
  return step(
    t(hasJoined ? "join.done" : "join.waiting"),
    t(hasJoined ? "join.done_about" : "join.waiting_about", { organisation: nameIn(place) }),
    html`${card({}, content)}${button(t("join.another"), () => startAfresh(progress), { variant: "tertiary" })}`,
  );
}

/** @type {Screen<PublicContext>} */
export default function join({ path }) {
  // The next person at a shared screen starts afresh.
  if (readProgress()?.status !== "sent") sessionStorage.removeItem(PROGRESS);
  /** @returns {Progress} */
  const sentElsewhere = () => ({ token: newId(), status: "sent" });
  if (readQuery().has("code") && !readProgress()) sessionStorage.setItem(PROGRESS, JSON.stringify(sentElsewhere()));
  if (readProgress()?.email) watchMail(redraw);
  const code = path.unit && branchCodeIn(path.unit);
  const branches = load(() => readBranches(code));
  const fee = load(() => get("/membership/joining/fee", { token: null }));
  const details = new Details(branches, fee, code, ({ token, email }, isOverLimit, requestId) => {
    goTo({ token, email, isOverLimit, requestId, status: "sent" });
    watchMail(redraw);
  });
  const readForm = () => /** @type {Progress} */ (readProgress());
  const confirmation = codeForm(
    readForm,
    (result, isSignedIn) => goTo({ token: readForm().token, ...result, isSignedIn }),
    () => goTo(null),
  );
  /** @type {(all: Access["Branch"][], stated: Membership["JoiningFee"]) => Content} */
  function view(all, stated) {
    const progress = readProgress();
    const haveCode = button(t("mailed_code.have"), () => goTo(sentElsewhere()), { variant: "tertiary" });
    if (!progress) return step(t("join.title"), t("join.about"), html`${details.view()}${haveCode}`);
    if (progress.status !== "sent")
      return lastStep(progress, all.find((each) => each.code === progress.unit)?.name ?? "", stated);
    const { email, isOverLimit } = progress;
    if (!email) return step(t("join.code_title"), t("mailed_code.about"), confirmation());
    if (isOverLimit) return step(t("join.code_title"), t("join.code_not_sent", { email }), confirmation());
    const about = mail.isStopped ? "" : t("join.code_sent", { email });
    return step(t("join.code_title"), about, html`${mailNotice(null)}${confirmation()}`);
  }
  const feeStatus = () => part(fee, () => nothing);
  const withoutFee = () => step(t("join.title"), t("join.about"), feeStatus());
  return () => part(branches, (all) => (fee.value ? view(all, fee.value) : withoutFee()));
}
