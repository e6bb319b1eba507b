/** Names the officers who can move a member beyond the user's unit, with a message that is ready to send. */

import { get } from "../../../api/client.js";
import { openDialog } from "../../../parts/dialog.js";
import { html } from "../../../parts/html.js";
import { loadOnce, part } from "../../../parts/loading.js";
import { unitName } from "../../../parts/unit_name.js";
import { roleTitle } from "../../../texts/roles.js";
import { storedText } from "../../../texts/stored/index.js";
import { t } from "../texts/index.js";
import { nameOf } from "./layout.js";

/**
 * @param {Membership["MemberProfile"]} member
 * @param {Access["PlacedUnit"]} home
 */
export function askForMove(member, home) {
  const request = { path: { member_id: member.id }, query: { to: home.code }, purpose: storedText("purpose.move") };
  const movers = loadOnce(() => get("/membership/members/{member_id}/movers", request));
  // Mail is not encrypted, so the message has a link and no name.
  const words = { unit: home.name, link: `${location.origin}/members/${member.id}` };
  const subject = encodeURIComponent(t("person.move_mail_subject", words));
  const body = encodeURIComponent(t("person.move_mail", words));
  /** @param {Membership["Mover"]} mover */
  const row = ({ name, email, role, unit }) => html`<p><b>${name}</b>
    <small class="detail">${roleTitle(role)}, ${unitName(unit)}</small>
    ${email ? html`<a class="anywhere" href="mailto:${encodeURIComponent(email)}?subject=${subject}&body=${body}">${email}</a>` : t("person.mover_no_address")}</p>`;
  return openDialog(t("person.move_to", { name: nameOf(member), unit: home.name }), () =>
    part(
      movers,
      ({ items }) =>
        html`<div class="stack"><p>${t(items.length ? "person.move_ask" : "person.no_movers")}</p>${items.map(row)}</div>`,
    ),
  );
}
