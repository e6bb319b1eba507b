/** A member gets their data, or leaves the party. */

/** @import { Session } from "../../types.js" */
import { post } from "../../api/client.js";
import { forgetSession } from "../../api/session.js";
import { exportOwnData } from "../../features/members/rights.js";
import { publicPaths } from "../../texts/programme.js";
import { isLeader } from "../../texts/roles.js";
import { button, card, itemList } from "../../ui/layout.js";
import { confirmAndMutate } from "../../ui/mutation.js";
import { t } from "./texts/index.js";

/** @param {Session} session */
function leaveParty({ roles }) {
  const sentences = [
    t("me.leave_consequence"),
    roles.length && t("me.leave_roles"),
    roles.some(({ role }) => isLeader(role)) && t("me.leave_leader"),
  ];
  const message = sentences.filter(Boolean).join(" ");
  const leave = async () => {
    await post("/membership/me/leave", { body: {} });
    // The membership has ended, and with it every session, whether or not access answers.
    await forgetSession();
    return { successMessage: t("me.left"), goTo: publicPaths.meet };
  };
  return confirmAndMutate({ title: t("me.leave_title"), message, confirmLabel: t("me.leave") }, leave, ({ code }) => {
    if (code === "last_chair") return t("me.leave_last_chair");
    return code === "member_holds_role" ? t("me.needs_passkey") : undefined;
  });
}

/** @param {Session} session */
export const createMembershipCard = (session) => () =>
  card(
    { title: t("me.membership") },
    itemList([
      {
        title: t("me.export"),
        description: t("me.export_about"),
        trailing: button(t("rights.own"), exportOwnData, { icon: "download" }),
      },
      {
        title: t("me.leave_heading"),
        description: t("me.leave_about"),
        trailing: button(t("me.leave"), () => leaveParty(session), { isDestructive: true }),
      },
    ]),
  );
