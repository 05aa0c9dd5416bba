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
 * Decides whether a response sets the cookie of a new sibling session (see {@link IdChange}).
 *
 * <p>It normally does, because the browser may have dropped the response with the other session's
 * cookie. But the cookie of a session without a login must not replace that of one with a login.
 */
final class SiblingCookiePolicy {
  private SiblingCookiePolicy() {}

  /**
   * Returns a check of whether the response may set the cookie of a sibling that was just created.
   * The check runs when the headers are sent.
   */
  static BooleanSupplier cookieCheckFor(
      MeshSession sibling, SessionServices services, String otherId) {
    Map<String, byte[]> initialFields = sibling.storedFields();
    return () -> {
      Map<String, byte[]> siblingFields = sibling.storedFields();
      if (siblingFields.containsKey(UnsealedFields.USER)) return true;
      Map<String, byte[]> otherFields = latestFields(services, otherId);
      if (otherFields.containsKey(UnsealedFields.USER)) return false;
      // Neither session has a known user, but an application may keep its own login in any
      // attribute. So set the cookie only if the sibling has written an attribute, or has all the
      // attribute names of the other session.
      boolean hasWrittenAttribute =
          siblingFields.keySet().stream()
              .filter(SessionContent::isAttribute)
              .anyMatch(each -> !Arrays.equals(siblingFields.get(each), initialFields.get(each)));
      return hasWrittenAttribute
          || otherFields.keySet().stream()
              .filter(SessionContent::isAttribute)
              .allMatch(siblingFields::containsKey);
    };
  }

  /**
   * Returns the current fields of the session that has or had this id. The map is empty if that
   * session has ended or cannot be reached.
   */
  private static Map<String, byte[]> latestFields(SessionServices services, String id) {
    try {
      return IdChangeLinks.loadLatest(services.sidecar.failFastClient, id).loaded.fields;
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      return Collections.emptyMap();
    }
  }
}
