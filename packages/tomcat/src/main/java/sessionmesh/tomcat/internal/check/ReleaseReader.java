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
  private static final ReadFailure ELSEWHERE =
      new ReadFailure(
          "the release looks for its sessions under another name",
          "Keep `application` and `keyPrefix` of the Manager");

  private final String prefix;
  private final AttributeCodec codec;
  private final Sealer sealer;
  private final LoginCodec logins;

  /** Collects the type mismatches of the value that is being read. */
  private final List<ReadFailure> misfits = new ArrayList<>();

  public ReleaseReader(
      String prefix,
      String application,
      AttributeCodec codec,
      List<String> keys,
      boolean isSealed) {
    this.prefix = prefix;
    this.codec = codec.reporting(application, misfits::add);
    sealer = new Sealer(keys, isSealed);
    logins =
        new LoginCodec(
            this.codec.forPrincipals(application),
            new LoginSigner(keys),
            !isSealed,
            application,
            new Warnings());
  }

  ReadResult read(String key, Map<String, byte[]> stored) {
    ReadResult found = new ReadResult();
    if (!key.startsWith(prefix)) {
      found.hidden.put("(session)", ELSEWHERE);
      return found;
    }
    Map<String, byte[]> fields = new HashMap<>(stored);
    fields.replaceAll((field, value) -> sealer.open(key, field, value));
    SessionContent content = new SessionContent();
    content.rebase(fields);
    for (String name : content.names(null)) {
      byte[] bytes = content.bytesOf(name);
      if (bytes != null)
        attempt(name, () -> codec.decode(SessionContent.fieldOf(name), bytes), found);
    }
    attempt(LoginCodec.SHOWN_AS, () -> logins.readWhole(fields, key), found);
    return found;
  }

  private void attempt(String name, Callable<?> read, ReadResult found) {
    misfits.clear();
    try {
      read.call();
      if (!misfits.isEmpty()) found.misfits.put(name, new ArrayList<>(misfits));
    } catch (Exception | LinkageError error) {
      found.hidden.put(name, ReadFailure.of(error));
    }
  }
}
