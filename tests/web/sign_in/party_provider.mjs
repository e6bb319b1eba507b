// A certified OpenID Connect provider. Any password works, and the user's name is their member id.
// Usage: node party_provider.mjs PORT SECRET CALLBACK

import Provider from "../../../scripts/node/node_modules/oidc-provider/lib/index.js";

const [port, secret, callback] = process.argv.slice(2);

const machineNow = Date.now;
Date.now = () => machineNow() + 1000 * Number(process.env.TEST_CLOCK_OFFSET_SECONDS ?? 0);

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: "samtal", client_secret: secret, redirect_uris: [callback] }],
  claims: { openid: ["sub", "party_member"] },
  pkce: { required: () => true },
  findAccount: (_, id) => ({ accountId: id, claims: () => ({ sub: id, party_member: id }) }),
});

// The browser's cookies follow the machine's clock, by which these may have expired already.
provider.use(async (context, next) => {
  await next();
  const cookies = [context.response.get("Set-Cookie") || []].flat();
  context.set("Set-Cookie", cookies.map((cookie) => cookie.replace(/; expires=[^;]* 20\d\d [^;]*/, "")));
});

provider.listen(Number(port), "127.0.0.1", () => console.log("listening"));
