/** Starts Swagger UI. In the demo, it also gives each request a token. */

const { service } = document.body.dataset;
const read = async (url, options) => (await fetch(url, options)).json();

/** On a service's own port, the other services cannot be reached. Access also answers at the root. */
const isBehindGateway = service === "access" || location.pathname === `/${service}/docs`;

/** The access service lists demo roles only if the demo runs on this computer. */
async function isLocalDemo() {
  if (!isBehindGateway) return false;
  const { roles } = await read("/access/demo-roles").catch(() => ({}));
  return roles?.length > 0;
}

/** Adds a new demo token to the request, unless the reader has entered a token under "Authorize". */
async function addDemoToken(request) {
  if (request.headers.Authorization) return request;
  const options = { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" };
  const { token } = await read("/access/demo-token", options);
  request.headers.Authorization = `Bearer ${token}`;
  return request;
}

document.querySelector(`#services [href="/${service}/docs"]`)?.setAttribute("aria-current", "page");
if (!isBehindGateway) document.querySelector("#services").remove();

const [spec, isDemo] = await Promise.all([read("openapi.json"), isLocalDemo()]);
if (isDemo) {
  document.querySelector("#demo").hidden = false;
  document.querySelector("#events").href = "/demo/catalogue";
}

// The page's own URL is right both behind the gateway and on the service's own port.
spec.servers = [{ url: new URL(".", location.href).href.slice(0, -1) }];
SwaggerUIBundle({
  spec,
  dom_id: "#page",
  validatorUrl: null,
  requestInterceptor: isDemo ? addDemoToken : (request) => request,
});
