/** `/svara`: the link says whether the member answers a consultation or the panel. */

const isConsultation = new URLSearchParams(location.hash.slice(1)).has("r");
await import(isConsultation ? "../consultation/page.js" : "../panel/page.js");
addEventListener("hashchange", () => location.reload());
