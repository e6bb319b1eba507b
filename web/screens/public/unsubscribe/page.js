/** The link in a message's footer. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { patch, post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { linkValue } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, deadEnd, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { choose, preferenceCards } from "../../../subjects/mail/preferences.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";

const MAX_TOKEN_LENGTH = 100;

/** Returns null if the link is wrong or too old. @param {string} token */
async function read(token) {
  try {
    return token ? await post("/mail/preferences/lookup", { body: { token }, token: null }) : null;
  } catch (error) {
    if (hasCode(error, "not_found")) return null;
    throw error;
  }
}

/** @type {(token: string, preferences: Mail["PreferencesResponse"]) => unknown} */
function content(token, { group, is_prospect, ...wanted }) {
  /** @type {import("../../../subjects/mail/preferences.js").Save} */
  const save = (changes) => patch("/mail/preferences", { body: { token, ...changes }, token: null });
  return html`${group ? thisKind(save, group, wanted[group]) : nothing}${preferenceCards(save, wanted, group === "week")}`;
}

/** @type {(save: import("../../../subjects/mail/preferences.js").Save, group: keyof Mail["Preferences"], isWanted: boolean) => unknown} */
function thisKind(save, group, isWanted) {
  const what = t(`preferences.what.${group}`);
  if (!isWanted) return html`<p class="ds-alert" data-color="success">${t("preferences.is_off", { what })}</p>`;
  const stop = button(t("preferences.stop", { what }), () => choose(save, group, false), { variant: "primary" });
  return html`<div class="main-action">${stop}</div>`;
}

/** The link stops working once the prospect is erased, so the page remembers the click. */
let hasWithdrawn = false;

/** @param {string} token */
function withdrawal(token) {
  const withdraw = () =>
    act(async () => {
      await post("/mail/unsubscribe", { query: { token }, token: null });
      hasWithdrawn = true;
    });
  const action = button(t("preferences.withdraw"), withdraw, { variant: "primary" });
  return deadEnd(t("preferences.withdraw_title"), t("preferences.withdraw_about"), action);
}

/** @type {Screen<PublicContext>} */
export default function unsubscribe() {
  addEventListener("hashchange", () => location.reload());
  const token = linkValue("k")?.slice(0, MAX_TOKEN_LENGTH) ?? "";
  const preferences = load(() => read(token));
  return () => {
    if (hasWithdrawn)
      return page({ title: t("preferences.withdrawn"), subtitle: t("preferences.withdrawn_about") }, nothing);
    if (preferences.value?.is_prospect) return withdrawal(token);
    if (preferences.value === null)
      return deadEnd(
        t("preferences.bad_link"),
        t("preferences.bad_link_about"),
        button(t("meet.to_activities"), addresses.meet),
      );
    const view = part(preferences, (value) => value && content(token, value));
    return page({ title: t("preferences.title"), subtitle: t("preferences.subtitle") }, view);
  };
}
