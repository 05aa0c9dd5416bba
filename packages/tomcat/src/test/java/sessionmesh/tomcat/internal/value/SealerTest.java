package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class SealerTest {
  private static final byte[] COOKIE = "JSESSIONID=1234".getBytes(StandardCharsets.UTF_8);

  private final Sealer sealer = new Sealer(Collections.singletonList("this year's key"), true);
  private final byte[] sealed = sealer.seal("session", "f", COOKIE);

  @Test
  void ciphertextHidesThePlaintextAndDiffersEachTime() {
    assertFalse(new String(sealed, StandardCharsets.ISO_8859_1).contains("1234"));
    assertFalse(Arrays.equals(sealed, sealer.seal("session", "f", COOKIE)));
  }

  @Test
  void withSealingOffPlainAndEncryptedValuesAreBothReadable() {
    Sealer other = new Sealer(Arrays.asList("next year's key", "this year's key"), false);
    assertArrayEquals(COOKIE, other.unseal("session", "f", sealed));
    assertArrayEquals(COOKIE, other.unseal("session", "f", COOKIE));
    assertArrayEquals(COOKIE, other.seal("session", "f", COOKIE));
  }

  @Test
  void decryptionFailsForAnotherKeySessionOrField() {
    Sealer stranger = new Sealer(Collections.singletonList("another key"), true);
    assertNull(Sealer.textOf(stranger.unseal("session", "f", sealed)));
    assertNull(Sealer.textOf(sealer.unseal("other", "f", sealed)));
    assertNull(Sealer.textOf(sealer.unseal("session", "s", sealed)));
  }

  @Test
  void doesNotEncryptExemptFieldsOrAlreadyEncryptedValues() {
    assertArrayEquals(COOKIE, sealer.seal("session", UnsealedFields.USER, COOKIE));
    assertArrayEquals(sealed, sealer.unseal("session", UnsealedFields.USER, sealed));
    assertArrayEquals(sealed, sealer.seal("session", "f", sealed));
  }

  @Test
  void longValueAndSingleZeroByteAreEncryptedAndSurviveARoundTrip() {
    for (byte[] value :
        Arrays.asList("1234".repeat(20).getBytes(StandardCharsets.UTF_8), new byte[1])) {
      byte[] stored = sealer.seal("session", "f", value);
      assertFalse(Arrays.equals(value, stored));
      assertArrayEquals(value, sealer.unseal("session", "f", stored));
    }
  }

  @Test
  void textOfDecodesAPlainValueAndReturnsNullForAMissingOne() {
    assertEquals("JSESSIONID=1234", Sealer.textOf(COOKIE));
    assertNull(Sealer.textOf(null));
    assertFalse(Sealer.isSealed(null));
  }
}
