/** An OpenID provider on loopback that logs everybody in as "ada", with PKCE and a nonce. */
import { createHash, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { listenOnLoopback, whenOver } from "../kit/index.js";

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");

/** Returns its issuer. It runs until the test is over. */
export async function startProvider(): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  const requests = new Map<string, URLSearchParams>();
  const server = createServer();
  whenOver(() => server.close().closeAllConnections());
  const issuer = `http://127.0.0.1:${await listenOnLoopback(server)}`;

  function tokens(form: URLSearchParams): object {
    const asked = requests.get(form.get("code") ?? "");
    const verifier = form.get("code_verifier") ?? "";
    const challenge = createHash("sha256").update(verifier).digest("base64url");
    if (asked?.get("code_challenge") !== challenge) return { error: "invalid_grant" };
    const iat = Math.floor(Date.now() / 1_000);
    const [aud, nonce] = [asked.get("client_id"), asked.get("nonce")];
    const claims = { iss: issuer, sub: "ada", aud, nonce, iat, exp: iat + 600 };
    const body = `${encode({ alg: "RS256" })}.${encode(claims)}`;
    const signature = sign("sha256", Buffer.from(body), privateKey).toString("base64url");
    return { token_type: "Bearer", access_token: randomUUID(), id_token: `${body}.${signature}` };
  }

  server.on("request", async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", issuer);
    const json = (value: object) =>
      response.setHeader("content-type", "application/json").end(JSON.stringify(value));
    if (pathname === "/token") return json(tokens(new URLSearchParams(await text(request))));
    if (pathname === "/keys") return json({ keys: [publicKey.export({ format: "jwk" })] });
    if (pathname !== "/authorize") {
      return json({
        issuer,
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
        jwks_uri: `${issuer}/keys`,
        subject_types_supported: ["public"],
      });
    }
    const back = new URLSearchParams({
      code: randomUUID(),
      state: searchParams.get("state") ?? "",
    });
    requests.set(back.get("code")!, searchParams);
    return response
      .writeHead(302, { location: `${searchParams.get("redirect_uri")}?${back}` })
      .end();
  });
  return issuer;
}
