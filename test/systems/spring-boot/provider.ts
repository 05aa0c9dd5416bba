/** An OpenID provider on loopback, with PKCE, a nonce and back-channel logout. */
import { createHash, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { listenOnLoopback } from "../../kit/index.js";
import { type App, type Properties, Shopper } from "../../kit/sites/spring-boot/site.js";

const CLIENT = "shop";
const LOGOUT = { "http://schemas.openid.net/event/backchannel-logout": {} };

interface Claims {
  readonly sub?: string;
  readonly sid?: string;
}

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");

export class Provider {
  readonly #keys = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  readonly #codes = new Map<string, { asked: URLSearchParams; claims: Claims }>();
  readonly #server = createServer(async (request, response) => {
    const body = JSON.stringify(await this.#answer(request));
    // Java does not repeat a POST that meets an idle connection just as Node closes it.
    response.writeHead(200, { "content-type": "application/json", connection: "close" }).end(body);
  });
  #issuer = "";

  static async start(): Promise<Provider> {
    const provider = new Provider();
    provider.#issuer = `http://127.0.0.1:${await listenOnLoopback(provider.#server)}`;
    return provider;
  }

  /** Spring's settings. A user's name is not the subject, but SUBJECT@example. */
  get client(): Properties {
    const prefix = "spring.security.oauth2.client";
    return {
      [`${prefix}.provider.local.issuer-uri`]: this.#issuer,
      [`${prefix}.provider.local.user-name-attribute`]: "email",
      [`${prefix}.registration.local.client-id`]: CLIENT,
      [`${prefix}.registration.local.client-secret`]: "secret",
      [`${prefix}.registration.local.scope`]: "openid",
    };
  }

  /** Grants the request that the application has sent a user to. Returns the path back. */
  authorize(url: string, claims: Claims): string {
    const asked = new URL(url).searchParams;
    const code = randomUUID();
    this.#codes.set(code, { asked, claims });
    const query = new URLSearchParams({ code, state: asked.get("state") ?? "" });
    return `${new URL(asked.get("redirect_uri") ?? "").pathname}?${query}`;
  }

  async logIn({ url }: App, claims: Claims): Promise<Shopper> {
    const user = new Shopper(url);
    const { headers } = await user.ask(302, "/oauth2/authorization/local");
    await user.ask(302, this.authorize(headers.get("location") ?? "", claims));
    await user.ask(200, "/account");
    return user;
  }

  /** Throws unless the application accepts the logout. */
  async logOut({ url }: App, claims: Claims): Promise<void> {
    const token = this.#token({ ...claims, jti: randomUUID(), events: LOGOUT });
    const body = new URLSearchParams({ logout_token: token });
    const answer = await fetch(`${url}/logout/connect/back-channel/local`, {
      method: "POST",
      body,
      redirect: "manual",
    });
    if (!answer.ok) throw new Error(`The logout got ${answer.status} ${await answer.text()}`);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage): Promise<object> {
    if (request.url === "/token") return this.#redeem(new URLSearchParams(await text(request)));
    if (request.url === "/keys") return { keys: [this.#keys.publicKey.export({ format: "jwk" })] };
    return {
      issuer: this.#issuer,
      authorization_endpoint: `${this.#issuer}/authorize`,
      token_endpoint: `${this.#issuer}/token`,
      jwks_uri: `${this.#issuer}/keys`,
      subject_types_supported: ["public"],
    };
  }

  #redeem(form: URLSearchParams): object {
    const isRefresh = form.has("refresh_token");
    const code = form.get(isRefresh ? "refresh_token" : "code") ?? "";
    const { asked, claims } = this.#codes.get(code) ?? {};
    // Boot 3 uses no PKCE for a client with a secret.
    const verifier = form.get("code_verifier");
    const challenge = verifier && createHash("sha256").update(verifier).digest("base64url");
    if (!asked || (!isRefresh && asked.get("code_challenge") !== challenge))
      return { error: "invalid_grant" };
    const token = this.#token({
      ...claims,
      ...(isRefresh && { sid: undefined }),
      email: `${claims?.sub}@example`,
      nonce: asked.get("nonce"),
    });
    // Without `expires_in`, Spring refreshes the tokens at each use.
    return {
      token_type: "Bearer",
      scope: "openid",
      refresh_token: code,
      access_token: randomUUID(),
      id_token: token,
    };
  }

  #token(claims: object): string {
    const iat = Math.floor(Date.now() / 1_000);
    const all = { iss: this.#issuer, aud: CLIENT, iat, exp: iat + 600, ...claims };
    const body = `${encode({ alg: "RS256" })}.${encode(all)}`;
    return `${body}.${sign("sha256", Buffer.from(body), this.#keys.privateKey).toString("base64url")}`;
  }
}
