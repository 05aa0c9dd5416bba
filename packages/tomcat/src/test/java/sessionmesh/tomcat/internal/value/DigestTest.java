package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

class DigestTest {
  private static void assertKnowsOnlyOneTwo(Digest digest) {
    for (byte[] other : new byte[][] {{1}, {1, 3}, {1, 3}, {1, 2, 9}}) {
      assertFalse(Digest.of(other, digest).matches(digest));
    }
    assertSame(digest, Digest.of(new byte[] {1, 2}, digest));
    assertTrue(digest.matches(new Digest(new byte[] {1, 2})));
  }

  @Test
  void digestMatchesOnlyItsOriginalBytesWhateverIsStoredLater() {
    for (byte[] stored : new byte[][] {{1}, {1, 2}, {1, 2, 9}, {1, 3, 9}}) {
      Digest digest = new Digest(new byte[] {1, 2});
      digest.rememberStoredBytes(stored);
      assertKnowsOnlyOneTwo(digest);
      Reference.reachabilityFence(stored);
    }
  }

  @Test
  void digestStillWorksAfterItsBytesAreGarbageCollected() {
    byte[][] held = {{1, 2}};
    WeakReference<byte[]> bytes = new WeakReference<>(held[0]);
    Digest digest = new Digest(held[0]);
    held[0] = null;
    System.gc();
    assertNull(bytes.get());
    digest.rememberStoredBytes(new byte[] {1, 3});
    assertKnowsOnlyOneTwo(digest);
  }
}
