package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueSignerTest {
  private static final byte[] STREAM = {1, 2};

  private final ValueSigner signer = new ValueSigner(List.of("old key"), "shop");
  private final byte[] signed = signer.sign("a:x", STREAM);

  /** Jars of other releases check the same bytes. */
  @Test
  void valueSignatureFormatIsUnchanged() {
    assertEquals(
        "0102d28c154503779e3a4808d794a35f6acc5bf4db38c991ab23a94ad2bcbf52a325",
        HexFormat.of().formatHex(signed));
  }

  @Test
  void acceptsSignaturesOnlyFromConfiguredKeys() {
    assertTrue(new ValueSigner(List.of("new key", "old key"), "shop").isSigned("a:x", signed));
    assertFalse(new ValueSigner(List.of("new key"), "shop").isSigned("a:x", signed));
  }

  @Test
  void tamperedOrShortValueFailsVerification() {
    signed[0]++;
    assertFalse(signer.isSigned("a:x", signed));
    assertFalse(signer.isSigned("a:x", STREAM));
  }

  @Test
  void signingWithoutAKeyReturnsTheValueUnchanged() {
    assertArrayEquals(STREAM, new ValueSigner(List.of(), "shop").sign("a:x", STREAM));
  }
}
