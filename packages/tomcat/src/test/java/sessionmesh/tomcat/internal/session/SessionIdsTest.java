package sessionmesh.tomcat.internal.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.sidecar.ScriptedSidecar;
import sessionmesh.tomcat.internal.sidecar.Sidecar;
import sessionmesh.tomcat.internal.value.ValueSigner;

class SessionIdsTest {
  @Test
  void anIdIsRandomAndProvesWhenTheClusterMadeIt() {
    try (Sidecar sidecar =
        new ScriptedSidecar(words -> List.of("AAAA", 1_000_000_000)).open(false)) {
      SessionIds ids = new SessionIds(sidecar.client::idKey);
      byte[] id = Base64.getUrlDecoder().decode(ids.generateSessionId(null));
      assertFalse(Arrays.equals(new byte[24], Arrays.copyOf(id, 24)));
      assertEquals(1_000_000.0, ByteBuffer.wrap(id).getInt(24), 300);
      byte[] proof = ValueSigner.hmac(new byte[3]).doFinal(Arrays.copyOf(id, 28));
      assertArrayEquals(Arrays.copyOf(proof, 8), Arrays.copyOfRange(id, 28, 36));
    }
  }
}
