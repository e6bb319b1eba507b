/** The page of the link in a signer's mail. Opening it changes nothing, since mail scanners open links. */

/** @import { PublicContext, Screen } from "../../../types.js" */
import { get, lookUp, post } from "../../../api/client.js";
import { hasErrorCode } from "../../../api/requests.js";
import { formatDay, languageName } from "../../../texts/formats.js";
import { publicPaths } from "../../../texts/programme.js";
import { t } from "../../../texts/public/index.js";
import { html, nothing } from "../../../ui/html.js";
import { button, card, descriptionList, page } from "../../../ui/layout.js";
import { confirmAndMutate } from "../../../ui/mutation.js";
import { noticeLink } from "../../../ui/privacy_notice.js";
import { createResource, renderResource } from "../../../ui/resource.js";
import { getHashParam } from "../../../ui/url.js";

/**
 * Returns null if the link has no signature.
 * @param {string} petition_id
 */
async function fetchSignature(petition_id) {
  try {
    const [petition, own] = await Promise.all([
      get("/membership/petitions/{petition_id}", { path: { petition_id }, token: null }),
      lookUp("/membership/signatures/lookup", { body: { token: getHashParam("s") ?? "" }, token: null }),
    ]);
    return { petition, own };
  } catch (error) {
    if (hasErrorCode(error, "not_found", "invalid")) return null;
    throw error;
  }
}

/** @type {Screen<PublicContext>} */
export default function ownSignature({ path }) {
  const token = getHashParam("s") ?? "";
  const signature = createResource(() => fetchSignature(path.id ?? ""));
  const question = { title: t("petition.withdraw_title"), message: t("petition.withdraw_about") };
  const withdraw = () =>
    confirmAndMutate({ ...question, confirmLabel: t("petition.withdraw") }, async () => {
      await post("/membership/signatures/withdraw", { body: { token }, token: null });
      return { successMessage: t("petition.withdrawn") };
    });
  /** @type {(found: {petition: Membership["PetitionResponse"], own: Membership["OwnSignature"]}) => unknown} */
  function renderDetails({ petition, own }) {
    const stored = descriptionList([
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
      html`${renderResource(signature, (found) => (found ? renderDetails(found) : html`<p>${t("petition.no_signature")}</p>`))}
        ${button(t("petition.to_petition"), `${publicPaths.petition}/${path.id}`, { variant: "tertiary" })}`,
    );
}
