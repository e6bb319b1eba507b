import { tag } from "../../parts/layout.js";
import { t } from "../../texts/app/index.js";

const COLOURS = /** @type {const} */ ({ planned: "neutral", open: "info", closed: "success", withdrawn: "warning" });

/** @param {{status: keyof typeof COLOURS}} consultation Or a wave. */
export const statusTag = ({ status }) => tag(t(`consultations.status.${status}`), COLOURS[status]);
