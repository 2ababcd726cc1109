// An identity provider on loopback, with a new signing key at each start. Its argument is the JSON of OidcOptions.
// As it is by default, groups are only at userinfo and need their scope.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const { port, secret, redirect, pushes, fault } = JSON.parse(process.argv[2]);
const groups = { ada: ["staff", "platform"], eve: ["staff"] };
// Node 20 can deadlock if it collects garbage while it exports a key that it has just generated.
const key = generateKeyPairSync("rsa", { modulusLength: 2048, privateKeyEncoding: { format: "jwk" } }).privateKey;

const provider = new Provider(`http://localhost:${port}`, {
  clients: [{ client_id: "masterplan", client_secret: secret, redirect_uris: [redirect] }],
  claims: { email: ["email", "email_verified"], profile: ["preferred_username"], groups: ["groups"] },
  cookies: { keys: [randomUUID()] },
  jwks: { keys: [key] },
  // The library's own pages load fonts from the internet.
  features: { devInteractions: { enabled: false }, pushedAuthorizationRequests: { enabled: pushes } },
  renderError: (context, error) => {
    context.body = error;
  },
  findAccount: (_, sub) => ({
    accountId: sub,
    claims: () => ({ sub, email: `${sub}@example.org`, email_verified: true, groups: groups[sub] }),
  }),
});

async function interact(request, response) {
  const accountId = new URL(request.url, provider.issuer).searchParams.get("person");
  if (!accountId) {
    response.setHeader("Content-Type", "text/html");
    response.end('<form><input name="person"><button>Continue</button></form>');
    return;
  }

  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

const answer = provider.callback();
createServer((request, response) => {
  const isMetadata = request.url.startsWith("/.well-known/") || request.url === "/jwks";
  if (fault === "silent") {
    return;
  }

  if (fault === "busy" && !isMetadata) {
    response.writeHead(503).end();
  } else if (request.url.startsWith("/interaction/")) {
    interact(request, response);
  } else {
    answer(request, response);
  }
}).listen(port, "127.0.0.1");
