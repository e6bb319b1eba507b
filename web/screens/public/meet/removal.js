/** The page of the link that deletes a visitor's request. */

import { html } from "../../../parts/html.js";
import { button, deadEnd } from "../../../parts/layout.js";
import { act } from "../../../parts/notice.js";
import { t } from "../../../texts/public/index.js";
import { idInLink, withdraw } from "./interest.js";

export function removal() {
  const token = idInLink("w");
  const onward = button(t("meet.to_activities"), location.pathname);
  // The service accepts any token, so a cut link would seem to have deleted something.
  if (!token) return () => deadEnd(t("meet.cut_link"), t("meet.cut_link_about"), onward);
  let isRemoved = false;
  const remove = () =>
    act(async () => {
      await withdraw(token);
      isRemoved = true;
    });
  const buttons = html`${button(t("meet.remove"), remove, { variant: "primary", isDestructive: true })}${onward}`;
  return () =>
    isRemoved ? deadEnd(t("meet.removed"), null, onward) : deadEnd(t("meet.remove"), t("meet.remove_about"), buttons);
}
