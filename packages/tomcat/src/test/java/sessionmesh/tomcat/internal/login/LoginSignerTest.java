package sessionmesh.tomcat.internal.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.login.LoginSigner.Verdict;

class LoginSignerTest {
  private static final byte[] USER = {1, 2};

  private final LoginSigner signer = new LoginSigner(Collections.singletonList("old key"));
  private final byte[] signature = signer.sign("here", USER, null);

  @Test
  void signatureFromAnyConfiguredKeyIsAccepted() {
    LoginSigner rotated = new LoginSigner(Arrays.asList("new key", "old key"));
    assertEquals(Verdict.SIGNED, rotated.verify("here", USER, null, signature));
    assertEquals(
        Verdict.UNSIGNED, signer.verify("here", USER, null, rotated.sign("here", USER, null)));
  }

  @Test
  void tamperingWithEitherSignedFieldIsDetected() {
    assertEquals(Verdict.ALTERED, signer.verify("here", new byte[] {1, 2, 3}, null, signature));
    assertEquals(Verdict.ALTERED, signer.verify("here", USER, new byte[0], signature));
    assertEquals(Verdict.ALTERED, signer.verify("here", null, USER, signature));
  }

  @Test
  void signatureIsNotValidForAnotherSession() {
    assertEquals(Verdict.UNSIGNED, signer.verify("there", USER, null, signature));
    assertEquals(Verdict.UNSIGNED, signer.verify("here", USER, null, new byte[0]));
  }

  /** Jars of other releases check the same bytes. */
  @Test
  void loginSignatureFormatIsUnchanged() {
    assertEquals(
        "67d57024782f9ff10e1581a16ed0fd5b93d1d3aca3ff47dc45d55b394dedac66ec1f9cbecb4d06ce96",
        HexFormat.of().formatHex(signature));
  }
}
