/** A member's own link to a public page. Somebody who joins by it counts as their recruit. */

import { get } from "../../api/client.js";
import { nothing } from "../../ui/html.js";
import { createStaticResource } from "../../ui/resource.js";
import { shareButton } from "../../ui/share.js";

/** Loads the token at once, since a phone opens its share sheet only right after a tap. */
export function createPersonalLinkView() {
  const link = createStaticResource(() => get("/membership/me/link", {}));
  /** @type {(label: string, page: {path: string, title: string}) => unknown} */
  return (label, { path, title }) => {
    if (!link.value) return nothing;
    const url = `${location.origin}${path}${path.includes("#") ? "&" : "#"}v=${link.value.token}`;
    return shareButton(label, { title, url });
  };
}
