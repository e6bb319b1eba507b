/** Who can have an area now. */

import { textsOf } from "../common/words.js";
import { showTime } from "../office/office.js";

const text = textsOf({
  free: ["Ledigt", "Free"],
  handed_out: ["Utdelat till {time}", "Handed out until {time}"],
});

/** Whether an area is free, or until when somebody has it. */
export const availability = ({ assignment }) =>
  assignment ? text("handed_out", { time: showTime(assignment.until) }) : text("free");
