/** A member's details and posts, how they sign in, and who has read their data. */

/** @import { Screen, Session } from "../frame/types.js" */
import { get } from "../api/client.js";
import { lockedPosts, roleName } from "../frame/account.js";
import { exportOwnData } from "../members/rights.js";
import { html, nothing } from "../parts/html.js";
import { button, card, facts, page, rows, tag } from "../parts/layout.js";
import { load, part } from "../parts/loading.js";
import { formatDay, formatPhone } from "../texts/formats.js";
import { t } from "../texts/text.js";
import { columns } from "./cards.js";
import { readersCard } from "./readers.js";
import { passkeysCard, sessionsCard } from "./sign_ins.js";

/** @param {Membership["MeResponse"]} me */
const details = (me) => html`
  ${facts([
    [t("me.name"), me.name],
    [t("me.email"), me.email],
    [t("me.phone"), me.phone && formatPhone(me.phone)],
    [t("me.unit"), me.unit_name],
    [t("me.joined"), formatDay(me.joined_on)],
  ])}
  <p class="soft">${t("me.correct")}</p>
  <div class="buttons">${button(t("rights.own"), exportOwnData, { icon: "download" })}</div>`;

/** @param {Session} session */
function postsCard({ posts }) {
  const entries = posts.map((post) => ({
    title: roleName(post.role),
    about: post.unit_name,
    end: post.is_open ? null : tag(t("me.locked"), "warning"),
  }));
  return posts.length ? card({ title: t("me.posts") }, rows(entries)) : nothing;
}

/** @type {Screen} */
export default function ownDetails({ session }) {
  const own = load(() => get("/membership/me", {}));
  const first = [() => card({ title: t("me.details") }, part(own, details)), () => postsCard(session)];
  const second = [passkeysCard(session), sessionsCard()];
  const readers = readersCard();
  return () => page({ title: t("me.details") }, html`${lockedPosts(session)}${columns(first, second)}${readers()}`);
}
