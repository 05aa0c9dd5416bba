package sessionmesh.tomcat.internal.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.evolution.ReadFailure;
import sessionmesh.tomcat.internal.login.LoginCodec;
import sessionmesh.tomcat.internal.login.LoginSigner;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.Sealer;

/** Reads sessions as the Manager of one release would. */
public final class ReleaseReader {
  private static final ReadFailure OTHER_KEY_PREFIX =
      new ReadFailure(
          "the release looks for its sessions under another name",
          "Keep `application` and `keyPrefix` of the Manager");

  private final String prefix;
  private final AttributeCodec codec;
  private final Sealer sealer;
  private final LoginCodec logins;

  /** Collects the type mismatches of the value that is being read. */
  private final List<ReadFailure> typeMismatches = new ArrayList<>();

  public ReleaseReader(
      String prefix,
      String application,
      AttributeCodec codec,
      List<String> keys,
      boolean requiresSignedLogins) {
    this.prefix = prefix;
    this.codec = codec.forReleaseCheck(application, typeMismatches::add);
    sealer = new Sealer(keys, false);
    logins =
        new LoginCodec(
            this.codec.forPrincipals(application),
            new LoginSigner(keys),
            !requiresSignedLogins,
            application,
            new Warnings());
  }

  ReadResult read(String key, Map<String, byte[]> stored) {
    ReadResult result = new ReadResult();
    if (!key.startsWith(prefix)) {
      result.unreadable.put("(session)", OTHER_KEY_PREFIX);
      return result;
    }
    Map<String, byte[]> fields = new HashMap<>(stored);
    fields.replaceAll((field, value) -> sealer.unseal(key, field, value));
    SessionContent content = new SessionContent();
    content.applyLoadedFields(fields);
    for (String name : content.names(null)) {
      byte[] bytes = content.bytesOf(name);
      if (bytes != null)
        tryRead(name, () -> codec.decode(SessionContent.fieldOf(name), bytes), result);
    }
    tryRead(LoginCodec.DISPLAY_NAME, () -> logins.readStrictly(fields, key), result);
    return result;
  }

  private void tryRead(String name, Callable<?> read, ReadResult result) {
    typeMismatches.clear();
    try {
      read.call();
      if (!typeMismatches.isEmpty())
        result.typeMismatches.put(name, new ArrayList<>(typeMismatches));
    } catch (Exception | LinkageError error) {
      result.unreadable.put(name, ReadFailure.of(error));
    }
  }
}
