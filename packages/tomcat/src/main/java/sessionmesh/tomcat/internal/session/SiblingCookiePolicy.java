package sessionmesh.tomcat.internal.session;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.function.BooleanSupplier;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.sidecar.IdChangeLinks;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/**
 * A request that changes an id which is gone already gets a cookie, because the browser may have
 * dropped the first one. But a session without a login must not replace one that has a login.
 */
final class SiblingCookiePolicy {
  private SiblingCookiePolicy() {}

  /** Tells, when the headers leave, whether a sibling that was made just now gets its cookie. */
  static BooleanSupplier checkOfSibling(MeshSession sibling, String otherId) {
    Map<String, byte[]> first = sibling.content.all();
    return () -> {
      Map<String, byte[]> own = sibling.content.all();
      if (own.containsKey(UnsealedFields.USER)) return true;
      Map<String, byte[]> other = latestFields(sibling, otherId);
      if (other.containsKey(UnsealedFields.USER)) return false;
      // An application's own login can be any attribute.
      boolean hasWritten =
          own.keySet().stream()
              .filter(SessionContent::isAttribute)
              .anyMatch(each -> !Arrays.equals(own.get(each), first.get(each)));
      return hasWritten
          || other.keySet().stream().filter(SessionContent::isAttribute).allMatch(own::containsKey);
    };
  }

  /** Of the session that had this id; empty if it has ended, or is out of reach. */
  private static Map<String, byte[]> latestFields(MeshSession asker, String id) {
    try {
      return IdChangeLinks.latest(asker.services.sidecar.impatient, id).loaded.fields;
    } catch (MeshUnavailableException error) {
      asker.services.outcomes.onOutage();
      return Collections.emptyMap();
    }
  }
}
