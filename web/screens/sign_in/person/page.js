/** A person's sign-in: finds out where they are in it, and shows that step or leads on. */

import { IS_DEMO } from "../../../api/demo.js";
import { ApiError, isTokenRefusal, send } from "../../../api/requests.js";
import { takeCarriedMessage } from "../../../api/storage.js";
import { initialLinkFetch } from "../../../canvass/link.js";
import { readState } from "../../../canvass/storage.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/sign_in/index.js";
import { showOffline, updatePage } from "../shell.js";
import { linkedCode, showCodeStep, showLinkedCode } from "./code.js";
import { showInvitation } from "./invitation.js";
import { prefetchHome } from "./prefetch.js";
import { leaveForProvider, readOutcome } from "./single_sign_on.js";
import { isOwnDevice, leaveForNextUrl, runStepAction } from "./steps.js";
import { renderWelcome } from "./welcome.js";

// Mail programs escape `=`, and take punctuation after a link as a part of it.
const invitationToken = location.hash.match(/^#i(?:=|%3D)([\w-]*)/i)?.[1];

const isSignedIn = () =>
  send("/access/me/token", { is_active: false }).then(
    () => true,
    (error) => (isTokenRefusal(error, "unauthorized") ? false : Promise.reject(error)),
  );

export async function showSignIn() {
  try {
    await chooseStep();
  } catch (error) {
    if (error instanceof ApiError) window.reportError?.(error);
    if (!location.search && !location.hash && (await readState("session"))) location.replace(publicPaths.volunteer);
    else showOffline(() => location.reload());
  }
}

async function chooseStep() {
  if (invitationToken !== undefined) return showInvitation(invitationToken);
  const outcome = readOutcome();
  const query = new URLSearchParams(location.search);
  if (outcome === "single_sign_on" && query.has("confirm")) return reportConfirmation();
  /** @type {[Access["SignInOptions"], boolean, Awaited<typeof initialLinkFetch>]} */
  const [options, hasSession, [, canvass]] = await Promise.all([
    send("/access/sign-in"),
    isSignedIn(),
    initialLinkFetch,
  ]);
  const wantsSignIn = query.has("again") || query.has("confirm") || outcome !== null || Boolean(linkedCode);
  if (hasSession && (outcome === "single_sign_on" || !wantsSignIn)) return leaveForNextUrl();
  const demoView = IS_DEMO && (await (await import("./demo.js")).createDemoWelcomeView({ options, canvass }));
  const view = demoView || (() => renderWelcome({ options, canvass }));
  prefetchHome();
  if (linkedCode) return showLinkedCode(view);
  if (history.state?.email !== undefined) return showCodeStep(history.state.email, view);
  const failure = outcome && outcome !== "single_sign_on" ? { text: t(`single_sign_on.${outcome}`) } : null;
  const carriedMessage = takeCarriedMessage();
  updatePage({ view, notice: failure ?? (carriedMessage ? { text: carriedMessage, isSuccess: true } : null) });
  if (query.has("confirm") && !outcome) runStepAction(() => leaveForProvider(isOwnDevice()));
}

/** Tells the tab that asked for a confirmation, and closes this one. */
function reportConfirmation() {
  if (window.BroadcastChannel) new BroadcastChannel("confirmation").postMessage(null);
  window.close();
  leaveForNextUrl();
}
