/** The page of the link in a signer's mail. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get, post } from "../../../api/client.js";
import { hasCode } from "../../../api/requests.js";
import { linkValue } from "../../../parts/address.js";
import { html, nothing } from "../../../parts/html.js";
import { button, card, facts, page } from "../../../parts/layout.js";
import { load, part } from "../../../parts/loading.js";
import { askAndAct } from "../../../parts/notice.js";
import { noticeLink } from "../../../parts/privacy_notice.js";
import { formatDay, languageName } from "../../../texts/formats.js";
import { addresses } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";

/** Returns null if the link has no signature. @param {string} petition_id */
async function read(petition_id) {
  try {
    const [petition, own] = await Promise.all([
      get("/membership/petitions/{petition_id}", { path: { petition_id }, token: null }),
      post("/membership/signatures/lookup", { body: { token: linkValue("s") ?? "" }, token: null }),
    ]);
    return { petition, own };
  } catch (error) {
    if (hasCode(error, "not_found", "invalid")) return null;
    throw error;
  }
}

/** @type {Screen<PublicContext>} */
export default function ownSignature({ path }) {
  const token = linkValue("s") ?? "";
  const signature = load(() => read(path.id ?? ""));
  const question = { title: t("petition.withdraw_title"), consequence: t("petition.withdraw_about") };
  const withdraw = () =>
    askAndAct({ ...question, action: t("petition.withdraw") }, async () => {
      await post("/membership/signatures/withdraw", { body: { token }, token: null });
      return { done: t("petition.withdrawn") };
    });
  /** @type {(found: {petition: Membership["PetitionResponse"], own: Membership["OwnSignature"]}) => unknown} */
  function details({ petition, own }) {
    const stored = facts([
      [t("meet.name"), own.name],
      [t("meet.email"), own.email],
      [t("petition.language"), languageName(own.language)],
      [t("petition.signed_on"), formatDay(own.signed_on)],
      [t("petition.recipient"), petition.recipient],
      [t("petition.read_on"), own.read_on.map(formatDay).join(", ")],
      [t("petition.kept_until"), formatDay(petition.names_until)],
    ]);
    return html`${card({ title: petition.title }, stored)}
      ${own.may_contact ? html`<p>${t("petition.own_contact")}</p>` : nothing}
      ${noticeLink(own.notice_version)}
      ${button(t("petition.withdraw"), withdraw, { isDestructive: true })}`;
  }
  return () =>
    page(
      { title: t("petition.own") },
      html`${part(signature, (found) => (found ? details(found) : html`<p>${t("petition.no_signature")}</p>`))}
        ${button(t("petition.to_petition"), `${addresses.petition}/${path.id}`, { variant: "tertiary" })}`,
    );
}
