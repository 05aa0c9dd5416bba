/** Saved defects in Tomcat's session manager. */
import type { Mutant } from "./mutant.js";

const MAIN = "packages/tomcat/src/main/java/sessionmesh/tomcat/internal";
const TEST = MAIN.replace("main", "test");
const EMBEDDED = TEST.replace("internal", "embedded");

export const JAVA_MUTANTS: readonly Mutant[] = [
  {
    name: "a stale read is not marked",
    file: `${MAIN}/session/SessionLoader.java`,
    find: "if (isRequest && loaded.isStale) exchange.markStale();",
    replace: "",
    tests: [`${TEST}/session/SessionSyncTest.java`],
  },
  {
    name: "a new id escapes a logout",
    file: `${MAIN}/session/IdChange.java`,
    find: "if (otherSession.hasEnded()) return null;",
    replace: "",
    tests: [`${TEST}/session/SessionSyncTest.java`],
  },
  {
    name: "a logout of a provisional session spares its original",
    file: `${MAIN}/session/LocalSession.java`,
    find: "if (lifecycle.requestedId != null) ids.add(lifecycle.requestedId);",
    replace: "",
    tests: [`${TEST}/session/SessionSyncTest.java`],
  },
  {
    name: "a lost session is restored in part",
    file: `${MAIN}/session/SessionSaver.java`,
    find: "session.content.storedFields().forEach(change.set::putIfAbsent);",
    replace: "",
    tests: [`${TEST}/session/SessionSyncTest.java`],
  },
  {
    name: "a lease ignores version cookies",
    file: `${MAIN}/sidecar/Leases.java`,
    find: "isValid(lease) && areCookiesChecked &&",
    replace: "isValid(lease) &&",
    tests: [`${TEST}/sidecar/LeasesTest.java`],
  },
  {
    name: "leases outlive their connection",
    file: `${MAIN}/sidecar/Leases.java`,
    find: "Arrays.fill(liveNumbers, 0);",
    replace: "",
    tests: [`${TEST}/sidecar/LeasesTest.java`],
  },
  {
    name: "an overtaken list of ended leases is believed",
    file: `${MAIN}/sidecar/Leases.java`,
    find: "state = state == State.AWAITING_REPLY ? State.WATCHING : State.IDLE;",
    replace: "state = State.WATCHING;",
    tests: [`${TEST}/sidecar/LeasesTest.java`],
  },
  {
    name: "an altered login passes for unsigned under a new id",
    file: `${MAIN}/login/LoginCodec.java`,
    find: "if (verdict == LoginSigner.Verdict.ALTERED)",
    replace: "if (false)",
    tests: [`${TEST}/login/LoginCodecTest.java`],
  },
  {
    name: "the check of a release passes a login with a bad signature",
    file: `${MAIN}/login/LoginCodec.java`,
    find: 'throw new IOException("the login has no valid signature");',
    replace: "",
    tests: [`${TEST}/login/LoginCodecTest.java`],
  },
  {
    name: "a sign-on that was just logged out counts as live",
    file: `${MAIN}/login/SignOn.java`,
    find: "if (result == SaveResult.Status.GONE)",
    replace: "if (false)",
    tests: [`${TEST}/login/SignOnStoreTest.java`],
  },
  {
    name: "a changed superclass counts as harmless",
    file: `${MAIN}/evolution/ClassChange.java`,
    find: "compareSuperclasses();",
    replace: "",
    tests: [`${TEST}/check/ClassChangeTest.java`],
  },
  {
    name: "listeners can hear the old id's copy begin",
    file: `${MAIN}/session/LocalSession.java`,
    find: "isAnnounced.set(true);\n    bindings.markDelegated();",
    replace: "bindings.markDelegated();",
    tests: [`${EMBEDDED}/OldIdTest.java`],
  },
  {
    name: "a waiting click sees a removal that completes a login",
    file: `${MAIN}/session/ClosingId.java`,
    find: "fieldsRemovedBefore(askedAtNanos)",
    replace: "fieldsRemovedBefore(System.nanoTime())",
    tests: [`${EMBEDDED}/ClosingIdTest.java`],
  },
  {
    name: "a closed id opens the session on another Tomcat",
    file: `${MAIN}/session/ClosingId.java`,
    find: "return answerBy(mark);",
    replace: "return Answer.SESSION;",
    tests: [`${EMBEDDED}/ClosingIdTest.java`],
  },
  {
    name: "a reader saves a waiting login under the old id",
    file: `${MAIN}/session/ClosingId.java`,
    find: "session.content.withholdWritesOf(access);",
    replace: "",
    tests: [`${EMBEDDED}/ClosingIdTest.java`],
  },
  {
    name: "a logout under a closed id ends nothing",
    file: `${MAIN}/session/MeshSession.java`,
    find: "original.logOut(true);",
    replace: "return;",
    tests: [`${EMBEDDED}/ClosingIdTest.java`],
  },
  {
    name: "a logout misses the id that another Tomcat has just made",
    file: `${MAIN}/session/Logout.java`,
    find: "if (newId != null) destroyWithSiblings",
    replace: "if (false) destroyWithSiblings",
    tests: [`${EMBEDDED}/ClosingIdTest.java`],
  },
  {
    name: "a failed change overwrites a later one when a long poll ends",
    file: `${MAIN}/attribute/SessionContent.java`,
    find: "if (each.isDiscarded) markReplaced(each, saved);",
    replace: "",
    tests: [`${EMBEDDED}/OpenStreamTest.java`],
  },
];
