/** The key of the member whose link brought the visitor. The tab keeps it from one public page to the next. */

import { linkValue } from "./address.js";

const VIA = "via";
const MAX_LENGTH = 64;

const inLink = linkValue("v");
if (inLink) sessionStorage.setItem(VIA, inLink.slice(0, MAX_LENGTH));

export const via = () => sessionStorage.getItem(VIA);

/** The next person at a shared screen came by no link. */
export const forgetVia = () => sessionStorage.removeItem(VIA);
