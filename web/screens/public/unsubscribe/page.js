/** The link in a message's footer. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { patch, post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { linkValue } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, deadEnd, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { act } from "../../../parts/notice.js";
import { choiceCards, choose } from "../../../subjects/mail/choices.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";

const MAX_TOKEN_LENGTH = 100;

/** Returns null if the link is wrong or too old. @param {string} token */
async function read(token) {
  try {
    return token ? await post("/mail/choices/lookup", { body: { token }, token: null }) : null;
  } catch (error) {
    if (hasCode(error, "not_found")) return null;
    throw error;
  }
}

/** @type {(token: string, choices: Mail["ChoicesResponse"]) => unknown} */
function content(token, { group, is_prospect, ...wanted }) {
  /** @type {import("../../../subjects/mail/choices.js").Save} */
  const save = (changes) => patch("/mail/choices", { body: { token, ...changes }, token: null });
  return html`${group ? thisKind(save, group, wanted[group]) : nothing}${choiceCards(save, wanted, group === "week")}`;
}

/** @type {(save: import("../../../subjects/mail/choices.js").Save, group: keyof Mail["Choices"], isWanted: boolean) => unknown} */
function thisKind(save, group, isWanted) {
  const what = t(`choices.what.${group}`);
  if (!isWanted) return html`<p class="ds-alert" data-color="success">${t("choices.is_off", { what })}</p>`;
  const stop = button(t("choices.stop", { what }), () => choose(save, group, false), { variant: "primary" });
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
  const action = button(t("choices.withdraw"), withdraw, { variant: "primary" });
  return deadEnd(t("choices.withdraw_title"), t("choices.withdraw_about"), action);
}

/** @type {Screen<PublicContext>} */
export default function unsubscribe() {
  addEventListener("hashchange", () => location.reload());
  const token = linkValue("k")?.slice(0, MAX_TOKEN_LENGTH) ?? "";
  const choices = load(() => read(token));
  return () => {
    if (hasWithdrawn) return page({ title: t("choices.withdrawn"), subtitle: t("choices.withdrawn_about") }, nothing);
    if (choices.value?.is_prospect) return withdrawal(token);
    if (choices.value === null)
      return deadEnd(
        t("choices.bad_link"),
        t("choices.bad_link_about"),
        button(t("meet.to_activities"), addresses.meet),
      );
    const view = part(choices, (value) => value && content(token, value));
    return page({ title: t("choices.title"), subtitle: t("choices.subtitle") }, view);
  };
}
