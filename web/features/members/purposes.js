/** Why the list of members is read. */

import { storedText } from "../../texts/stored/index.js";

export const MEMBER_PURPOSES = {
  list: storedText("purpose.list"),
  search: storedText("purpose.search"),
  export: storedText("purpose.export"),
};
