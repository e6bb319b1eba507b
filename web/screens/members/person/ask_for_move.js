/** Names the officers who can move a member beyond the user's unit, with a message that is ready to send. */

import { get } from "../../../api/client.js";
import { roleTitle } from "../../../texts/roles.js";
import { storedText } from "../../../texts/stored/index.js";
import { openDialog } from "../../../ui/dialog.js";
import { html } from "../../../ui/html.js";
import { createStaticResource, renderResource } from "../../../ui/resource.js";
import { unitName } from "../../../ui/unit_name.js";
import { t } from "../texts/index.js";
import { personName } from "./layout.js";

/**
 * @param {Membership["MemberProfile"]} member
 * @param {Access["PlacedUnit"]} home
 */
export function askForMove(member, home) {
  const request = { path: { member_id: member.id }, query: { to: home.code }, purpose: storedText("purpose.move") };
  const movers = createStaticResource(() => get("/membership/members/{member_id}/movers", request));
  // Mail is not encrypted, so the message has a link and no name.
  const params = { unit: home.name, link: `${location.origin}/members/${member.id}` };
  const subject = encodeURIComponent(t("person.move_mail_subject", params));
  const body = encodeURIComponent(t("person.move_mail", params));
  /** @param {Membership["Mover"]} mover */
  const renderRow = ({ name, email, role, unit }) => html`<p><b>${name}</b>
    <small class="detail">${roleTitle(role)}, ${unitName(unit)}</small>
    ${email ? html`<a class="anywhere" href="mailto:${encodeURIComponent(email)}?subject=${subject}&body=${body}">${email}</a>` : t("person.mover_no_address")}</p>`;
  return openDialog(t("person.move_to", { name: personName(member), unit: home.name }), () =>
    renderResource(
      movers,
      ({ items }) =>
        html`<div class="stack"><p>${t(items.length ? "person.move_ask" : "person.no_movers")}</p>${items.map(renderRow)}</div>`,
    ),
  );
}
