/** Reading a request's version cookies, and issuing those of its response. */
import type { Unshared, VersionVector, WriterId } from "@session-mesh/core";
import { describe, expect, test } from "vitest";
import { requestCookies } from "./cookie-headers.js";
import {
  decodeRevisions,
  type Shown,
  ProcessCookieSlots,
  SignedVersionCookies,
} from "./version-cookies.js";

const ID = "an id";
const NAME = "sid";
const SECRETS = ["a secret"];
/** The writer that this node is, and others. */
const [OWN, OTHER, THIRD] = [50, 10, 90];

const slots = (): ProcessCookieSlots => new ProcessCookieSlots(NAME);

function versionCookiesOf(
  cookies: string | undefined,
  from: ProcessCookieSlots,
): SignedVersionCookies {
  const { versionCookies } = requestCookies(cookies, NAME);
  return new SignedVersionCookies(versionCookies, { secrets: SECRETS, slots: from });
}

/** A response that shows `revisions`, all of which another node may lack, unless it says otherwise. */
function showing(revisions: VersionVector, options: Partial<Shown> = {}): Shown {
  const unshared: Unshared = { revisions, writer: OWN as WriterId, seq: 1, isCut: false };
  return { unshared, revisions, lost: [], ...options };
}

const headerOf = (cookies: readonly { name: string; value: string }[]): string =>
  cookies.map(({ name, value }) => `${name}=${value}`).join("; ");

const saidBy = (cookies: readonly { value: string }[]): VersionVector[] =>
  cookies.map(({ value }) => decodeRevisions(value)?.revisions ?? []);

describe("outgoing version cookies", () => {
  test("P5: name the revisions that peers may lack and the request did not bring", () => {
    const from = slots();
    const first = versionCookiesOf(undefined, from).issue(ID, showing([OTHER, 3, OWN, 5]));
    expect(saidBy(first.cookies)).toEqual([[OTHER, 3, OWN, 5]]);
    const again = versionCookiesOf(headerOf(first.cookies), from);
    expect(again.issue(ID, showing([OTHER, 3, OWN, 5]))).toEqual({ cookies: [], isWhole: true });
    const later = again.issue(ID, showing([OTHER, 3, OWN, 6]));
    expect(saidBy(later.cookies)).toEqual([[OTHER, 3, OWN, 6]]);
    expect(later.cookies[0]?.name).toBe(first.cookies[0]?.name);
  });

  test("P5: keep revisions this node lacks, and drop those that all nodes or none have", () => {
    const from = slots();
    const first = versionCookiesOf(undefined, from).issue(ID, showing([OTHER, 3, OWN, 5]));
    const header = headerOf(first.cookies);
    const next = (shown: Shown): VersionVector[] =>
      saidBy(versionCookiesOf(header, from).issue(ID, shown).cookies);
    const lacking = { revisions: [OTHER, 2, OWN, 6] };
    expect(next(showing([OWN, 6], lacking))).toEqual([[OTHER, 3, OWN, 6]]);
    const others = slots();
    const anew = versionCookiesOf(undefined, others).issue(ID, showing([OTHER, 3, OWN, 5]));
    const lost = { ...lacking, lost: [OTHER, 3] };
    const request = versionCookiesOf(headerOf(anew.cookies), others);
    expect(saidBy(request.issue(ID, showing([OWN, 6], lost)).cookies)).toEqual([[OWN, 6]]);
    const third = slots();
    const shared = versionCookiesOf(undefined, third).issue(ID, showing([OTHER, 3, OWN, 5]));
    const all = { revisions: [OTHER, 3, OWN, 6] };
    const kept = versionCookiesOf(headerOf(shared.cookies), third).issue(
      ID,
      showing([OWN, 6], all),
    );
    expect(saidBy(kept.cookies)).toEqual([[OWN, 6]]);
  });

  test("do not carry over revisions from a version cookie of another session", () => {
    let nowMs = 0;
    const from = new ProcessCookieSlots(NAME, { nowMs: () => nowMs });
    const [own] = versionCookiesOf(undefined, from).issue(ID, showing([OWN, 5])).cookies;
    const [foreign] = versionCookiesOf(undefined, from).issue(
      "another id",
      showing([OTHER, 3]),
    ).cookies;
    // The node has forgotten which value it gave out under that name.
    nowMs += 3_600_000;
    const request = versionCookiesOf(`${own?.name}=${foreign?.value}`, from);
    const { cookies } = request.issue(ID, showing([OWN, 6]));
    expect(cookies[0]?.name).toBe(own?.name);
    expect(saidBy(cookies)).toEqual([[OWN, 6]]);
  });

  test("P5: are split over cookies when too large for one, the node's own first", () => {
    const from = slots();
    const { cookies, isWhole } = versionCookiesOf(undefined, from).issue(
      ID,
      showing([OTHER, 3, 20, 4, OWN, 5, THIRD, 6]),
    );
    expect(saidBy(cookies)).toEqual([
      [OTHER, 3, OWN, 5],
      [20, 4, THIRD, 6],
    ]);
    expect(isWhole).toBe(true);
  });

  test("P5: report when the node's own revision is left out", () => {
    const from = slots();
    for (let rev = 1; rev <= 4; rev += 1) {
      expect(versionCookiesOf(undefined, from).issue(ID, showing([OWN, rev])).isWhole).toBe(true);
    }
    expect(versionCookiesOf(undefined, from).issue(ID, showing([OWN, 5])).isWhole).toBe(false);
  });
});

describe("revisions that fit into no cookie", () => {
  /** All names that this node may use are taken by responses under way. */
  function taken(): ProcessCookieSlots {
    const from = slots();
    for (let rev = 1; rev <= 4; rev += 1)
      versionCookiesOf(undefined, from).issue(ID, showing([OWN, rev]));
    return from;
  }

  const more = { name: "sid-more", value: "1" };

  const cutOff = (revisions: VersionVector): Shown => {
    const { unshared, ...shown } = showing(revisions);
    return { ...shown, unshared: { ...unshared, isCut: true } };
  };

  test("P5: get a spare name when waiting for the peers would not help, or has failed", () => {
    const request = () => versionCookiesOf(undefined, taken());
    expect(saidBy(request().issue(ID, showing([OTHER, 3])).cookies)).toEqual([[OTHER, 3]]);
    expect(saidBy(request().issue(ID, cutOff([OWN, 5])).cookies)).toEqual([[OWN, 5]]);
    const shown = showing([OWN, 5]);
    const { afterWait } = request().plan(ID, shown, "set");
    expect(afterWait?.({ degraded: false }, shown.unshared)).toEqual([]);
    expect(saidBy(afterWait?.({ degraded: true }, shown.unshared) ?? [])).toEqual([[OWN, 5]]);
  });

  test("P5: are flagged with a marker when 28 names are taken, all of which are read", () => {
    const from = slots();
    const cookies = Array.from({ length: 29 }, (_, n) =>
      versionCookiesOf(undefined, from).issue(ID, cutOff([OWN, n + 1])),
    ).flatMap((issued) => issued.cookies);
    expect(cookies.at(-1)).toEqual(more);
    expect(requestCookies(headerOf(cookies), NAME).versionCookies.size).toBe(29);
  });

  test("P5: are flagged with a marker when they need more than one spare name", () => {
    const many = showing([1, 1, 2, 1, 3, 1, 4, 1]);
    expect(versionCookiesOf(undefined, taken()).issue(ID, many).cookies).toEqual([more]);
  });

  test("P5: are detected by the session's own marker cookie, regardless of other cookies", () => {
    expect(versionCookiesOf("sid=x; sid-more=1", slots()).hasSeenMore).toBe(true);
    expect(versionCookiesOf("sid=x; sid-0aaaaaa=1; id-more=1", slots()).hasSeenMore).toBe(false);
  });

  test("P5: are assumed for a request with more than 64 version cookies, which are not all read", () => {
    const cookies = Array.from({ length: 65 }, (_, i) => `sid-0${String(i).padStart(6, "0")}=x`);
    expect(versionCookiesOf(cookies.slice(1).join("; "), slots()).hasSeenMore).toBe(false);
    expect(versionCookiesOf(cookies.join("; "), slots()).hasSeenMore).toBe(true);
  });
});

describe("incoming version cookies", () => {
  test("P5: request missing revisions, unless forged or from another session", () => {
    const from = slots();
    const { cookies } = versionCookiesOf(undefined, from).issue(ID, showing([OTHER, 3, OWN, 5]));
    const request = versionCookiesOf(headerOf(cookies), from);
    expect(request.seenBeyond(ID, [])).toEqual([OTHER, 3, OWN, 5]);
    expect(request.seenBeyond(ID, [OTHER, 2, OWN, 9])).toEqual([OTHER, 3]);
    expect(request.seenBeyond(ID, [OTHER, 3, OWN, 5])).toEqual([]);
    expect(request.seenBeyond("another id", [])).toEqual([]);
    const [cookie] = cookies as [{ name: string; value: string }];
    expect(versionCookiesOf(`${cookie.name}x=${cookie.value}`, from).seenBeyond(ID, [])).toEqual(
      [],
    );
  });

  test("a forged version cookie does not keep a genuine one from going", () => {
    const from = slots();
    const other = versionCookiesOf(undefined, from).issue("another id", showing([OWN, 5]));
    const request = versionCookiesOf(headerOf(other.cookies), from);
    expect(saidBy(request.issue(ID, showing([OWN, 5])).cookies)).toEqual([[OWN, 5]]);
  });

  test("cookies beyond the limit are ignored", () => {
    const from = slots();
    const many = Array.from(
      { length: 1_000 },
      // No hash begins with "z", so none of these is a slot of this process.
      (_, i) => `sid-0z${i.toString(36).padStart(3, "0")}00=x`,
    );
    expect(versionCookiesOf(many.join("; "), from).seenBeyond(ID, [])).toEqual([]);
    expect(versionCookiesOf(many.join("; "), from).issue(ID, showing([OWN, 1])).isWhole).toBe(
      false,
    );
  });
});
