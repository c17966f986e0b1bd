// An OpenID Connect provider on loopback, with new keys at each start. Usage: node provider.mjs PORT
// Each input line is "OFFICER KIND". The officer signs in, and the output line is a token of that kind.

import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

console.info = console.error;
const { default: Provider } = await import(createRequire(`${process.env.OIDC_PREFIX}/`).resolve("oidc-provider"));
const issuer = `http://127.0.0.1:${process.argv[2]}`;
const client = { client_id: "desk", client_secret: randomUUID(), redirect_uri: `${issuer}/done` };
const keys = [["rsa", { modulusLength: 2048 }], ["ec", { namedCurve: "P-256" }], ["ed25519"]];
const changes = {
  expired: { exp: 1 },
  early: { nbf: 2 ** 32 },
  endless: { exp: undefined },
  foreign: { iss: "other" },
};
let kind;

const provider = new Provider(issuer, {
  clients: [
    {
      ...client,
      redirect_uris: [client.redirect_uri],
      grant_types: ["authorization_code", "client_credentials"],
      token_endpoint_auth_method: "client_secret_post",
    },
  ],
  jwks: { keys: keys.map((it) => generateKeyPairSync(...it).privateKey.export({ format: "jwk" })) },
  formats: { customizers: { jwt: (_context, _token, jwt) => Object.assign(jwt.payload, changes[kind]) } },
  features: {
    clientCredentials: { enabled: true },
    resourceIndicators: {
      getResourceServerInfo: () => ({
        scope: "alerts",
        audience: kind === "payroll" ? kind : "alertstore",
        accessTokenFormat: "jwt",
        jwt: { sign: { alg: /^[A-Z]/.test(kind) ? kind : "RS256" } },
      }),
    },
  },
});
await once(provider.listen(Number(process.argv[2]), "127.0.0.1"), "listening");

// Fills in the provider's forms as a browser would, and returns the authorization code.
async function signIn(login, request) {
  const [cookies, prompts] = [new Map(), ["login", "consent"]];
  let url = new URL(`${issuer}/auth?${new URLSearchParams({ ...request, response_type: "code" })}`);
  while (url.pathname !== "/done") {
    const body = url.pathname.startsWith("/interaction")
      ? new URLSearchParams({ prompt: prompts.shift(), login })
      : null;
    const headers = { cookie: [...cookies.values()].join("; ") };
    const response = await fetch(url, { method: body ? "POST" : "GET", body, headers, redirect: "manual" });
    if (!response.headers.has("location")) throw new Error(await response.text());
    for (const cookie of response.headers.getSetCookie()) cookies.set(cookie.split("=")[0], cookie.split(";")[0]);
    url = new URL(response.headers.get("location"), issuer);
  }
  return url.searchParams.get("code");
}

for await (const line of createInterface({ input: process.stdin })) {
  kind = line.split(" ")[1];
  const request = { ...client, scope: "openid alerts", resource: "urn:alertstore" };
  const grant =
    kind === "machine"
      ? { grant_type: "client_credentials" }
      : { grant_type: "authorization_code", code: await signIn(line.split(" ")[0], request) };
  const response = await fetch(`${issuer}/token`, {
    method: "POST",
    body: new URLSearchParams({ ...request, ...grant }),
  });
  if (!response.ok) throw new Error(await response.text());
  console.log((await response.json())[kind === "id" ? "id_token" : "access_token"]);
}
process.exit();
