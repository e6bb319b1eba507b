/** Starts Swagger UI. In the demo, `web/demo/reference.js` supplies tokens and examples that work. */

const { service } = document.body.dataset;
const read = async (url) => (await fetch(url)).json();

/** On a service's own port, the other services cannot be reached. Access also answers at the root. */
const isBehindGateway = service === "access" || location.pathname === `/${service}/docs`;

/** The access service lists demo roles only if the demo runs on this computer. */
async function isLocalDemo() {
  if (!isBehindGateway) return false;
  const { roles } = await read("/access/demo-roles").catch(() => ({}));
  return roles?.length > 0;
}

document.querySelector(`#services [href="/${service}/docs"]`)?.setAttribute("aria-current", "page");
if (!isBehindGateway) document.querySelector("#services").remove();
// Access serves the application's font, so a page on another service's own port uses the system's font.
if (isBehindGateway) {
  const source = 'url("/web/lib/inter/inter-latin-wght-normal.woff2")';
  document.fonts.add(new FontFace("Inter", source, { weight: "100 900", display: "swap" }));
}

const [spec, isDemo] = await Promise.all([read("openapi.json"), isLocalDemo()]);
const demo = isDemo ? await import("/web/demo/reference.js") : null;
if (demo) {
  await demo.adaptDocument(spec);
  document.querySelector("#demo").hidden = false;
  document.querySelector("#events").href = "/demo/catalogue";
}

// The page's own URL is right both behind the gateway and on the service's own port.
spec.servers = [{ url: new URL(".", location.href).href.slice(0, -1) }];
SwaggerUIBundle({
  spec,
  dom_id: "#page",
  validatorUrl: null,
  requestInterceptor: demo ? demo.prepareRequest : (request) => request,
});
