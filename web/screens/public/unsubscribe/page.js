/** The link in a message's footer. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { lookUp, patch, post } from "../../../api/client.js";
import { limits } from "../../../api/limits/mail.js";
import { hasErrorCode } from "../../../api/requests.js";
import { choose, renderPreferenceCards } from "../../../features/mail/preferences.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button, messagePage, page } from "../../../ui/layout.js";
import { runMutation } from "../../../ui/mutation.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { getHashParam } from "../../../ui/url.js";

/**
 * Returns null if the link is wrong or too old.
 * @param {string} token
 */
async function fetchPreferences(token) {
  try {
    return token ? await lookUp("/mail/preferences/lookup", { body: { token }, token: null }) : null;
  } catch (error) {
    if (hasErrorCode(error, "not_found")) return null;
    throw error;
  }
}

/** @type {(token: string, preferences: Mail["PreferencesResponse"]) => unknown} */
function renderContent(token, { group, is_prospect, ...wanted }) {
  /** @type {import("../../../features/mail/preferences.js").Save} */
  const save = (changes) => patch("/mail/preferences", { body: { token, ...changes }, token: null });
  return html`${group ? renderThisKind(save, group, wanted[group]) : nothing}${renderPreferenceCards(save, wanted, group === "week")}`;
}

/** @type {(save: import("../../../features/mail/preferences.js").Save, group: keyof Mail["Preferences"], isWanted: boolean) => unknown} */
function renderThisKind(save, group, isWanted) {
  const what = t(`preferences.what.${group}`);
  if (!isWanted) return html`<p class="ds-alert" data-color="success">${t("preferences.is_off", { what })}</p>`;
  const stop = button(t("preferences.stop", { what }), () => choose(save, group, false), { variant: "primary" });
  return html`<div class="main-action">${stop}</div>`;
}

/** The link stops working once the prospect is erased, so the page remembers the click. */
let hasWithdrawn = false;

/** @param {string} token */
function renderWithdrawal(token) {
  const withdraw = () =>
    runMutation(async () => {
      await post("/mail/unsubscribe", { query: { token }, token: null }).catch((error) => {
        const isAlreadyErased = hasErrorCode(error, "not_found");
        if (!isAlreadyErased) throw error;
      });
      hasWithdrawn = true;
    });
  const action = button(t("preferences.withdraw"), withdraw, { variant: "primary" });
  return messagePage(t("preferences.withdraw_title"), t("preferences.withdraw_about"), action);
}

/** @type {Screen<PublicContext>} */
export default function unsubscribe() {
  addEventListener("hashchange", () => location.reload());
  const token = getHashParam("k")?.slice(0, limits.LinkTokenRequest.token.maxLength) ?? "";
  const preferences = createResource(() => fetchPreferences(token));
  return () => {
    if (hasWithdrawn)
      return page({ title: t("preferences.withdrawn"), subtitle: t("preferences.withdrawn_about") }, nothing);
    if (preferences.value?.is_prospect) return renderWithdrawal(token);
    if (preferences.value === null)
      return messagePage(
        t("preferences.bad_link"),
        t("preferences.bad_link_about"),
        button(t("meet.to_activities"), publicPaths.meet),
      );
    const content = renderResource(preferences, (value) => value && renderContent(token, value));
    return page({ title: t("preferences.title"), subtitle: t("preferences.subtitle") }, content);
  };
}
