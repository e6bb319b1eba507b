/** The picture of an activity that is open to the public. */

import { get, put, remove } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { renderPictureCard } from "../../features/pictures.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { t } from "./texts/index.js";

/** @param {Campaign["OpenActivity"]} activity */
function showPicture({ id, series_id, picture, status }) {
  const path = { activity_id: id };
  return renderPictureCard(
    {
      picture,
      seed: series_id ?? id,
      icon: "messages-square",
      canUpload: status === "planned",
      store: (body) => put("/campaign/activities/{activity_id}/picture", { path, body }),
      remove: () => remove("/campaign/activities/{activity_id}/picture", { path }),
    },
    series_id && t("picture.of_series"),
  );
}

/**
 * Starts to load the picture, and returns the function that renders its card.
 * @param {string} activity_id
 */
export function createActivityPictureView(activity_id) {
  const path = { activity_id };
  const shown = createResource(async () => {
    const { open } = await get("/campaign/activities/{activity_id}", { path });
    if (!open) return null;
    return get("/campaign/activities/open/{activity_id}", { path }).catch((error) => {
      // An activity that was cancelled as a mistake is no longer public.
      if (hasErrorCode(error, "not_found")) return null;
      throw error;
    });
  });
  return () => renderResource(shown, (activity) => activity && showPicture(activity));
}
