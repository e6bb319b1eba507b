/** Ends a post, or sends its holder a new invitation. */

/** @import { ApiError } from "../../api/requests.js" */
/** @import { Holder, Place } from "../../subjects/posts/holders.js" */
import { post } from "../../api/client.js";
import { PARTY } from "../../api/session.js";
import { openForm } from "../../parts/form.js";
import { html } from "../../parts/html.js";
import { part } from "../../parts/loading.js";
import { leaveFor } from "../../parts/notice.js";
import { addressFacts, readAddress } from "../../subjects/posts/address.js";
import { nameOf, placeName } from "../../subjects/posts/holders.js";
import { t } from "../../texts/app/index.js";
import { today } from "../../texts/formats.js";
import { isLeader, postName } from "../../texts/posts.js";

/** @param {ApiError} error */
function explainNoInvitation({ path, status, more }) {
  if (path !== "/access/invitations" || more.needs) return undefined;
  return t(status === 403 ? "posts.refused.higher_post" : "posts.refused.no_invitation");
}

/** @param {Holder} holder */
export function inviteAgain(holder) {
  const name = nameOf(holder);
  const address = readAddress(holder.member_id);
  return openForm({
    title: t("posts.invite_title", { name }),
    submit: t("posts.invite_submit"),
    fields: () => html`<p>${t("posts.invite_about", { name })}</p>${part(address, addressFacts)}`,
    explain: explainNoInvitation,
    save: async () => {
      await post("/access/invitations", { body: { member_id: holder.member_id } });
      return { done: t("posts.invited", { name }) };
    },
  });
}

/**
 * @param {Holder} holder
 * @param {Place} unit
 * @param {boolean} isOwn
 */
export function endPost(holder, unit, isOwn) {
  const words = { name: nameOf(holder), post: postName(holder.role), unit: placeName(unit) };
  const isPartyChair = isLeader(holder.role) && unit.code === PARTY;
  return openForm({
    title: t("posts.end_title"),
    submit: t("posts.end_submit"),
    fields: () => html`<p>${t(isOwn ? "posts.end_own" : "posts.end_about", words)}</p><p>${t("posts.end_keys")}</p>`,
    explain: ({ status }) =>
      status === 409 ? t(isPartyChair ? "posts.refused.last_chair" : "posts.refused.ended") : undefined,
    save: async () => {
      const body = { ended_on: today() };
      await post("/membership/assignments/{assignment_id}/end", { path: { assignment_id: holder.id }, body });
      return isOwn ? leaveFor("/", t("posts.ended_own")) : { done: t("posts.ended", words) };
    },
  });
}
