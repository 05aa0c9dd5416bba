package sessionmesh.tomcat.internal.live;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardPipeline;
import org.apache.catalina.session.ManagerBase;
import org.apache.catalina.session.StandardSession;
import org.apache.catalina.session.StandardSessionFacade;
import org.apache.coyote.AbstractProtocol;
import org.apache.tomcat.util.net.AbstractEndpoint;
import sessionmesh.tomcat.internal.report.Problem;

/** The private fields of Tomcat that the change of a running application's Manager needs. */
public enum PrivateField {
  MANAGER(StandardContext.class, "manager"),
  MANAGER_LOCK(StandardContext.class, "managerLock"),
  FIRST_VALVE(StandardPipeline.class, "first"),
  SESSIONS(ManagerBase.class, "sessions"),
  ID(StandardSession.class, "id"),
  ATTRIBUTES(StandardSession.class, "attributes"),
  LISTENERS(StandardSession.class, "listeners"),
  IS_NEW(StandardSession.class, "isNew"),
  IS_VALID(StandardSession.class, "isValid"),
  THIS_ACCESSED_TIME(StandardSession.class, "thisAccessedTime"),
  LAST_ACCESSED_TIME(StandardSession.class, "lastAccessedTime"),
  FACADE(StandardSession.class, "facade"),
  FACADE_TARGET(StandardSessionFacade.class, "session"),
  ENDPOINT(AbstractProtocol.class, "endpoint"),
  BIND_STATE(AbstractEndpoint.class, "bindState");

  private final String label;

  /** Null if this Tomcat lacks it. */
  private final Field field;

  PrivateField(Class<?> owner, String name) {
    label = owner.getSimpleName() + "." + name;
    field = find(owner, name);
  }

  private static Field find(Class<?> owner, String name) {
    try {
      Field found = owner.getDeclaredField(name);
      found.setAccessible(true);
      return found;
    } catch (NoSuchFieldException | RuntimeException missingOrClosed) {
      return null;
    }
  }

  /** Returns the names of the fields that this Tomcat lacks. Check it before the first change. */
  static List<String> missing() {
    List<String> labels = new ArrayList<>();
    for (PrivateField each : values()) {
      if (each.field == null) labels.add(each.label);
    }
    return labels;
  }

  @SuppressWarnings("unchecked")
  public <T> T of(Object owner) {
    try {
      return (T) field.get(owner);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  public void set(Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }
}
